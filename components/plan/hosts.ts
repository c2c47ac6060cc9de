/**
 * Hosts leave and join, in this order: dead hosts leave, new ones join, running ones leave.
 *
 * To replace a dead control plane node is {@link lostSteps}, then {@link joinSteps}. Its pods and volumes would otherwise wait for the
 * replacement, and etcd takes no new member while one is down.
 */
import type { Member, Observation } from "../observe/observation";
import { etcdRole } from "../spec/hosts/etcdHosts";
import { nameOf, type Membership } from "./membership";
import { ifAny, type Step } from "./step";
import type { Departures, VolumeFate } from "./volumes";
import { isNode, namesIn, type Wanted } from "./wanted";

/** Ports at which the host of a node, and that of a member, answers, even if only by a refusal. */
const PORTS = { kubelet: 10250, etcd: 2379 };

/** What the steps are made from. */
export interface HostChange {
  readonly wanted: Wanted;
  readonly seen: Observation;
  readonly membership: Membership;
  readonly fates: readonly VolumeFate[];
}

/** Hosts with `lost: true` leave, without a call to them. So do nodes that only a restored snapshot has. */
export function lostSteps(change: HostChange): Step[] {
  const { departures, lostMembers } = change.membership;
  const { lost, gone } = departures;
  // The volumes of running nodes are judged when those leave.
  const dead = { ...departures, leaving: [] };
  const withoutNode = lostMembers.filter(({ name = "" }) => !lost.includes(name));
  return [
    ...ifAny(registered(change, [...lost, ...gone]), (nodes) => ({ do: "release", nodes })),
    ...lost.flatMap((node) => [
      ...claimSteps(change, node, dead),
      ...takeOut(change, node, memberOn(node, lostMembers), false),
    ]),
    // Nobody has said that these hosts are lost, so they are not barred: one that does return registers again.
    ...gone.map((node): Step => ({ do: "deleteNode", node })),
    ...withoutNode.map(removeMember),
  ];
}

/**
 * Members that are down and have to leave go first if another member has to join or restart: etcd takes no new member beside them, and
 * their votes could close the gate for good. Otherwise they wait until all nodes are empty, so that the edit can be taken back.
 */
export function deadMemberSteps({ wanted, seen, membership }: HostChange, restarts: readonly Step[]): Step[] {
  const working = new Set(seen.members?.filter(({ healthy }) => healthy).map(({ address }) => address));
  const areInTheWay =
    wanted.hosts.some(({ role, address }) => role === etcdRole(wanted.topology) && !working.has(address)) ||
    restarts.some((step) => step.do === "restart" && step.interrupts.includes("etcd"));
  // Without a quorum no member can leave, and this `up` may be what prepares the hosts for a restore.
  if (!areInTheWay || working.size === 0) return [];
  return [...membership.lostMembers, ...membership.leavingMembers]
    .filter(({ healthy }) => !healthy)
    .map(removeMember);
}

/** New hosts join, before running ones leave, so that etcd never has fewer members than before. */
export function joinSteps({ membership }: HostChange): Step[] {
  return ifAny(namesIn(membership.joining), (hosts) => ({ do: "join", hosts }));
}

/** Hosts leave that the state knows and the config lacks. Pulumi wipes them afterwards. */
export function leavingSteps(change: HostChange): Step[] {
  const { wanted, seen, membership } = change;
  const { departures, leavingMembers } = membership;
  // Dead members first, as the others may be needed for the quorum until then.
  const rank = (member: Member | undefined): number => Number(member?.healthy !== false);
  const leaving = departures.leaving.toSorted(
    (a, b) => rank(memberOn(a, leavingMembers)) - rank(memberOn(b, leavingMembers)),
  );
  const withoutNode = leavingMembers
    .filter(({ name = "" }) => !leaving.includes(name))
    .toSorted((a, b) => rank(a) - rank(b));
  // A barred control plane node is empty, and without its API server its kubelet can't report the end of a pod.
  const toDrain = registered(change, leaving).filter(
    (name) => !(isControlPlane(change, name) && seen.notes?.barred.includes(name)),
  );
  const noted = new Set(seen.notes?.nodes);
  const nodes = namesIn(wanted.hosts.filter(isNode));
  const added = toDrain.length > 0 ? nodes.filter((name) => !noted.has(name)) : [];
  const notesDiffer =
    seen.notes !== undefined && (noted.size !== nodes.length || nodes.some((name) => !noted.has(name)));
  return [
    ...ifAny(added, (list) => ({ do: "await", nodes: list })),
    // All at once, so that the pods of one do not move to another one. From then on no new volume is made there.
    ...ifAny(toDrain, (list) => ({ do: "cordon", nodes: list })),
    ...ifAny(toDrain, () => ({ do: "deleteClaims", claims: [], departures })),
    // No node is deleted before all are empty, so that after a refusal the operator can take the whole change back.
    ...leaving.flatMap((node): Step[] => [
      ...(toDrain.includes(node) ? [{ do: "drain", nodes: [node], purpose: "removed" } as const] : []),
      ...claimSteps(change, node, departures),
    ]),
    ...withoutNode.filter(({ healthy }) => !healthy).map(removeMember),
    ...leaving.flatMap((node) =>
      takeOut(change, node, memberOn(node, leavingMembers), isControlPlane(change, node)),
    ),
    ...withoutNode.filter(({ healthy }) => healthy).map(removeMember),
    ...(notesDiffer ? [{ do: "note", nodes } as const] : []),
    ...ifAny(
      [
        ...(seen.nodes ?? []).flatMap(({ name, address }) =>
          leaving.includes(name) && address !== undefined ? [{ name, address, port: PORTS.kubelet }] : [],
        ),
        ...withoutNode.map((member) => ({ name: nameOf(member), address: member.address, port: PORTS.etcd })),
      ],
      (hosts) => ({ do: "reach", hosts }),
    ),
  ];
}

/** An empty node is barred, loses its stacked member, and is deleted. */
function takeOut(change: HostChange, node: string, member: Member | undefined, servesApi: boolean): Step[] {
  return [
    { do: "bar", node, servesApi, member },
    ...(member ? [removeMember(member)] : []),
    ...ifAny(registered(change, [node]), () => ({ do: "deleteNode", node })),
  ];
}

function claimSteps({ fates }: HostChange, node: string, departures: Departures): Step[] {
  const doomed = fates.filter(({ fate, nodes }) => fate === "deleted" && nodes.includes(node));
  return ifAny(doomed, (claims) => ({ do: "deleteClaims", claims, departures }));
}

function removeMember(member: Member): Step {
  return { do: "removeMember", member };
}

function memberOn(node: string, members: readonly Member[]): Member | undefined {
  return members.find(({ name }) => name === node);
}

/** Those of the names that have a Node object. */
function registered({ seen }: HostChange, names: readonly string[]): string[] {
  return names.filter((name) => seen.nodes?.some((node) => node.name === name));
}

function isControlPlane({ wanted, seen }: HostChange, name: string): boolean {
  return (
    seen.nodes?.some((node) => node.name === name && node.controlPlane) === true ||
    wanted.known.some((host) => host.name === name && host.role === "master")
  );
}
