/** The votes in etcd while its members change. */
import { quorum } from "../spec/quorum";

/** A voting member of etcd. */
export interface Voter {
  /** Name of its host. */
  readonly name: string;
  /** Whether it answers reads that a quorum has to confirm. */
  readonly healthy: boolean;
}

/** Names of hosts whose members join or leave etcd, each list in the order of `pulumi up`. */
export interface MemberChange {
  /** Hosts that are dead for good. They leave first, as etcd refuses a new member while one is down. */
  readonly lost: readonly string[];
  /** New hosts. They join before others leave, so that etcd never has fewer members than before. */
  readonly joining: readonly string[];
  /** Other hosts that leave. Dead ones of these leave before all others, for the same reason. */
  readonly leaving: readonly string[];
}

/** One member joins or leaves. */
export interface MemberStep {
  readonly name: string;
  readonly joins: boolean;
  /** Voting members after the step. */
  readonly voters: readonly Voter[];
}

/** Steps of a change of etcd's members, up to the first one that is not possible. */
export interface MemberPlan {
  /** Voting members before the change. */
  readonly voters: readonly Voter[];
  readonly steps: readonly MemberStep[];
  /** The step that would fail or cost the quorum; undefined if there is none. */
  readonly refused?: MemberStep & {
    /** Whether the member is marked as lost, but works: switching its host off would end the quorum. */
    readonly needed: boolean;
  };
}

/** Plans a change of etcd's members, one at a time. Steps that an interrupted `up` has taken already are left out. */
export function planMembers(members: readonly Voter[], change: MemberChange): MemberPlan {
  // A new member that is down comes from an interrupted join, which `up` repeats.
  const voters = members.filter(({ name, healthy }) => healthy || !change.joining.includes(name));
  const steps: MemberStep[] = [];
  let now = voters;
  for (const { name, joins } of inOrder(change, voters)) {
    if (now.some((voter) => voter.name === name) === joins) continue;
    const next = joins ? [...now, { name, healthy: true }] : now.filter((voter) => voter.name !== name);
    const step = { name, joins, voters: next };
    const possible = joins ? now.every(({ healthy }) => healthy) : hasQuorum(now) && hasQuorum(next);
    const needed = change.lost.includes(name) && now.some((voter) => voter.name === name && voter.healthy);
    if (!possible) return { voters, steps, refused: { ...step, needed } };
    steps.push(step);
    now = next;
  }
  return { voters, steps };
}

/** Whether enough of these members are healthy for etcd to accept a write. */
export function hasQuorum(voters: readonly Voter[]): boolean {
  return voters.filter(({ healthy }) => healthy).length >= quorum(voters.length);
}

/** Why the members can't change, with the safe order; undefined if they can. */
export function votesRefusal({ voters, steps, refused }: MemberPlan): string | undefined {
  if (!refused) return undefined;
  if (refused.needed)
    return (
      `etcd would lose its quorum without ${refused.name}, whose member works although it is marked as lost. ` +
      `Safe order: leave that host on, put the entry of ${refused.name} back as it was and run pulumi up; then remove it`
    );
  const now = steps.at(-1)?.voters ?? voters;
  const down = downIn(now)
    .filter((name) => name !== refused.name)
    .join(", ");
  if (!hasQuorum(now))
    return `etcd has no quorum, so its members can't change; down: ${downIn(now).join(", ")}. Safe order: first start them, or restore etcd (docs/operations/restore.md), then change the hosts`;
  return (
    (refused.joins
      ? `${refused.name} can't join etcd while a member is down: ${down}`
      : `etcd would lose its quorum without ${refused.name}, as other members are down: ${down}`) +
    `. Safe order: first start ${down}, then change the hosts. ` +
    "A host that is permanently lost needs its entry in the config, with `lost: true`: then `up` takes it out before other hosts join or leave"
  );
}

/** Names of the members that are not healthy. */
export function downIn(voters: readonly Voter[]): string[] {
  return voters.filter(({ healthy }) => !healthy).map(({ name }) => name);
}

function inOrder(
  { lost, joining, leaving }: MemberChange,
  voters: readonly Voter[],
): { name: string; joins: boolean }[] {
  const isDead = (name: string) => voters.some((voter) => voter.name === name && !voter.healthy);
  const all = (names: readonly string[], joins: boolean) => names.map((name) => ({ name, joins }));
  return [...all([...lost, ...leaving.filter(isDead)], false), ...all(joining, true), ...all(leaving, false)];
}
