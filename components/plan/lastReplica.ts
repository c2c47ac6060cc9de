/**
 * Keeps a ready replica of everything that the cluster needs while nodes are drained.
 *
 * A disruption budget can't do this: few of these programs have one, it does not cover the pods that a drain leaves to the reboot, and for a
 * single replica it forbids either every eviction or none.
 */
import type { Replicas } from "../observe/backends";
import {
  conditionOf,
  hasEnded,
  idOf,
  isEnding,
  isReady,
  selects,
  tolerates,
  type ApiObject,
  type Controller,
  type NodeObject,
  type PodObject,
  type Selector,
  type Webhook,
} from "../observe/objects";
import { CORDONED_ANNOTATION, CRITICAL_NAMESPACES } from "../spec/wellKnown";

/** The annotation by which a pod's owner accepts its outage. */
export const MAY_STOP = "ha-kubernetes.io/may-stop";

/** Pods of which one must stay ready. */
interface Need {
  /** KIND NAMESPACE/NAME */
  readonly id: string;
  /** Who needs it, for people. */
  readonly neededBy: string;
  readonly namespace: string;
  readonly selector: Selector;
  readonly hooks: readonly Webhook[];
}

/** A need that has no ready pod on a node that stays. */
export interface Risk extends Pick<Need, "id" | "neededBy" | "namespace"> {
  /** Its last ready pod, if it still has one. */
  readonly pod?: string | undefined;
  /** Pods to evict now. */
  readonly evict: readonly string[];
  /** If that is the last ready one: the pod that its controller would create. */
  readonly successor?: PodObject;
  /** Whether a pod starts on a node that stays, or ends and so makes way for one. */
  readonly coming: boolean;
  /** What keeps a replica from becoming ready, as far as the objects tell. */
  readonly why: string;
  /** ReplicaSets that have failed to create a pod. */
  readonly failing: readonly string[];
}

/**
 * The first need at risk; undefined if there is none. A last ready pod is evicted only if its controller wants no second one, and could create
 * the next.
 *
 * @param drained names of nodes; those that the package has cordoned count too
 * @param moved ids of needs of which this drain has evicted pods. Other needs without any ready pod have nothing to lose.
 */
export function firstRisk(
  all: Replicas,
  drained: readonly string[],
  moved: readonly string[],
): Risk | undefined {
  const alive = all.nodes.filter((node) => (conditionOf(node, "Ready") ?? "Unknown") !== "Unknown");
  const leaves = ({ metadata }: NodeObject): boolean =>
    drained.includes(metadata.name) || metadata.annotations?.[CORDONED_ANNOTATION] === "true";
  const staying = alive.filter((node) => !leaves(node));
  const [isHere, isElsewhere] = [isOn(alive.filter(leaves)), isOn(staying)];

  for (const need of needsOf(all)) {
    const { id, neededBy, namespace, selector } = need;
    const every = all.pods.filter(
      (pod) =>
        pod.metadata.namespace === namespace && !hasEnded(pod) && selects(selector, pod.metadata.labels),
    );
    const pods = every.filter((pod) => !isEnding(pod));
    if (pods.some((pod) => isReady(pod) && isElsewhere(pod))) continue;
    const last = pods.filter((pod) => isHere(pod) && isReady(pod));
    const wasMoved = moved.includes(id);
    if (!wasMoved && last.every(({ metadata }) => metadata.annotations?.[MAY_STOP] === "true")) continue;

    const [pod] = last;
    const failing = failingSets(all, need);
    const unready = pods.find((one) => !isReady(one));
    const none =
      wasMoved && pod
        ? "no new pod has started on another node; one that tolerates the cordon may return to the same"
        : "no other pod of it exists";
    const risk: Risk = {
      id,
      neededBy,
      namespace,
      pod: pod?.metadata.name,
      evict: [],
      coming: every.some((one) => (isEnding(one) ? isHere(one) : isElsewhere(one))),
      why: failing[0]?.words ?? (unready ? whyUnready(unready) : none),
      failing: failing.map(({ name }) => name),
    };
    if (wasMoved || !pod) return risk;
    const spare = pods.filter((one) => one !== pod && isHere(one) && isMovable(one));
    if (spare.length > 0) return { ...risk, evict: spare.map(({ metadata }) => metadata.name) };
    return { ...risk, ...wayOfLast(pod, need, risk.why, all, staying) };
  }
  return undefined;
}

/** DNS or an admission webhook that would end with these nodes. Controllers and aggregated APIs only pause, so they don't count. */
export function lastServerOn(all: Replicas, nodes: readonly string[]): Risk | undefined {
  const backends = all.backends.filter(({ hook }) => hook !== undefined);
  return firstRisk(
    { ...all, backends, controllers: { ...all.controllers, Deployment: [], StatefulSet: [] } },
    nodes,
    [],
  );
}

/** Whether the last ready pod can move. */
function wayOfLast(
  pod: PodObject,
  need: Need,
  why: string,
  all: Replicas,
  staying: readonly NodeObject[],
): Partial<Risk> {
  if (!isMovable(pod)) return { why: `that pod belongs to its node and does not move, and ${why}` };
  const owner = ownerOf(pod, all);
  if ((owner?.spec.replicas ?? 1) > 1) return {};
  const successor = successorOf(pod, owner);
  const namespace = all.namespaces.find(({ metadata }) => metadata.name === need.namespace);
  const judge = need.hooks.find((hook) => judges(hook, successor, namespace));
  if (judge)
    return {
      why: `it has one replica, whose successor the webhook ${judge.name} would have to admit while it is down`,
    };
  if (!staying.some((node) => fits(successor, node)))
    return { why: "it has one replica, and no other node fits its tolerations and node selectors" };
  return { evict: [pod.metadata.name], successor };
}

