import { basename } from "node:path";
import { quorum } from "../../components/spec/quorum";

/** A snapshot of etcd, as `ha-kubernetes-etcd-backup list` prints it. */
export interface Snapshot {
  /** Time and member, such as "20261218T040000Z-e1". */
  readonly name: string;
  /** When the snapshot was taken, in ISO 8601. */
  readonly time: string;
  /** Member that took the snapshot. */
  readonly member: string;
  /** Revision of etcd, which grows by one with each write. */
  readonly revision: number;
  /** Number of keys, nearly all of which are objects of Kubernetes; null if the member could not count them. */
  readonly keys: number | null;
  /** Size in bytes. */
  readonly size: number;
  /** Places of the snapshot: the host that lists it, the remote store, or both. */
  readonly where: readonly ("host" | "store")[];
}

/** The data of one member before a restore. */
export interface MemberData {
  /** Name of the member's host. */
  readonly host: string;
  /**
   * living: the member answers; stopped: only its files can be read; none: there are no files; left out: the host takes no part in the
   * restore.
   */
  readonly data: "living" | "stopped" | "none" | "left out";
  /** Whether the member is part of a quorum. */
  readonly quorum?: boolean;
  readonly revision?: number;
  readonly keys?: number;
  /** First revision after the last restore. */
  readonly restored?: number;
  /** Token and snapshot of an interrupted restore that has replaced the member's data, but not started etcd yet. */
  readonly unused?: string;
  /** Token and snapshot of an interrupted restore that has already started etcd with the new data. */
  readonly started?: string;
  /** Snapshots on the host's disk. */
  readonly snapshots: readonly Snapshot[];
}

/** A snapshot and the members that have access to it; those that have it on their own disk come first. */
export interface AvailableSnapshot {
  readonly snapshot: Snapshot;
  readonly hosts: readonly string[];
}

/** Merges the snapshots that the members list; newest first. @param lists by the members' names */
export function availableSnapshots(lists: ReadonlyMap<string, readonly Snapshot[]>): AvailableSnapshot[] {
  const all = [...lists].flatMap(([host, snapshots]) => snapshots.map((snapshot) => ({ host, snapshot })));
  const names = [...new Set(all.map(({ snapshot }) => snapshot.name))];
  return names
    .flatMap((name) => {
      const found = all.filter(({ snapshot }) => snapshot.name === name);
      const local = found.filter(({ snapshot }) => snapshot.where.includes("host"));
      const [best] = [...local, ...found];
      return best
        ? [{ snapshot: best.snapshot, hosts: [...new Set([...local, ...found].map(({ host }) => host))] }]
        : [];
    })
    .sort((a, b) => Date.parse(b.snapshot.time) - Date.parse(a.snapshot.time));
}

/** Lowest allowance for writes after the last known revision: an hour of a busy cluster. */
const UNKNOWN_WRITES = 1_000_000;

/** Revisions to add if no member knows its last one. etcd counts in 64 bits, so there is room for 9 billion such steps. */
const WITHOUT_REVISION = 1_000_000_000;

/**
 * Revisions to add to the restored data, so that its revision is higher than any that a client has seen. Otherwise the watches of clients,
 * which ask for changes after the last revision that they know, would get no events until the cluster has reached that revision again.
 *
 * @param snapshot revision of the snapshot
 */
export function revisionBump(
  snapshot: number,
  members: readonly Pick<MemberData, "revision" | "restored" | "snapshots">[],
): number {
  const last = highest([
    snapshot,
    ...members.flatMap(({ revision, restored, snapshots }) => [
      revision,
      restored,
      ...snapshots.map((one) => one.revision),
    ]),
  ]);
  if (!members.some(({ revision }) => revision !== undefined)) return last + WITHOUT_REVISION;
  return Math.max(Math.ceil(last * 1.2), last + UNKNOWN_WRITES);
}

/** The time in a snapshot's name; undefined for a file without one. */
export function timeOfName(name: string): string | undefined {
  const [, date, hours, minutes, seconds] = /(\d{8})T(\d\d)(\d\d)(\d\d)Z/.exec(name) ?? [];
  if (date === undefined) return undefined;
  return `${date.slice(0, 4)}-${date.slice(4, 6)}-${date.slice(6)}T${hours}:${minutes}:${seconds}Z`;
}

