import assert from "node:assert/strict";
import { verdictLine } from "../../../components/resources/checks/runChecks";
import { ago, FakeCluster, itFinds, lease, node, notOk, object, pod } from "./fakeCluster";

const FAST = { fast: "yes" };
const none = (): void => undefined;

describe("the final checks", () => {
  it("report no problem of a healthy cluster, without a pause, and delete their pods", async () => {
    const cluster = new FakeCluster();
    const findings = await cluster.findings({
      nodes: "m1,m2,w1",
      version: "1.36.4",
      etcd: "10.0.0.1,10.0.0.2,10.0.0.3",
    });
    assert.deepEqual(notOk(findings), ["warn certificates"]);
    assert.equal(
      findings.map(({ check }) => check).join(" "),
      "api nodes versions system-pods leases bootstrap-tokens etcd etcd-leader certificates kubelets pod-network service dns network-policy",
    );
    assert.equal(verdictLine(findings), "passed\n");
    assert.equal(cluster.seconds, 0);
    assert.match(cluster.requests.at(-1)!, /^DELETE \/api\/v1\/namespaces\/ha-kubernetes-checks-\d{8} /);
  });

  it("change nothing and read the nodes once when they look only once", async () => {
    const cluster = new FakeCluster();
    await cluster.findings({ ...FAST, workloads: "yes" });
    assert.deepEqual(
      cluster.requests.filter((request) => !request.startsWith("GET") || request.includes("/nodes")),
      ['GET /api/v1/nodes ""'],
    );
  });

  it("are repeated until a failure has passed", async () => {
    const cluster = new FakeCluster().add("pods", pod("x", "Pending"));
    cluster.sleep = () => Promise.resolve(void cluster.add("pods", pod("x")));
    assert.equal(verdictLine(await cluster.findings()), "passed\n");
  });

  for (const [answer, registries, seconds] of [
    ["502 Bad Gateway", "yes", 600],
    ["a/b:0: not found", "yes", 45],
    ["502 Bad Gateway", "no", 45],
  ] as const) {
    it(`wait ${seconds} s for an image after "${answer}", with registries: ${registries}`, async () => {
      const cluster = new FakeCluster().add("pods", pod("x", `ImagePullBackOff: ${answer}`));
      assert.match(
        verdictLine(await cluster.findings({ deadline: "600", registries })),
        new RegExp(`system-pods: .*${answer}`),
      );
      assert.ok(cluster.seconds >= seconds && cluster.seconds < seconds + 10, `${cluster.seconds}`);
    });
  }

  it("judge the objects without the endpoint, and name only the API if no server answers", async () => {
    const cluster = new FakeCluster();
    const found = async () =>
      notOk(await cluster.findings({ ...FAST, masters: "10.0.0.1", etcd: "10.0.0.1", certificates: "no" }));
    cluster.outputs["readyz 10.0.0.100"] = new Error("refused");
    assert.deepEqual(await found(), ["fail api"]);
    cluster.answers["/"] = { status: 401, body: "Unauthorized" };
    assert.deepEqual(await found(), ["fail api", "fail cluster"]);
    cluster.outputs["readyz"] = new Error("refused");
    assert.deepEqual(await found(), ["fail api", "fail api-servers"]);
  });
});

