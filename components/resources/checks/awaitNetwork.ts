/** Waits for the pod network before the services are installed, whose own waits would end with an error about themselves. */
import { AdvisedError } from "../../host/advisedError";
import { REAL_TIME } from "../../host/retry";
import {
  ageOf,
  briefly,
  containersOf,
  lastWarning,
  readinessOf,
  timeOf,
  type Event,
} from "../../observe/inspectedObjects";
import { attempt, relayed } from "../../observe/inspector";
import type { Kube } from "../../observe/kube";
import { conditionOf, type NodeObject, type PodObject } from "../../observe/objects";
import type { Parameters } from "./expected";
import type { Waiting } from "./runChecks";
import { listed } from "./verdicts";

type Goal = ReturnType<typeof goalOf>;
type State = ReturnType<typeof stateOf>;

/** @param given those of `networkParameters`; `stall`: seconds without progress after which it fails; `deadline`: the same in any case */
export async function awaitNetwork(
  kube: Kube,
  given: Parameters,
  waiting: Waiting,
  clock = REAL_TIME,
): Promise<void> {
  const goal = goalOf(given);
  const seconds = (): number => clock.now() / 1000;
  const [start, deadline] = [seconds(), Number(given["deadline"])];
  const reached = new Set<string>();
  let [progress, stall] = [start, Number(given["stall"])];
  for (;;) {
    const asked = seconds();
    // Only a network that takes long needs the events, of which a cluster has many.
    const state = await attempt(look(kube, goal, asked - start >= stall / 2));
    if (!(state instanceof Error)) {
      if (state.waiting.length === 0) return;
      // A pod that an earlier run has left failing pauses even after a repair: for up to five minutes, and no longer than it has existed.
      if (reached.size === 0) {
        const paused = state.suspects.filter(({ words }) => words.includes("BackOff"));
        const ages = paused.map(({ pod }) => Math.ceil(ageOf(pod, clock.now())));
        stall += Math.min(2 * stall, Math.max(0, ...ages));
      }
      // The states of a crash loop repeat.
      if (state.reached.some((one) => !reached.has(one)) || state.suspects.some(({ pulls }) => pulls))
        progress = seconds();
      for (const one of state.reached) reached.add(one);
    }
    if (seconds() - progress >= stall)
      throw await failure(kube, goal, state, `has made no progress for ${stall} s`);
    if (seconds() - start >= deadline)
      throw await failure(kube, goal, state, `is not up after ${deadline} s`);
    await waiting(state instanceof Error ? state.message : `no pod network yet on ${namesOf(state.waiting)}`);
    // A control plane that answers slowly is starting, or has many nodes.
    await clock.sleep(1000 * (1 + Math.min(seconds() - asked, 5)));
  }
}

function goalOf({ nodes = "", network = "", apps = "", version = "" }: Parameters) {
  const [namespace = "", set = ""] = network.split("/");
  return { nodes: nodes.split(","), namespace, set, apps: apps.split(","), version };
}

const namesOf = (nodes: readonly NodeObject[]): string => listed(nodes.map(({ metadata }) => metadata.name));

const appOf = ({ metadata }: PodObject): string =>
  metadata.labels?.["k8s-app"] ?? metadata.ownerReferences?.[0]?.name ?? metadata.name;

/** The version of a pod's image, if that is older than the config's. An image that is pinned by its digest has none. */
function olderVersion({ spec }: PodObject, { version }: Goal): string | undefined {
  const tag = /:v(\d+(\.\d+)*)$/.exec(spec.containers?.[0]?.image ?? "")?.[1];
  return tag && tag.localeCompare(version, "en", { numeric: true }) < 0 ? tag : undefined;
}

