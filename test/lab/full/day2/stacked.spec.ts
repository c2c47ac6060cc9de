import { strict as assert } from "node:assert";
import { COMPACT_WITH_WORKER, MASTERS, withCluster } from "../../support/cluster";
import { ha, startHa } from "../../support/ha";
import { kubectl, waitForNodes } from "../../support/kubectl";
import { runOn, progress } from "../../support/lab";
import { scaled } from "../../support/timeouts";

const configMaps = () => kubectl("-n", "default", "get", "configmaps", "-o", "name");

describe("stacked etcd that has lost all its data", () => {
  withCluster(COMPACT_WITH_WORKER);
  after(() => kubectl("-n", "default", "delete", "configmap", "older", "newer", "--ignore-not-found"));

  it("is restored by one command from a snapshot on its masters", async function () {
    this.timeout(scaled(600) * 1000);
    await kubectl("-n", "default", "create", "configmap", "older");
    const taken = await ha("backup", "now");
    assert.equal(taken.code, 0, taken.output);
    await kubectl("-n", "default", "create", "configmap", "newer");
    await Promise.all(
      MASTERS.map((host) =>
        runOn(host, "systemctl stop kubelet; pkill -KILL -x etcd; rm -rf /var/lib/etcd/member"),
      ),
    );
    const { code, output, seconds } = await (await startHa("restore", "--yes")).ended;
    assert.equal(code, 0, output);
    assert(output.includes(taken.stdout.trim()), "another snapshot was restored");
    progress.say(`from the command to a ready API: ${seconds.toFixed(1)} s`);
    const found = await configMaps();
    assert(found.includes("configmap/older") && !found.includes("configmap/newer"), found);
    await waitForNodes(MASTERS.length + COMPACT_WITH_WORKER.workers);
  });
});
