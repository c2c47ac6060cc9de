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

describe("a cluster that lost all hosts of its external etcd", () => {
  let check: SurvivalCheck;
  withCluster(EXTERNAL);
  after(() => SurvivalCheck.remove());
  beforeWithoutTimeout(async () => {
    await configureRemoteFolder();
    await up();
    check = await SurvivalCheck.start();
  });

  for (const [title, lost] of [
    ["", MEMBERS],
    [", with all control plane nodes lost too", [...MEMBERS, ...MASTERS]],
  ] as const)
    it(`gets no empty etcd from \`up\` on new hosts, and is recovered by \`ha restore\`${title}`, async function () {
      this.timeout(scaled(1200) * 1000);
      await runOn("e2", "ha-kubernetes-etcd-backup take");
      await reinstall(lost, EXTERNAL);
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
