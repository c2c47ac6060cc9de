import { strict as assert } from "node:assert";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import * as hosts from "../../../../lab/hosts/hosts";
import { prepare } from "../../../../lab/up";
import { EXTERNAL, withCluster } from "../../support/cluster";
import { ha } from "../../support/ha";
import { assertUpChangesNothing, failingUp, lab, progress, runOn, up } from "../../support/lab";
import { scaled } from "../../support/timeouts";
import { SurvivalCheck } from "../../support/survivalCheck";

/** When the cluster's services were last started, by host. */
async function startTimes(): Promise<Record<string, string>> {
  const units = "etcd containerd kubelet haproxy keepalived";
  const all = (await hosts.running(lab)).map(
    async ({ name }) =>
      [name, await runOn(name, `systemctl show -p Id,ActiveEnterTimestamp ${units}`)] as const,
  );
  return Object.fromEntries(await Promise.all(all));
}

describe("a cluster whose stack has lost its state", () => {
  let check: SurvivalCheck;
  let started: Record<string, string>;
  withCluster(EXTERNAL);
  after(() => SurvivalCheck.remove());
  before(async () => {
    check = await SurvivalCheck.start();
    started = await startTimes();
    await rm(join(lab.dir, "state"), { recursive: true });
    await prepare(lab, EXTERNAL, progress);
  });

  it("can't be changed by a new stack with other keys", async function () {
    this.timeout(scaled(300) * 1000);
    assert.match(await failingUp(), /this host belongs to another cluster.* Next: .*ha adopt/);
  });

  it("is adopted by a new stack with its keys, without a restart of any service", async function () {
    this.timeout(scaled(900) * 1000);
    const { code, output } = await ha("adopt");
    assert.equal(code, 0, output);
    await up();
    // This uses the kubeconfig of the lost stack.
    await check.assertSurvived(/^(?!.* metrics-server)/);
    assert.deepEqual(await startTimes(), started);
    await assertUpChangesNothing();
  });
});
