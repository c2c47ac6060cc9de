/** The planner: from the config and what is seen of the cluster to a list of steps, or a refusal. It is pure, and stores no progress. */
import type { Member, Observation, Topic } from "../observe/observation";
import { hostRefusals, remainingBalancers } from "./hostRefusals";
import { deadMemberSteps, joinSteps, leavingSteps, lostSteps, type HostChange } from "./hosts";
import { membershipOf } from "./membership";
import { orderRefusals, restartRefusals } from "./obstacles";
import { needsDrain, restartSteps, upgradeBegins } from "./restarts";
import { ifAny, type Refusal, type Step } from "./step";
import { volumeFates } from "./volumes";
import { isNode, namesIn, type Wanted } from "./wanted";

/** What is left to do. `pulumi up` carries out the parts in this order, and observes the cluster anew before each. */
export interface Plan {
  /** Dead hosts leave. */
  readonly lost: readonly Step[];
  /** Dead members of etcd that are in the way of the joins or the restarts. */
  readonly deadMembers: readonly Step[];
  readonly joins: readonly Step[];
  /** What an interrupted run or a restore has left on the hosts that stay. */
  readonly repairs: readonly Step[];
  readonly restarts: readonly Step[];
  /** Running hosts leave. */
  readonly leaving: readonly Step[];
  /** Against the changes of hosts, against the restarts, and against both in one run. */
  readonly refusals: Readonly<Record<"hosts" | "restarts" | "together", readonly Refusal[]>>;
  /** What the steps were made from. */
  readonly basis: HostChange;
}

/** What every plan needs to see. */
export const BASICS: readonly Topic[] = ["members", "nodes", "notes"];

/** Makes the plan. It is empty if the cluster fits the config. */
export function plan(wanted: Wanted, seen: Observation): Plan {
  const membership = membershipOf(wanted, seen);
  const basis = { wanted, seen, membership, fates: volumeFates(membership.departures, seen) };
  const restarts = restartSteps(wanted, seen);
  return {
    lost: lostSteps(basis),
    deadMembers: deadMemberSteps(basis, restarts),
    joins: joinSteps(basis),
    repairs: repairSteps(basis),
    restarts,
    leaving: leavingSteps(basis),
    refusals: {
      hosts: hostRefusals(basis),
      restarts: restartRefusals(wanted, seen),
      together: orderRefusals(wanted, seen, membership),
    },
    basis,
  };
}

/** All steps, in their order. */
export function stepsOf({ lost, deadMembers, joins, repairs, restarts, leaving }: Plan): Step[] {
  const all = [...lost, ...deadMembers, ...joins, ...repairs, ...restarts, ...leaving];
  const firstFor = (member: Member): Step | undefined =>
    all.find((step) => step.do === "removeMember" && step.member === member);
  return all.filter((step) => step.do !== "removeMember" || firstFor(step.member) === step);
}

/** What a plan needs to see besides the {@link BASICS} and the surveys. Most runs need none of it. */
export function detailsFor(wanted: Wanted, seen: Observation): Topic[] {
  const { lost, leaving, gone } = membershipOf(wanted, seen).departures;
  const { surveys = [] } = seen;
  const departs = lost.length + leaving.length + gone.length > 0;
  const needed: Partial<Record<Topic, boolean>> = {
    storage: departs,
    workloads: departs || surveys.some((survey) => needsDrain(wanted, survey)),
    apiServers: surveys.some(({ parts }) => parts.length > 0),
    deprecatedApis: upgradeBegins(wanted, seen),
    balancers: remainingBalancers(wanted).length > 0,
  };
  return (Object.keys(needed) as Topic[]).filter((topic) => needed[topic]);
}

/** The text of an error with these reasons. */
export function refusalText(refusals: readonly Refusal[]): string {
  return ["this change is refused:", ...refusals.map(({ text }) => `- ${text}`)].join("\n");
}

function repairSteps({ wanted, seen, membership }: HostChange): Step[] {
  const own = new Set(namesIn(wanted.hosts.filter(isNode)));
  for (const name of [...membership.halfRemoved, ...namesIn(membership.joining)]) own.delete(name);
  const waiting = new Set(namesIn(seen.surveys?.filter(({ parts }) => parts.includes("node")) ?? []));
  // A cordoned node that still has to restart stays so, and goes first. The room of the others is needed for the pods of the next.
  const closed = (seen.nodes ?? []).filter(
    ({ name, cordoned, outOfService }) =>
      own.has(name) && (outOfService === true || (cordoned === true && !waiting.has(name))),
  );
  // The snapshot may be from a time at which a host of this name was removed, which has joined again since.
  const barred = wanted.restored === true ? (seen.notes?.barred ?? []).filter((name) => own.has(name)) : [];
  return [
    ...(wanted.restored === true ? [{ do: "bootstrap" } as const] : []),
    ...ifAny(barred, (nodes) => ({ do: "admit", nodes })),
    ...ifAny(membership.unregistered, (nodes) => ({ do: "register", nodes })),
    ...ifAny(namesIn(closed), (nodes) => ({ do: "reopen", nodes })),
  ];
}
