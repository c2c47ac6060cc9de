/** Ends the pods of cordoned nodes, and waits until their volumes are free for other nodes. */
import { inParallel } from "../host/parallel";
import { until } from "../host/retry";
import { podOf, podsOn, readBudgets, readNode, readPods } from "../observe/apiObjects";
import { attachedClaims, claimsOf } from "../observe/attachments";
import type { Kube } from "../observe/kube";
import { hasEnded, idOf, isEnding, type Controller, type PodObject } from "../observe/objects";
import { isBlocked, lastReadyPods, titleOf, type LastPod } from "../plan/evictions";
import { MAY_STOP } from "../plan/lastReplica";
import { closedBudgets, moves } from "../plan/pods";
import { firstOf } from "../spec/lists";
import { evict, PAUSE_MS, refusal, toAcceptOutage, waitReporter, type Drain } from "./drainJob";

/** Seconds for the detachment of volumes. A kubelet reports every 10 s which ones it no longer uses. */
const DETACH_SECONDS = 120;

/** A pod that has ended, and is still there a day after its deletion, is a leftover for which no drain waits. */
const LEFTOVER_MS = 86_400_000;

/** What keeps pods on their nodes. */
interface Obstacle {
  readonly why: string;
  readonly cause: string;
  readonly before: string;
  readonly after?: string;
}

/** Returns when the pods that are there at first are deleted. One that tolerates the cordon may come back. */
export async function evictPods(kube: Kube, job: Drain): Promise<void> {
  const pods = await podsToEnd(kube, job.nodes);
  const budgets = await readBudgets(kube);
  const atRisk = new Set((await podsToKeep(kube, pods)).flatMap((last) => last.pods.map(idOf)));
  const blocked = pods.filter(
    (pod) => isEvictable(pod) && (atRisk.has(idOf(pod.metadata)) || isBlocked(podOf(pod), budgets)),
  );
  // These go first: if they can't, pods that are bound to the node would be down in vain.
  if (blocked.length > 0) {
    // But Longhorn lifts its budget only when its volumes have left the node.
    const attached = await attachedClaims(kube, job.nodes);
    const withVolumes = pods.filter((pod) => claimsOf(pod).some((claim) => attached.has(claim)));
    await evictUntil(kube, job, [...blocked, ...withVolumes], (left) => left.every(isEnding));
  }
  await evictUntil(kube, job, pods, (left) => left.length === 0);
}

/** A volume that is still attached when its node goes down is free only after six minutes. A drain that fails would not free it any sooner. */
export async function awaitDetachment(kube: Kube, job: Drain): Promise<void> {
  const waits = waitReporter(job);
  let reason = "";
  const areDetached = async (): Promise<boolean> => {
    const nodes = await reporting(kube, job.nodes);
    const claims = await attachedClaims(kube, nodes);
    const staying = await inParallel(claims.size > 0 ? nodes : [], (node) =>
      kube.list<PodObject>("/api/v1/pods", podsOn(node)),
    );
    for (const claim of staying.flat().flatMap(claimsOf)) claims.delete(claim);
    reason = `the volumes of the claims ${firstOf([...claims], 5)} are still attached`;
    if (claims.size > 0) waits(reason);
    return claims.size === 0;
  };
  if (!(await until(Math.min(job.seconds, DETACH_SECONDS), areDetached, PAUSE_MS)))
    (job.warn ?? job.say)?.(
      `${job.nodes.join(" ")}: ${reason}, so their pods may start minutes late. Likely cause: their CSI driver does not work. Next: kubectl get volumeattachments`,
    );
}

/** The nodes whose kubelets report. A host that has just died counts as Ready for another 50 s. */
export async function reporting(kube: Kube, names: readonly string[]): Promise<string[]> {
  const nodes = await inParallel(names, (name) => readNode(kube, name));
  return nodes.flatMap((node) => (node && node.state !== "silent" ? node.name : []));
}

async function evictUntil(
  kube: Kube,
  job: Drain,
  pods: readonly PodObject[],
  isDone: (left: readonly PodObject[]) => boolean,
): Promise<void> {
  const uids = new Set(pods.map(({ metadata }) => metadata.uid));
  const waits = waitReporter(job);
  let left = pods;
  let obstacle = slowEnd(left);
  const round = async (): Promise<boolean> => {
    left = (await podsToEnd(kube, nodesOf(left))).filter(({ metadata }) => uids.has(metadata.uid));
    if (isDone(left)) return true;
    obstacle = await evictOnce(kube, job, left);
    waits(obstacle.why);
    return false;
  };
  if (await until(job.seconds, round, PAUSE_MS)) return;
  const { why, cause, before, after } = obstacle;
  const seen = `after ${job.seconds} s it still has the pods ${namesOf(left)}; ${why}`;
  throw refusal(job, nodesOf(left).join(" "), seen, cause, before, after);
}

