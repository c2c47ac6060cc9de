import { strict as assert } from "node:assert";
import { engineOf, operate, prepare } from "../../../../lab/up";
import { EXTERNAL, withCluster } from "../../support/cluster";
import { ha } from "../../support/ha";
import { kubectl, waitFor, waitForNodes } from "../../support/kubectl";
import { assertUpChangesNothing, lab, progress, runOn, up } from "../../support/lab";
import { scaled } from "../../support/timeouts";

/** The cluster when the snapshot is taken: without metrics-server. */
const SMALLER = { ...EXTERNAL, without: [...(EXTERNAL.without ?? []), "metrics" as const] };

/** The cluster when it is restored: with metrics-server and an additional worker. */
const LARGER = { ...EXTERNAL, workers: EXTERNAL.workers + 1 };

const METRICS = ["-n", "kube-system", "get", "service,deployment", "metrics-server", "--ignore-not-found"];
const HOSTS = ["e1", "m1", "m2", "m3", "w1", "w2", "w3", "w4"];

/** Process ids of programs that restart only if a host is changed. */
function programs(): Promise<string[]> {
  return Promise.all(HOSTS.map((host) => runOn(host, "pgrep -x 'etcd|kube-apiserver|containerd|kubelet'")));
}

describe("nodes and objects that a restored snapshot lacks", () => {
  withCluster(SMALLER);

  it("are recovered: a worker by `ha restore` itself, objects by `pulumi up --refresh`", async function () {
    this.timeout(scaled(1500) * 1000);
    // Restored by its name, as a timer may take a newer one meanwhile.
    const snapshot = await runOn("e2", "ha-kubernetes-etcd-backup take");
    await prepare(lab, LARGER, progress);
    await up();
    assert.match(await kubectl(...METRICS, "-o", "name"), /service\/metrics-server/);
    const labels = () => kubectl("get", "node", "w4", "-o", "jsonpath={.metadata.labels}");
    const before = JSON.parse(await labels()) as object;

    const { code, output } = await ha("restore", "--yes", snapshot);
    assert.equal(code, 0, output);
    assert.match(output, /✓ register the missing nodes w4 /);
    assert.match(output, /Next: pulumi up --refresh/);
    await waitForNodes(7);
    assert.deepEqual(JSON.parse(await labels()), before);
    assert.equal(await kubectl(...METRICS, "-o", "name"), "");

    const running = await programs();
    const { changes, steps } = await operate(lab, await engineOf(lab), progress, [
      ...["up", "--refresh", "--yes", "--skip-preview", "--parallel", "48"],
    ]);
    progress.say(JSON.stringify(changes));
    await waitFor(120, "-n", "kube-system", "--for=condition=Available", "deployment/metrics-server");
    assert.deepEqual(await programs(), running);
    assert.deepEqual(
      steps.filter(({ op, name }) => op !== "refresh" && /-(stage|apply)$/.test(name)),
      [],
      "phases ran again on hosts",
    );
    await assertUpChangesNothing();
  });
});
