import { randomUUID } from "node:crypto";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { inLabNetwork, type Lab } from "../lab";
import { startInNetns } from "../netnsServer";
import { run } from "../run";
import { siteDirectory } from "./certificates";
import { INSIDE, needPrograms } from "./server";

/** A running Ceph cluster. */
export interface Ceph {
  /** For `storage.ceph.clusterId`. */
  readonly clusterId: string;
  /** For `storage.ceph.monitors`. */
  readonly monitors: readonly string[];
  /** Runs shell commands such as `ceph` and `rbd` as its administrator; returns their output. */
  shell(commands: string): Promise<string>;
}

/** Starts Debian's Ceph on the lab's bridge: one monitor, manager and OSD, which keeps 2 GiB in memory. It ends with the lab's network namespace. */
export async function serveCeph(lab: Lab): Promise<Ceph> {
  await needPrograms(lab, { "ceph-mon": "ceph-mon", "ceph-mgr": "ceph-mgr", "ceph-osd": "ceph-osd" });
  const clusterId = randomUUID();
  const directory = join(await siteDirectory(lab, "ceph"), clusterId);
  await mkdir(directory);
  const env = { ...process.env, CEPH_CONF: join(directory, "ceph.conf") };
  await writeFile(env.CEPH_CONF, cephConf(clusterId, directory));
  const shell = (commands: string): Promise<string> =>
    run("nsenter", inLabNetwork(lab, "timeout", "600", "bash", "-ec", commands), { env, cwd: directory });
  await shell(`ceph-authtool --create-keyring keyring --gen-key -n mon. --cap mon 'allow *'
    for name in client.admin mgr.a osd.0; do
      ceph-authtool keyring --gen-key -n $name --cap mon 'allow *' --cap osd 'allow *' --cap mgr 'allow *'
    done
    mkdir mon.a mgr.a osd.0
    cp keyring mgr.a
    ceph-mon --mkfs -i a --keyring keyring`);
  startInNetns(lab, "ceph-mon", ["-f", "-i", "a"], env);
  await shell("ceph osd create; ceph-osd -i 0 --mkfs");
  startInNetns(lab, "ceph-osd", ["-f", "-i", "0"], env);
  // The driver lets the manager delete images.
  startInNetns(lab, "ceph-mgr", ["-f", "-i", "a"], env);
  return { clusterId, monitors: [`${INSIDE}:6789`], shell };
}

function cephConf(clusterId: string, directory: string): string {
  return `[global]
fsid = ${clusterId}
mon host = [v2:${INSIDE}:3300,v1:${INSIDE}:6789]
public addr = ${INSIDE}
keyring = ${directory}/keyring
run dir = ${directory}
admin socket =
log file = ${directory}/$name.log
mon cluster log file = ${directory}/cluster.log
mon data = ${directory}/$name
mgr data = ${directory}/$name
osd data = ${directory}/$name
mon data avail crit = 1
mgr initial modules =
osd objectstore = memstore
memstore device bytes = ${2 * 2 ** 30}
osd pool default size = 1
osd pool default pg autoscale mode = off
osd crush chooseleaf type = 0
`;
}
