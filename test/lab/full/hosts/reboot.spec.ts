import { strict as assert } from "node:assert";
import { busyWorker, withClients, withSampleCluster, WORKER } from "../../support/clients";
import { EXTERNAL, STACKED } from "../../support/cluster";
import { ha, startHa } from "../../support/ha";
import { kubectl } from "../../support/kubectl";
import { runOn } from "../../support/lab";
import { eventually } from "../../support/timeouts";
import { vipOwners } from "../../support/vip";

/** Start of the host's process 1, which differs after each boot. */
const started = (name: string) => runOn(name, "cut -d ' ' -f 22 /proc/1/stat");

const cordoned = () => kubectl("get", "nodes", "--field-selector", "spec.unschedulable=true", "-o", "name");

/** Number of other nodes whose pods a node can reach. */
const routes = async (name: string) => Number(await runOn(name, "ip route show proto 17 | wc -l"));

/** Reboots hosts by one command, while clients call the API and the sample at this node. */
async function reboot(names: readonly string[], node?: string): Promise<void> {
  const before = await Promise.all(names.map(started));
  await withClients(async () => assert.equal((await ha("reboot", ...names)).code, 0), node);
  for (const [i, now] of (await Promise.all(names.map(started))).entries())
    assert.notEqual(now, before[i], `${names[i]} has not rebooted`);
  assert.equal(await cordoned(), "");
  for (const name of names.filter((host) => /^[mw]/.test(host))) assert.equal(await routes(name), 5);
}

describe("ha reboot, with external etcd", () => {
  withSampleCluster(EXTERNAL);

  it("reboots a worker with a pod of a Service, without a lost request", async () => {
    await reboot([await busyWorker()]);
  });

  it("reboots all members of etcd, one of which leads", () => reboot(["e1", "e2", "e3"]));

  it("reboots a master", () => reboot(["m1"], WORKER));

  it("reboots both load balancers", async () => {
    await reboot(["lb1", "lb2"]);
    await eventually(30, async () => assert.deepEqual(await vipOwners(), ["lb1"]));
  });

  it("refuses to reboot the last load balancer that works", async () => {
    await runOn("lb2", "systemctl stop keepalived");
    const { code, output } = await ha("reboot", "lb1");
    await runOn("lb2", "systemctl start keepalived");
    assert.equal(code, 2);
    assert.match(output, /refused: lb1 .* lb2: Keepalived would not take over the VIP/);
  });

  it("can be run again after it was killed", async () => {
    const run = await startHa("reboot", "w2");
    await run.says("w2 drained (");
    run.child.kill("SIGKILL");
    await run.ended;
    assert.equal((await ha("reboot", "w2")).code, 0);
    assert.equal(await cordoned(), "");
  });
});

describe("ha reboot, with etcd on the masters", () => {
  withSampleCluster(STACKED);

  it("reboots all masters", () => reboot(["m1", "m2", "m3"], WORKER));
});
