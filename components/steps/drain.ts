/** Moves the pods of cordoned nodes to other nodes. */
import { setTimeout as sleep } from "node:timers/promises";
import { seenIn } from "../host/advisedError";
import { podOf, podsOn } from "../observe/apiObjects";
import { readBackends, readReplicas, type Backend } from "../observe/backends";
import { ApiError, type Kube } from "../observe/kube";
import { idOf, type PodObject } from "../observe/objects";
import { firstRisk, type Risk } from "../plan/lastReplica";
import { isUnmanaged, moves } from "../plan/pods";
import { evict, PAUSE_MS, refusal, toAcceptOutage, waitReporter, type Drain } from "./drainJob";
import { awaitDetachment, evictPods, reporting } from "./evictPods";

export type { Drain };

/**
 * Drains the nodes, but stops before the last ready replica of anything that the cluster needs. A node whose kubelet stops reporting is left as
 * it is: its pods have ended, or the reboot ends them.
 */
export async function drain(kube: Kube, job: Drain): Promise<void> {
  for (const node of await reporting(kube, job.nodes)) {
    const lone = (await movingPods(kube, node)).map(podOf).filter(isUnmanaged).map(idOf);
    if (lone.length > 0)
      throw refusal(
        job,
        node,
        `nothing would start the pods ${lone.join(" ")} on another node`,
        "they have no controller, such as a Deployment",
        "delete them, then",
      );
  }
  const backends = await readBackends(kube, true);
  await keepLastReplicas(kube, job, backends);
  await evictPods(kube, job);
  await awaitDetachment(kube, job);
  // Again for the pods that a drain leaves, such as a DaemonSet's: the replicas on other nodes may have failed meanwhile.
  await keepLastReplicas(kube, job, backends);
}

/** The pods on a node that a drain has to end. */
export async function movingPods(kube: Kube, node: string): Promise<PodObject[]> {
  return (await kube.list<PodObject>("/api/v1/pods", podsOn(node))).filter((pod) => moves(podOf(pod)));
}

/** Returns when everything that the cluster needs and these nodes serve has a ready pod on another node. It moves one last pod at a time. */
async function keepLastReplicas(kube: Kube, job: Drain, backends: readonly Backend[]): Promise<void> {
  const moved: string[] = [];
  const waits = waitReporter(job);
  let [end, progress, current] = [Date.now() + job.seconds * 1000, Date.now(), ""];
  for (;;) {
    const risk = firstRisk(await readReplicas(kube, backends), job.nodes, moved);
    if (!risk) return;
    if (risk.id !== current) {
      await retryCreation(kube, risk);
      [current, progress] = [risk.id, Date.now()];
    }
    let said = risk.successor && (await whyNotAdmitted(kube, risk.successor));
    if (risk.evict.length > 0 && said === undefined) {
      for (const name of risk.evict) said ??= await evict(kube, job, { namespace: risk.namespace, name });
      // A disruption budget has all the time of the drain.
      progress = Date.now();
      if (said === undefined) {
        moved.push(risk.id);
        end = Date.now() + job.seconds * 1000;
        continue;
      }
    } else if (risk.evict.length === 0 && risk.coming) progress = Date.now();
    if (Date.now() >= end || Date.now() - progress > job.replicaSeconds * 1000)
      throw replicaRefusal(job, risk, said);
    waits(`${risk.id} has no ready pod on another node: ${said ?? risk.why}`);
    await sleep(PAUSE_MS);
  }
}

/** Makes ReplicaSets try again at once, as any change of them does. After failures they pause for up to 17 minutes, also if the cause is repaired. */
async function retryCreation(kube: Kube, { namespace, failing }: Risk): Promise<void> {
  for (const name of failing)
    for (const value of ["true", null]) {
      const change = { metadata: { annotations: { "ha-kubernetes.io/retry": value } } };
      await kube
        .patch(`/apis/apps/v1/namespaces/${namespace}/replicasets/${name}`, change)
        .catch(() => false);
    }
}

/** Why the API refuses a dry run of a pod; undefined if it does not. */
async function whyNotAdmitted(kube: Kube, pod: PodObject): Promise<string | undefined> {
  try {
    await kube.create(`/api/v1/namespaces/${pod.metadata.namespace}/pods?dryRun=All`, {
      apiVersion: "v1",
      kind: "Pod",
      ...pod,
    });
    return undefined;
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    return quotaIsOnlyFull(error.message)
      ? undefined
      : `the API would refuse its successor: ${seenIn(error)}`;
  }
}

/** A quota that is full, but not overdrawn, has room again when the old pod has ended. */
function quotaIsOnlyFull(message: string): boolean {
  const units: Partial<Record<string, number>> = {
    m: 1e-3,
    k: 1e3,
    M: 1e6,
    G: 1e9,
    T: 1e12,
    Ki: 2 ** 10,
    Mi: 2 ** 20,
    Gi: 2 ** 30,
    Ti: 2 ** 40,
  };
  const amounts = (text = ""): number[] =>
    [...text.matchAll(/=([\d.]+)([a-zA-Z]*)/g)].map(
      ([, number, unit = ""]) => Number(number) * (units[unit] ?? 1),
    );
  const found = /exceeded quota: .*used: (.*), limited: (.*)/.exec(message);
  return found !== null && amounts(found[1]).every((used, i) => used <= (amounts(found[2])[i] ?? 0));
}

function replicaRefusal(
  job: Drain,
  { id, neededBy, namespace, pod, why }: Risk,
  said: string | undefined,
): Error {
  return refusal(
    job,
    job.nodes.join(" "),
    pod === undefined
      ? `the evicted pod of ${id}, which ${neededBy} needs, has no ready successor`
      : `${pod} is the last ready pod of ${id}, which ${neededBy} needs`,
    (said ?? why).replaceAll(/\s+/g, " ").slice(0, 600).replace(/\.$/, ""),
    `kubectl -n ${namespace} get pods,replicasets -o wide; repair that, or let a second replica run on another node; then`,
    pod === undefined ? "" : toAcceptOutage({ namespace, name: pod }),
  );
}
