import { strict as assert } from "node:assert";
import { CHECK_IMAGE } from "../../../../components/spec/artifacts";
import * as hosts from "../../../../lab/hosts/hosts";
import type { Shape } from "../../../../lab/labHosts";
import { SAMPLE } from "../../../../lab/probes/sample";
import { engineOf } from "../../../../lab/up";
import {
  busyWorker,
  inSample,
  withClients,
  withClientsDuringFaults,
  withSampleCluster,
} from "../../support/clients";
import { STACKED } from "../../support/cluster";
import { apply, kubectl, nodeNames, waitFor } from "../../support/kubectl";
import { assertNoLogins, assertWiped } from "../../support/hostAssertions";
import { deleteLines, restoreLines, setLost } from "../../support/hostLines";
import { editConfig, lab, failingUp, runOn, up } from "../../support/lab";
import { reinstall } from "../../support/reinstall";
import { eventually, sleep } from "../../support/timeouts";
import { secondsToMessage } from "../../support/eventLog";

/** A StatefulSet of one pod, which starts on w4, with a volume on the node's disk. */
const DATABASE = `
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, annotations: {ha-kubernetes.io/replaceable-volumes: "true"}}
spec:
  serviceName: db
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      terminationGracePeriodSeconds: 1
      affinity:
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              preference: {matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [w4]}]}
      containers:
        - name: db
          image: ${CHECK_IMAGE}
          args: [pause]
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {storageClassName: local-path, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
`;

/** Sets the number of the sample's three pods that its disruption budget keeps. */
const setBudget = (minAvailable: number) =>
  inSample("patch", "pdb", SAMPLE, "-p", JSON.stringify({ spec: { minAvailable } }));

function livingWorker(): void {
  let worker = "";

  it("stays as it is while a disruption budget keeps its pods, also with --continue-on-error", async () => {
    worker = await busyWorker();
    await setBudget(3);
    await deleteLines(worker);
    await editConfig((cluster) => void (cluster["upgrade"] = { drainSeconds: 15 }));
    const refused = new RegExp(
      `${worker} was not removed: after 15 s it still has the pods .*${SAMPLE}/${SAMPLE}-.*budgets.*${SAMPLE}/${SAMPLE}`,
    );
    assert.match(await failingUp(), refused);
    const engine = await engineOf(lab);
    await assert.rejects(engine.pulumi(["up", "--yes", "--skip-preview", "--continue-on-error"]));
    // Pulumi itself spared the host. Its own guard has to do so too.
    await assert.rejects(
      runOn(worker, `cd && bash .ha-kubernetes-worker.sh wipe host=${worker} address=192.0.2.1`),
      /was not wiped, as it is still a node of the cluster/,
    );
    assert.match(await runOn(worker, "ls /etc/kubernetes"), /kubelet\.conf/);
    assert.equal(await kubectl("get", "node", worker, "-o", "jsonpath={.spec.unschedulable}"), "");
    await setBudget(2);
    await editConfig((cluster) => delete cluster["upgrade"]);
  });

  it("is drained without a lost request, leaves the cluster, and is wiped", async () => {
    await withClients(up);
    assert(!(await nodeNames()).includes(worker));
    await assertWiped(worker);
  });

  it("joins again when its lines return", async () => {
    await restoreLines(worker);
    const unchanged = ["lb1", ...["w1", "w2", "w3"].filter((name) => name !== worker)];
    await assertNoLogins(unchanged, () => withClients(up));
    assert.equal((await nodeNames()).length, 7);
  });
}

function deadWorker(shape: Shape): void {
  const nodeOfDatabase = () => kubectl("get", "pod", "db-0", "-o", "jsonpath={.spec.nodeName}");

  it("with `lost: true` leaves the cluster without a command on it, and its database starts elsewhere", async () => {
    await apply(DATABASE);
    await waitFor(60, "--for=condition=Ready", "pod/db-0");
    assert.equal(await nodeOfDatabase(), "w4");
    await hosts.kill(lab, "w4");
    await setLost("w4");
    const { steps } = (await withClientsDuringFaults(up)).result;
    // The StatefulSet makes the pod again a moment after its old one was deleted.
    await eventually(60, () => waitFor(5, "--for=condition=Ready", "pod/db-0"));
    assert.notEqual(await nodeOfDatabase(), "w4");
    assert(!(await nodeNames()).includes("w4"));
    const onHost = steps.filter(({ name, op }) => name.includes("w4") && op !== "delete");
    assert.deepEqual(onHost, [], "commands on the dead host");
  });

  it("does not come back by itself when it boots, and `up` says how to use or wipe it", async () => {
    await hosts.start(lab, "w4");
    await sleep(20_000);
    await up();
    await secondsToMessage(/w4 has `lost: true` in the config, but answers by ssh/);
    assert(!(await nodeNames()).includes("w4"));
  });

  it("joins again with its old disk when `lost: true` is deleted", async () => {
    await setLost("w4", false);
    await up();
    assert((await nodeNames()).includes("w4"));
  });

  it("comes back reinstalled, under its old name and with a new host key", async () => {
    await reinstall(["w4"], shape);
    const { steps } = (await withClientsDuringFaults(up)).result;
    assert(
      steps.some(({ name }) => name.endsWith("-check")),
      "the cluster was not checked",
    );
    await waitFor(0, "--for=condition=Ready", "node/w4");
  });
}

describe("in a cluster with a spare worker,", () => {
  const shape = { ...STACKED, workers: 4 };
  withSampleCluster(shape);
  describe("a worker whose lines are deleted", livingWorker);
  describe("a dead worker", () => deadWorker(shape));
});