function needsOf({ backends, services, controllers }: Replicas): Need[] {
  const dns = {
    what: "cluster DNS",
    service: { namespace: "kube-system", name: "kube-dns" },
    hook: undefined,
  };
  const behindServices = services.flatMap(({ metadata, spec }): Need[] => {
    const users = [dns, ...backends].filter(({ service }) => idOf(service) === idOf(metadata));
    if (!users[0] || Object.keys(spec.selector ?? {}).length === 0) return [];
    return [
      {
        id: `Service ${idOf(metadata)}`,
        neededBy: `the ${users[0].what}`,
        namespace: metadata.namespace ?? "",
        selector: { matchLabels: spec.selector },
        hooks: users.flatMap(({ hook }) => hook ?? []),
      },
    ];
  });
  const cordon = { key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" };
  const critical = (["Deployment", "StatefulSet"] as const).flatMap((kind) =>
    controllers[kind].flatMap(({ metadata, spec: { template, replicas = 1, selector = {} } }): Need[] => {
      const { namespace = "" } = metadata;
      const isCritical =
        template.spec?.priorityClassName === "system-cluster-critical" &&
        CRITICAL_NAMESPACES.includes(namespace);
      // A single replica that tolerates the cordon may return to its node after every eviction.
      if (!isCritical || (replicas <= 1 && tolerates(template.spec, cordon))) return [];
      return [{ id: `${kind} ${idOf(metadata)}`, neededBy: "the cluster", namespace, selector, hooks: [] }];
    }),
  );
  return [...behindServices, ...critical];
}

function failingSets(
  { controllers }: Replicas,
  { namespace, selector }: Need,
): { name: string; words: string }[] {
  return controllers.ReplicaSet.filter(
    ({ metadata, spec }) =>
      metadata.namespace === namespace && selects(selector, spec.template.metadata?.labels),
  ).flatMap(({ metadata: { name }, status }) =>
    (status?.conditions ?? [])
      .filter(({ type, status: holds }) => type === "ReplicaFailure" && holds === "True")
      .map(({ reason, message }) => ({ name, words: `ReplicaSet ${name} reports ${reason}: ${message}` })),
  );
}

function whyUnready({ metadata, status }: PodObject): string {
  return [
    `pod ${metadata.name} is not ready`,
    status?.conditions?.find(({ type }) => type === "PodScheduled")?.message,
    ...(status?.containerStatuses ?? []).flatMap(({ state }) => [
      state?.waiting?.reason,
      state?.waiting?.message,
    ]),
  ]
    .filter((part) => part !== undefined)
    .join(": ");
}

function ownerOf({ metadata }: PodObject, { controllers }: Replicas): Controller | undefined {
  const { kind, name = "" } = metadata.ownerReferences?.find(({ controller }) => controller === true) ?? {};
  const all = kind === "ReplicaSet" || kind === "StatefulSet" ? controllers[kind] : [];
  return all.find((one) => idOf(one.metadata) === idOf({ ...metadata, name }));
}

/** The pod that a controller would create. Empty directories stand in for the claims of a StatefulSet. */
function successorOf(pod: PodObject, owner: Controller | undefined): PodObject {
  const { metadata: { labels, annotations } = {}, spec = pod.spec } = owner?.spec.template ?? pod;
  const { name, namespace, generateName = `${name}-`, ownerReferences } = pod.metadata;
  const { volumes = [] } = spec;
  const claims = (owner?.spec.volumeClaimTemplates ?? [])
    .filter(({ metadata }) => !volumes.some((volume) => volume.name === metadata.name))
    .map(({ metadata }) => ({ name: metadata.name, emptyDir: {} }));
  const unplaced = {
    ...spec,
    nodeName: undefined,
    ephemeralContainers: undefined,
    volumes: [...volumes, ...claims],
  };
  return {
    metadata: { name: "", generateName, namespace, ownerReferences, labels, annotations },
    spec: unplaced,
  };
}

function judges(hook: Webhook, pod: PodObject, namespace: ApiObject | undefined): boolean {
  const has = (list: readonly string[], ...wanted: string[]): boolean =>
    list.some((one) => wanted.includes(one));
  const createsPods = (hook.rules ?? []).some(
    ({ operations, apiGroups, resources, scope }) =>
      has(operations, "CREATE", "*") &&
      has(apiGroups, "", "*") &&
      has(resources, "pods", "pods/*", "*", "*/*") &&
      scope !== "Cluster",
  );
  return (
    createsPods &&
    selects(hook.objectSelector, pod.metadata.labels) &&
    selects(hook.namespaceSelector, namespace?.metadata.labels)
  );
}

function fits({ spec }: PodObject, node: NodeObject): boolean {
  const { labels } = node.metadata;
  const terms = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution
    ?.nodeSelectorTerms ?? [{}];
  return (
    isReady(node) &&
    node.spec?.unschedulable !== true &&
    (node.spec?.taints ?? []).every(
      (taint) => taint.effect === "PreferNoSchedule" || tolerates(spec, taint),
    ) &&
    selects({ matchLabels: spec.nodeSelector }, labels) &&
    terms.some((term) => selects(term, labels))
  );
}

function isOn(nodes: readonly NodeObject[]): (pod: PodObject) => boolean {
  const names = new Set(nodes.map(({ metadata }) => metadata.name));
  return ({ spec }) => names.has(spec.nodeName ?? "");
}

function isMovable({ metadata: { ownerReferences = [] } }: PodObject): boolean {
  return ownerReferences.some(
    ({ controller, kind }) => controller === true && kind !== "DaemonSet" && kind !== "Node",
  );
}
