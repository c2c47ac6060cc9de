import { ago, FAST, type FakeCluster, itFinds, node, object, pod } from "./fakeCluster";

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
