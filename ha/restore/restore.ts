import { randomBytes } from "node:crypto";
import { hostname, userInfo } from "node:os";
import { PassThrough } from "node:stream";
import type { Command } from "commander";
import { clusterCaOf } from "./api";
import { confirm } from "../shared/confirm";
import { withHosts, withLock, type HaRun, type Hosts } from "../shared/hosts";
import { runPhase } from "../../components/host/phases";
import type { Progress } from "../shared/progress";
import type { Remote } from "../../components/host/remote";
import { reachableHosts, refuseUnknownMembers, surveyMember, type Consent } from "./restoreHosts";
import { complete, finish, cleanUp, prepare, replace, start } from "./restoreStages";
import {
  revisionBump,
  interruptedRestore,
  lossReport,
  survivorOf,
  type MemberData,
} from "../backup/snapshots";
import { snapshotsFor, sourceOf, type Source } from "../backup/snapshotSource";

interface Options extends Consent {
  readonly dryRun?: boolean;
}

/** Adds `ha restore`, which restores etcd from a snapshot, even if all members have lost their data. */
export function addRestore(program: Command): void {
  program
    .command("restore")
    .description("restore etcd, and with it all objects of the cluster, from a snapshot")
    .argument(
      "[snapshot]",
      "name of a snapshot, file on this machine, or member whose own data is used; default: the newest data",
    )
    .option("-y, --yes", "don't ask before the API stops")
    .option(
      "--without <hosts>",
      "continue without these control plane nodes and etcd hosts, for example e3,m2",
    )
    .option("--dry-run", "check the snapshot and print what would be lost; change nothing")
    .addHelpText(
      "after",
      `
By default the newest snapshot is restored. If etcd has lost its quorum but a member still has newer data, that data is restored.
To undo a mistake, name a snapshot from before it: ha backup list shows all.
Afterwards the nodes, kube-proxy and CoreDNS of the snapshot are brought to the hosts and the version that the cluster has now.
Pods keep running while the API is down. etcd's old data is kept on its hosts, in /var/lib/etcd/before-restore.
If the command is interrupted, run it again.

Examples:
  $ ha restore --dry-run
  $ ha restore
  $ ha restore 20261218T040000Z-e1
  $ ha restore ./snapshot.db --yes
  $ ha restore e2                        # the current data of member e2
  $ ha restore e2/20261218T041500Z       # the old data that an earlier restore kept on e2`,
    )
    .action(async (wanted: string | undefined, options: Options, command: Command) => {
      await withHosts(command.optsWithGlobals(), (hosts, progress, { kubeconfig }) =>
        run(hosts, clusterCaOf(kubeconfig), wanted, options, progress),
      );
    });
}

async function run(
  hosts: Hosts,
  clusterCa: string,
  wanted: string | undefined,
  options: Options,
  progress: Progress,
): Promise<void> {
  const reachable = await progress.stage("control plane nodes and etcd hosts reached", () =>
    reachableHosts(hosts, options),
  );
  const { members, leftOut } = reachable;
  if (leftOut.length > 0)
    progress.say(
      `continuing without ${leftOut.join(", ")}. Switch these hosts off: one that still runs would serve the old data`,
    );
  // Every restore locks a majority of the members, so two restores always compete for at least one lock.
  for (const member of members) await lock(member);
  // If the restore fails before the API is stopped, the members delete what it has copied to them.
  let stopped = false;
  const locked = (work: (run: HaRun) => Promise<void>): Promise<void> =>
    withLock(hosts, "ha restore", progress, work, { ...reachable, access: hosts.access });
  try {
    const say = (line: string) => progress.say(line);
    const data = await progress.stage("data and snapshots of all members found", () =>
      hosts.each((member) => surveyMember(member, members.includes(member)), hosts.members),
    );
    if (data.some(({ quorum }) => quorum)) await refuseUnknownMembers(hosts);
    const interrupted = interruptedRestore(data, wanted);
    if (interrupted?.quorum) {
      say(
        `an interrupted restore of ${interrupted.name} had already started etcd. It is completed now, and no write is lost`,
      );
      process.exitCode = 1;
      if (options.dryRun) return;
      stopped = true;
      await locked((held) => complete(held, reachable, interrupted));
      return say(
        "this run only completed the earlier restore. Next, to restore a snapshot nevertheless: run ha restore again",
      );
    }
    // After an interrupted restore without a quorum, the members' own data is newer than the snapshot that it restored.
    const source = await progress.stage("snapshot found", () =>
      choose(interrupted ? undefined : wanted, options, data, members, say),
    );
    const values = await progress.stage(`${source.title} checked on ${source.remote.host.name}`, () =>
      runPhase(source.remote, "restore_check", { file: source.path, ca: lineOf(clusterCa) }),
    );
    const number = (name: string) => Number(values[name]);
    const snapshot = { ...source, revision: number("revision"), keys: number("keys"), size: number("size") };
    process.stderr.write(lossReport(snapshot, data));
    if (options.dryRun) return say("nothing was changed. Next: run the command without --dry-run");
    if (!options.yes) await confirm(`This stops the API of ${hosts.access.name} for about a minute.`);
    const bump = revisionBump(snapshot.revision, data);
    const token = `restore-${randomBytes(8).toString("hex")}`;
    await prepare(hosts, reachable, snapshot, { bump, token }, progress);
    await locked(async (held) => {
      stopped = true;
      await replace(hosts, reachable, { token, name: source.name }, progress);
      await start(hosts, reachable, progress);
      await finish(held, reachable);
    });
  } catch (error) {
    if (stopped) {
      progress.say("the restore is not complete, and the API may be down. Next: run ha restore again");
      process.exitCode = 2;
    }
    throw error;
  } finally {
    if (!stopped) await hosts.each(cleanUp, members);
  }
}

/**
 * Chooses the data to restore.
 *
 * @throws with --yes if the remote store does not answer: it may have a newer snapshot, and --yes forbids a question
 */
async function choose(
  wanted: string | undefined,
  { yes }: Options,
  data: readonly MemberData[],
  members: readonly Remote[],
  say: (line: string) => void,
): Promise<Source> {
  const { snapshots, storeSilent } = await snapshotsFor(wanted, data, members, say);
  const survivor = survivorOf(data, snapshots);
  if (storeSilent && wanted === undefined && yes && survivor?.unused === undefined)
    throw new Error(
      "the remote store does not answer, and may have a newer snapshot than the members. " +
        `Next: repair it, or name the data to restore: ha restore --yes ${survivor?.host ?? "SNAPSHOT"} (ha backup list shows all)`,
    );
  return sourceOf(wanted ?? survivor?.host, data, snapshots, members);
}

/** Locks a member against a second restore. The member releases the lock when the connection, and so this process, ends. */
function lock(member: Remote): Promise<void> {
  const by = `${userInfo().username}@${hostname()}`;
  return new Promise((resolve, reject) => {
    const output = new PassThrough().once("data", () => resolve());
    runPhase(member, "restore_lock", { by }, { input: new PassThrough(), output }).catch(reject);
  });
}

/** The last full line of the first certificate in a PEM file, as `ca_line` prints it. It identifies the cluster of a snapshot that has no id. */
function lineOf(certificate: string): string {
  const [first = ""] = certificate.split("-----END");
  const line = first.split(/\r?\n/).findLast((text) => text.length === 64);
  if (line === undefined) throw new Error("the CA in the kubeconfig is not a PEM certificate");
  return line;
}