/** A restore that was interrupted after it had started etcd. It must be completed, not repeated: clients may have written since. */
export interface Interrupted {
  /** Name of the restored snapshot. */
  readonly name: string;
  /** Whether etcd has a quorum, so that only the remaining steps are needed. */
  readonly quorum: boolean;
  /** Members with the restored data. */
  readonly hosts: readonly string[];
}

/** The interrupted restore that has to be completed; undefined if there is none, or if the operator wants another snapshot. */
export function interruptedRestore(
  members: readonly MemberData[],
  wanted: string | undefined,
): Interrupted | undefined {
  const notes = members.flatMap(({ started }) => started ?? []);
  const sharing = (note: string) => members.filter(({ unused, started }) => [unused, started].includes(note));
  // Notes of a minority are old ones: these members were down when their restore was completed.
  const interrupted = notes.find((note) => sharing(note).length >= quorum(members.length));
  if (interrupted === undefined) return undefined;
  const name = interrupted.slice(interrupted.indexOf(" ") + 1);
  if (wanted !== undefined && ![wanted, `file ${basename(wanted)}`].includes(name)) return undefined;
  const hosts = sharing(interrupted).map(({ host }) => host);
  return { name, quorum: members.some(({ quorum }) => quorum), hosts };
}

/** The member whose own data is newer than every snapshot, if etcd has no quorum; else undefined. */
export function survivorOf(
  members: readonly MemberData[],
  snapshots: readonly AvailableSnapshot[],
): MemberData | undefined {
  if (members.some(({ quorum }) => quorum)) return undefined;
  const best = highest(members.map(({ revision }) => revision));
  return best > highest(snapshots.map(({ snapshot }) => snapshot.revision))
    ? members.find(({ revision }) => revision === best)
    : undefined;
}

/** Describes for the operator the data that is restored, the data of each member, and what will be lost. */
export function lossReport(
  source: {
    /** For example "snapshot 20261218T040000Z-e1". */
    readonly title: string;
    readonly time?: string;
    readonly keys: number;
    readonly revision: number;
    /** Name of the member whose current data is restored; undefined for a snapshot. */
    readonly survivor?: string;
  },
  members: readonly MemberData[],
  now = new Date(),
): string {
  const age = source.time === undefined ? "of unknown age" : `taken ${ago(source.time, now)}`;
  return [`${source.title}, ${age}: ${source.keys} objects, revision ${source.revision}`]
    .concat(members.map(describe), `lost: ${lossSince(source, members)}`)
    .map((line) => `  ${line}\n`)
    .join("");
}

function describe({ host, data, keys, revision }: MemberData): string {
  if (data === "left out") return `${host}: left out`;
  if (data === "none") return `${host}: no readable data`;
  const stopped = data === "stopped" ? ", etcd does not answer" : "";
  return `${host}: ${keys ?? "?"} objects, revision ${revision ?? "?"}${stopped}`;
}

function lossSince(
  { revision, survivor }: { readonly revision: number; readonly survivor?: string },
  members: readonly MemberData[],
): string {
  if (members.some((member) => member.host === survivor && member.unused !== undefined))
    return "changes after the snapshot of the interrupted restore, which is completed now";
  if (survivor !== undefined && !members.some(({ quorum }) => quorum))
    return `only writes that ${survivor} had not received when the other members failed`;
  // A later restore has raised the revisions, so that their difference is not the number of writes.
  const comparable = highest(members.map((member) => member.restored)) <= revision;
  const writes = highest(members.map((member) => member.revision)) - revision;
  return `every change since then${comparable && writes > 0 ? `, at least ${writes} writes` : ""}`;
}

/** The highest known revision; 0 if none is known. */
function highest(revisions: readonly (number | undefined)[]): number {
  return Math.max(0, ...revisions.map((revision) => revision ?? 0));
}

function ago(time: string, now: Date): string {
  const minutes = Math.max(0, Math.round((now.getTime() - Date.parse(time)) / 60_000));
  if (minutes < 120) return `${minutes} minutes ago`;
  return minutes < 2880 ? `${Math.round(minutes / 60)} hours ago` : `${Math.round(minutes / 1440)} days ago`;
}
