/** etcd's alarms. Each one holds for the whole cluster, and outlives the member that raised it. */
import type { Reporter } from "../../components/steps/reporter";
import { defragment, type Member } from "./defragment";
import { etcdctl, statusOf, type MemberStatus, type QueriedMember } from "./member";

/** An alarm, or an error of a member. */
export interface Alarm {
  readonly alarm: string;
  /** Name of the member's host; undefined if no member that answers has raised it. */
  readonly host?: string;
}

/** All alarms that these members tell of. */
export function alarmsOn(members: readonly QueriedMember[]): Alarm[] {
  const ids = new Set(members.map(({ status }) => status?.id));
  const others = members.flatMap(({ status }) => status?.otherAlarms ?? []).filter(({ id }) => !ids.has(id));
  return [
    ...members.flatMap(({ remote, status }) =>
      (status?.alarms ?? []).map((alarm) => ({ alarm, host: remote.host.name })),
    ),
    ...[...new Set(others.map(({ alarm }) => alarm))].map((alarm) => ({ alarm })),
  ];
}

/** One line for people. */
export function describeAlarm({ alarm, host = "a member that is down or has left" }: Alarm): string {
  return `${host}: ${alarm}`;
}

/**
 * Ends the alarms. For NOSPACE it first compacts the history, and defragments the members to free its space.
 *
 * @param alarms none may be the alarm CORRUPT of a member that is still there
 * @returns a member's status afterwards
 */
export async function endAlarms(
  members: readonly Member[],
  alarms: readonly Alarm[],
  progress: Reporter,
): Promise<MemberStatus> {
  const [first] = members;
  if (!first) throw new Error("etcd has no members");
  const disarm = (): Promise<string> => etcdctl(first.remote, "alarm disarm");
  // Under CORRUPT etcd refuses to compact.
  if (alarms.some(({ alarm }) => alarm !== "NOSPACE")) await disarm();
  if (alarms.some(({ alarm }) => alarm === "NOSPACE")) {
    const { revision } = await statusOf(first.remote);
    await progress.stage(`compact the history before revision ${revision}`, () =>
      etcdctl(first.remote, `compact ${revision} --physical --command-timeout=600s`).catch(
        (error: unknown) => {
          // An earlier run may have compacted the same revision: during the alarm there are no new ones.
          if (!String(error).includes("has been compacted")) throw error;
        },
      ),
    );
    await defragment(members, progress);
    await disarm();
  }
  return statusOf(first.remote);
}
