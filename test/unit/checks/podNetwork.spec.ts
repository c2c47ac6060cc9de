import assert from "node:assert/strict";
import { awaitNetwork } from "../../../components/resources/checks/awaitNetwork";
import type { Parameters } from "../../../components/resources/checks/expected";
import { networkParameters } from "../../../components/resources/checks/parameters";
import { parseCluster } from "../../../components/spec/parse";
import { goodConfig } from "../spec/configs";
import { ago, FakeCluster, node, object, pod } from "./fakeCluster";

const app = (name: string, nodeName: string, state = "Ready", image = "pod") =>
  pod(`${name}-${nodeName}`, state, {
    metadata: { labels: { "k8s-app": name }, uid: name },
    spec: { nodeName, containers: [{ image }] },
  });
const calico = (nodeName: string, tag: string) => app("calico-node", nodeName, "Ready", `calico/node${tag}`);
const event = (name: string, reason: string, message = "", age = 60) =>
  object(reason, {
    reason,
    message,
    type: message ? "Warning" : "Normal",
    lastTimestamp: ago(age),
    involvedObject: { name, uid: name },
  });

const [READY, UNREADY] = [[node("w1"), node("w2")], [node("w1", "False", { message: "runtime is down" })]];
const OWN = { network: "", apps: "" };

/** What happens; the error, or none; the objects; parameters. */
const CASES: [string, RegExp | undefined, FakeCluster["objects"], Parameters?][] = [
  [
    "ends whatever the state of dead nodes and of those that leave",
    undefined,
    // BIRD misses its dead peer.
    {
      nodes: [node("w1"), node("w2", "Unknown"), node("leaving", "False")],
      pods: [app("calico-node", "leaving", "CrashLoopBackOff"), app("calico-node", "w1", "Running")],
    },
  ],
  [
    "accepts a later version, and an image that is pinned by its digest",
    undefined,
    { nodes: READY, pods: [calico("w1", ":v3.31.10"), calico("w2", "@sha256:00")] },
    { version: "3.31.7" },
  ],
  [
    "waits for the config's version",
    /on w1: it still runs 3\.31\.7, not 3\.31\.8/,
    { nodes: READY, pods: [calico("w1", ":v3.31.7"), calico("w2", ":v3.31.8")] },
    { version: "3.31.8" },
  ],
  [
    "names an operator that does not bring it",
    /on w1: pod tigera-operator-w2 .*not found/,
    {
      nodes: [node("w1")],
      pods: [calico("w1", ":v3.31.7"), app("tigera-operator", "w2", "ImagePullBackOff: not found")],
    },
    { version: "3.31.8" },
  ],
  [
    "names a pod that crashes, with the error in its log, after three times as long",
    /\(calico-node\) .* 360 s on w2: pod calico-node-w2 .*CrashLoopBackOff.*no such device vxlan.*Next: kubectl -n kube-system describe pod calico-node-w2/,
    { nodes: READY, pods: [app("calico-node", "w1"), app("calico-node", "w2", "CrashLoopBackOff")] },
  ],
  [
    "waits hardly longer for a crashing pod that is new",
    / 1[2-3]\d s on w1/,
    {
      nodes: UNREADY,
      pods: [
        pod("calico-node-w1", "CrashLoopBackOff", {
          metadata: { labels: { "k8s-app": "calico-node" }, creationTimestamp: ago(10) },
          spec: { nodeName: "w1" },
        }),
      ],
    },
  ],
  [
    "names the pod that the others wait for, with its warning",
    /120 s .*pod calico-typha-w1 .*secret not found/,
    {
      nodes: UNREADY,
      pods: [app("calico-node", "w1", "Running"), app("calico-typha", "w1", "ContainerCreating")],
      events: [event("calico-typha", "FailedMount", "secret not found")],
    },
  ],
  [
    "names an image that can't be pulled, although the kubelet tries again",
    /no progress.*tigera-operator-w1.*no such host.*registries/,
    {
      nodes: UNREADY,
      pods: [app("tigera-operator", "w1", "ImagePullBackOff: no such host")],
      events: [event("tigera-operator", "Pulling")],
    },
  ],
  [
    "waits for a slow pull until the deadline",
    /not up after 900 s.*still being pulled/,
    {
      nodes: UNREADY,
      pods: [app("calico-node", "w1", "ContainerCreating")],
      events: [event("calico-node", "Pulling")],
    },
  ],
  [
    "waits no longer once the image is there",
    /no progress/,
    {
      nodes: UNREADY,
      pods: [app("calico-node", "w1", "ContainerCreating")],
      events: [event("calico-node", "Pulled", "", 5), event("calico-node", "Pulling")],
    },
  ],
  [
    "says why the pods were not created",
    /w1 has no pod of it: violates PodSecurity/,
    { nodes: UNREADY, events: [event("calico-node", "FailedCreate", "violates PodSecurity")] },
  ],
  [
    "names the node's own fault if the pod is ready",
    /w1 is not Ready: runtime is down/,
    { nodes: UNREADY, pods: [app("calico-node", "w1")] },
  ],
  [
    "says that the operator's own network is missing",
    /your own pod network.*on w1.*installs no pod network/,
    { nodes: UNREADY },
    OWN,
  ],
  [
    "names a pod of that network",
    /your own pod network.*pod agent-w1 on w1: ImagePullBackOff/,
    { nodes: UNREADY, pods: [app("agent", "w1", "ImagePullBackOff")] },
    OWN,
  ],
  ["needs only Ready nodes with that network", undefined, { nodes: READY }, OWN],
];

describe("the wait for the pod network", () => {
  const common = {
    ...networkParameters(parseCluster(goodConfig())),
    nodes: "w1,w2",
    stall: "120",
    deadline: "900",
  };

  for (const [title, error, objects, parameters] of CASES) {
    it(title, async () => {
      const cluster = Object.assign(new FakeCluster(), { objects });
      cluster.answers["/log"] = { status: 200, body: "starting\nFATAL no such device vxlan\nbye\n" };
      const waited = awaitNetwork(cluster.kube, { ...common, ...parameters }, () => undefined, cluster);
      await (error ? assert.rejects(waited, error) : waited);
    });
  }

  it("names an API that does not answer", async () => {
    const cluster = new FakeCluster();
    cluster.answers["/"] = { status: 503, body: "etcd is down" };
    await assert.rejects(
      awaitNetwork(cluster.kube, common, () => undefined, cluster),
      /can't be checked: etcd is down/,
    );
  });
});
