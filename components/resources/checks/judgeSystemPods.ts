import { ageOf, briefly, containersOf, type PodSet } from "../../observe/inspectedObjects";
import type { Objects } from "../../observe/inspection";
import { isReady, unreadyNodes, type NodeObject, type PodObject, type PodSpec } from "../../observe/objects";
import type { Expected } from "./expected";
import type { Finding } from "./findings";
import { fail, listed, ok, warn } from "./verdicts";

/** A fault, with the arguments of the kubectl that tells more. */
interface Fault {
  readonly text: string;
  readonly next: string;
}

const textOf = (faults: readonly Fault[]): string => listed(faults.map(({ text }) => text));

const hasRole = ({ metadata }: NodeObject, role: string): boolean =>
  metadata.labels?.[`node-role.kubernetes.io/${role}`] !== undefined;

/** Whether each pod needs a host of its own. */
const isSeparate = (spec?: PodSpec): boolean =>
  spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution !== undefined;

/** Whether the pods of the cluster's own namespaces run, and none is missing. */
export function judgeSystemPods(expected: Expected, objects: Objects, now: number): Finding[] {
  const { network } = expected;
  const pods = systemPods(expected, objects, now);
  if (
    !network ||
    objects.sets.some(({ kind, metadata }) => kind === "daemonset" && metadata.name === network)
  )
    return [pods];
  // Calico's operator creates its DaemonSet, the stack creates kube-router's.
  const next = network === "kube-router" ? "pulumi up --refresh" : "kubectl -n tigera-operator describe pods";
  return [
    fail("network", `daemonset/${network} is missing: new pods and nodes get no pod network`, next),
    pods,
  ];
}

function systemPods({ fast, tainted }: Expected, { nodes, pods, sets }: Objects, now: number): Finding {
  const down = unreadyNodes(nodes);
  const [bad, unplaced, ended, tooLarge]: [Fault[], Fault[], Fault[], string[]] = [[], [], [], []];
  let count = 0;
  for (const pod of pods) {
    const phase = pod.status?.phase;
    const owner = pod.metadata.ownerReferences?.[0]?.kind;
    const runs = phase === "Succeeded" || (phase === "Running" && isReady(pod));
    // A node that is down has a finding of its own.
    if (runs || down.includes(pod.spec.nodeName ?? "")) count += 1;
    // Its set tells whether a pod that leaves has a successor. When the checks look only once, a new pod has a minute.
    else if (Date.parse(pod.metadata.deletionTimestamp ?? "") > now || (fast && ageOf(pod, now) < 60))
      continue;
    // Evictions, shutdowns of nodes and Jobs leave such pods for days. Their sets tell whether one is missing; a static pod has no set.
    else if (owner === "Job" || (phase === "Failed" && owner !== "Node")) ended.push(faultOf(pod));
    else (isSeparate(pod.spec) && !pod.spec.nodeName ? unplaced : bad).push(faultOf(pod));
  }
  const workers = nodes.filter(
    (node) =>
      (!hasRole(node, "control-plane") || hasRole(node, "worker")) && !tainted.includes(node.metadata.name),
  ).length;
  for (const set of sets) {
    const name = `${set.kind}/${set.metadata.name}`;
    // On a node that is not Ready a DaemonSet can't have a ready pod.
    const ready = readyPods(set) + (set.kind === "daemonset" ? down.length : 0);
    let wanted = set.spec.replicas ?? set.status?.desiredNumberScheduled ?? 0;
    // Not a failure, or `up` could not end after a dead worker has left without a replacement.
    if (isSeparate(set.spec.template.spec) && set.kind !== "daemonset" && wanted > Math.max(workers, ready)) {
      tooLarge.push(name);
      wanted = workers;
    }
    if (ready < wanted)
      bad.push({
        text: `${name} has ${ready} of ${wanted}`,
        next: `${set.metadata.namespace} describe ${name}`,
      });
  }
  if (tooLarge.length === 0) bad.push(...unplaced);
  for (const { metadata: node } of nodes.filter((one) => hasRole(one, "control-plane")))
    for (const part of ["kube-apiserver", "kube-controller-manager", "kube-scheduler"])
      if (!pods.some(({ metadata }) => metadata.name === `${part}-${node.name}`))
        bad.push({ text: `${part}-${node.name} is missing`, next: `kube-system describe node ${node.name}` });

  if (bad[0]) return fail("system-pods", textOf(bad), `kubectl -n ${bad[0].next}`);
  if (count === 0) return fail("system-pods", "there are none", "kubectl -n kube-system get pods");
  if (tooLarge.length > 0) {
    const seen = `too few workers for all replicas of ${listed(tooLarge)}`;
    return warn("system-pods", seen, "add a worker to the config, then pulumi up");
  }
  if (!ended[0]) return ok("system-pods", `${count} pods run and are ready`);
  const seen = `no pod is missing, but these have ended or are attempts of Jobs: ${textOf(ended)}`;
  return warn(
    "system-pods",
    seen,
    `kubectl -n ${ended[0].next}; delete a pod that has ended when you know why`,
  );
}

/**
 * The ready pods of the newest revision, because pulumi-kubernetes takes some rollouts for done that have not begun. With the strategy OnDelete
 * an operator replaces pods by hand, so outdated ones count.
 */
function readyPods({ kind, metadata, spec, status = {} }: PodSet): number {
  if ((status.observedGeneration ?? 0) < (metadata.generation ?? 0)) return 0;
  const ready =
    status.numberReady ?? (kind === "deployment" ? status.availableReplicas : status.readyReplicas) ?? 0;
  const updated = status.updatedNumberScheduled ?? status.updatedReplicas ?? 0;
  return spec.updateStrategy?.type === "OnDelete" ? ready : Math.min(ready, updated);
}

function faultOf(pod: PodObject): Fault {
  const { name, namespace } = pod.metadata;
  const { phase, containerStatuses = [] } = pod.status ?? {};
  const waits = containerStatuses.flatMap(({ state, image }) =>
    state?.waiting ? `, ${state.waiting.reason} ${image}` : [],
  );
  const { reason, message } =
    containersOf(pod)
      .map(({ state }) => state?.waiting)
      .findLast((why) => why?.reason === "ErrImagePull" || why?.reason === "ImagePullBackOff") ?? {};
  const pull = reason ? ` (${briefly(reason, message).join(": ")})` : "";
  return {
    text: `${name} is ${phase}${phase === "Running" ? " but not ready" : ""}${waits.join("")}${pull}`,
    next: `${namespace} describe pod ${name}`,
  };
}
