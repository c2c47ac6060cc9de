import { strict as assert } from "node:assert";
import { beforeWithoutTimeout, EXTERNAL, MASTERS, withCluster } from "../../support/cluster";
import { configureRemoteFolder } from "../../support/remoteStore";
import { ha } from "../../support/ha";
import { waitForNodes } from "../../support/kubectl";
import { assertUpChangesNothing, failingUp, runOn, up } from "../../support/lab";
import { scaled } from "../../support/timeouts";
import { reinstall } from "../../support/reinstall";
import { SurvivalCheck } from "../../support/survivalCheck";
import { MEMBERS } from "../../../../lab/hostCommands";

describe("a cluster with external etcd whose hosts were reinstalled", function () {
  this.timeout(scaled(1200) * 1000);
  let check: SurvivalCheck;
  withCluster(EXTERNAL, configureRemoteFolder);
  after(() => SurvivalCheck.remove());
  beforeWithoutTimeout(async () => {
    check = await SurvivalCheck.start();
  });

  it("is recovered by `up` if all masters are lost, while the pods on workers keep running", async () => {
    await reinstall(MASTERS, EXTERNAL);
    await up();
    await waitForNodes();
    await check.assertSurvived(/^w\d /);
  });

  it("gets no empty etcd from `up` if all hosts of etcd are lost too, and is recovered by `ha restore`", async () => {
    await runOn("e2", "ha-kubernetes-etcd-backup take");
    await reinstall([...MEMBERS, ...MASTERS], EXTERNAL);
    assert.match(
      await failingUp(),
      /etcd's data is gone from this host, and the remote store holds snapshots of this cluster, the newest .*-e2\..* Next: .*ha restore/,
    );
    const { code, output } = await ha("restore", "--yes");
    assert.equal(code, 0, output);
    await up();
    await waitForNodes();
    await check.assertSurvived(/^w\d web-/);
    await assertUpChangesNothing();
  });
});
