import type { Command } from "commander";
import { messageOf } from "../shared/errors";
import { withHosts, type Hosts } from "../shared/hosts";
import { runCommand } from "../../components/host/phases";
import type { Progress } from "../shared/progress";
import { answersBySsh, type Remote } from "../../components/host/remote";
import type { StackSelection } from "../shared/stack";
import { BACKUP_PROGRAM } from "../../components/spec/wellKnown";
import { listSnapshots } from "./snapshotSource";
import type { AvailableSnapshot } from "./snapshots";
import { table } from "../shared/table";

/** Adds `ha backup`, which takes, lists and verifies snapshots of etcd. */
export function addBackup(program: Command): void {
  const backup = program.command("backup").description("take, list and verify snapshots of etcd");
  backup
    .command("now")
    .description("take a snapshot on one member and send a copy to the remote store")
    .addHelpText("after", "\nExample, before a risky change:\n  $ ha backup now")
    .action((_, command: Command) => run(command, (hosts, progress) => onOneMember(hosts, "take", progress)));
  backup
    .command("list")
    .description("list all snapshots on the etcd hosts and in the remote store, newest first")
    .option("--json", "print JSON")
    .addHelpText("after", "\nExample:\n  $ ha backup list")
    .action((_, command: Command) => run(command, list));
  backup
    .command("verify")
    .description(
      "fetch the newest copy from the remote store, start a temporary etcd from it and count its keys",
    )
    .addHelpText("after", "\nExample:\n  $ ha backup verify")
    .action((_, command: Command) =>
      run(command, (hosts, progress) => onOneMember(hosts, "verify", progress)),
    );
}

type Work = (hosts: Hosts, progress: Progress, options: { readonly json?: true }) => Promise<void>;

async function run(command: Command, work: Work): Promise<void> {
  const options = command.optsWithGlobals<StackSelection & { json?: true }>();
  await withHosts(options, (hosts, progress) => work(hosts, progress, options));
}

/** Runs a command of the backup program on the first member that answers. One is enough: all members have the same data. */
async function onOneMember(
  { members }: Hosts,
  command: "take" | "verify",
  progress: Progress,
): Promise<void> {
  const member = await firstAnswering(members);
  process.exitCode = 2;
  const result = await progress.stage(`${command} on ${member.host.name}`, () =>
    runCommand(member, `${BACKUP_PROGRAM} ${command}`, { hostProxy: true }),
  );
  process.exitCode = result === "" ? 1 : 0;
  process.stdout.write(
    `${result || "no remote store is configured, so there is no copy to verify. Next: docs/operations/etcd-backup.md"}\n`,
  );
}

async function firstAnswering(members: readonly Remote[]): Promise<Remote> {
  const reasons: string[] = [];
  for (const member of members) {
    try {
      await member.run("set -a; . /etc/etcd/etcdctl.env; etcdctl endpoint status >/dev/null");
      return member;
    } catch (error) {
      reasons.push(messageOf(error));
    }
  }
  throw new Error(`no etcd member answers: ${reasons.join("; ")}. Next: ha etcd status`);
}

async function list({ members }: Hosts, progress: Progress, { json }: { json?: true }): Promise<void> {
  const { snapshots } = await progress.stage("list the members' snapshots", () =>
    listSnapshots(members, (line) => progress.say(line)),
  );
  if (snapshots.length === 0) {
    const answers = await Promise.all(members.map(answersBySsh));
    if (!answers.includes(true)) throw new Error("no etcd host can be reached. Next: ha health");
    process.exitCode = 2;
  }
  process.stdout.write(json ? `${JSON.stringify(snapshots, null, 2)}\n` : snapshotTable(snapshots));
}

/** A table with one line for each snapshot. */
export function snapshotTable(snapshots: readonly AvailableSnapshot[]): string {
  const rows = snapshots.map(({ snapshot: { name, time, keys, revision, size, where }, hosts }) => [
    name,
    time.replace("T", " ").replace("Z", ""),
    String(keys ?? "?"),
    String(revision),
    `${(size / 2 ** 20).toFixed(1)} MiB`,
    where.map((place) => (place === "host" ? hosts[0] : "remote store")).join(", "),
  ]);
  return table([["SNAPSHOT", "TAKEN (UTC)", "OBJECTS", "REVISION", "SIZE", "WHERE"], ...rows]);
}