describe("the checks of the control plane and the nodes", () => {
  const token = (expires?: string) => (cluster: FakeCluster) =>
    cluster.add(
      "secrets",
      object("bootstrap-token-abcdef", { data: { expiration: expires && btoa(expires) } }),
    );
  const usage = (status: number, body: object) => (cluster: FakeCluster) =>
    (cluster.answers["metrics.k8s.io"] = { status, body: JSON.stringify(body) });
  const pending = (output: string | Error) => (cluster: FakeCluster) =>
    (cluster.add("configmaps", object("ha-kubernetes/node-labels")).outputs["node-labels pending"] = output);
  const older = (cluster: FakeCluster) => cluster.add("nodes", node("w2", "True", { version: "v1.35.8" }));
  const [METRICS, LABELS] = [{ metrics: "yes" }, { labels: "1" }];

  itFinds(FAST, [
    [
      "fail without a control plane node",
      "fail cluster: the cluster could not be checked: no route",
      (c) => (c.outputs["date +%s"] = new Error("no route")),
    ],
    [
      "name an API server that is down",
      "fail api-servers: 1 of 2 are ready; 10.0.0.2: refused",
      (c) => (c.outputs["readyz 10.0.0.2"] = new Error("refused")),
      { masters: "10.0.0.1,10.0.0.2" },
    ],
    [
      "name missing nodes up to the sixth",
      "fail nodes: not in the cluster: a, b, c, d, e, f and 2 more",
      none,
      { nodes: "m1,a,b,c,d,e,f,g,h" },
    ],
    [
      "fail for nodes that are not Ready",
      "fail nodes: not Ready: w2, w3",
      (c) => c.add("nodes", node("w2", "Unknown"), node("w3", "False")),
    ],
    [
      "name the network's pod on a node without a pod network",
      /^fail nodes: .*pod network: w2 -> .*delete pod -l k8s-app=kube-router .*=w2$/,
      (c) => c.add("nodes", node("w2", "False", { message: "reason:NetworkPluginNotReady" })),
      { network: "kube-system/kube-router" },
    ],
    [
      "warn of a node that is not in the config",
      "warn nodes: 3 Ready, but not in the config: w1",
      none,
      { nodes: "m1,m2" },
    ],
    [
      "warn of a cordoned node",
      "warn nodes: 3 Ready, but cordoned: w1",
      (c) => c.add("nodes", node("w1", "True", { spec: { unschedulable: true } })),
    ],
    [
      "need the config's kubelet",
      "fail versions: kubelets that are not v1.35.8: m1 v1.36.4,",
      older,
      { version: "1.35.8" },
    ],
    ["need the same kubelet on all nodes", "fail versions: kubelets that are not v1.36.4: w2 v1.35.8", older],
    [
      "fail for a missing Lease",
      "fail leases: no lease of kube-scheduler",
      (c) => c.remove("leases", "kube-scheduler"),
    ],
    [
      "fail for an old Lease",
      "fail leases: kube-scheduler: held by m1_1234, renewed 60 s ago",
      (c) => c.add("leases", lease("kube-scheduler", 60)),
    ],
    [
      "judge a Lease by the cluster's clock",
      "ok leases",
      (c) => c.add("leases", lease("kube-scheduler", 14)),
    ],
    ["fail for a valid token", "fail bootstrap-tokens: valid: abcdef", token(ago(-600))],
    ["fail for a token without an end", "fail bootstrap-tokens: valid: abcdef", token()],
    ["accept an expired token", "ok bootstrap-tokens", token(ago(600))],
    [
      "accept the usage of all nodes",
      "ok metrics",
      usage(200, { items: ["m1", "m2", "w1"].map((name) => object(name)) }),
      METRICS,
    ],
    [
      "fail without a node's usage",
      "fail metrics: no usage of m2, w1",
      usage(200, { items: [object("m1")] }),
      METRICS,
    ],
    [
      "fail without the metrics API",
      "fail metrics: the metrics API doesn't answer: unavailable",
      usage(503, { message: "unavailable" }),
      METRICS,
    ],
    ["accept the config's labels", "ok node-labels", pending(""), LABELS],
    ["fail for other labels", /^fail node-labels: .* on m1, w1 /, pending("m1\nw1"), LABELS],
    [
      "warn of labels that can't be compared",
      /^warn node-labels: .*no jq/,
      pending(new Error("no jq")),
      LABELS,
    ],
    ["fail without the config's labels", /^fail node-labels: .*--refresh/, none, LABELS],
  ]);
});

