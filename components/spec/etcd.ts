import { z } from "zod";
import { etcdBackupSchema, etcdBackupSpec } from "./etcdBackup";
import { GIB } from "./profiles";
import { about, type DeepReadonly } from "./schemaHelpers";

/** Settings that the config has no keys for; the same for all sizes, as sites differ in their disks, not in the number of nodes. */
export const ETCD_TUNING = {
  // etcd.io/docs tuning: the default, and right where members are a few milliseconds apart.
  heartbeatMs: 100,
  // etcd.io/docs tuning: at least ten times the round trip; a new leader within about twice this time.
  electionMs: 1000,
  // etcd's default is 10,000. If the members change before the first snapshot, a member that restarts twice forgets the change
  // (docs/design/etcd.md).
  snapshotCount: 200,
};

/** The largest quota that etcd advises (storage/quota.go, MaxQuotaBytes); its default is 2 GiB. */
export const MAX_QUOTA_GIB = 8;

/** Size of the database, in percent of its quota, from which on there is a warning. At 100 % etcd refuses all writes. */
export const QUOTA_WARNING_PERCENT = 80;

/** Section `etcd`. */
export const etcdSchema = z
  .strictObject({
    quotaGiB: z
      .int()
      .min(2)
      .max(MAX_QUOTA_GIB)
      .default(MAX_QUOTA_GIB)
      .meta(about("Size limit of the database in GiB; etcd advises 8 at most.")),
    fsyncP99Ms: z
      .int()
      .min(1)
      .max(10_000)
      // etcd.io/docs FAQ "What does apply warning mean": p99 of wal_fsync below 10 ms.
      .default(10)
      .meta(about("Longest accepted p99 of an fsync on etcd's disk in ms; above it no member is started.")),
    backup: etcdBackupSchema,
  })
  .prefault({})
  .meta(about("Settings of etcd that differ between sites."));

/** etcd settings, the same for every member; without a `backup` no snapshots are taken. */
export type EtcdSpec = DeepReadonly<ReturnType<typeof etcdSpec>>;

/** The section with every default; `cluster` is the cluster's name. */
export function etcdSpec({ quotaGiB, fsyncP99Ms, backup }: z.output<typeof etcdSchema>, cluster: string) {
  return {
    ...ETCD_TUNING,
    quotaBytes: quotaGiB * GIB,
    fsyncP99Ms,
    ...(backup.enabled && { backup: etcdBackupSpec(backup, cluster) }),
  };
}
