/** The order in which a drain evicts pods, so that applications stay up. */
import { idOf, selects, type Budget } from "../observe/objects";
import type { Pod } from "../observe/observation";

/** A Deployment, ReplicaSet or StatefulSet. */
export interface Workload {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

/** The ready pod that a workload can't do without. */
export interface LastPod {
  readonly workload: Workload;
  readonly pod: Pod;
  /** All pods of the workload. */
  readonly pods: readonly Pod[];
}

/** KIND NAMESPACE/NAME */
export function titleOf(workload: Workload): string {
  return `${workload.kind} ${idOf(workload)}`;
}

/** One pod of each workload whose ready pods are all among those to evict. @param all the pods of their namespaces */
export function lastReadyPods(toEvict: readonly Pod[], all: readonly Pod[]): LastPod[] {
  const evicted = new Set(toEvict.map(idOf));
  return byWorkload(all).flatMap(({ workload, pods }) => {
    const ready = pods.filter((pod) => pod.ready);
    if (!ready[0] || ready.some((pod) => !evicted.has(idOf(pod)))) return [];
    return [{ workload, pod: ready[0], pods }];
  });
}

/** Heading of {@link singleReplicas} for people. */
export const SINGLE_REPLICAS = "Workloads with one replica, which is down while it moves";

/** "KIND NAMESPACE/NAME (on NODE)" of each workload that has its only pod on one of these nodes. */
export function singleReplicas(all: readonly Pod[], nodes: readonly string[]): string[] {
  const drained = new Set(nodes);
  return byWorkload(drained.size > 0 ? all : []).flatMap(({ workload, pods: [pod, second] }) =>
    pod && !second && drained.has(pod.node) ? [`${titleOf(workload)} (on ${pod.node})`] : [],
  );
}

/** The disruption budgets that select a pod. */
export function budgetsOf({ namespace, labels }: Pod, all: readonly Budget[]): Budget[] {
  return all.filter(
    ({ metadata, spec: { selector } }) =>
      metadata.namespace === namespace && selector !== undefined && selects(selector, labels),
  );
}

/** Whether the API is likely to refuse a pod's eviction now. It evicts no pod that has several budgets. */
export function isBlocked(pod: Pod, all: readonly Budget[]): boolean {
  const budgets = budgetsOf(pod, all);
  return budgets.length > 1 || budgets.some(({ status }) => (status?.disruptionsAllowed ?? 0) === 0);
}

function byWorkload(all: readonly Pod[]): { workload: Workload; pods: Pod[] }[] {
  const groups = new Map<string, { workload: Workload; pods: Pod[] }>();
  for (const pod of all) {
    const workload = workloadOf(pod);
    if (!workload || pod.ending === true) continue;
    const group = groups.get(titleOf(workload)) ?? { workload, pods: [] };
    group.pods.push(pod);
    groups.set(titleOf(workload), group);
  }
  return [...groups.values()];
}

/** In a rollout a Deployment has several ReplicaSets. Each has its name and the hash that labels its pods. */
function workloadOf({ owner, namespace, labels }: Pod): Workload | undefined {
  if (owner?.kind !== "ReplicaSet" && owner?.kind !== "StatefulSet") return undefined;
  const hash = labels?.["pod-template-hash"];
  return owner.kind === "ReplicaSet" && hash !== undefined && owner.name.endsWith(`-${hash}`)
    ? { kind: "Deployment", namespace, name: owner.name.slice(0, -hash.length - 1) }
    : { kind: owner.kind, namespace, name: owner.name };
}
