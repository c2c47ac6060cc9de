/** Why hosts can't join or leave. */
import { etcdRole } from "../spec/hosts/etcdHosts";
import { hasRole } from "../spec/hosts/roles";
import { votersIn } from "./gate";
import type { HostChange } from "./hosts";
import { planMembers, votesRefusal, type MemberPlan } from "./members";
import { nameOf } from "./membership";
import { drainRefusals } from "./pods";
import type { Refusal } from "./step";
import { volumesRefusal } from "./volumes";
import { joinLater, namesIn, type Host, type Wanted } from "./wanted";

const HELP = "docs/operations/interrupted-up.md#the-state-is-older-than-the-cluster";

/** All reasons, each with its safe path. */
export function hostRefusals(change: HostChange): Refusal[] {
  const { seen, membership, fates } = change;
  const votes = votesOf(change);
  const order = joinsOutOfOrder(change);
  const firm = (text: string | undefined): Refusal[] => (text === undefined ? [] : [{ text }]);
  const passing = (text: string | undefined): Refusal[] =>
    text === undefined ? [] : [{ text, mayPass: true }];
  return [
    ...firm(unknownHosts(membership.unknown)),
    ...firm(halfRemovedHosts(membership.halfRemoved)),
    ...firm(order),
    ...passing(order === undefined ? votes && votesRefusal(votes) : undefined),
    ...passing(lastBalancerLeaves(change)),
    ...firm(volumesRefusal(fates)),
    ...firm(unannouncedClaims(change)),
    ...drainRefusals(seen, membership.departures.leaving),
  ];
}

/** The votes in etcd after each change of its members; undefined if none changes. */
export function votesOf({ wanted, seen, membership }: HostChange): MemberPlan | undefined {
  // A reinstalled host takes its own member's place, and this `up` may be what prepares it for a restore.
  const joining = membership.joining.filter(
    ({ name, role }) =>
      role === etcdRole(wanted.topology) && !wanted.known.some((host) => host.name === name),
  );
  const change = {
    lost: membership.lostMembers.map(nameOf),
    joining: namesIn(joining),
    leaving: membership.leavingMembers.map(nameOf),
  };
  if (!seen.members || Object.values(change).every((names) => names.length === 0)) return undefined;
  const voters = votersIn(seen.members);
  // Lost control plane nodes leave before any join, while the old member of a reinstalled node still counts.
  const early = planMembers(voters, { lost: change.lost, joining: [], leaving: [] });
  if (wanted.topology === "stacked" && early.refused?.needed === true) return early;
  // Its member is down until then, and no obstacle to the changes that follow its join.
  const first = namesIn(awaitedMembers({ wanted, seen }).slice(0, 1));
  return planMembers(voters, { ...change, joining: [...new Set([...first, ...change.joining])] });
}

/** The hosts that have yet to get a working member, in the order in which they join. */
function awaitedMembers({ wanted, seen: { members = [] } }: Pick<HostChange, "wanted" | "seen">): Host[] {
  const isAwaited = ({ name, address }: Host): boolean =>
    !members.some((one) => one.address === address && one.name === name && one.healthy);
  return wanted.hosts.filter(
    (host) =>
      host.role === etcdRole(wanted.topology) && wanted.unbuilt.includes(host.name) && isAwaited(host),
  );
}

/**
 * A host that joins removes an old member at its own address, but none at that of a later one, and etcd takes no new member while that is down.
 * Only the members of lost control plane nodes leave before all joins.
 */
function joinsOutOfOrder(change: HostChange): string | undefined {
  const { wanted, seen, membership } = change;
  const { members = [] } = seen;
  // Without a quorum this `up` may be what prepares the hosts for a restore.
  if (!members.some(({ healthy }) => healthy)) return undefined;
  const staying = members.filter(
    (one) => wanted.topology !== "stacked" || !membership.lostMembers.includes(one),
  );
  const [first, ...later] = awaitedMembers(change);
  const host = later.find(({ address }) => staying.some((member) => member.address === address));
  if (!first || !host) return undefined;
  const { name } = host;
  return (
    `${first.name} can't join etcd while the old member at the address of ${name} is down, which only the join of ${name} replaces. Safe order: ` +
    joinLater(wanted, name)
  );
}

/** The load balancers on which the API depends while another one leaves; none if none leaves. */
export function remainingBalancers({ hosts, lost, known, unbuilt }: Wanted): Host[] {
  const listed = new Set(namesIn([...hosts, ...lost]));
  const leaves = known.some(
    ({ name = "", role, otherRoles }) =>
      role !== undefined && hasRole({ role, otherRoles }, "loadbalancer") && !listed.has(name),
  );
  return leaves ? hosts.filter((host) => hasRole(host, "loadbalancer") && !unbuilt.includes(host.name)) : [];
}

function unknownHosts(names: readonly string[]): string | undefined {
  if (names.length === 0) return undefined;
  return (
    `the cluster has ${names.join(", ")}, which neither this config nor this stack's state knows; no host was removed. ` +
    "Likely cause: the state is older than the cluster, as someone has run pulumi up with another copy; or a restore has brought back a removed node. " +
    `Next: get the newest config, or add the entries of these hosts to this one, and run pulumi up. For a host that no longer exists, see ${HELP}`
  );
}

function halfRemovedHosts(names: readonly string[]): string | undefined {
  if (names.length === 0) return undefined;
  return (
    names.map((name) => `${name} is in the config, but its removal has begun. `).join("") +
    "Likely cause: the state is older than the cluster, or an edit of the hosts was taken back after a pulumi up that did not end. " +
    "Next: get the newest config; or delete its entry, or add `lost: true` if the host is dead, and run pulumi up; then you can add the host again. " +
    "If ha restore or ha etcd rejoin was interrupted, run that again instead"
  );
}

function lastBalancerLeaves({ wanted, seen: { balancers } }: HostChange): string | undefined {
  const remaining = namesIn(remainingBalancers(wanted));
  if (!balancers || remaining.length === 0 || remaining.some((name) => balancers.includes(name)))
    return undefined;
  const down = remaining.join(" or ");
  return (
    `the API would lose its last load balancer, as ${down} is down. Safe order: first start ${down}, then change the hosts. ` +
    "If it is permanently lost, write `lost: true` into its entry, and keep the running one until `pulumi up` has built a new one"
  );
}

/** Why the claims of this plan may not be deleted; undefined if the run has listed all. */
export function unannouncedClaims({ wanted: { announced }, fates }: HostChange): string | undefined {
  const claims = fates.filter(
    ({ fate, claim }) => fate === "deleted" && announced?.includes(claim) === false,
  );
  if (claims.length === 0) return undefined;
  return (
    `these claims would be deleted, but were not listed when this run began: ${claims.map(({ claim }) => claim).join(", ")}. ` +
    "Likely cause: they are new, or the API did not answer then. Next: pulumi up, whose preview lists them"
  );
}
