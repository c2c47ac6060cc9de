import assert from "node:assert/strict";
import type { Backend, Replicas } from "../../../components/observe/backends";
import type { NodeObject, PodObject, PodSpec, Webhook } from "../../../components/observe/objects";
import { firstRisk, lastServerOn, MAY_STOP } from "../../../components/plan/lastReplica";
import { CORDONED_ANNOTATION } from "../../../components/spec/wellKnown";
import { words } from "./clusters";

const namespace = "kube-system";
const PODS = { operations: ["CREATE"], apiGroups: [""], resources: ["pods"] };

/** One workload with a Service, in a cluster of n1 to n3. */
interface Case {
  /** The nodes of its pods p0, p1 and so on; "!" marks a pod that is not ready. */
  readonly on: string;
  readonly app?: string;
  readonly kind?: string;
  readonly spec?: PodSpec;
  readonly annotations?: Record<string, string>;
  /** The webhook that it serves. */
  readonly hook?: Partial<Webhook>;
  /** What differs on n2 and n3. */
  readonly others?: Partial<NodeObject>;
  readonly cordoned?: string;
  readonly drained?: string;
  readonly moved?: boolean;
}

function replicasOf({
  on,
  hook,
  app = hook ? "policy" : "kube-dns",
  kind = "ReplicaSet",
  spec = {},
  annotations,
  others,
  cordoned,
}: Case): Replicas {
  const [labels, metadata] = [{ app }, { name: app, namespace }];
  const ready = (is: boolean) => ({ conditions: [{ type: "Ready", status: is ? "True" : "False" }] });
  const pods = words(on).map((node, i): PodObject => ({
    metadata: {
      name: `p${i}`,
      namespace,
      labels,
      annotations,
      ownerReferences: [{ kind, name: app, controller: true }],
    },
    spec: { ...spec, nodeName: node.replace("!", "") },
    status: ready(!node.startsWith("!")),
  }));
  const controller = {
    metadata,
    spec: {
      replicas: pods.length,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec },
    },
  };
  const backend: Backend = {
    what: "webhook",
    service: metadata,
    closed: true,
    hook: { name: "policy.example.com", clientConfig: {}, ...hook },
  };
  return {
    backends: hook ? [backend] : [],
    nodes: words("n1 n2 n3").map((name) => ({
      metadata: { name, labels: { name }, annotations: { [CORDONED_ANNOTATION]: String(name === cordoned) } },
      status: ready(true),
      ...(name !== "n1" && others),
    })),
    namespaces: [{ metadata: { name: namespace, labels: { name: namespace } } }],
    services: [{ metadata, spec: { selector: labels } }],
    pods,
    controllers: {
      Deployment: kind === "ReplicaSet" ? [controller] : [],
      ReplicaSet: kind === "ReplicaSet" ? [controller] : [],
      StatefulSet: kind === "StatefulSet" ? [controller] : [],
    },
  };
}

function verdict(one: Case): string {
  const risk = firstRisk(
    replicasOf(one),
    words(one.drained ?? "n1"),
    one.moved ? ["Service kube-system/kube-dns"] : [],
  );
  if (!risk) return "go";
  return risk.evict.length > 0
    ? `evict ${risk.evict.join()}${risk.successor ? " if admitted" : ""}`
    : `wait: ${risk.why}`;
}

