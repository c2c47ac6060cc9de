/** Which hosts each drill hits, and what must happen then. It is pure. */
import { idOf, selects } from "../../components/observe/objects";
import type { Member, Workloads } from "../../components/observe/observation";
import { hasRole } from "../../components/spec/hosts/roles";
import type { HostSpec } from "../../components/spec/types";
import type { Marks } from "./marks";

/** What is seen of a cluster before a drill. */
export interface Situation {
  readonly hosts: readonly HostSpec[];
  readonly members: readonly Member[];
  /** Names of the load balancers that have the VIP. */
  readonly vip: readonly string[];
  /** The nodes that hold the leases of the controller-manager and the scheduler. */
  readonly leases: Readonly<Partial<Record<string, string>>>;
  /** Nodes without taints. */
  readonly schedulable: readonly string[];
  readonly workloads: Workloads;
  readonly defaultClass: string | undefined;
}

/** A state that something in the timeline must reach. */
export interface Expectation {
  readonly what: string;
  readonly of: string;
  readonly holds: (state: string) => boolean;
  readonly seconds: number;
}

/** One fault. */
export interface Fault {
  readonly title: string;
  readonly hosts: readonly string[];
  readonly packets: "all" | "vrrp";
  /** The fault lasts until all of these have happened. */
  readonly expected: readonly Expectation[];
  /** Seconds for which it lasts beyond that. */
  readonly linger?: number;
  /** The alert that must fire, and the seconds of its rule's `for`. */
  readonly alert?: { readonly name: string; readonly seconds: number };
  /** A pod of the drill that runs on the host: behind the Service, or with a volume. */
  readonly pod?: "service" | "volume";
  /** A host whose etcd member is made the leader first. */
  readonly leader?: string;
  /** Whether the host's etcd member is asked for a read, which it must refuse. */
  readonly minority?: boolean;
}

/** A fault, or the reason why this cluster can't have it. */
export type Planner = (seen: Situation, marks: Marks) => Fault | string;

/** Names of things in a timeline. */
export const OF = { vip: "VIP", etcd: "etcd leader", pod: "pod", data: "data", read: "read on the host" };

/** The state of something that no host has. */
export const NONE = "none";

const NO_VIP = "the cluster uses a load balancer of your own";

const loadBalancer: Planner = ({ vip: [holder] }, marks) =>
  holder === undefined
    ? NO_VIP
    : {
        title: `${holder}, which holds the VIP, fails`,
        hosts: [holder],
        packets: "all",
        expected: [vipTaken(holder, "another load balancer takes the VIP", marks)],
        alert: { name: "LoadBalancerDown", seconds: 60 },
      };

const controlPlane: Planner = (seen, marks) => {
  const node = seen.leases["controller-manager"] ?? "";
  const stacked = seen.members.some((member) => hostOf(member, seen) === node);
  const leader = stacked ? node : leaderOf(seen);
  const leaves = (of: string, host: string, what: string, seconds: number): Expectation => ({
    what,
    of,
    holds: (state) => state !== host && state !== NONE,
    seconds,
  });
  return {
    title: stacked
      ? `${node} fails while it runs the active controller-manager and etcd's leader`
      : `${node}, which runs the active controller-manager, fails together with etcd's leader ${leader}`,
    hosts: [...new Set([node, leader])],
    packets: "all",
    leader,
    expected: [
      leaves(OF.etcd, leader, "etcd has another leader", marks.election),
      ...Object.keys(seen.leases)
        .filter((lease) => seen.leases[lease] === node)
        .map((lease) => leaves(lease, node, `another ${lease} takes over`, marks.lease)),
    ],
    alert: { name: "APIServerDown", seconds: 60 },
  };
};

const minority: Planner = (seen, marks) => {
  const [follower = ""] = seen.members.flatMap((member) => (member.leads ? [] : hostOf(member, seen)));
  return {
    title: `${follower}, a follower in etcd, is cut off from all other hosts`,
    hosts: [follower],
    packets: "all",
    minority: true,
    expected: [
      {
        what: "its member refuses to answer without a quorum",
        of: OF.read,
        holds: (state) => state === "refused",
        seconds: marks.lease,
      },
    ],
    alert: { name: "etcdDown", seconds: 60 },
  };
};

const splitBrain: Planner = ({ vip: [holder] }, marks) =>
  holder === undefined
    ? NO_VIP
    : {
        title: `${holder} and the other load balancers no longer hear each other`,
        hosts: [holder],
        packets: "vrrp",
        expected: [vipTaken(holder, "a second load balancer takes the VIP", marks)],
      };

