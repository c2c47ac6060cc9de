import { strict as assert } from "node:assert";
import { ETCDCTL_ENV, MEMBERS } from "../../../lab/hostCommands";
import { editConfig, runOn, up } from "./lab";

const GIB = 2 ** 30;

/** Runs etcdctl on a member's host; returns its output. @param command shell text */
export function etcdctl(host: string, command: string): Promise<string> {
  return runOn(host, `${ETCDCTL_ENV}; etcdctl ${command}`);
}

/** Raises an alarm in the name of this host's member of external etcd. */
export async function raiseAlarm(host: string, alarm: "NOSPACE" | "CORRUPT"): Promise<void> {
  const [, memberID] = /"member_id":(\d+)/.exec(await etcdctl(host, "endpoint status -w json")) ?? [];
  const request = JSON.stringify({ action: "ACTIVATE", memberID, alarm });
  await runOn(
    host,
    `cd /etc/etcd/pki; curl -fsS --cacert ca.crt --cert admin.crt --key admin.key -d '${request}' https://127.0.0.1:2379/v3/maintenance/alarm`,
  );
  assert.match(await etcdctl(host, "alarm list"), new RegExp(alarm));
}

/** Changes etcd's quota by an `up`, which may run commands on etcd's hosts only. @param quotaGiB undefined for the default */
export async function upWithQuota(quotaGiB: number | undefined): Promise<void> {
  await editConfig((cluster) => {
    const { quotaGiB: _, ...etcd } = cluster["etcd"] as Record<string, unknown>;
    cluster["etcd"] = { ...etcd, ...(quotaGiB !== undefined && { quotaGiB }) };
  });
  const { steps } = await up();
  const commands = steps.filter(({ type }) => type.startsWith("command:")).map(({ name }) => name);
  assert(
    commands.length > 0 && commands.every((name) => /^lab-(etcd|rolling)-/.test(name)),
    commands.join(", "),
  );
}

/** The quota that each running member reports, in GiB. */
export function quotas(): Promise<number[]> {
  const metrics = "curl -fsS http://$(hostname -I | cut -d' ' -f1):2381/metrics";
  const quota = `${metrics} | sed -n 's/^etcd_server_quota_backend_bytes //p'`;
  return Promise.all(MEMBERS.map(async (host) => Number(await runOn(host, quota)) / GIB));
}

/** Kills all members of external etcd and deletes their data. */
export async function loseEtcd(): Promise<void> {
  await Promise.all(
    MEMBERS.map((host) =>
      runOn(host, "systemctl kill -s KILL etcd; systemctl stop etcd; rm -rf /var/lib/etcd/member"),
    ),
  );
}
