import type { Remote } from "../../components/host/remote";

const MIB = 2 ** 20;

/** Status of a member of etcd. */
export interface MemberStatus {
  /** The member's id in hexadecimal, as etcdctl expects it. */
  readonly id: string;
  /** Whether the member is the leader. */
  readonly leads: boolean;
  readonly version: string;
  /** Size of the database's file in MiB. */
  readonly sizeMib: number;
  /** Share of that file in percent that holds data; a defragmentation frees the rest. */
  readonly usedPercent: number;
  /** Size of that file in percent of the quota; undefined before etcd 3.6. */
  readonly fillPercent?: number;
  /** The quota in GiB; undefined before etcd 3.6. */
  readonly quotaGib?: number;
  /** Last entry of the raft log that the member has applied. */
  readonly index: number;
  readonly revision: number;
  /** Milliseconds for a linearizable read, which a quorum has to confirm. */
  readonly latencyMs?: number;
  /** Alarms of this member, such as NOSPACE, and its errors, such as "etcdserver: no leader". */
  readonly alarms: readonly string[];
  /** Alarms that other members have raised, by their ids; absent without any. */
  readonly otherAlarms?: readonly { readonly id: string; readonly alarm: string }[];
}

/** A member with its status, or with the reason why the status is unknown. */
export interface QueriedMember {
  readonly remote: Remote;
  readonly status?: MemberStatus;
  readonly problem?: string;
}

/** Status as etcdctl prints it, but with ids as texts, see {@link readStatus}. */
interface Answer {
  readonly header: { readonly member_id: string; readonly revision?: number };
  readonly version: string;
  readonly leader?: string;
  readonly dbSize: number;
  readonly dbSizeInUse?: number;
  readonly dbSizeQuota?: number;
  readonly isLearner?: boolean;
  readonly raftAppliedIndex?: number;
  readonly errors?: readonly string[];
}

/** Runs etcdctl on a member's host, for the upkeep of that member's database. @param command shell text, which is not quoted */
export function etcdctl(member: Remote, command: string): Promise<string> {
  return member.run(`set -a; . /etc/etcd/etcdctl.env; etcdctl ${command}`);
}

/** Queries a member's status. @throws if it does not answer */
export async function statusOf(member: Remote): Promise<MemberStatus> {
  const status = await etcdctl(member, "endpoint status -w json");
  // `endpoint health` also fails for a member with an alarm or without a leader, which does have a status.
  return readStatus(status, await etcdctl(member, "endpoint health -w json || true"));
}

/** Parses the output of `etcdctl endpoint status` and `endpoint health`. */
export function readStatus(status: string, health = ""): MemberStatus {
  // Ids have 64 bits, but a number in JavaScript is exact up to 53 bits only.
  const texts = status.replace(/("(?:member_id|leader)":)(\d+)/g, '$1"$2"');
  const [first] = JSON.parse(texts) as { Status: Answer }[];
  if (!first) throw new Error("etcdctl gave no status");
  const {
    header,
    version,
    leader,
    dbSize,
    dbSizeInUse = 0,
    dbSizeQuota,
    errors = [],
    ...rest
  } = first.Status;
  const id = hexadecimal(header.member_id);
  // Each member lists the alarms of all, as "memberID:123 alarm:NOSPACE".
  const listed = errors.map((text) => {
    const [, owner = header.member_id, alarm = text] = /^memberID:(\d+) alarm:(\w+)/.exec(text) ?? [];
    return { id: hexadecimal(owner), alarm };
  });
  const own = listed.filter((one) => one.id === id).map(({ alarm }) => alarm);
  const otherAlarms = listed.filter((one) => one.id !== id);
  const took = /"took":"([\d.]+)(µs|ms|s)"/.exec(health);
  const unit = { µs: 0.001, ms: 1, s: 1000 }[took?.[2] ?? ""];
  return {
    id,
    leads: leader === header.member_id,
    version,
    sizeMib: dbSize / MIB,
    usedPercent: Math.round((100 * dbSizeInUse) / dbSize),
    ...(dbSizeQuota !== undefined && {
      fillPercent: Math.round((100 * dbSize) / dbSizeQuota),
      quotaGib: dbSizeQuota / MIB / 1024,
    }),
    index: rest.raftAppliedIndex ?? 0,
    revision: header.revision ?? 0,
    ...(unit !== undefined && { latencyMs: Number(took?.[1]) * unit }),
    alarms: [...(rest.isLearner === true ? ["learner, without a vote"] : []), ...own],
    ...(otherAlarms.length > 0 && { otherAlarms }),
  };
}

function hexadecimal(id: string): string {
  return BigInt(id).toString(16);
}