async function look(kube: Kube, goal: Goal, withEvents: boolean): Promise<State> {
  // Any pod network begins with pods in the hosts' own network.
  const query: Record<string, string> = goal.set
    ? { labelSelector: `k8s-app in (${goal.apps.join()})` }
    : { fieldSelector: "spec.hostNetwork=true" };
  const [nodes, pods, events] = await Promise.all([
    kube.list<NodeObject>("/api/v1/nodes"),
    kube.list<PodObject>("/api/v1/pods", query),
    withEvents ? kube.list<Event>("/api/v1/events", { fieldSelector: "involvedObject.kind=Pod" }) : [],
  ]);
  pods.sort((a, b) => goal.apps.indexOf(appOf(a)) - goal.apps.indexOf(appOf(b)));
  return stateOf(
    goal,
    nodes,
    pods,
    events.sort((a, b) => timeOf(a) - timeOf(b)),
  );
}

/** It passes over nodes whose kubelet does not report, which the final checks name. */
function stateOf(
  goal: Goal,
  nodes: readonly NodeObject[],
  pods: readonly PodObject[],
  events: readonly Event[],
) {
  const ready = (object: NodeObject | PodObject): string => conditionOf(object, "Ready") ?? "Unknown";
  const dead = nodes.filter((node) => ready(node) === "Unknown").map(({ metadata }) => metadata.name);
  const own = pods.filter((pod) => appOf(pod) === goal.set);
  // With BGP, calico-node is not ready while another node is dead.
  const works = (pod: PodObject): boolean =>
    ready(pod) === "True" ||
    (dead.length > 0 && pod.status?.containerStatuses?.some(({ state }) => state?.running) === true);
  const served = new Set(
    own.filter((pod) => works(pod) && !olderVersion(pod, goal)).map(({ spec }) => spec.nodeName),
  );
  const waiting = nodes.filter((node) => {
    const { name } = node.metadata;
    return (
      goal.nodes.includes(name) &&
      !dead.includes(name) &&
      (ready(node) === "False" || (goal.set && !served.has(name)))
    );
  });
  const matters = (pod: PodObject, node = pod.spec.nodeName): boolean =>
    !node ||
    (appOf(pod) === goal.set ? waiting.some(({ metadata }) => metadata.name === node) : !dead.includes(node));
  const phases = (pod: PodObject): string =>
    containersOf(pod)
      .flatMap(({ state = {} }) => Object.keys(state))
      .join();
  return {
    waiting,
    own,
    reached: pods.map((pod) => `${appOf(pod)} ${pod.spec.nodeName} ${ready(pod)} ${phases(pod)}`),
    suspects: pods
      .filter((pod) => ready(pod) !== "True" && matters(pod))
      .map((pod) => suspectOf(pod, events)),
  };
}

/** The first container of a pod that is not ready, and what Kubernetes says of it. */
function suspectOf(pod: PodObject, all: readonly Event[]) {
  const events = all.filter(({ involvedObject }) => involvedObject.uid === pod.metadata.uid);
  const container = containersOf(pod).find(({ ready }) => !ready);
  const { reason = "", message } = container?.state?.waiting ?? container?.state?.terminated ?? {};
  const pull = events.findLast((event) => ["Pulling", "Pulled", "Failed"].includes(event.reason ?? ""));
  return {
    pod,
    container: container?.name,
    pulls: ["ContainerCreating", "PodInitializing"].includes(reason) && pull?.reason === "Pulling",
    words: briefly(reason, message, lastWarning(events)).join(": "),
  };
}

const error = (seen: string, cause: string, next: string): Error =>
  new AdvisedError({ seen: `${seen}. Likely cause: ${cause}`, next });

