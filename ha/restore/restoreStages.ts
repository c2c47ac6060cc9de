import { waitForApi } from "./api";
import { wantedOf, type HaRun, type Hosts } from "../shared/hosts";
import { runPhase } from "../../components/host/phases";
import type { Reporter } from "../../components/steps/reporter";
import type { Remote } from "../../components/host/remote";
import type { ReachableHosts } from "./restoreHosts";
import { afterRestore } from "../../components/steps/converge";
import { endStalledBackups } from "../../components/steps/stalledBackups";
import { seenIn } from "../../components/host/advisedError";
import type { Interrupted } from "../backup/snapshots";
import { alarmsOn, endAlarms } from "../etcd/alarms";
import { statusOf } from "../etcd/member";
import { copyTo, type Source } from "../backup/snapshotSource";

/** Copies the snapshot to every member and creates the new data from it there, next to the old data. */
export async function prepare(
  hosts: Hosts,
  { members }: ReachableHosts,
  snapshot: Source & { readonly size: number; readonly revision: number },
  { bump, token }: { bump: number; token: string },
  progress: Reporter,
): Promise<void> {
  const others = members.filter((member) => member !== snapshot.remote);
  const copies = await progress.stage("snapshot copied to every member", () =>
    copyTo(others, snapshot, snapshot.size),
  );
  const file = (member: Remote) => copies[others.indexOf(member)] ?? snapshot.path;
  const initialCluster = hosts.members
    .map(({ host }) => `${host.name}=https://${host.address}:2380`)
    .join(",");
  const parameters = {
    revision: String(snapshot.revision),
    bump: String(bump),
    members: initialCluster,
    token,
  };
  await progress.stage("new data created on every member", () =>
    hosts.each(
      (member) => runPhase(member, "restore_prepare", { file: file(member), ...parameters }),
      members,
    ),
  );
}

/** Stops the API and etcd, then replaces the old data by the new. */
export async function replace(
  hosts: Hosts,
  { members, masters }: ReachableHosts,
  restore: { readonly token: string; readonly name: string },
  progress: Reporter,
): Promise<void> {
  await progress.stage("API servers, controllers and schedulers stopped", () =>
    hosts.each((master) => runPhase(master, "api_stop"), masters),
  );
  await progress.stage("etcd stopped, old data replaced", () =>
    hosts.each((member) => runPhase(member, "restore_swap", restore), members),
  );
}

/** Starts etcd with the new data, then the control planes. Reinstalled masters have none yet. */
export async function start(
  hosts: Hosts,
  { members, masters }: ReachableHosts,
  progress: Reporter,
): Promise<void> {
  await progress.stage("etcd started, every member healthy", () =>
    hosts.each((member) => runPhase(member, "restore_start"), members),
  );
  // A snapshot has the alarms of its time, under the ids of members that are gone now.
  const started = await hosts.each(async (remote) => ({ remote, status: await statusOf(remote) }), members);
  const alarms = alarmsOn(started).filter(({ host, alarm }) => host === undefined || alarm === "NOSPACE");
  if (alarms.length > 0) await endAlarms(started, alarms, progress);
  const [first] = masters;
  if (!first) return;
  // Not the stack's: its output has the old CA if `up` has failed in a rotation.
  const clusterCa = await first.run("cat /etc/kubernetes/pki/ca.crt");
  await Promise.all([
    progress.stage("API ready at its endpoint", () => waitForApi(hosts.access.endpoint, clusterCa)),
    progress.stage("API servers, controllers and schedulers started", () =>
      hosts.each((master) => runPhase(master, "api_start"), masters),
    ),
  ]);
}

/**
 * Deletes the copied snapshot and prepared data of a member. Ignores errors, such as a lost host: they must not hide the restore's
 * result.
 */
export function cleanUp(member: Remote): Promise<unknown> {
  return runPhase(member, "restore_forget").catch(() => undefined);
}

/** Brings the restored objects to the cluster that is there, and deletes temporary files of the restore. */
export async function finish(run: HaRun, { members, masters }: ReachableHosts): Promise<void> {
  const { progress } = run;
  const { hosts } = run.cluster;
  const running = masters.map(({ host }) => host.name);
  const problems = running.length > 0 ? await afterRestore(run, wantedOf(hosts), running) : [];
  if (running.length > 0)
    await endStalledBackups(run.cluster.kube).catch((error: unknown) =>
      progress.say(
        `Velero was not checked: ${seenIn(error)}. Next: see "Check the backups" in docs/operations/backup.md`,
      ),
    );
  for (const problem of problems) {
    progress.say(
      `not done: ${problem}. Next: repair that; then pulumi up, which does the rest or says what to do`,
    );
    process.exitCode = 1;
  }
  await hosts.each(cleanUp, members);
  // This deletes each member's note about the restore, by which the next `ha restore` would complete this one after an interruption. So it
  // comes last. If a note stays, the next restore only completes this one again.
  await hosts.each((member) => runPhase(member, "restore_finish").catch(() => undefined), members);
  for (const member of hosts.members.filter((other) => !members.includes(other)))
    progress.say(
      `${member.host.name} is a member that is down. Next, when the host is back: ha etcd rejoin ${member.host.name}; ` +
        "or pulumi up, if it was reinstalled",
    );
  progress.say(
    masters.length === 0
      ? "no control plane node has a control plane yet. Next: pulumi up"
      : "objects that the stack created after the snapshot may be missing. Next: pulumi up --refresh",
  );
}

/**
 * Does the remaining steps of an interrupted restore. Members that it had left out have older data, and need `ha etcd rejoin`
 * afterwards.
 */
export async function complete(
  run: HaRun,
  { members, masters, leftOut }: ReachableHosts,
  { hosts: names }: Interrupted,
): Promise<void> {
  const tookPart = (remote: Remote) => !members.includes(remote) || names.includes(remote.host.name);
  const restored = { members: members.filter(tookPart), masters: masters.filter(tookPart), leftOut };
  await start(run.cluster.hosts, restored, run.progress);
  await finish(run, restored);
}
