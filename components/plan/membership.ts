/** Who belongs to the cluster: the one place that compares the config's hosts with etcd's members and the nodes. */
import type { Member, Observation } from "../observe/observation";
import { etcdRole } from "../spec/hosts/etcdHosts";
import { minorsBetween } from "../spec/versionNumbers";
import type { Departures } from "./volumes";
import { isNode, namesIn, type Host, type Wanted } from "./wanted";

/** How a cluster's hosts differ from the config's. */
export interface Membership {
  /** Hosts that have yet to join. */
  readonly joining: readonly Host[];
  /** Nodes that have to leave, or whose removal is unfinished. */
  readonly departures: Departures;
  /** Members of etcd on lost hosts. */
  readonly lostMembers: readonly Member[];
  /** Members on hosts that have left the config. */
  readonly leavingMembers: readonly Member[];
  /** Nodes and members that a `pulumi up` has added, but neither the config nor the state knows. */
  readonly unknown: readonly string[];
  /** Built hosts of the config whose removal has begun. */
  readonly halfRemoved: readonly string[];
  /** Built nodes of the config that lack their Node object. */
  readonly unregistered: readonly string[];
}

/** Compares them. What was not observed counts as right. */
export function membershipOf(wanted: Wanted, seen: Observation): Membership {
  const { hosts, lost, known, restored = false } = wanted;
  const nodes = new Map(seen.nodes?.map((node) => [node.name, node]));
  const [barred, noted] = [new Set(seen.notes?.barred), new Set(seen.notes?.nodes)];
  const [unbuilt, listed] = [new Set(wanted.unbuilt), new Set(namesIn([...hosts, ...lost]))];
  const readable = seen.nodes !== undefined && seen.notes !== undefined;
  const built = hosts.filter(({ name }) => !unbuilt.has(name));

  // The bar comes after the claims, so without a Node object it marks a finished removal.
  const isLeft = ({ name = "", role }: Partial<Host>): boolean =>
    readable && (nodes.has(name) || (!barred.has(name) && (noted.has(name) || isNode({ role }))));
  const departed = known.filter(({ name }) => name !== undefined && !listed.has(name));
  const leaving = [...new Set(departed.filter(isLeft).flatMap(({ name }) => name ?? []))];
  const strange = [...noted].filter(
    (name) => nodes.has(name) && !listed.has(name) && !leaving.includes(name),
  );

  // A run that did not end has not noted its nodes. Those are somebody else's, until an upgrade would leave their API servers behind.
  const { kubernetes } = wanted.versions;
  const upgrades = minorsBetween(seen.notes?.published ?? kubernetes, kubernetes) > 0;
  const leftBehind = namesIn(
    [...nodes.values()].filter(
      ({ name, controlPlane }) => upgrades && controlPlane && !listed.has(name) && !leaving.includes(name),
    ),
  );

  const memberHosts = hosts.filter(({ role }) => role === etcdRole(wanted.topology));
  const members = seen.members ?? [];
  // A new host may have the address of a lost one.
  const lostMembers = members.filter((member) =>
    lost.some((host) => isOn(member, host) && (member.name !== undefined || !hasMemberAt(memberHosts, host))),
  );
  const others = members.filter(
    (member) => !lostMembers.includes(member) && !hasMemberAt(memberHosts, member),
  );
  const leavingMembers = others.filter((member) => known.some((host) => isOn(member, host)));
  const lacksMember = (host: Host): boolean =>
    seen.members !== undefined && memberHosts.includes(host) && !members.some((member) => isOn(member, host));
  const isBarred = ({ name }: Host): boolean => barred.has(name) && !restored;
  const halfRemoved = built.filter((host) => isBarred(host) || (lacksMember(host) && noted.size > 0));

  const lacksNode = (host: Host): boolean => {
    const node = nodes.get(host.name);
    // After a restore the kubelet of a control plane node starts anew, and registers its node without the role. That restore may have been killed.
    return readable && isNode(host) && (!node || (host.role === "master" && !node.controlPlane));
  };
  const knownNames = new Set(known.map(({ name }) => name));
  // A host that has joined in a failed `up` is in no output yet.
  const hasJoined = (host: Host): boolean =>
    !knownNames.has(host.name) &&
    (isNode(host) ? nodes.has(host.name) : memberHosts.includes(host) && seen.members !== undefined) &&
    !lacksMember(host);
  return {
    joining: hosts.filter((host) => unbuilt.has(host.name) && !hasJoined(host)),
    departures: {
      lost: namesIn(lost.filter(isLeft)),
      leaving,
      gone: restored ? strange : [],
    },
    lostMembers,
    leavingMembers,
    unknown: [
      ...new Set([
        ...(restored ? [] : [...strange, ...leftBehind]),
        ...others.filter((member) => !leavingMembers.includes(member)).map(nameOf),
      ]),
    ],
    halfRemoved: namesIn(halfRemoved),
    unregistered: namesIn(built.filter((host) => lacksNode(host) && !halfRemoved.includes(host))),
  };
}

/** The name of a member's host, or its address until it has started. */
export function nameOf({ name, address }: Member): string {
  return name ?? address;
}

/** At an earlier host's address there may be its replacement, which has another name. */
function isOn(member: Member, { name, address }: Partial<Host>): boolean {
  return address === member.address && (name === undefined || (member.name ?? name) === name);
}

function hasMemberAt(hosts: readonly Host[], { address }: { readonly address: string }): boolean {
  return hosts.some((host) => host.address === address);
}
