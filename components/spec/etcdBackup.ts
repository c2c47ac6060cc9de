import { z } from "zod";
import { isGroup } from "./acceptedParts";
import { directoryKeys, oneDirectory, withFolder } from "./directoryKeys";
import { error, warning, type Rule, type RuleProblem } from "./rules";
import { backupBucketSchema, withoutTls } from "./s3";
import type { ClusterConfig } from "./schema";
import { about, days, hostKey, port, secretName, text, type DeepReadonly } from "./schemaHelpers";
import { checkAddressOrName } from "./validators/addresses";
import { checkStoreUser } from "./validators/names";
import { checkShare } from "./validators/storage";

/** Section `etcd.backup`: how often snapshots are taken, how long and where they are kept. */
export const etcdBackupSchema = z
  .strictObject({
    enabled: z.boolean().default(true).meta(about("Take snapshots on every host with an etcd member.")),
    everyMinutes: z
      .int()
      .min(10)
      .max(1440)
      .default(60)
      .meta(
        about(
          "Minutes between two snapshots of a member; the members take turns. Must divide an hour or a day evenly.",
        ),
      ),
    localGiB: z
      .number()
      .min(1)
      .max(1024)
      .default(10)
      .meta(
        about(
          "Disk space in GiB for snapshots on each host; the oldest are deleted after a new one is written. A snapshot of the largest database needs 8.",
        ),
      ),
    keepDays: days(3650).default(7).meta(about("Days that copies stay in the remote store.")),
    s3: backupBucketSchema("`etcd/` and the cluster's name")
      .optional()
      .meta(about("Remote store: a bucket.", "none")),
    ssh: z
      .strictObject({
        address: text(checkAddressOrName).meta(about("Address or name of a host that offers SFTP.")),
        port: port().default(22).meta(about("Its ssh port.")),
        user: text(checkStoreUser).meta(about("User on it.")),
        hostKey: hostKey().meta(about("Its public host key, as `hosts[].ssh.hostKey`.")),
        ...directoryKeys(
          checkShare,
          about("Directory on that host; never share one between clusters.", "required"),
        ),
        privateKeySecret: secretName("etcdBackupKey").meta(
          about("Name of the secret config key that holds the user's private key; use a dedicated one."),
        ),
      })
      .check(oneDirectory)
      .refine(({ directory, folder }) => directory !== undefined || folder !== undefined, {
        path: ["directory"],
        // Also if other keys have faults, so that all are reported at once.
        when: ({ value }) => isGroup(value),
      })
      .optional()
      .meta(about("Remote store: a directory on another host, over SFTP.", "none")),
    passwordSecret: secretName("etcdBackupPassword")
      .optional()
      .meta(
        about(
          "Name of the secret config key with the password that encrypts the remote copies. Keep it outside of this stack too: without it they can't be read.",
          "required for a remote store",
        ),
      ),
  })
  .prefault({})
  .meta(about("Snapshots of etcd and their copies in a remote store."));

/** When snapshots of etcd are taken, and where they are kept. */
export type EtcdBackupSpec = DeepReadonly<ReturnType<typeof etcdBackupSpec>>;

/** A store of encrypted copies, apart from the cluster's hosts. */
export type EtcdBackupStore = NonNullable<EtcdBackupSpec["store"]>;

/** The section with every default; `cluster` is the cluster's name. */
export function etcdBackupSpec(backup: z.output<typeof etcdBackupSchema>, cluster: string) {
  const { everyMinutes, localGiB, keepDays, s3, ssh, passwordSecret } = backup;
  const store = passwordSecret !== undefined &&
    (s3 ?? ssh) && {
      ...(s3 && { s3: { ...s3, prefix: s3.prefix ?? `etcd/${cluster}` } }),
      ...(ssh && { ssh: withFolder(ssh) }),
      passwordSecret,
    };
  return { everyMinutes, localGiB, keepDays, ...(store && { store }) };
}

/** Rules of section `etcd.backup`. */
export const etcdBackupRules: readonly Rule[] = [interval, remoteStore, encrypted, unwise];

/** The interval must divide an hour or a day, so that backups start at the same times every day. */
function* interval({ etcd }: ClusterConfig): Generator<RuleProblem> {
  const minutes = etcd.backup.everyMinutes;
  if (minutes < 60 ? 60 % minutes === 0 : 1440 % minutes === 0 && minutes % 60 === 0) return;
  const message = "is neither a whole part of an hour nor whole hours that divide a day";
  yield error(
    "etcd.backup.everyMinutes",
    minutes,
    message,
    "write 10, 12, 15, 20, 30, 60, 120, 180, 240, 360, 480, 720 or 1440",
  );
}

function* remoteStore({ etcd }: ClusterConfig): Generator<RuleProblem> {
  if (etcd.backup.s3 === undefined || etcd.backup.ssh === undefined) return;
  const message = "stands beside etcd.backup.s3, and copies go to one remote store";
  yield error("etcd.backup.ssh", "(a group)", message, "delete one of them");
}

function* encrypted({ etcd }: ClusterConfig): Generator<RuleProblem> {
  const { s3, ssh, passwordSecret } = etcd.backup;
  if ((s3 ?? ssh) === undefined || passwordSecret !== undefined) return;
  const message = "is required for a remote store, whose copies are encrypted by it";
  const cure =
    "pulumi config set --secret etcdBackupPassword, write passwordSecret: etcdBackupPassword, and keep the password outside of this stack too";
  yield error("etcd.backup.passwordSecret", undefined, message, cure);
}

/** Warns of snapshots that are off, or lost together with the hosts. */
function* unwise({ etcd }: ClusterConfig): Generator<RuleProblem> {
  const { enabled, s3, ssh } = etcd.backup;
  yield* withoutTls("etcd.backup.s3.url", s3?.url, "the keys of the bucket");
  if (!enabled) {
    const message =
      "leaves the cluster without a copy of etcd: the loss of most members' disks is the loss of the cluster";
    yield warning("etcd.backup.enabled", false, message, "delete the line");
  } else if (!s3 && !ssh) {
    const message = "names no remote store: snapshots are lost with the hosts that they lie on";
    const cure = "add etcd.backup.s3 or etcd.backup.ssh";
    yield warning("etcd.backup", "(no s3, no ssh)", message, cure);
  }
}
