import { etcdctl, statusOf, type MemberStatus } from "./member";
import type { Remote } from "../../components/host/remote";
import { retry } from "../../components/host/retry";
import type { Reporter } from "../../components/steps/reporter";

/** Seconds within which a member must be healthy again before the next one is defragmented. */
const HEALTHY_SECONDS = 60;

/** A member with its status. */
export interface Member {
  readonly remote: Remote;
  readonly status: MemberStatus;
}

/** The members in the order of defragmentation: the leader, which handles all writes, comes last. */
export function leaderLast(members: readonly Member[]): Member[] {
  return [...members].sort((a, b) => Number(a.status.leads) - Number(b.status.leads));
}

/**
 * Defragments one member after the other, because a member answers no requests meanwhile; each must be healthy again before the next.
 * The leader first moves its leadership to another member.
 */
export async function defragment(members: readonly Member[], progress: Reporter): Promise<void> {
  for (const { remote, status } of leaderLast(members)) {
    const { name } = remote.host;
    const next = members.find((member) => member.remote !== remote);
    if (next && (await statusOf(remote)).leads)
      await progress.stage(`transfer the leadership from ${name} to ${next.remote.host.name}`, () =>
        etcdctl(remote, `move-leader ${next.status.id}`),
      );
    await progress.stage(`defragment ${name}`, async () => {
      await etcdctl(remote, "defrag --command-timeout=600s");
      await waitUntilHealthy(members);
    });
    const now = await statusOf(remote);
    progress.say(`  ${name}: ${status.sizeMib.toFixed(1)} MiB before, ${now.sizeMib.toFixed(1)} MiB now`);
  }
}

/** Waits until every member answers, one of them is the leader, and none is more than 1000 log entries behind. */
function waitUntilHealthy(members: readonly Member[]): Promise<void> {
  return retry(HEALTHY_SECONDS, async () => {
    const states = await Promise.allSettled(members.map(({ remote }) => statusOf(remote)));
    const statuses = states.flatMap((state) => (state.status === "fulfilled" ? [state.value] : []));
    const newest = Math.max(...statuses.map(({ index }) => index));
    const upToDate = statuses.every(({ index }) => newest - index < 1000);
    if (statuses.length < members.length || !upToDate || !statuses.some(({ leads }) => leads))
      throw new Error(
        `not all etcd members are healthy ${HEALTHY_SECONDS} s after a defragmentation, so the remaining members were not defragmented. Next: ha etcd status`,
      );
  });
}