/** An error with the words of the first pod that is not ready. */
async function failure(kube: Kube, goal: Goal, state: State | Error, how: string): Promise<Error> {
  if (state instanceof Error)
    return error(`the pod network can't be checked: ${state.message}`, "no API server answers", "ha health");
  const which = goal.set ? `the pod network (${goal.set})` : "your own pod network (network.cni: none)";
  const seen = `${which} ${how} on ${namesOf(state.waiting)}`;
  if (!state.suspects[0]) return failureWithoutPod(kube, goal, state, seen);
  const { pod, container, pulls, words } = state.suspects[0];
  const { name, namespace } = pod.metadata;
  const where = `pod ${name} on ${pod.spec.nodeName ?? "no node"}`;
  if (pulls) {
    const next = "pulumi up again; the pull goes on meanwhile";
    return error(
      `${seen}: the image of ${where} is still being pulled`,
      "the registry or the way to it is slow",
      next,
    );
  }
  if (/ImagePull|ErrImage|InvalidImageName/.test(words)) {
    const cause = "that host can't reach the registry, or the mirror or bundle lacks the image";
    const next =
      "correct that, or set proxy or registries (docs/proxy-and-registries.md); then pulumi up again";
    return error(`${seen}: ${where}: ${words}`, cause, next);
  }
  const path = `/api/v1/namespaces/${namespace}/pods/${name}/log?tailLines=50&container=${container}`;
  const lines = (container ? await relayed(kube, path).catch(() => "") : "").trim().split("\n");
  const last = lines.findLast((line) => /error|fatal|panic|fail|^[EF]\d{4} /i.test(line)) ?? lines.at(-1);
  return error(
    `${seen}: ${where} is not ready${words && `: ${words}`}${last ? `; its log says: ${last.slice(0, 400)}` : ""}`,
    "that error, or a firewall between the hosts (docs/hosts.md lists the ports)",
    `kubectl -n ${namespace} describe pod ${name}; kubectl -n ${namespace} logs ${name} --all-containers`,
  );
}

/** No pod fails: the node has another fault, or the pods were not created. */
async function failureWithoutPod(
  kube: Kube,
  goal: Goal,
  { waiting, own }: State,
  seen: string,
): Promise<Error> {
  const [node = { metadata: { name: "" } }] = waiting;
  const { name } = node.metadata;
  const unready = `${name} is not Ready: ${readinessOf(node)}`;
  if (!goal.set) {
    const cause =
      "the program installs no pod network, or lets it depend on the whole cluster, or its pods don't tolerate the nodes' taints";
    const next =
      "install it with the cluster's provider and without dependsOn (docs/networks.md), then pulumi up again";
    return error(`${seen}: ${unready}`, cause, next);
  }
  const pod = own.find(({ spec }) => spec.nodeName === name);
  const old = pod && olderVersion(pod, goal);
  if (pod && !old)
    return error(
      `${seen}: its pod runs, but ${unready}`,
      "that error",
      `kubectl describe node ${name}; on that host: journalctl -u kubelet -n 50`,
    );
  const [events, operator] = await Promise.all([
    kube.list<Event>("/api/v1/events", { fieldSelector: "reason=FailedCreate" }).catch(() => []),
    kube.get<NodeObject>("/apis/operator.tigera.io/v1/tigerastatuses/calico").catch(() => undefined),
  ]);
  const refusal = events.findLast(({ involvedObject }) =>
    goal.apps.some((app) => involvedObject.name.startsWith(app)),
  );
  const words = (refusal ?? operator?.status?.conditions?.find(({ type }) => type === "Degraded"))?.message;
  const why = words ? `: ${words}` : "";
  const kubectl = (verb: string): string => `kubectl -n ${goal.namespace} ${verb} daemonset ${goal.set}`;
  if (old) {
    const cause = "a dead node holds up the rollout, or Calico's chart is of another version";
    return error(
      `${seen}: it still runs ${old}, not ${goal.version}${why}`,
      cause,
      `${kubectl("rollout status")}; ha health`,
    );
  }
  const next = `${kubectl("describe")}; kubectl get events -A --field-selector type=Warning`;
  return error(
    `${seen}: ${name} has no pod of it${why}`,
    "the API refuses the pods, or Calico's operator does not create them",
    next,
  );
}
