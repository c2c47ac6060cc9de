import { strict as assert } from "node:assert";
import { hostsOf } from "../../../../lab/labHosts";
import { readState } from "../../../../lab/up";
import {
  execInClient,
  generateLoad,
  sendRequests,
  clientPod,
  installVegeta,
  createClients,
  RATE,
} from "../../support/client";
import { withCluster } from "../../support/cluster";
import { apply, create, kubectl, kubectlOnM1, waitFor } from "../../support/kubectl";
import { lab, progress } from "../../support/lab";
import { WITH_SAMPLES } from "../../support/samples";
import { eventually, scaled, sleep } from "../../support/timeouts";

const SAMPLES = ["web-app", "distributed-app", "nginx-ha"];
const NAMESPACES = [...SAMPLES, "mysql"];

const url = (sample: string) => `http://${sample}.${sample}.svc.cluster.local/`;

/** Pods of a sample that are not being deleted. */
async function podsOf(sample: string): Promise<{ name: string; node: string }[]> {
  const { items } = JSON.parse(await kubectl("-n", sample, "get", "pods", "-o", "json")) as {
    items: { metadata: { name: string; deletionTimestamp?: string }; spec: { nodeName?: string } }[];
  };
  return items
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
    .map(({ metadata: { name }, spec: { nodeName = "" } }) => ({ name, node: nodeName }));
}

/** Nodes of a sample's pods, sorted. */
async function nodesOf(sample: string): Promise<string[]> {
  return (await podsOf(sample)).map(({ node }) => node).sort();
}

/** Zone of each node. */
async function zones(): Promise<Map<string, string>> {
  const columns = "NODE:.metadata.name,ZONE:.metadata.labels.topology\\.kubernetes\\.io/zone";
  const lines = await kubectl("get", "nodes", "--no-headers", "-o", `custom-columns=${columns}`);
  return new Map(
    lines.split("\n").map((line) => {
      const [node = "", zone = ""] = line.split(/\s+/);
      return [node, zone];
    }),
  );
}

/** Waits until all replicas of a sample are ready. */
function complete(sample: string, seconds: number): Promise<void> {
  return eventually(seconds, async () =>
    assert.match(
      await kubectl("-n", sample, "get", "deployment", sample, "--no-headers"),
      / (\d+)\/\1 +\1 +\1 /,
    ),
  );
}

/** Evicts a pod, as a drain does. */
function evict(namespace: string, name: string): Promise<string> {
  const path = `/api/v1/namespaces/${namespace}/pods/${name}/eviction`;
  return create(path, { apiVersion: "policy/v1", kind: "Eviction", metadata: { name, namespace } });
}

/** The error of a command that must fail. */
async function errorOf(attempt: Promise<unknown>): Promise<string> {
  return attempt.then(
    () => assert.fail("the command succeeded"),
    (error: unknown) => String(error),
  );
}

/** Number of replicas that the autoscaler of nginx-ha has set. */
async function replicas(): Promise<number> {
  return Number(
    await kubectl("-n", "nginx-ha", "get", "deployment", "nginx-ha", "-o", "jsonpath={.spec.replicas}"),
  );
}

/** Sets the seconds of low load after which that autoscaler removes replicas. */
function setScaleDownWindow(stabilizationWindowSeconds: number): Promise<string> {
  const patch = { spec: { behavior: { scaleDown: { stabilizationWindowSeconds } } } };
  return kubectl("-n", "nginx-ha", "patch", "hpa", "nginx-ha", "-p", JSON.stringify(patch));
}

const BUDGET = /violate the pod's disruption budget/;

