import { ago, FAST, type FakeCluster, itFinds, lease, node, object } from "./fakeCluster";

const none = (): void => undefined;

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
