import { confirm } from "../shared/confirm";
import type { QueriedMember } from "./member";
import { runPhase } from "../../components/host/phases";
import { prepareRejoin } from "../../components/steps/converge";
import { runOf, wantedOf, type Hosts } from "../shared/hosts";
import type { Progress } from "../shared/progress";
import { quorum } from "../../components/spec/quorum";

/**
 * Replaces the data of one member by a copy from its peers: deletes its data, removes the member from the cluster and adds it again.
 * After an interruption it can be run again.
 */
export async function rejoin(
  name: string,
  members: readonly QueriedMember[],
  { yes, dryRun }: { readonly yes?: true; readonly dryRun?: true },
  progress: Progress,
  hosts: Hosts,
): Promise<void> {
  const damaged = choose(name, members);
  if (isHealthy(damaged)) return progress.say(`the member on ${name} is healthy, so nothing was changed`);
  if (dryRun) {
    process.stdout.write(
      `stop etcd on ${name} and delete its data\nremove the member from the cluster and add it again as a learner\n` +
        "start it, and promote it to a voting member when it has copied its peers' data\n",
    );
    return;
  }
  if (!yes) await confirm(`This deletes etcd's data on ${name} and copies it again from the other members.`);
  process.exitCode = 2;
  const peers = members.map(({ remote }) => remote.host.address).join(",");
  try {
    await prepareRejoin(runOf(hosts, `ha etcd rejoin ${name}`, progress), wantedOf(hosts));
    await progress.stage(`etcd's data on ${name} deleted, and copied from the other members`, () =>
      runPhase(damaged.remote, "rejoin", { peers }),
    );
  } catch (error) {
    progress.say(`the member on ${name} has not rejoined yet. Next: run ha etcd rejoin ${name} again`);
    throw error;
  }
  const raised = members.some(({ status }) => status?.otherAlarms !== undefined);
  if (raised) progress.say("etcd keeps its alarm, and refuses writes. Next: ha etcd alarms --fix");
  process.exitCode = raised ? 1 : 0;
}

/** The member on the named host. @throws if too few other members are healthy for a quorum */
export function choose(name: string, members: readonly QueriedMember[]): QueriedMember {
  const damaged = members.find(({ remote }) => remote.host.name === name);
  if (!damaged) {
    const names = members.map(({ remote }) => remote.host.name).join(", ");
    throw new Error(`${name} has no etcd member; these hosts have one: ${names}`);
  }
  const others = members.filter((member) => member !== damaged);
  const healthy = others.filter(isHealthy);
  const needed = quorum(others.length);
  if (healthy.length >= needed) return damaged;
  process.exitCode = 2;
  throw new Error(
    `refused: only ${healthy.length} of the other members are healthy, but a quorum needs ${needed}; nothing was changed. ` +
      `Next: ${wayOn(damaged, members)}`,
  );
}

/** What to do after a refusal. A rejoin of the other members helps only while etcd has a quorum. */
function wayOn(damaged: QueriedMember, members: readonly QueriedMember[]): string {
  const down = members.filter((member) => member !== damaged && !isHealthy(member));
  const names = down.map(({ remote }) => remote.host.name);
  if (members.filter(isHealthy).length >= quorum(members.length) && names.length > 0)
    return `the member on ${damaged.remote.host.name} is healthy; repair the one that is not: ha etcd rejoin ${names[0]}`;
  const stopped = down.filter(({ status }) => !status).map(({ remote }) => remote.host.name);
  return (
    (stopped.length > 0
      ? `if etcd is only stopped on ${stopped.join(", ")}, start it and run this command again; otherwise `
      : "") +
    "restore all members from the newest data that is left: ha restore --dry-run, then ha restore; " +
    "if most hosts of etcd are lost, follow docs/operations/disaster-recovery.md"
  );
}

/** Whether a member answers without an alarm. NOSPACE is allowed: such a member still votes and sends its data. */
function isHealthy({ status }: QueriedMember): boolean {
  return status?.alarms.every((alarm) => alarm === "NOSPACE") === true;
}