describe("the check of system pods", () => {
  const add =
    (...args: Parameters<typeof pod>) =>
    (cluster: FakeCluster) =>
      cluster.add("pods", pod(...args));
  const of = (kind: string) => ({ metadata: { ownerReferences: [{ kind }] } });
  const separate = {
    affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{}] } },
  };
  const deployment =
    (availableReplicas: number, updatedReplicas: number, generation = 1) =>
    (cluster: FakeCluster) =>
      cluster.add(
        "deployments",
        object("dns", {
          metadata: { generation },
          spec: { replicas: 2, template: {} },
          status: { observedGeneration: 1, availableReplicas, updatedReplicas },
        }),
      );
  const statefulSet =
    (
      replicas: number,
      readyReplicas: number,
      spec: object = { template: { spec: separate } },
      updatedReplicas = replicas,
    ) =>
    (cluster: FakeCluster) =>
      cluster.add(
        "statefulsets",
        object("a", { spec: { replicas, ...spec }, status: { readyReplicas, updatedReplicas } }),
      );
  const unplaced = add("a-1", "Pending", { spec: { nodeName: undefined, ...separate } });
  const daemonSet = (cluster: FakeCluster) =>
    cluster.add(
      "daemonsets",
      object("proxy", {
        spec: { template: {} },
        status: { desiredNumberScheduled: 3, numberReady: 2, updatedNumberScheduled: 3 },
      }),
    );
  const young = (seconds: number) => add("x", "Pending", { metadata: { creationTimestamp: ago(seconds) } });
  const leaving = (seconds: number) =>
    add("x", "Running", { metadata: { deletionTimestamp: ago(-seconds) } });
  const pulling = {
    initContainerStatuses: [{ state: { waiting: { reason: "ErrImagePull", message: "502\nBad Gateway" } } }],
  };

  itFinds(FAST, [
    [
      "fails for a pod that is not ready",
      "fail system-pods: x is Running but not ready -> kubectl -n kube-system describe pod x",
      add("x", "Running"),
    ],
    ["gives a pod a minute to start", "ok system-pods: 6 pods", young(59)],
    ["gives it no more", "fail system-pods: x is Pending", young(61)],
    ["waits for a new pod in `up`", "fail system-pods: x is Pending", young(5), { fast: "no" }],
    ["accepts a pod within its grace period", "ok system-pods: 6 pods", leaving(120)],
    ["fails after that period", "fail system-pods: x is Running", leaving(-5)],
    [
      "names an image that can't be pulled",
      "fail system-pods: x is Pending, ImagePullBackOff a/b:0",
      add("x", "ImagePullBackOff"),
    ],
    [
      "has an init container's failed pull on one line",
      /^fail system-pods: .*ErrImagePull: 502 Bad Gateway/,
      add("x", "Pending", { status: pulling }),
    ],
    ["accepts a completed Job", "ok system-pods: 7 pods", add("x", "Succeeded")],
    ["warns of a pod that has ended", /^warn system-pods: .*x is Failed/, add("x", "Failed"), { fast: "no" }],
    [
      "fails if its set lacks it",
      "fail system-pods: deployment/dns has 1 of 2",
      (c) => deployment(1, 2)(add("x", "Failed")(c)),
    ],
    [
      "warns of a Job's attempt",
      /^warn system-pods: .*CrashLoopBackOff/,
      add("x", "CrashLoopBackOff", of("Job")),
    ],
    [
      "fails for a static pod that has ended",
      "fail system-pods: etcd-m1 is Failed",
      add("etcd-m1", "Failed", of("Node")),
    ],
    ["fails for outdated pods", "fail system-pods: deployment/dns has 1 of 2", deployment(2, 1)],
    [
      "fails for a rollout that has not begun",
      "fail system-pods: deployment/dns has 0 of 2",
      deployment(2, 2, 2),
    ],
    [
      "accepts outdated pods that are replaced by hand",
      "ok system-pods",
      statefulSet(2, 2, { template: {}, updateStrategy: { type: "OnDelete" } }, 0),
    ],
    [
      "warns of a set that needs more workers",
      "warn system-pods: too few workers for all replicas of statefulset/a",
      (c) => statefulSet(2, 1)(unplaced(c)),
    ],
    [
      "fails if that set lacks a pod on a worker",
      "fail system-pods: statefulset/a has 0 of 1 ",
      (c) => statefulSet(2, 0)(unplaced(c)),
    ],
    [
      "fails for another pod without a node",
      "fail system-pods: a-1 is Pending",
      (c) => statefulSet(1, 1)(unplaced(c)),
    ],
    ["counts no tainted worker", "warn system-pods: too few workers", statefulSet(1, 0), { tainted: "w1" }],
    ["fails for a DaemonSet that lacks a pod", "fail system-pods: daemonset/proxy has 2 of 3", daemonSet],
    [
      "leaves out a node that is down",
      "ok system-pods",
      (c) =>
        add("x", "Pending", { spec: { nodeName: "w1" } })(daemonSet(c)).add("nodes", node("w1", "Unknown")),
    ],
    [
      "needs the DaemonSet of the pod network",
      "fail network: daemonset/kube-router is missing",
      daemonSet,
      { network: "kube-system/kube-router" },
    ],
    [
      "needs each control plane's pods",
      "fail system-pods: kube-apiserver-m2 is missing",
      (c) => c.remove("pods", "kube-apiserver-m2"),
    ],
  ]);
});
