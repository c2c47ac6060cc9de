import { strict as assert } from "node:assert";
import type { Shape } from "../../../lab/labHosts";
import { inSample, withClients } from "./clients";
import { COMPACT, removeAll } from "./cluster";
import { ha } from "./ha";
import { kubectl, nodeNames } from "./kubectl";
import { runOn } from "./lab";
import { eventually } from "./timeouts";

/** Three hosts with all roles and two workers, so that the sample's three pods have room while one host is away. */
export const COMPACT_WITH_TWO_WORKERS: Shape = { ...COMPACT, workers: 2 };

/** Removes the cluster after a suite that leaves it with other hosts than its shape. After a failure the hosts stay for the report. */
export function removeAllAfterSuccess(): void {
  after(async function () {
    if (this.test?.parent?.tests.every((test) => test.isPassed())) await removeAll();
  });
}

/** Moves the sample's three pods to these nodes. @param nodes in alphabetical order */
export async function placeSample(...nodes: [string, string, string]): Promise<void> {
  const others = (await nodeNames()).filter((name) => !nodes.includes(name));
  await kubectl("cordon", ...others);
  const elsewhere = nodes.map((name) => `spec.nodeName!=${name}`).join(",");
  await inSample("delete", "pods", "--field-selector", elsewhere, "--wait=false");
  const all = "jsonpath={.items[*].spec.nodeName}";
  await eventually(120, async () => {
    assert.deepEqual((await inSample("get", "pods", "-o", all)).split(" ").sort(), nodes);
    await inSample("wait", "--timeout=5s", "--for=condition=Ready", "pods", "--all");
  });
  await kubectl("uncordon", ...others);
}

/** Prints the API servers that the running HAProxy knows. */
const BACKENDS =
  "echo 'show servers state apiservers' | socat - /run/ha-kubernetes/haproxy.sock | awk '$2 == \"apiservers\" { print $4 }' | sort | xargs";

/** Prints the API servers in HAProxy's config file, which count after its next start. */
const CONFIGURED = "awk '$1 == \"server\" { print $2 }' /etc/haproxy/ha-kubernetes.cfg | sort | xargs";

/** Fails unless these masters are the nodes of the control plane, and the backends of each load balancer. */
export async function assertBackends(masters: string[], balancers = masters): Promise<void> {
  assert.deepEqual(await nodeNames("node-role.kubernetes.io/control-plane"), masters);
  for (const host of balancers) {
    assert.equal(await runOn(host, CONFIGURED), masters.join(" "), `config of ${host}`);
    // HAProxy keeps a server that has left for a minute, without new connections (lb_server_leaves in haproxy.sh).
    await eventually(60, async () => assert.equal(await runOn(host, BACKENDS), masters.join(" "), host));
  }
}

/** Hour and minute at which each host's running timer next starts this job; NaN if systemd ignores its calendar. */
const nextStarts = (job: string, hosts: string[]) =>
  Promise.all(
    hosts.map(async (host) => {
      const timer = await runOn(host, `systemctl show -p TimersCalendar ha-kubernetes-etcd-${job}.timer`);
      const [, hour, minute] = /next_elapse=.* (\d\d):(\d\d):/.exec(timer) ?? [];
      return { hour: Number(hour), minute: Number(minute) };
    }),
  );

/** The minute at which each of these hosts takes its next snapshot. */
export const backupMinutes = async (...hosts: string[]) =>
  (await nextStarts("backup", hosts)).map(({ minute }) => minute);

/** The hour at which each of these hosts next tests a snapshot. */
export const verifyHours = async (...hosts: string[]) =>
  (await nextStarts("verify", hosts)).map(({ hour }) => hour);

/** Start of the host's process 1, which differs after each boot. */
const started = (name: string) => runOn(name, "cut -d ' ' -f 22 /proc/1/stat");

/** Number of other nodes whose pods a node can reach. */
const routes = async (name: string) => Number(await runOn(name, "ip route show proto 17 | wc -l"));

/** Reboots hosts by one command, while clients call the API and the sample at `node`. `first` runs before it, under the same clients. */
export async function assertReboots(
  names: readonly string[],
  { node, first }: { node?: string; first?: () => Promise<void> } = {},
): Promise<void> {
  const before = await Promise.all(names.map(started));
  await withClients(async () => {
    await first?.();
    assert.equal((await ha("reboot", ...names)).code, 0);
  }, node);
  for (const [i, now] of (await Promise.all(names.map(started))).entries())
    assert.notEqual(now, before[i], `${names[i]} has not rebooted`);
  assert.equal(
    await kubectl("get", "nodes", "--field-selector", "spec.unschedulable=true", "-o", "name"),
    "",
  );
  const nodes = await nodeNames();
  for (const name of names.filter((host) => nodes.includes(host)))
    assert.equal(await routes(name), nodes.length - 1);
}