describe("samples", () => {
  withCluster(WITH_SAMPLES);

  let remove: () => Promise<unknown>;
  before(async () => {
    remove = await createClients(SAMPLES);
    await Promise.all(SAMPLES.map(installVegeta));
  });
  after(() => remove());

  it("are spread over hosts and zones as declared, also after a rollout", async () => {
    for (const sample of SAMPLES) await kubectl("-n", sample, "rollout", "restart", "deployment", sample);
    for (const sample of SAMPLES)
      await kubectlOnM1("-n", sample, "rollout", "status", "deployment", sample, `--timeout=${scaled(400)}s`);
    assert.deepEqual(await nodesOf("web-app"), ["w1", "w2", "w3"]);
    assert.deepEqual(await nodesOf("distributed-app"), ["w1", "w1", "w2", "w2", "w3", "w3"]);
    // Its spread is preferred, not required.
    assert(new Set(await nodesOf("nginx-ha")).size >= 2);
    const shape = (await readState(lab))?.shape;
    assert(shape);
    const inZones = await zones();
    for (const { name, role, zone } of hostsOf(shape))
      if (role === "master" || role === "worker") assert.equal(inZones.get(name), zone, name);
    const perZone = (await nodesOf("distributed-app")).map((node) => inZones.get(node) ?? "");
    assert.deepEqual(perZone.sort(), ["zone-a", "zone-a", "zone-b", "zone-b", "zone-c", "zone-c"]);
  });

  it("accept only pods that meet the Pod Security level restricted", async () => {
    for (const namespace of NAMESPACES) {
      const pod = clientPod("root", namespace);
      await apply(pod, "--dry-run=server");
      const asRoot = pod.replace("runAsNonRoot: true", "runAsNonRoot: false");
      assert.match(
        await errorOf(apply(asRoot, "--dry-run=server")),
        /violates PodSecurity "restricted:latest": runAsNonRoot/,
      );
    }
  });

  it("answer requests to their Service; their pods may look up names, and all other connections are refused", async () => {
    for (const sample of SAMPLES)
      assert.match(await execInClient(sample, `wget -q -O - ${url(sample)}`), new RegExp(sample));
    await apply(NAMESPACES.map((namespace) => clientPod("inside", namespace)).join(""));
    const connect = (target: string) => `/agnhost connect ${target} --timeout=2s 2>&1`;
    for (const namespace of NAMESPACES) {
      const inside = ["-n", namespace, "pod/inside"];
      await waitFor(180, ...inside, "--for=condition=Ready");
      const address = await kubectl("get", ...inside, "-o", "jsonpath={.status.podIP}");
      // Pods may use DNS only.
      const other = namespace === "nginx-ha" ? "web-app" : "nginx-ha";
      const name = `${other}.${other}.svc.cluster.local`;
      assert.match(await execInClient("inside", `nslookup ${name}`, namespace), /Address/);
      // The network policy is applied to a new pod with a short delay.
      await eventually(30, async () => {
        assert.match(
          await errorOf(execInClient("inside", connect(`${name}:80`), namespace)),
          /TIMEOUT|REFUSED/,
        );
        assert.match(await errorOf(execInClient("web-app", connect(`${address}:8080`))), /TIMEOUT|REFUSED/);
      });
      await kubectl("delete", ...inside, "--wait=false");
    }
  });

  it("answer every request while a worker is drained, and refuse the eviction of further replicas", async () => {
    // nginx-ha sends each client to one replica, so the worker with this replica is drained.
    const replica = (await execInClient("nginx-ha", `wget -q -O - ${url("nginx-ha")}`)).trim();
    const drained = await kubectl("-n", "nginx-ha", "get", "pod", replica, "-o", "jsonpath={.spec.nodeName}");
    const stops = SAMPLES.map((sample) => sendRequests(sample, url(sample)));
    await sleep(3000);
    const from = Date.now();
    try {
      await kubectlOnM1(
        ...["drain", drained, `--timeout=${scaled(400)}s`],
        ...["--ignore-daemonsets", "--delete-emptydir-data"],
      );
      // web-app has two replicas left, and no third host for another.
      const left = (await podsOf("web-app")).find(({ node }) => node !== "" && node !== drained);
      assert(left);
      assert.match(await errorOf(evict("web-app", left.name)), BUDGET);
    } finally {
      await kubectl("uncordon", drained);
    }
    // The drained pods have been created elsewhere, but may not be ready yet.
    for (const sample of SAMPLES) await complete(sample, 300);
    const seconds = (Date.now() - from) / 1000;
    const results = await Promise.all(stops.map((stop) => stop()));
    const lines = results.map(
      ({ requests, slowest, failed }, i) =>
        `${SAMPLES[i]} ${requests} requests, ${failed} failed, the slowest took ${slowest.toFixed(1)} s`,
    );
    progress.say(`while ${drained} was drained: ${lines.join("; ")}`);
    for (const { requests, failed, errors } of results) {
      // On a busy machine a client may start some seconds late.
      assert(requests > RATE * (seconds - 10), `${requests} requests in ${seconds} s`);
      assert.equal(failed, 0, errors.join("\n"));
    }
  });

  it("keep the replicas that their disruption budgets require if all are evicted at once", async () => {
    for (const sample of SAMPLES) {
      const pods = await podsOf(sample);
      let refused = 0;
      for (const { name } of pods) {
        await evict(sample, name).catch((error: unknown) => {
          assert.match(String(error), BUDGET);
          refused += 1;
        });
        const healthy = "jsonpath={.items[0].status.currentHealthy} {.items[0].status.desiredHealthy}";
        const [current, desired] = (await kubectl("-n", sample, "get", "pdb", "-o", healthy))
          .split(" ")
          .map(Number);
        assert(current! >= desired! && desired! > 0, `${current} of ${desired} are healthy`);
      }
      progress.say(`${sample}: ${refused} of ${pods.length} evictions refused`);
      assert(refused > 0);
      await complete(sample, 300);
    }
  });

  it("include nginx-ha, which gets more replicas under load, and loses them afterwards", async () => {
    const window = "jsonpath={.spec.behavior.scaleDown.stabilizationWindowSeconds}";
    assert.equal(await kubectl("-n", "nginx-ha", "get", "hpa", "nginx-ha", "-o", window), "300");
    // Spares the test those five minutes.
    await setScaleDownWindow(15);
    try {
      await eventually(120, async () => assert.equal(await replicas(), 3));
      const from = Date.now();
      const stop = generateLoad("nginx-ha", `${url("nginx-ha")}work`);
      await eventually(150, async () => assert((await replicas()) > 3, "still three"));
      progress.say(`${await replicas()} replicas after ${((Date.now() - from) / 1000).toFixed(0)} s of load`);
      await stop();
      await eventually(300, async () => assert.equal(await replicas(), 3));
    } finally {
      await setScaleDownWindow(300);
    }
  });
});
