/** The gate before every step that takes something out of service: the other hosts must be able to do without it. */
import type { Member, Observation, Provider, Service } from "../observe/observation";
import { etcdRole } from "../spec/hosts/etcdHosts";
import { hasRole } from "../spec/hosts/roles";
import { quorum } from "../spec/quorum";
import { downIn, planMembers, votesRefusal, type Voter } from "./members";
import { nameOf } from "./membership";
import { namesIn, type Host, type Wanted } from "./wanted";

const PROVIDERS = { api: "API server", node: "control plane node", vip: "load balancer" };

/** All services of a host. A dedicated worker has none, as disruption budgets protect its pods. */
export function servicesOf(host: Host, { topology }: Pick<Wanted, "topology">): Service[] {
  return [
    ...(host.role === etcdRole(topology) ? (["etcd"] as const) : []),
    ...(host.role === "master" ? (["api", "node"] as const) : []),
    ...(hasRole(host, "loadbalancer") ? (["vip"] as const) : []),
  ];
}

/** Why the other hosts can't provide a service while this one restarts; undefined if they can. */
export function whyNotWithout(
  name: string,
  service: Service,
  providers: readonly Provider[],
): string | undefined {
  const others = providers.filter((provider) => provider.name !== name);
  const working = namesIn(others.filter(({ problem }) => problem === undefined));
  const reasons = others.map(({ problem }) => (problem === undefined ? "" : `; ${problem}`)).join("");
  if (service === "etcd") {
    const needed = quorum(providers.length);
    if (working.length >= needed) return undefined;
    return `etcd needs ${needed} other members for its quorum, and these work: ${working.join(", ") || "none"}${reasons}`;
  }
  if (working.length === 0) return `no other ${PROVIDERS[service]} is ready${reasons}`;
  const balancer = providers.find((provider) => provider.name === name)?.soleBackendOf;
  return balancer === undefined ? undefined : `${balancer} sends all requests to it`;
}

/** Why etcd can't lose this member for good; undefined if it can. */
export function whyNotRemoved(member: Member, members: readonly Member[]): string | undefined {
  return votesRefusal(planMembers(votersIn(members), { lost: [], joining: [], leaving: [nameOf(member)] }));
}

/** Why a control plane node whose join was interrupted can't be reset for another attempt; undefined if it can. */
export function whyNotReset(
  name: string,
  { members = [], apiServers = [] }: Observation,
): string | undefined {
  const refusal = (reason: string, down: readonly string[]): string =>
    `the join of ${name} was interrupted, and the next attempt resets that node first, but ${reason}. ` +
    `Safe order: leave ${name} on, first start ${down.join(", ") || "the other control plane nodes"}, then run pulumi up again. ` +
    "A host that is permanently lost needs `lost: true` in its entry";
  const member = members.find((one) => one.name === name && one.healthy);
  if (member && whyNotRemoved(member, members) !== undefined)
    return refusal("etcd would lose its quorum without it", downIn(votersIn(members)));
  const [ready, down] = [true, false].map((works) =>
    namesIn(apiServers.filter(({ version }) => (version !== undefined) === works)),
  );
  return ready?.join() === name ? refusal("it has the only ready API server", down ?? []) : undefined;
}

/** Whether another API server is seen to be ready, and all other members of etcd to be healthy. */
export function othersWork(name: string, { members, apiServers = [] }: Observation): boolean {
  return (
    apiServers.some((server) => server.name !== name && server.version !== undefined) &&
    members !== undefined &&
    downIn(votersIn(members)).every((down) => down === name)
  );
}

/** The members that have a vote. */
export function votersIn(members: readonly Member[]): Voter[] {
  return members
    .filter(({ learner }) => !learner)
    .map((one) => ({ name: nameOf(one), healthy: one.healthy }));
}

/** Whether a run may act that has the lock on this many of etcd's hosts. Two runs can't both have it on most of them. */
export function holdsLock(held: number, etcdHosts: number): boolean {
  return held >= quorum(etcdHosts);
}
