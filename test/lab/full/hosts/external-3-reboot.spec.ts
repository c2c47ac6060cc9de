import { strict as assert } from "node:assert";
import { busyWorker, withSampleCluster, WORKER } from "../../support/clients";
import { EXTERNAL } from "../../support/cluster";
import { ha, startHa } from "../../support/ha";
import { assertReboots } from "../../support/hostChanges";
import { runOn } from "../../support/lab";
import { eventually } from "../../support/timeouts";
import { vipOwners } from "../../support/vip";

describe("ha reboot, with external etcd", () => {
  withSampleCluster(EXTERNAL);

  it("reboots a worker with a pod of a Service without a lost request, by a second run after the first was killed", async () => {
    const worker = await busyWorker();
    const killedRun = async () => {
      const run = await startHa("reboot", worker);
      await run.says(`${worker} drained (`);
      run.child.kill("SIGKILL");
      await run.ended;
    };
    await assertReboots([worker], { first: killedRun });
  });

  it("reboots all members of etcd, one of which leads", () => assertReboots(["e1", "e2", "e3"]));

  it("reboots a control plane node", () => assertReboots(["m1"], { node: WORKER }));

  it("reboots both load balancers", async () => {
    await assertReboots(["lb1", "lb2"]);
    await eventually(30, async () => assert.deepEqual(await vipOwners(), ["lb1"]));
  });

  it("refuses to reboot the last load balancer that works", async () => {
    await runOn("lb2", "systemctl stop keepalived");
    const { code, output } = await ha("reboot", "lb1");
    await runOn("lb2", "systemctl start keepalived");
    assert.equal(code, 2);
    assert.match(output, /refused: lb1 .* lb2: Keepalived would not take over the VIP/);
  });
});
