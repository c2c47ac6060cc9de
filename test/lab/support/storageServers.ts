import { strict as assert } from "node:assert";
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { inLabNetwork } from "../../../lab/lab";
import { commandLineOf } from "../../../lab/processes";
import { run } from "../../../lab/run";
import { INSIDE, needPrograms } from "../../../lab/site/server";
import { lab } from "./lab";
import { eventually, scaled } from "./timeouts";

const DIRECTORY = join(lab.dir, "storage-servers");

/** Directory that the NFS server exports. */
export const SHARE = join(DIRECTORY, "share");

/** Starts an empty Ceph and an empty NFS server in the lab's network; gives their config, and the key of Ceph's user. */
export async function startStorageServers() {
  await needPrograms(lab, {
    rbd: "ceph-common",
    "ceph-mon": "ceph-mon",
    "ceph-mgr": "ceph-mgr",
    "ceph-osd": "ceph-osd",
    "ganesha.nfsd": "nfs-ganesha-vfs",
  });
  await stopStorageServers();
  await rm(DIRECTORY, { recursive: true, force: true });
  await inNetwork("bash", join(__dirname, "storageServers.sh"), DIRECTORY, INSIDE);
  return {
    ceph: { clusterId: await ceph("fsid"), monitors: [`${INSIDE}:6789`], pool: "kubernetes" },
    nfs: { server: INSIDE, share: "/share" },
    key: await ceph("auth", "get-key", "client.kubernetes"),
  };
}

/** Ends the servers; their logs stay. */
export async function stopStorageServers(): Promise<void> {
  for (const name of ["nfs", "osd", "mgr", "mon"]) {
    const pid = Number(await readFile(join(DIRECTORY, `${name}.pid`), "utf8").catch(() => ""));
    // The file may be old, and its number another process's.
    const runs = async () => (await commandLineOf(pid)).includes(DIRECTORY);
    if (await runs()) process.kill(pid, "SIGKILL");
    await eventually(30, async () => assert(!(await runs()), `${name} still runs`));
  }
}

/** Runs `ceph` as administrator. */
export function ceph(...args: string[]): Promise<string> {
  return inNetwork("ceph", ...args);
}

/** Runs `rbd` as the driver's user, in its pool. */
export function rbd(...args: string[]): Promise<string> {
  return inNetwork("rbd", ...args, "--id=kubernetes", "--pool=kubernetes");
}

/** With a timeout, as Ceph's clients wait for ever for an OSD. */
function inNetwork(...command: string[]): Promise<string> {
  const env = { ...process.env, CEPH_CONF: join(DIRECTORY, "ceph.conf") };
  return run("nsenter", inLabNetwork(lab, "timeout", String(scaled(120)), ...command), { env });
}
