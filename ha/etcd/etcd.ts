import { Option, type Command } from "commander";
import { alarmsOn, describeAlarm, endAlarms } from "./alarms";
import { defragment, leaderLast, type Member } from "./defragment";
import { messageOf } from "../shared/errors";
import { statusOf, type QueriedMember, type MemberStatus } from "./member";
import { withHosts, type Hosts } from "../shared/hosts";
import type { Progress } from "../shared/progress";
import { rejoin } from "./rejoin";
import { LoginError, RemoteError, UnreachableError } from "../../components/host/remote";
import { MAX_QUOTA_GIB, QUOTA_WARNING_PERCENT } from "../../components/spec/etcd";
import { Lock } from "../../components/steps/lock";
import type { StackSelection } from "../shared/stack";
import { table } from "../shared/table";

interface Options extends StackSelection {
  readonly json?: true;
  readonly dryRun?: true;
  readonly fix?: true;
  readonly yes?: true;
}

/** Adds `ha etcd`, which shows and maintains the members of etcd. */
export function addEtcd(program: Command): void {
  const etcd = program
    .command("etcd")
    .description("show the etcd members, repair a damaged one, and free space in the database");
  etcd
    .command("status")
    .description("show each member's role, version, database size, log index, latency and alarms")
    .option("--json", "print JSON")
    .addHelpText("after", "\nExample:\n  $ ha etcd status")
    .action((_, command: Command) => run(command, status));
  etcd
    .command("defrag")
    .description("free unused space of the database, one member at a time, the leader last")
    .option("--dry-run", "only print what would be done")
    .addHelpText("after", "\nAll members must be up.\n\nExample:\n  $ ha etcd defrag --dry-run")
    .action((_, command: Command) => run(command, defrag));
  etcd
    .command("alarms")
    .description("show alarms; --fix clears NOSPACE, during which etcd refuses writes")
    .option("--fix", "compact the history, defragment every member and clear the alarm")
    .addOption(new Option("--cure", "the older name of --fix").implies({ fix: true }))
    .option("--dry-run", "only print what --fix would do")
    .addHelpText("after", "\nExamples:\n  $ ha etcd alarms\n  $ ha etcd alarms --fix")
    .action((_, command: Command) => run(command, alarms));
  etcd
    .command("rejoin")
    .description("replace a member's damaged or lost data with a copy from its peers")
    .argument("<host>", "name of the member's host")
    .option("-y, --yes", "don't ask before the old data is deleted")
    .option("--dry-run", "only print what would be done")
    .addHelpText(
      "after",
      "\nEnough other members for a quorum must be healthy. If the command is interrupted, run it again." +
        "\n\nExample:\n  $ ha etcd rejoin e2",
    )
    .action((host: string, _, command: Command) => run(command, (...call) => rejoin(host, ...call)));
}

type Work = (members: QueriedMember[], options: Options, progress: Progress, hosts: Hosts) => Promise<void>;

async function run(command: Command, work: Work): Promise<void> {
  const options = command.optsWithGlobals<Options>();
  await withHosts(options, async (hosts, progress) => {
    const query = async (): Promise<void> => {
      const members = await progress.stage("query the etcd members", () => queryMembers(hosts));
      await work(members, options, progress, hosts);
    };
    const stopsMembers =
      !options.dryRun && (options.fix === true || ["defrag", "rejoin"].includes(command.name()));
    await (stopsMembers ? Lock.during(hosts, `ha etcd ${command.name()}`, progress, query) : query());
  });
}

/** @throws if no member's host can be reached */
async function queryMembers(hosts: Hosts): Promise<QueriedMember[]> {
  let unreachable = 0;
  const members = await hosts.each(async (remote): Promise<QueriedMember> => {
    try {
      return { remote, status: await statusOf(remote) };
    } catch (error) {
      if (error instanceof UnreachableError || error instanceof LoginError) unreachable += 1;
      return { remote, problem: reasonOf(error) };
    }
  }, hosts.members);
  if (unreachable === members.length)
    throw new Error(`no etcd host can be reached; the first: ${members[0]?.problem}`);
  return members;
}

/** The reason in one line: the last one of etcdctl, except for a refused connection, where that line says nothing useful. */
function reasonOf(error: unknown): string {
  if (!(error instanceof RemoteError)) return messageOf(error);
  if (error.stderr.includes("connection refused")) return "etcd does not run there";
  return error.stderr.split("\n").at(-1) ?? error.message;
}