const worker: Planner = (seen, marks) => {
  const host = quietestWorker(seen);
  if (host === undefined) return "it needs two workers without taints";
  return {
    title: `the worker ${host} fails, until Kubernetes has evicted its pods`,
    hosts: [host],
    packets: "all",
    pod: "service",
    expected: [
      notReady(host, marks),
      {
        what: "its pod runs on another node",
        of: OF.pod,
        holds: (state) => state.startsWith("new on"),
        seconds: marks.replaced,
      },
    ],
    alert: { name: "NodeDown", seconds: 120 },
  };
};

const storage: Planner = (seen, marks) => {
  const host = quietestWorker(seen);
  if (seen.defaultClass === undefined) return "the cluster has no default storage class";
  if (host === undefined) return "it needs two workers without taints";
  return {
    title: `${host} fails while a pod there uses a volume of the class ${seen.defaultClass}`,
    hosts: [host],
    packets: "all",
    pod: "volume",
    expected: [notReady(host, marks)],
    // Time for a new pod to start elsewhere, and well below the 60 s after which other pods are evicted.
    linger: 25,
  };
};

/** The faults of each drill but `restore`, in the order of `ha drill all`. */
export const FAULTS: Readonly<Record<string, readonly Planner[]>> = {
  "load-balancer": [loadBalancer],
  "control-plane": [controlPlane],
  partition: [minority, splitBrain],
  worker: [worker],
  storage: [storage],
};

/** The node from which the clients call: not hit by the fault, and as unlikely as possible to have the VIP, which it would reach without a network. */
export function observerOf({ hosts }: Fault, seen: Situation): HostSpec | undefined {
  const rank = (host: HostSpec): number =>
    Number(hasRole(host, "loadbalancer")) + Number(seen.vip.includes(host.name));
  return seen.hosts
    .filter(({ name, role }) => (role === "master" || role === "worker") && !hosts.includes(name))
    .toReversed()
    .toSorted((a, b) => rank(a) - rank(b))[0];
}

/** A disruption budget that has more ready pods on these hosts than it can spare. A fault asks no budget, so the drill has to. */
export function exhaustedBudget(hosts: readonly string[], { pods, budgets }: Workloads): string | undefined {
  const hit = pods.filter(({ node, ready, ending }) => hosts.includes(node) && ready && ending !== true);
  const found = budgets.find(
    ({ metadata, spec: { selector }, status }) =>
      selector !== undefined &&
      hit.filter(({ namespace, labels }) => namespace === metadata.namespace && selects(selector, labels))
        .length > (status?.disruptionsAllowed ?? 0),
  );
  return found && idOf(found.metadata);
}

/** The name of a member's host. */
export function hostOf({ address }: Member, { hosts }: Pick<Situation, "hosts">): string {
  return hosts.find((host) => host.address === address)?.name ?? address;
}

function leaderOf(seen: Situation): string {
  return seen.members.flatMap((member) => (member.leads ? hostOf(member, seen) : []))[0] ?? "";
}

/** The one that does least for the cluster itself, and then has the fewest pods; if possible one whose pods can be spared. */
function quietestWorker(seen: Situation): string | undefined {
  const busy = [
    ...seen.hosts.flatMap(({ name, role }) => (role === "master" ? name : [])),
    ...[...seen.vip, leaderOf(seen), ...Object.values(seen.leases)],
  ];
  const jobs = (name: string): number => busy.filter((one) => one === name).length;
  const pods = new Map<string, number>();
  for (const { node } of seen.workloads.pods) pods.set(node, (pods.get(node) ?? 0) + 1);
  const workers = seen.schedulable.filter((name) => seen.hosts.some((host) => host.name === name));
  if (workers.length < 2) return undefined;
  const sorted = workers.toSorted((a, b) => jobs(a) - jobs(b) || (pods.get(a) ?? 0) - (pods.get(b) ?? 0));
  return sorted.find((name) => exhaustedBudget([name], seen.workloads) === undefined) ?? sorted[0];
}

function vipTaken(holder: string, what: string, { vip }: Marks): Expectation {
  return { what, of: OF.vip, holds: (state) => state !== holder && state !== NONE, seconds: vip };
}

function notReady(host: string, marks: Marks): Expectation {
  const holds = (state: string): boolean => state === "NotReady";
  return { what: "Kubernetes notices the loss", of: `node ${host}`, holds, seconds: marks.notReady };
}
