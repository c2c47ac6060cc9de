import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import * as hosts from "../../../lab/hosts/hosts";
import { run } from "../../../lab/run";
import { engineOf } from "../../../lab/up";
import { editConfig, lab, runOn } from "./lab";

/** A remote store of the lab for copies of etcd's snapshots. */
export interface RemoteStore {
  /** Starts the store and writes it into the stack's config; returns its secrets by their config keys. */
  readonly configure: () => Promise<Record<string, string>>;
  readonly stop: () => Promise<unknown>;
  /** Starts a stopped store, which still has its copies. */
  readonly start: () => Promise<unknown>;
  /** Runs a shell command in the folder with restic's repositories. */
  readonly runInFolder: (command: string) => Promise<string>;
}

/** A host of the lab that is not part of the cluster and stores the copies. */
const HOST = { name: "far", address: "192.168.10.41" };

const FOLDER = "/home/ops/copies";
const PASSWORD = "etcdBackupPassword";

/** A folder on another host, which is reached by ssh. */
export const REMOTE_FOLDER: RemoteStore = {
  configure: configureRemoteFolder,
  stop: () => hosts.stop(lab, HOST.name),
  start: () => hosts.start(lab, HOST.name),
  runInFolder: (command) => runOn(HOST.name, `cd ${FOLDER} && ${command}`),
};

/** Boots the host of {@link REMOTE_FOLDER} and writes the store into the stack's config; returns its ssh key and password. */
export async function configureRemoteFolder(): Promise<Record<string, string>> {
  await hosts.up(lab, [HOST]);
  const key = join(lab.dir, "ssh", "etcd-backup_ed25519");
  if (!existsSync(key))
    await run("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "etcd-backup", "-f", key]);
  const publicKey = (await readFile(`${key}.pub`, "utf8")).trim();
  await runOn(
    HOST.name,
    `echo '${publicKey}' >/home/ops/.ssh/authorized_keys; rm -rf ${FOLDER}; install -d -o ops -m 0700 ${FOLDER}`,
  );
  const hostKey = (await readFile(join(lab.dir, "ssh", `host_${HOST.name}_ed25519.pub`), "utf8")).trim();
  const ssh = {
    address: HOST.address,
    user: "ops",
    folder: FOLDER,
    hostKey,
    privateKeySecret: "etcdBackupKey",
  };
  return writeStoreConfig({ ssh }, { etcdBackupKey: await readFile(key, "utf8") });
}

/** Writes a remote store and its secrets into the stack's config, with a new password for the copies; returns all secrets. */
export async function writeStoreConfig(
  store: object,
  secrets: Record<string, string>,
): Promise<Record<string, string>> {
  const engine = await engineOf(lab);
  const all = { ...secrets, [PASSWORD]: randomBytes(16).toString("hex") };
  for (const [name, input] of Object.entries(all))
    await engine.pulumi(["config", "set", "--secret", name], { input });
  await editConfig((cluster) => {
    Object.assign(cluster["etcd"] as object, { backup: { ...store, passwordSecret: PASSWORD } });
  });
  return all;
}