async function status(members: QueriedMember[], { json }: Options, progress: Progress): Promise<void> {
  const list = members.map(({ remote, ...rest }) => ({ name: remote.host.name, ...rest }));
  process.stdout.write(json ? `${JSON.stringify(list, null, 2)}\n` : memberTable(list));
  const raised = alarmsOn(members);
  for (const alarm of raised.filter(({ host }) => host === undefined))
    progress.say(`${describeAlarm(alarm)}. Next: ha etcd alarms`);
  if (raised.length > 0 || members.some((member) => !member.status)) process.exitCode = 2;
}

async function defrag(queried: QueriedMember[], { dryRun }: Options, progress: Progress): Promise<void> {
  const members = allUp(queried);
  if (dryRun) return printPlan(members);
  await defragment(members, progress);
}

async function alarms(queried: QueriedMember[], { fix, dryRun }: Options, progress: Progress): Promise<void> {
  const raised = alarmsOn(queried);
  process.stdout.write(`${raised.map(describeAlarm).join("\n") || "no alarms"}\n`);
  if (raised.length === 0) return;
  process.exitCode = 2;
  const other = raised.find(({ alarm, host }) => alarm !== "NOSPACE" && host !== undefined);
  if (other) throw new Error(`--fix ends only NOSPACE, not ${describeAlarm(other)}. Next: ha etcd status`);
  if (dryRun) {
    if (raised.some(({ alarm }) => alarm === "NOSPACE")) {
      process.stdout.write("compact the history\n");
      printPlan(allUp(queried));
    }
    process.stdout.write("end the alarm\n");
  } else if (fix) {
    const { text, tight } = roomLeft(await endAlarms(allUp(queried), raised, progress));
    process.exitCode = tight ? 1 : 0;
    process.stdout.write(`The alarm has ended.${text}\n`);
  } else {
    process.stdout.write("Next: ha etcd alarms --fix\n");
  }
}

/** How full the database still is, and what to do if the alarm will soon return. */
export function roomLeft({ fillPercent, quotaGib = 0 }: Pick<MemberStatus, "fillPercent" | "quotaGib">): {
  text: string;
  tight: boolean;
} {
  if (fillPercent === undefined) return { text: "", tight: false };
  const text = ` The database uses ${fillPercent} % of its quota of ${quotaGib} GiB.`;
  if (fillPercent < QUOTA_WARNING_PERCENT) return { text, tight: false };
  const raise =
    quotaGib < MAX_QUOTA_GIB
      ? `; or raise etcd.quotaGiB to ${MAX_QUOTA_GIB}, then pulumi up`
      : ". The quota can't be raised";
  return {
    text: `${text}\nNext: delete objects that are not needed, and run ha etcd defrag ten minutes later${raise}`,
    tight: true,
  };
}

/** All members with their status. @throws if one is down: while another one is defragmented, etcd would have no quorum */
function allUp(queried: readonly QueriedMember[]): Member[] {
  return queried.map(({ remote, status: own, problem = "" }) => {
    if (own) return { remote, status: own };
    process.exitCode = 2;
    throw new Error(
      `refused, because the member on ${remote.host.name} is down: ${problem}. Next: docs/operations/recovery/etcd-member.md`,
    );
  });
}

function printPlan(members: readonly Member[]): void {
  for (const { remote, status: own } of leaderLast(members)) {
    const first = own.leads ? ", after transferring its leadership" : "";
    const free = (own.sizeMib * (100 - own.usedPercent)) / 100;
    process.stdout.write(`defragment ${remote.host.name}${first}: frees at least ${free.toFixed(1)} MiB\n`);
  }
}

/** A table with one line for each member. */
export function memberTable(
  members: readonly { name: string; status?: MemberStatus; problem?: string }[],
): string {
  const head = [
    "MEMBER",
    "ROLE",
    "VERSION",
    "DATABASE",
    "IN USE",
    "OF QUOTA",
    "LOG INDEX",
    "LATENCY",
    "ALARMS",
  ];
  const rows = members.map(({ name, status: own, problem = "" }) =>
    own
      ? [
          name,
          own.leads ? "leader" : "follower",
          own.version,
          `${own.sizeMib.toFixed(1)} MiB`,
          `${own.usedPercent} %`,
          own.fillPercent === undefined ? "" : `${own.fillPercent} %`,
          String(own.index),
          own.latencyMs === undefined ? "" : `${own.latencyMs.toFixed(1)} ms`,
          own.alarms.join(", ") || "none",
        ]
      : [name, `DOWN: ${problem}`],
  );
  return table([head, ...rows]);
}
