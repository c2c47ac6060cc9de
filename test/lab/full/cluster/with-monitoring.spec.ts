import { strict as assert } from "node:assert";
import { EXTERNAL, removeAll, withCluster } from "../../support/cluster";
import { targetsUp } from "../../support/prometheus";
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
});
