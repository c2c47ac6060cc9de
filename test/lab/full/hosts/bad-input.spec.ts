import { strict as assert } from "node:assert";
import { CHECK_IMAGE } from "../../../../components/spec/artifacts";
import * as hosts from "../../../../lab/hosts/hosts";
import { lockFiles } from "../../../../lab/lock";
import { CommandError } from "../../../../lab/run";
import { engineOf } from "../../../../lab/up";
import {
  failingUpWithClients,
  withClients,
  withClientsDuringFaults,
  withSampleCluster,
  WORKER,
} from "../../support/clients";
import { STACKED } from "../../support/cluster";
import { deleteLines, restoreLines, setLost } from "../../support/hostLines";
import { apply, kubectl, nodeNames, waitFor } from "../../support/kubectl";
import { lab, up } from "../../support/lab";
import { eventually } from "../../support/timeouts";
import { secondsToMessage } from "../../support/eventLog";

/** Makes a pod on w3 that takes two minutes to end. */
async function startSlowPod(): Promise<void> {
  const labels = { app: "slow" };
  const container = {
    name: "slow",
    image: CHECK_IMAGE,
    args: ["pause"],
    lifecycle: { preStop: { sleep: { seconds: 120 } } },
  };
  const spec = {
    nodeSelector: { "kubernetes.io/hostname": "w3" },
    terminationGracePeriodSeconds: 130,
    containers: [container],
  };
  const deployment = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "slow" },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
  await apply(JSON.stringify(deployment));
  await waitFor(120, "--for=condition=Available", "deployment/slow");
}

/** Cuts the power of w3 while that pod ends. */
async function killWhileDrained(): Promise<void> {
  const ends = "jsonpath={.items[*].metadata.deletionTimestamp}";
  await eventually(300, async () =>
    assert.notEqual(await kubectl("get", "pods", "-l", "app=slow", "-o", ends), ""),
  );
  await hosts.kill(lab, "w3");
}

// Only the dead master's removal depends on the topology, and has more steps with stacked etcd.
describe("a change of hosts that can't be carried out", () => {
  withSampleCluster({ ...STACKED, workers: 4 });
  after(() => kubectl("delete", "deployment/slow", "--ignore-not-found", "--wait=false"));

  it("refuses a second operator while the first one's `up` goes on", async () => {
    await deleteLines("w4");
    const second = async () => {
      await eventually(60, async () => assert((await lockFiles(lab)).length > 0));
      const engine = await engineOf(lab);
      const error: unknown = await engine
        .pulumi(["up", "--yes", "--skip-preview"])
        .catch((refusal: unknown) => refusal);
      assert(error instanceof CommandError, "both ran at once");
      assert.match(error.output, /the stack is currently locked/);
    };
    await withClients(() => Promise.all([up(), second()]));
    assert(!(await nodeNames()).includes("w4"));
  });

  it("takes out a worker that dies while it is drained, and names the way out", async () => {
    await restoreLines("w4");
    await up();
    await startSlowPod();
    await deleteLines("w3");
    const [errors] = await Promise.all([failingUpWithClients(), killWhileDrained()]);
    assert.match(errors, /w3 left the cluster, but can't be wiped.*lost: true/);
    assert(!(await nodeNames()).includes("w3"));
    await restoreLines("w3");
    await setLost("w3");
    await up();
  });

  it("says within a minute that the first master is dead, and how to go on without it", async () => {
    await hosts.kill(lab, "m1");
    await deleteLines("w3");
    await failingUpWithClients(WORKER);
    assert((await secondsToMessage(/m1 is the oldest control plane node/)) < 60);
    await setLost("m1");
    await withClientsDuringFaults(up, WORKER);
    assert.deepEqual(await nodeNames(), ["m2", "m3", "w1", "w2", "w4"]);
  });
});