/** Evicts those of the pods that may go now. */
async function evictOnce(kube: Kube, job: Drain, pods: readonly PodObject[]): Promise<Obstacle> {
  const last = await podsToKeep(kube, pods);
  const kept = new Set(last.map(({ pod }) => idOf(pod)));
  const due = pods.filter((pod) => isEvictable(pod) && !kept.has(idOf(pod.metadata)));
  const answers = await inParallel(due, ({ metadata }) => evict(kube, job, metadata));
  const said = answers.find(Boolean);
  if (said === undefined) return last[0] ? noSuccessor(last[0]) : slowEnd(pods);
  const refused = due.filter((_, i) => answers[i] !== undefined).map(podOf);
  const closed = closedBudgets({ pods: refused, budgets: await readBudgets(kube) }, job.nodes);
  return {
    why: closed.length > 0 ? `these disruption budgets allow no eviction: ${firstOf(closed, 10)}` : said,
    cause: "too few replicas are ready elsewhere",
    before: "kubectl get pdb,pods -A -o wide; when these pods may go:",
  };
}

/** The last ready pods of workloads that want several. */
async function podsToKeep(kube: Kube, pods: readonly PodObject[]): Promise<LastPod[]> {
  const due = pods.filter(isEvictable);
  const mayStop = new Set(
    due
      .filter(({ metadata }) => metadata.annotations?.[MAY_STOP] === "true")
      .map(({ metadata }) => idOf(metadata)),
  );
  const namespaces = [...new Set(due.map(({ metadata }) => metadata.namespace))];
  const all = (await inParallel(namespaces, (namespace) => readPods(kube, { namespace }))).flat();
  const last = lastReadyPods(due.map(podOf), all).filter(({ pod }) => !mayStop.has(idOf(pod)));
  const owners = await inParallel(last, ({ workload: { kind, namespace, name } }) =>
    kube.get<Controller>(`/apis/apps/v1/namespaces/${namespace}/${kind.toLowerCase()}s/${name}`),
  );
  return last.filter((_, i) => (owners[i]?.spec.replicas ?? 1) > 1);
}

/** An evicted pod counts in any phase: its kubelet reports it as ended before it unmounts the volumes, and deletes it last. */
async function podsToEnd(kube: Kube, nodes: readonly string[]): Promise<PodObject[]> {
  const pods = await inParallel(await reporting(kube, nodes), (node) =>
    kube.list<PodObject>("/api/v1/pods", { fieldSelector: `spec.nodeName=${node}` }),
  );
  const isRecent = ({ metadata }: PodObject): boolean =>
    Date.now() - Date.parse(metadata.deletionTimestamp ?? "") < LEFTOVER_MS;
  return pods.flat().filter((pod) => moves(podOf(pod)) && (!hasEnded(pod) || isRecent(pod)));
}

function noSuccessor({ pod, workload }: LastPod): Obstacle {
  return {
    why: `${pod.name} is the last ready pod of ${titleOf(workload)}`,
    cause: "its other pods start slowly, fail, or fit no other node",
    before: `kubectl -n ${pod.namespace} get pods -o wide; when one is ready on another node:`,
    after: toAcceptOutage(pod),
  };
}

function slowEnd(pods: readonly PodObject[]): Obstacle {
  // A kubelet that is done with a pod deletes it without a grace period.
  const { metadata: held } =
    pods.find(({ metadata }) => metadata.deletionGracePeriodSeconds === 0 && metadata.finalizers) ?? {};
  return held
    ? {
        why: `${idOf(held)} has ended, but keeps the finalizers ${held.finalizers?.join(", ")}`,
        cause: "the controller that removes them does not run",
        before: `repair it, or remove them by kubectl -n ${held.namespace} edit pod ${held.name}; then`,
      }
    : {
        why: pods.length > 3 ? "the pods are ending" : `still ending: ${namesOf(pods)}`,
        cause: "a pod takes long to end, or its volume can't be unmounted",
        before: "kubectl get pods -A -o wide; when these pods are gone:",
      };
}

function isEvictable(pod: PodObject): boolean {
  return !isEnding(pod) && podOf(pod).owner !== undefined;
}

function nodesOf(pods: readonly PodObject[]): string[] {
  return [...new Set(pods.flatMap(({ spec }) => spec.nodeName ?? []))];
}

function namesOf(pods: readonly PodObject[]): string {
  return firstOf(
    pods.map(({ metadata }) => idOf(metadata)),
    5,
  );
}
