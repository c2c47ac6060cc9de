import { z } from "zod";
import { warning, type RuleProblem } from "./rules";
import { backupBucketSchema, withoutTls } from "./s3";
import type { ClusterConfig } from "./schema";
import { about, days, secretName, text, type DeepReadonly } from "./schemaHelpers";
import { checkCron } from "./validators/cron";
import { checkLabel } from "./validators/names";

/** Section `backup`: workloads and their volumes, to a bucket. */
export const backupSchema = z
  .strictObject({
    s3: backupBucketSchema("the cluster's name, such as `prod`").meta(about("Where backups are kept.")),
    schedule: text(checkCron)
      .default("30 2 * * *")
      .meta(about("Cron schedule in UTC: five fields, numbers only, Sunday is 0.")),
    retentionDays: days(3650).default(30).meta(about("Days that a backup is kept.")),
    excludedNamespaces: z
      .array(text(checkLabel))
      .default([])
      .meta(about("Namespaces to skip, in addition to those of the system and the add-ons.")),
    repositoryPasswordSecret: secretName("backupRepositoryPassword")
      .optional()
      .meta(
        about(
          "Name of the secret config key with another (or an earlier) cluster's `backupRepositoryPassword`, to read its backups.",
          "generated",
        ),
      ),
  })
  .optional()
  .meta(about("Backup of workloads and their volumes (Velero).", "off"));

/** Where and when workloads are saved. */
export type BackupSpec = DeepReadonly<ReturnType<typeof backupSpec>>;

/** The section with every default; `cluster` is the cluster's name. */
export function backupSpec(backup: NonNullable<z.output<typeof backupSchema>>, cluster: string) {
  return { ...backup, s3: { ...backup.s3, prefix: backup.s3.prefix ?? cluster } };
}

/** Warns of a backup that others can read, or that leaves out days. */
export function* backupRule({ backup }: ClusterConfig): Generator<RuleProblem> {
  if (backup === undefined) return;
  const { s3, schedule } = backup;
  yield* withoutTls("backup.s3.url", s3.url, "the cluster's Secrets", "; backup.s3.caCert is its CA");
  if (!schedule.endsWith(" * * *")) {
    const message = "leaves out days, and the alert WorkloadBackupTooOld waits 36 hours";
    const cure = 'write every day, such as "30 2 * * *", or silence that alert';
    yield warning("backup.schedule", schedule, message, cure);
  }
}
