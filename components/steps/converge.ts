/** Observe, plan, run: the parts of a plan as `pulumi up` and `ha restore` carry them out. Each begins with a new look at the cluster. */
import { AdvisedError, seenIn } from "../host/advisedError";
import { REAL_TIME } from "../host/retry";
import type { Observation, Observer, Survey } from "../observe/observation";
import type { Edit } from "../plan/expected";
import { expectation, forecast, type Forecast } from "../plan/forecast";
import { othersWork, whyNotReset } from "../plan/gate";
import { unannouncedClaims } from "../plan/hostRefusals";
import { unhealthyHosts } from "../plan/obstacles";
import { BASICS, detailsFor, plan, refusalText, type Plan } from "../plan/plan";
import { upgradeBegins } from "../plan/restarts";
import type { Refusal } from "../plan/step";
import { namesIn, type Wanted } from "../plan/wanted";
import { NotReleasedError, type Run } from "./cluster";
import { patiently, runSteps } from "./run";

/** Milliseconds after which a member that was down is asked again, as a busy one fails single checks too. */
const SECOND_LOOK_MS = 5000;

/** The config, with a way to learn of more hosts that the state knows, such as those of an `up` that failed. It is slow. */
export interface Goal extends Wanted {
  readonly stored?: () => Promise<Wanted["known"]>;
}

/** The plan before anything is staged, for the preview and the start of `up`. It changes nothing, and assumes what it can't read. */
export async function lookAhead(
  cluster: Observer,
  goal: Goal,
  edit: Edit,
): Promise<Forecast & { read: Observation }> {
  const basics = await cluster.observe(BASICS);
  const wanted = await withStoredHosts(goal, basics);
  const topics = basics.nodes ? detailsFor(wanted, expectation(wanted, edit, basics)) : [];
  const read = { ...(await cluster.observe(topics)), ...basics };
  const mattersNow = upgradeBegins(wanted, expectation(wanted, edit, read)) || wanted.unbuilt.length > 0;
  const sick = mattersNow ? [...unhealthyHosts(wanted, read).keys()] : [];
  const unfinished = await Promise.all(
    sick.map(async (name) => [name, await cluster.unfinished(name)] as const),
  );
  return { ...forecast(wanted, edit, read, new Map(unfinished)), read };
}

/** Before new hosts join, lost ones leave. What can't be done yet is left to {@link removeHosts}, as this `up` may be what repairs the API. */
export async function removeLostHosts(run: Run, wanted: Wanted): Promise<void> {
  const seen = await look(run.cluster, wanted);
  if (seen.problem !== undefined) return;
  const made = plan(wanted, seen);
  if (unannouncedClaims(made.basis) !== undefined) return;
  await runSteps(run, made.lost).catch((error: unknown) => {
    if (!(error instanceof NotReleasedError)) throw error;
  });
}

/** Before members of etcd join, the dead ones leave that are in their way. */
export async function prepareJoins(run: Run, goal: Goal): Promise<void> {
  const seen = await run.cluster.observe(["members"]);
  await removeDeadMembers(run, plan(await withStoredHosts(goal, seen), seen));
}

/** The same for `ha etcd rejoin`. It knows the hosts that are there, so a dead member of any other host is in the way. */
export async function prepareRejoin(run: Run, wanted: Wanted): Promise<void> {
  const seen = await run.cluster.observe(["members"]);
  await removeDeadMembers(run, plan({ ...wanted, known: seen.members ?? [] }, seen));
}

/** Before a control plane node's join, which begins with a reset if an earlier one was interrupted. @throws if the cluster depends on that node */
export async function guardReset(run: Run, { hosts }: Wanted, name: string): Promise<void> {
  const { cluster } = run;
  if ((await cluster.joinState(name)) !== "begun") return;
  const others = hosts.filter((host) => host.role === "master" && host.name !== name);
  const states = await Promise.all(others.map((host) => cluster.joinState(host.name)));
  // All control plane nodes are being built anew, so none could take over.
  if (states.every((state) => state === "none" || state === "begun")) return;
  // A busy host fails single checks too. So unless the others are seen to work, it counts if the node was needed at any look.
  let reason: string | undefined;
  const check = async (): Promise<void> => {
    const seen = await cluster.observe(["members", "apiServers"]);
    reason = whyNotReset(name, seen) ?? reason;
    if (!othersWork(name, seen)) throw new Error("the other hosts are not seen to work");
  };
  await patiently(run, check, Math.min(run.gateSeconds ?? 0, 30)).catch(() => {
    if (reason !== undefined) refuse([{ text: reason }]);
  });
}

/** Restarts on these hosts what differs from the config that they have staged. */
export async function restartHosts(run: Run, wanted: Goal, names: readonly string[]): Promise<void> {
  const { cluster, progress } = run;
  const hasApi = wanted.hosts.some(({ role }) => role === "master");
  // No node leaves in this part.
  const staying = { ...wanted, lost: [], known: [] };
  const once = async (): Promise<Observation> => {
    const surveys = await progress.stage("where the hosts stand", () => cluster.survey(names));
    const seen = await progress.stage("checks", () => look(cluster, staying, surveys));
    const made = plan(await withStoredHosts(wanted, { members: seen.members }), seen);
    refuse(made.refusals.restarts);
    await removeDeadMembers(run, made);
    await runSteps(run, [...made.repairs, ...made.restarts]);
    return seen;
  };
  // Without the API a plan ends after the control planes, whose restart may have repaired it.
  if ((await once()).nodes || !hasApi) return;
  const { nodes, problem } = await once();
  if (!nodes) throw new AdvisedError({ seen: `the nodes can't be read: ${problem}`, next: "ha health" });
}

