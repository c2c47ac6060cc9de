import type { Kube } from "../observe/kube";
import type { ApiObject } from "../observe/objects";
import { BACKUP_NAMESPACE, VELERO } from "../spec/wellKnown";

/**
 * After a restore of etcd, restarts Velero's server if the snapshot has a backup in progress. Its schedule starts no backup while there is such a
 * one, and the server ends those only when it starts (pkg/cmd/server/server.go).
 */
export async function endStalledBackups(kube: Kube): Promise<void> {
  if ((await backupsInProgress(kube)).length === 0) return;
  const pods = `/api/v1/namespaces/${BACKUP_NAMESPACE}/pods`;
  const servers = await kube.list<ApiObject>(pods, { labelSelector: `app.kubernetes.io/name=${VELERO}` });
  for (const { metadata } of servers) await kube.delete(`${pods}/${metadata.name}`);
}

/** Names of Velero's backups that a restart of its server would mark as failed. */
export async function backupsInProgress(kube: Kube): Promise<string[]> {
  const backups = await kube.list<ApiObject & { status?: { phase?: string } }>(
    `/apis/velero.io/v1/namespaces/${BACKUP_NAMESPACE}/backups`,
  );
  return backups.filter(({ status }) => status?.phase === "InProgress").map(({ metadata }) => metadata.name);
}
