import { strict as assert } from "node:assert";
import { CHECK_IMAGE } from "../../../../components/spec/artifacts";
import * as hosts from "../../../../lab/hosts/hosts";
import { lockFiles } from "../../../../lab/lock";
import { SAMPLE } from "../../../../lab/probes/sample";
import { CommandError } from "../../../../lab/run";
import { engineOf } from "../../../../lab/up";
import { inSample, withClients, withClientsDuringFaults, withSampleCluster } from "../../support/clients";
import { secondsToMessage } from "../../support/eventLog";
import { assertNoLogins, assertWiped } from "../../support/hostAssertions";
import { COMPACT_WITH_TWO_WORKERS, placeSample } from "../../support/hostChanges";
import { deleteLines, restoreLines, setLost } from "../../support/hostLines";
import { apply, kubectl, nodeNames, waitFor } from "../../support/kubectl";
import { editConfig, lab, failingUp, runOn, up } from "../../support/lab";
import { commandsOf, runAsOperator } from "../../support/operatorShell";
import { preview } from "../../support/preview";
import { reinstall } from "../../support/reinstall";
import { eventually, sleep } from "../../support/timeouts";

/** Matches the line of a Ready w2 in the output of `kubectl get nodes`. */
const READY = /^w2 +Ready /m;

/** A StatefulSet of one pod, which starts on w2, with a volume on the node's disk. It avoids w1, which is reinstalled. */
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
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions: [{key: kubernetes.io/hostname, operator: NotIn, values: [w1]}]
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              preference: {matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [w2]}]}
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

const assertSays = (output: string, text: string) =>
  assert(output.includes(text), `no "${text}" in:\n${output}`);

/** Fails unless Pulumi refuses an `up` beside the one that is starting. */
async function assertSecondUpIsRefused(): Promise<void> {
  await eventually(60, async () => assert((await lockFiles(lab)).length > 0));
  const engine = await engineOf(lab);
  const error: unknown = await engine
    .pulumi(["up", "--yes", "--skip-preview"])
    .catch((refusal: unknown) => refusal);
  assert(error instanceof CommandError, "both ran at once");
  assert.match(error.output, /the stack is currently locked/);
}

function livingWorker(): void {
  before(async () => {
    await placeSample("m1", "w1", "w2");
    await setBudget(3);
    await waitFor(60, "-n", SAMPLE, "--for=jsonpath={.status.disruptionsAllowed}=0", `pdb/${SAMPLE}`);
    await deleteLines("w2");
  });

  it("is named by the preview, with votes in etcd, pods that have to move and the budget that keeps one", async () => {
    // Only planned, so no such host has to run.
    await editConfig((cluster) =>
      cluster.hosts.push({ ...cluster.hosts[0]!, name: "m9", address: "192.168.10.109" }),
    );
    const output = await preview();
    await deleteLines("m9");
    assertSays(output, "Hosts: m9 joins; w2 leaves\n");
    assertSays(output, "Votes in etcd: 3 of 3, 2 needed; with m9: 4 of 4, 3 needed\n");
    assert.match(output, /\d+\. drain w2, \d+ pods? to move\n/);
    assert.match(output, /Disruption budgets that allow no eviction now: .*web-app\/web-app \(on w2\)/);
    assert.doesNotMatch(output, /Not checked/);
  });

  it("stays as it is while a disruption budget keeps its pods, also with --continue-on-error", async () => {
    await editConfig((cluster) => void (cluster["upgrade"] = { drainSeconds: 15 }));
    assert.match(
      await failingUp(),
      /w2 was not removed: after 15 s it still has the pods .*web-app\/web-app-.*budgets.*web-app\/web-app/,
    );
    const engine = await engineOf(lab);
    await assert.rejects(engine.pulumi(["up", "--yes", "--skip-preview", "--continue-on-error"]));
    // Pulumi itself spared the host. Its own guard has to do so too.
    await assert.rejects(
      runOn("w2", "cd && bash .ha-kubernetes-worker.sh wipe host=w2 address=192.168.10.112"),
      /was not wiped, as it is still a node of the cluster/,
    );
    assert.match(await runOn("w2", "ls /etc/kubernetes"), /kubelet\.conf/);
    assert.equal(await kubectl("get", "node", "w2", "-o", "jsonpath={.spec.unschedulable}"), "");
    await setBudget(2);
    await editConfig((cluster) => delete cluster["upgrade"]);
  });

  it("is drained without a lost request, leaves the cluster and is wiped, by the commands of hosts.md", async () => {
    const [, change = ""] = await commandsOf("hosts.md");
    const { result } = await withClients(() => runAsOperator(change));
    assert.match(result, /Hosts: w2 leaves/);
    assert.doesNotMatch(result, READY);
    assert(!(await nodeNames()).includes("w2"));
    await assertWiped("w2");
  });

  it("joins again by these commands when its lines return, without a login to the other worker", async () => {
    const [key = "", change = ""] = await commandsOf("hosts.md");
    assert.match(await runAsOperator(key, { HOST: "w2" }), /^ssh-ed25519 \S+\n$/);
    await restoreLines("w2");
    await assertNoLogins(["w1"], () =>
      withClients(async () => assert.match(await runAsOperator(change), READY)),
    );
    assert.equal((await nodeNames()).length, 5);
  });
}

function deadWorker(): void {
  const nodeOfDatabase = () => kubectl("get", "pod", "db-0", "-o", "jsonpath={.spec.nodeName}");
  after(() => kubectl("delete", "statefulset/db", "pvc/data-db-0", "--ignore-not-found", "--wait=false"));

  it("with `lost: true` leaves by the commands of dead-host.md, and its database starts elsewhere", async () => {
    const [change = ""] = await commandsOf("dead-host.md");
    await apply(DATABASE);
    await eventually(60, () => waitFor(5, "--for=condition=Ready", "pod/db-0"));
    assert.equal(await nodeOfDatabase(), "w2");
    await hosts.kill(lab, "w2");
    await setLost("w2");
    // Any command on the dead host would fail this `up`.
    const { result } = await withClientsDuringFaults(() => runAsOperator(change));
    assert.doesNotMatch(result, /^w2 /m);
    // The StatefulSet makes the pod again a moment after its old one was deleted.
    await eventually(60, () => waitFor(5, "--for=condition=Ready", "pod/db-0"));
    assert.notEqual(await nodeOfDatabase(), "w2");
    assert(!(await nodeNames()).includes("w2"));
  });

  it("does not come back by itself when it boots, and `up` says how to use or wipe it", async () => {
    await hosts.start(lab, "w2");
    await sleep(20_000);
    await up();
    await secondsToMessage(/w2 has `lost: true` in the config, but answers by ssh/);
    assert(!(await nodeNames()).includes("w2"));
  });

  it("joins again with its old disk, beside a reinstalled one with a new host key, while a second `up` is refused", async () => {
    await setLost("w2", false);
    await reinstall(["w1"], COMPACT_WITH_TWO_WORKERS);
    const { result } = await withClientsDuringFaults(() => Promise.all([up(), assertSecondUpIsRefused()]));
    assert(
      result[0].steps.some(({ name }) => name.endsWith("-check")),
      "the cluster was not checked",
    );
    await waitFor(0, "--for=condition=Ready", "node/w1", "node/w2");
  });
}

describe("in a compact cluster with two workers,", () => {
  withSampleCluster(COMPACT_WITH_TWO_WORKERS);
  describe("a worker whose lines are deleted", livingWorker);
  describe("a dead worker", deadWorker);
});