/** After new hosts have joined, all others leave that the config lacks. */
export async function removeHosts(run: Run, goal: Goal): Promise<void> {
  const planned = async (): Promise<Plan> => {
    const basics = await run.cluster.observe(BASICS);
    const wanted = await withStoredHosts(goal, basics);
    const seen = await withDetails(run.cluster, wanted, basics);
    return plan(wanted, seen);
  };
  const settled = async (): Promise<Plan> => {
    const made = await planned();
    const { hosts } = made.refusals;
    if (hosts.every(({ mayPass }) => mayPass)) refuse(hosts);
    return made;
  };
  const made = await patiently(run, settled, Math.min(run.gateSeconds ?? 0, 30));
  const { problem } = made.basis.seen;
  if (problem !== undefined)
    throw new AdvisedError({
      seen: `the cluster's hosts can't be read, so none was removed: ${problem}. Likely cause: the API or etcd is down, or another copy of the state has replaced the control plane nodes`,
      next: `ha health, or get the newest config and state; then ${run.command} again`,
    });
  // First, so that hosts whose entries were put back are in service again, whatever is refused.
  await runSteps(run, made.repairs);
  refuse(made.refusals.hosts);
  await runSteps(run, [...made.lost, ...made.leaving]);
}

/**
 * After a restore, brings the snapshot's objects to the cluster that is there. One part's failure does not keep back the others.
 *
 * @param controlPlane names of the control plane nodes that run
 * @returns why parts are not done
 */
export async function afterRestore(
  run: Run,
  hosts: Wanted,
  controlPlane: readonly string[],
): Promise<string[]> {
  const wanted = { ...hosts, restored: true, republish: true };
  const seen = await look(run.cluster, wanted);
  if (!seen.nodes || !seen.notes) return [`the restored cluster can't be read: ${seen.problem}`];
  const { repairs, lost, leaving, basis } = plan(wanted, seen);
  for (const { claim, nodes, commands } of basis.fates)
    run.progress.say(
      `${claim} stays bound to ${nodes.join(", ")}, which has left, so its pod can't start. If the data may go: ${commands}`,
    );
  const publish = async (): Promise<void> => {
    const surveys = await run.progress.stage("where the control plane stands", () =>
      run.cluster.survey(controlPlane),
    );
    // That would close the way back of an upgrade that has not reached every host.
    if (
      surveys.some(({ parts, versions }) => parts.length > 0 || versions.api !== wanted.versions.kubernetes)
    )
      throw new Error(
        "kubeadm's configuration stays that of the snapshot, as the last pulumi up has not ended",
      );
    await runSteps(run, [{ do: "publish" }]);
  };
  const problems: string[] = [];
  const parts = [
    ...repairs.map((step) => () => runSteps(run, [step])),
    () => runSteps(run, [...lost, ...leaving]),
    publish,
  ];
  for (const part of parts) await part().catch((error: unknown) => problems.push(seenIn(error)));
  return problems;
}

async function removeDeadMembers(run: Run, { deadMembers }: Plan): Promise<void> {
  if (deadMembers.length === 0) return;
  await (run.clock ?? REAL_TIME).sleep(SECOND_LOOK_MS);
  const { members = [] } = await run.cluster.observe(["members"]);
  const down = new Set(members.filter(({ healthy }) => !healthy).map(({ id }) => id));
  await runSteps(
    run,
    deadMembers.filter((step) => step.do === "removeMember" && down.has(step.member.id)),
  );
}

async function look(cluster: Observer, wanted: Wanted, surveys?: readonly Survey[]): Promise<Observation> {
  return withDetails(cluster, wanted, { ...(await cluster.observe(BASICS)), surveys });
}

/** New load balancers have been built by now, and guard their own wipe. */
async function withDetails(cluster: Observer, wanted: Wanted, basics: Observation): Promise<Observation> {
  const topics = basics.nodes ? detailsFor(wanted, basics).filter((topic) => topic !== "balancers") : [];
  return { ...(await cluster.observe(topics)), ...basics };
}

async function withStoredHosts(goal: Goal, { nodes = [], members = [] }: Observation): Promise<Wanted> {
  const listed = [...goal.hosts, ...goal.lost];
  const all = [...listed, ...goal.known];
  const [names, addresses] = [
    new Set(all.map(({ name }) => name)),
    new Set(all.map(({ address }) => address)),
  ];
  const knowsAll =
    nodes.every(({ name }) => names.has(name)) && members.every(({ address }) => addresses.has(address));
  if (knowsAll || !goal.stored) return goal;
  const own = new Set<string | undefined>(namesIn(listed));
  return { ...goal, known: [...goal.known, ...(await goal.stored()).filter(({ name }) => !own.has(name))] };
}

function refuse(refusals: readonly Refusal[]): void {
  if (refusals.length > 0) throw new Error(refusalText(refusals));
}
