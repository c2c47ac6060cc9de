import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { join } from "node:path";
import { CHECK_IMAGE } from "../../../../components/spec/artifacts";
import { inLabNetwork } from "../../../../lab/lab";
import { readState } from "../../../../lab/up";
import { EXTERNAL, withCluster } from "../../support/cluster";
import { loseEtcd, raiseAlarm } from "../../support/etcd";
import { withoutBackupTimers } from "../../support/etcdBackup";
import { startHa } from "../../support/ha";
import { apply, createNamespace, kubectl, NODES, waitFor, waitForNodes } from "../../support/kubectl";
import { assertUpChangesNothing, lab, progress, runOn } from "../../support/lab";
import { eventually, scaled } from "../../support/timeouts";
import { ApiWriter } from "../../../../lab/probes/apiWriter";

const NAMESPACE = "restore-test";
const WRITES = "writes";

/** Most seconds from the start of `ha restore` to a ready API, on a quiet machine. */
const GOAL = 60;

/** A web server on every node, behind a Service. */
const web = (name: string) => `
apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}, namespace: ${NAMESPACE}}
spec:
  replicas: ${NODES}
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec:
      terminationGracePeriodSeconds: 1
      tolerations: [{operator: Exists}]
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: ${name}}}}
      containers:
        - name: web
          image: ${CHECK_IMAGE}
          args: [netexec, --http-port=8080, --udp-port=-1]
          readinessProbe: {httpGet: {path: /, port: 8080}, periodSeconds: 1}
---
apiVersion: v1
kind: Service
metadata: {name: ${name}, namespace: ${NAMESPACE}}
spec: {selector: {app: ${name}}, ports: [{port: 80, targetPort: 8080}]}
`;

/** Starts a watch, as a controller does; `ended` resolves when the API server closes it. */
async function openWatch(): Promise<{ ended: Promise<unknown> }> {
  const state = await readState(lab);
  assert(state);
  const args = ["--kubeconfig", join(lab.dir, "kubeconfig"), "-n", NAMESPACE, "get", "configmaps", "--watch"];
  const child = spawn("nsenter", inLabNetwork(lab, state.tools.kubectl, ...args));
  const ended = new Promise((resolve) => child.once("close", resolve));
  await new Promise((resolve) => child.stdout.once("data", resolve));
  return { ended };
}

/** Fails unless a Service answers to a pod on each node. */
async function assertServiceAnswers(name: string): Promise<void> {
  const pods = await kubectl(
    ...["-n", NAMESPACE, "get", "pods", "-l", `app=${name}`],
    ...["-o", "jsonpath={.items[*].metadata.name}"],
  );
  assert.equal(pods.split(" ").length, NODES, pods);
  const connect = ["/agnhost", "connect", `${name}.${NAMESPACE}:80`, "--timeout=3s"];
  await Promise.all(
    pods
      .split(" ")
      .map((pod) => eventually(30, () => kubectl("-n", NAMESPACE, "exec", pod, "--", ...connect))),
  );
}

const configMaps = () => kubectl("-n", NAMESPACE, "get", "configmaps", "-o", "name");
const createConfigMap = (name: string) => kubectl("-n", NAMESPACE, "create", "configmap", name);

describe("etcd that has lost all its data", () => {
  let writer: ApiWriter;
  /** When the newest snapshot was started, in seconds since 1970. */
  let taken = 0;
  withCluster(EXTERNAL);
  withoutBackupTimers();
  before(async () => {
    await createNamespace(WRITES);
    await createNamespace(NAMESPACE);
    await apply(web("older"));
    await waitFor(180, "-n", NAMESPACE, "--for=condition=Available", "deployment/older");
    await createConfigMap("older");
  });
  beforeEach(async () => {
    writer = await ApiWriter.start(lab, WRITES);
  });
  afterEach(async () => {
    writer.stop();
    const older = (await writer.lost()).filter(({ at }) => at < taken);
    assert.deepEqual(older, [], "writes from before the snapshot are lost");
  });
  after(() => kubectl("delete", "namespace", NAMESPACE, WRITES, "--wait=false", "--ignore-not-found"));

  function takeSnapshot(): Promise<string> {
    taken = Date.now() / 1000;
    return runOn("e2", "ha-kubernetes-etcd-backup take");
  }

  it("is restored by one command, with all older objects and a working cluster", async function () {
    this.timeout(scaled(600) * 1000);
    const name = await takeSnapshot();
    await createConfigMap("newer");
    const watch = await openWatch();
    await loseEtcd();
    // A member without data must not start: with an empty etcd, kubelets would delete all pods.
    await runOn(
      "e1",
      "! systemctl start etcd && journalctl -u etcd -n 50 | grep 'the data of this member is gone'",
    );

    const { code, output, seconds } = await (await startHa("restore", "--yes")).ended;
    assert.equal(code, 0, output);
    assert(output.includes(name), "the newest snapshot is not the one that was restored");
    progress.say(`from the command to a ready API: ${seconds.toFixed(1)} s`);
    // `scaled` includes a factor of 2 for rising load, which does not apply to a measured time.
    assert(seconds < scaled(GOAL) / 2, `${seconds} s`);

    await watch.ended;
    const found = await configMaps();
    assert(found.includes("configmap/older") && !found.includes("configmap/newer"), found);
    await waitForNodes();
    await apply(web("later"));
    await waitFor(120, "-n", NAMESPACE, "--for=condition=Available", "deployment/later");
    await assertServiceAnswers("older");
    await assertServiceAnswers("later");
    await assertUpChangesNothing();
  });

  it("is restored by a second run after the first was killed with the API and etcd stopped, from a snapshot with an alarm", async function () {
    this.timeout(scaled(400) * 1000);
    await raiseAlarm("e1", "NOSPACE");
    await takeSnapshot();
    await loseEtcd();
    const first = await startHa("restore", "--yes");
    await first.says("✓ etcd stopped");
    first.child.kill("SIGKILL");
    const { code, output } = await (await startHa("restore", "--yes")).ended;
    // If the killed run had already started etcd, the second one only completes it.
    assert.equal(code, output.includes("It is completed now, and no write is lost") ? 1 : 0, output);
    assert((await configMaps()).includes("configmap/older"));
    await createConfigMap("writable");
    await waitForNodes();
  });
});
