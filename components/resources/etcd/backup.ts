import { createHmac } from "node:crypto";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { OUTBOUND_SCRIPT } from "../../host/egress";
import { shellQuote } from "../../host/quote";
import { shellFile } from "../../host/script";
import { s3Credentials } from "../../objects/s3";
import { namedSecret, type NamedSecrets } from "../../objects/secrets";
import { etcdRole } from "../../spec/hosts/etcdHosts";
import { GENERATIONS_FILE, generationsOf } from "../../spec/rotation";
import type { ClusterSpec, EtcdBackupStore } from "../../spec/types";
import { serverName } from "../../spec/validators/hostKey";

/** Shell file that installs the backup on etcd hosts and masters. */
export const BACKUP_SCRIPT = join(__dirname, "scripts/install-backup.sh");

/** Folder of the backup's settings and secrets on the hosts. */
const BACKUP_SETTINGS = "/etc/ha-kubernetes/backup";

/** Files of a master without which a snapshot can't be used: CAs, the key of service accounts, the keys of Secrets, the cluster's id. */
const KEY_FILES = [
  ...["ca", "front-proxy-ca", "etcd/ca"].flatMap((ca) => [`pki/${ca}.crt`, `pki/${ca}.key`]),
  ...["pki/sa.pub", "pki/sa.key", "ha/encryption.yaml", "ha/cluster-id"],
]
  .map((file) => `/etc/kubernetes/${file}`)
  .join(" ");

/** Roles whose hosts run the backup. */
type Role = "etcd" | "master";

/** Whether hosts of this role have a member of etcd, of which they take snapshots. */
function savesData(cluster: ClusterSpec, role: Role): boolean {
  return role === etcdRole(cluster.topology);
}

/** Variables of a role's script for {@link BACKUP_SCRIPT}. */
export function backupVariables({ etcd }: ClusterSpec): Record<string, string> {
  const { store } = etcd.backup ?? {};
  return { BACKUP_SETTINGS, BACKUP_STORE: store === undefined ? "" : store.ssh ? "ssh" : "s3" };
}

/** Files of a role's script for {@link BACKUP_SCRIPT}; none where the backup is off. */
export function backupFiles(cluster: ClusterSpec, role: Role): Record<string, string> {
  const { backup } = cluster.etcd;
  // With external etcd a master saves only keys, and only to the remote store.
  if (backup === undefined || (!savesData(cluster, role) && backup.store === undefined)) return {};
  const { store, everyMinutes, localGiB, keepDays } = backup;
  const { ssh, s3 } = store ?? {};
  return {
    "backup.conf": settings({
      HOST: "@host@",
      TURN: "@turn@",
      SNAPSHOTS: savesData(cluster, role) ? "yes" : "no",
      EVERY_MINUTES: everyMinutes,
      LOCAL_MIB: Math.floor(localGiB * 1024),
      KEEP_DAYS: keepDays,
      STORE: backupVariables(cluster)["BACKUP_STORE"] ?? "",
      SSH_TARGET: ssh ? `-p ${ssh.port} ${ssh.user}@${ssh.address}` : "",
      KEY_FILES: role === "master" ? KEY_FILES + (generationsOf(cluster) ? ` ${GENERATIONS_FILE}` : "") : "",
    }),
    ...(ssh && { "backup.known_hosts": `${serverName(ssh)} ${ssh.hostKey}` }),
    // With this file restic reads no other CAs.
    ...(s3?.caCert !== undefined && {
      "backup.ca.crt": [s3.caCert, ...(cluster.trustedCas ?? [])].join("\n"),
    }),
    "backup-program.sh": [
      OUTBOUND_SCRIPT,
      ...["snapshot.sh", "backup-local.sh", "backup-store.sh", "backup-program.sh"].map((file) =>
        join(__dirname, "scripts", file),
      ),
    ]
      .map(shellFile)
      .join("\n"),
    "backup.service": unit("take", "Saves etcd and the cluster's keys"),
    "backup.timer": timer("@backup_at@", 10),
    "verify.service": unit("verify", "Proves the newest saved copy of etcd, and lets go of old ones"),
    "verify.timer": timer("@verify_at@", 60),
  };
}

/**
 * Secret files of a host with its access to the remote store. Snapshots and the cluster's keys are in two repositories there, and the password
 * for snapshots is derived from the operator's, so that an etcd host can't read the cluster's keys.
 */
export function backupSecrets(
  cluster: ClusterSpec,
  role: Role,
  secrets: NamedSecrets | undefined,
): Record<string, pulumi.Output<string>> {
  const { store } = cluster.etcd.backup ?? {};
  if (store === undefined) return {};
  const password = namedSecret(secrets, store.passwordSecret, "etcd.backup.passwordSecret");
  const passwords = {
    ...(savesData(cluster, role) && { etcd: password.apply(passwordOfData) }),
    ...(role === "master" && { keys: password }),
  };
  return {
    ...Object.fromEntries(
      Object.entries(passwords).map(([part, own]) => [
        `${BACKUP_SETTINGS}/${part}.env`,
        pulumi
          .output({ RESTIC_PASSWORD: own, ...bucketKeys(store, secrets) })
          .apply((values) => settings({ RESTIC_REPOSITORY: repository(store, part), ...values })),
      ]),
    ),
    ...(store.ssh && {
      [`${BACKUP_SETTINGS}/id`]: namedSecret(
        secrets,
        store.ssh.privateKeySecret,
        "etcd.backup.ssh.privateKeySecret",
      ),
    }),
  };
}

/** Password of the repository with snapshots, derived from the operator's password. */
export function passwordOfData(password: string): string {
  return createHmac("sha256", password).update("etcd").digest("hex");
}

/** Address of a repository in restic's format; `part` is "etcd" or "keys". */
export function repository({ s3, ssh }: EtcdBackupStore, part: string): string {
  if (ssh) return `sftp:${ssh.user}@${ssh.address}:${ssh.folder}/${part}`;
  if (!s3) throw new Error("a remote store is neither a bucket nor a directory");
  return `s3:${s3.url ?? `https://s3.${s3.region}.amazonaws.com`}/${s3.bucket}/${s3.prefix}/${part}`;
}

function bucketKeys(
  { s3 }: EtcdBackupStore,
  secrets: NamedSecrets | undefined,
): Record<string, pulumi.Input<string>> {
  if (!s3) return {};
  const { accessKey, secretKey } = s3Credentials(s3, secrets, "etcd.backup.s3");
  return { AWS_ACCESS_KEY_ID: accessKey, AWS_SECRET_ACCESS_KEY: secretKey, AWS_DEFAULT_REGION: s3.region };
}

/** Variables as lines of a shell script. */
function settings(values: Record<string, string | number>): string {
  return Object.entries(values)
    .map(([name, value]) => `${name}=${shellQuote(String(value))}\n`)
    .join("");
}

function unit(command: string, description: string): string {
  return `[Unit]
Description=${description}
After=network-online.target

[Service]
Type=oneshot
ExecStart=/usr/local/sbin/ha-kubernetes-etcd-backup ${command}
TimeoutStartSec=2h
CPUWeight=20
`;
}

/** A systemd timer that also runs once some minutes after the build, on one host after the other. */
function timer(at: string, firstMinutes: number): string {
  return `[Timer]
OnActiveSec=${firstMinutes}min @turn@min
OnCalendar=${at}
# After a boot, runs at once if the host was down at its time.
Persistent=true
AccuracySec=1s

[Install]
WantedBy=timers.target
`;
}
