import { strict as assert } from "node:assert";
import { CHECK_IMAGE } from "../../../../components/spec/artifacts";
import { COMPACT_WITH_WORKER, withCluster } from "../../support/cluster";
import { deleteLines, restoreLines } from "../../support/hostLines";
import { apply, kubectl, waitFor } from "../../support/kubectl";
import { editConfig } from "../../support/lab";
import { preview } from "../../support/preview";

const labels = { app: "kept" };

/** A pod on w1, and a disruption budget that never lets it go. */
const KEPT = [
  {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "kept" },
    spec: {
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: {
          nodeSelector: { "kubernetes.io/hostname": "w1" },
          containers: [{ name: "kept", image: CHECK_IMAGE, args: ["pause"] }],
        },
      },
    },
  },
  {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: { name: "kept" },
    spec: { minAvailable: 1, selector: { matchLabels: labels } },
  },
];

const assertSays = (output: string, text: string) =>
  assert(output.includes(text), `no "${text}" in:\n${output}`);

describe("the preview of a change of hosts", () => {
  withCluster(COMPACT_WITH_WORKER);
  before(async () => {
    await apply(KEPT.map((object) => JSON.stringify(object)).join("\n---\n"));
    await waitFor(120, "--for=condition=Available", "deployment/kept");
    await waitFor(60, "--for=jsonpath={.status.currentHealthy}=1", "pdb/kept");
  });
  after(() => kubectl("delete", "deployment/kept", "pdb/kept", "--ignore-not-found"));

  it("names hosts, votes in etcd, pods that have to move and the budget that keeps one", async () => {
    // Only planned, so no such host has to run.
    await editConfig((cluster) =>
      cluster.hosts.push({ ...cluster.hosts[0]!, name: "m9", address: "192.168.10.109" }),
    );
    await deleteLines("w1");
    const output = await preview();
    await deleteLines("m9");
    await restoreLines("w1");
    assertSays(output, "Hosts: m9 joins; w1 leaves\n");
    assertSays(output, "Votes in etcd: 3 of 3, 2 needed; with m9: 4 of 4, 3 needed\n");
    assert.match(output, /\d+\. drain w1, \d+ pods? to move\n/);
    assert.match(output, /Disruption budgets that allow no eviction now: .*default\/kept \(on w1\)/);
    assert.doesNotMatch(output, /Not checked/);
  });
});
