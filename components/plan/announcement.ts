/** What a run has listed before it changes anything. */
import type { Observation } from "../observe/observation";
import type { Role } from "../spec/types";
import type { Plan } from "./plan";
import type { Wanted } from "./wanted";

/** What a program has seen and listed before its first resource. `clusterFromConfig` makes it. */
export interface Announcement {
  /** Hosts that the stack's state knows. */
  readonly known: Wanted["known"];
  /** Claims that were listed for deletion; no other one is deleted. */
  readonly claims: readonly string[];
  /** Roles of the hosts that were seen to have restarts left. */
  readonly restarts: readonly Role[];
  /** Workers that have joined, or will, since the last complete `up`. They get their settings from the cluster, where a restore may have left old ones. */
  readonly newWorkers?: readonly string[];
  /** Whether hosts were seen that have to leave, or to be put in service again. */
  readonly hosts: boolean;
}

/** Only what was seen counts as work that is left. */
export function announcementOf({
  plan,
  read,
}: {
  readonly plan: Plan;
  readonly read: Observation;
}): Announcement {
  const { wanted, fates, membership } = plan.basis;
  const roles = new Map(wanted.hosts.map(({ name, role }) => [name, role]));
  const restarts = plan.restarts.flatMap((step): Role[] =>
    step.do === "restart"
      ? step.hosts.flatMap((name) => roles.get(name) ?? [])
      : step.do === "publish"
        ? ["master"]
        : [],
  );
  // A new entry makes the step run anyway. A known host that joins again does not, although another state may have taken it out of the note.
  const known = new Set(wanted.known.map(({ name }) => name));
  const addsHosts = membership.joining.some(({ name }) => !known.has(name));
  const leaving = plan.leaving.filter((step) => step.do !== "note" || !addsHosts);
  return {
    known: wanted.known,
    claims: fates.filter(({ fate }) => fate === "deleted").map(({ claim }) => claim),
    restarts: read.nodes ? [...new Set(restarts)] : [],
    newWorkers: wanted.unbuilt.filter((name) => roles.get(name) === "worker"),
    hosts: read.nodes !== undefined && plan.lost.length + plan.repairs.length + leaving.length > 0,
  };
}

/**
 * The roles whose hosts are asked what they have to restart.
 *
 * @param edited roles whose config has changed since the last restarts were completed
 * @param announced roles that this run has seen to have restarts left
 * @param workFound whether this run or an unfinished one has seen such work. What that one has done may hide the rest from the preview.
 */
export function rolesToSurvey<R extends Role>(
  all: readonly R[],
  {
    edited,
    announced,
    workFound,
  }: { readonly edited: readonly string[]; readonly announced: readonly Role[]; readonly workFound: boolean },
): R[] {
  if (workFound && announced.length + edited.length === 0) return [...all];
  return all.filter((role) => edited.includes(role) || announced.includes(role));
}
