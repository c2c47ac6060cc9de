import { strict as assert } from "node:assert";
import type { Snapshot } from "../../../ha/backup/snapshots";
import * as hosts from "../../../lab/hosts/hosts";
import { lab, runOn } from "./lab";

/** Program on the hosts that takes and manages snapshots of etcd. */
export const PROGRAM = "ha-kubernetes-etcd-backup";

/** The snapshots on a host and in the remote store, newest first. */
export async function listSnapshots(host: string): Promise<Snapshot[]> {
  const { snapshots } = JSON.parse(await runOn(host, `${PROGRAM} list`)) as { snapshots: Snapshot[] };
  return snapshots;
}

/** Stops the backup's timers during the tests of a file, as their snapshots would be newer than those of the tests. */
export function withoutBackupTimers(): void {
  const all = (verb: string) =>
    Promise.all(["e1", "e2", "e3"].map((host) => runOn(host, `systemctl ${verb} ${PROGRAM}.timer`)));
  before(() => all("stop"));
  after(() => all("start"));
}

/** Runs a command that must fail on a host; returns its standard error. */
export async function errorOf(host: string, command: string): Promise<string> {
  const { code, stdout, stderr } = await hosts.exec(lab, host, command);
  assert.notEqual(code, 0, `${command} succeeded: ${stdout}`);
  return stderr;
}

/** Seconds since a step of the backup last succeeded, from the metrics for Prometheus. */
export async function age(host: string, step: string): Promise<number> {
  const name = `ha_kubernetes_etcd_backup_${step}_timestamp_seconds`;
  const since = await runOn(
    host,
    `awk '$1 == "${name}" { print systime() - $2 }' /var/lib/ha-kubernetes/textfile/etcd-backup.prom`,
  );
  assert.match(since, /^\d+$/, `${host} has no metric ${name}`);
  return Number(since);
}