describe("the last replica of what the cluster needs, in a drain of n1", () => {
  const critical = { priorityClassName: "system-cluster-critical" };
  const notOwn = { matchExpressions: [{ key: "name", operator: "NotIn", values: [namespace] }] };
  const tainted = { spec: { taints: [{ key: "gpu", effect: "NoSchedule" }] } };
  const silent = { status: { conditions: [{ type: "Ready", status: "Unknown" }] } };
  const [GO, MOVES] = [/^go$/, /^evict p0 if admitted$/];
  const CASES: [title: string, Case, RegExp][] = [
    ["is not at risk with a ready one elsewhere", { on: "n1 n2" }, GO],
    ["stays while the other one is not ready", { on: "n1 !n2" }, /^wait: pod p1 is not ready/],
    ["stays while the other one's node is silent", { on: "n1 n2", others: silent }, /^wait/],
    [
      "stays while a replica on another node of the batch moves",
      { on: "n1 n2", drained: "n1 n2" },
      /^evict p1$/,
    ],
    [
      "stays while one moves from a node that the package has cordoned",
      { on: "n1 n2", cordoned: "n2" },
      /^evict p1$/,
    ],
    ["stays while the others of its node move", { on: "n1 n1 n1" }, /^evict p1,p2$/],
    ["has nothing to lose if none is ready", { on: "!n1" }, GO],
    ["is waited for after its eviction", { on: "!n2", moved: true }, /^wait: pod p0 is not ready/],
    ["is not evicted again if it has returned to its node", { on: "n1", moved: true }, /^wait: no new pod/],
    ["moves if it is a Deployment's only one", { on: "n1" }, MOVES],
    ["moves if it is a StatefulSet's only one", { on: "n1", kind: "StatefulSet", hook: {} }, MOVES],
    [
      "stays if its webhook would have to admit its successor",
      { on: "n1", hook: { rules: [PODS] } },
      /^wait.*policy\.example\.com would have to admit/,
    ],
    [
      "moves if its webhook leaves its namespace out",
      { on: "n1", hook: { rules: [PODS], namespaceSelector: notOwn } },
      MOVES,
    ],
    [
      "moves if its webhook leaves its labels out",
      { on: "n1", hook: { rules: [PODS], objectSelector: { matchLabels: { app: "other" } } } },
      MOVES,
    ],
    [
      "stays if its node selector fits no other node",
      { on: "n1", spec: { nodeSelector: { name: "n1" } } },
      /^wait.*no other node fits/,
    ],
    ["stays if all other nodes are tainted", { on: "n1", others: tainted }, /^wait.*no other node fits/],
    [
      "moves if it tolerates their taint",
      { on: "n1", others: tainted, spec: { tolerations: [{ key: "gpu", operator: "Exists" }] } },
      MOVES,
    ],
    [
      "stays if it is a DaemonSet's, which a reboot would end",
      { on: "n1", kind: "DaemonSet", hook: {} },
      /^wait.*belongs to its node/,
    ],
    ["is not at risk if its owner accepts the outage", { on: "n1", annotations: { [MAY_STOP]: "true" } }, GO],
    ["may be that of a critical Deployment", { on: "n1", app: "controllers", spec: critical }, MOVES],
    [
      "is not a single critical one that tolerates the cordon",
      { on: "n1", app: "operator", spec: { ...critical, tolerations: [{ operator: "Exists" }] } },
      GO,
    ],
    ["is not that of any other workload", { on: "n1", app: "optional" }, GO],
  ];
  for (const [title, one, expected] of CASES) it(title, () => assert.match(verdict(one), expected));
});

describe("the loss of n1 in a drill", () => {
  const critical = { priorityClassName: "system-cluster-critical" };
  const CASES: [title: string, Case, pod: string | undefined][] = [
    ["ends DNS whose other pod is not ready", { on: "n1 !n2" }, "p0"],
    ["ends a webhook with one replica", { on: "n1", hook: {} }, "p0"],
    ["leaves DNS that has a pod elsewhere", { on: "n1 n2" }, undefined],
    [
      "may end a webhook that says so",
      { on: "n1", hook: {}, annotations: { [MAY_STOP]: "true" } },
      undefined,
    ],
    ["may pause a controller", { on: "n1", app: "controller", spec: critical }, undefined],
  ];
  for (const [title, given, pod] of CASES)
    it(title, () => assert.equal(lastServerOn(replicasOf(given), ["n1"])?.pod, pod));
});
