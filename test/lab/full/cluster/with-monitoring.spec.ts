import { strict as assert } from "node:assert";
import { EXTERNAL, removeAll, withCluster } from "../../support/cluster";
import { ha } from "../../support/ha";
import { runOn } from "../../support/lab";
import { labels, query, targetsUp } from "../../support/prometheus";
import { eventually } from "../../support/timeouts";

describe("monitoring, on a cluster with external etcd and dedicated load balancers", () => {
  withCluster({ ...EXTERNAL, without: ["logs", "backup", "samples"] });
  after(removeAll);

  it("scrapes the hosts that are no nodes, and no target is down", () =>
    eventually(120, async () => {
      const targets = await targetsUp();
      const count = (job: string) => targets.filter(({ metric }) => metric["job"] === job).length;
      assert.deepEqual(["etcd", "haproxy", "node-exporter"].map(count), [3, 2, 11]);
    }));

  it("has the metrics of the snapshots from the hosts of etcd", async () => {
    assert.equal((await ha("backup", "now")).code, 0);
    await eventually(120, async () => {
      const taken = await query("ha_kubernetes_etcd_backup_taken_timestamp_seconds");
      assert.deepEqual(labels(taken, "node"), ["e1", "e2", "e3"]);
    });
  });

  it("names a member of etcd that has stopped", async () => {
    await runOn("e3", "systemctl stop etcd");
    await eventually(120, async () =>
      assert.deepEqual(labels(await query('ALERTS{alertname="etcdDown"}'), "node"), ["e3"]),
    );
  });
});
