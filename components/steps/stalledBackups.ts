import type { Kube } from "../observe/kube";
import type { ApiObject } from "../observe/objects";
import { BACKUP_NAMESPACE, VELERO } from "../spec/wellKnown";

/**
 * After a restore of etcd, restarts Velero's server if the snapshot has a backup in progress. Its schedule starts no backup while there is such a
 * one, and the server ends those only when it starts (pkg/cmd/server/server.go).
 */
export async function endStalledBackups(kube: Kube): Promise<void> {
  const backups = await kube.list<{ status?: { phase?: string } }>(
    `/apis/velero.io/v1/namespaces/${BACKUP_NAMESPACE}/backups`,
  );
  if (!backups.some(({ status }) => status?.phase === "InProgress")) return;
  const pods = `/api/v1/namespaces/${BACKUP_NAMESPACE}/pods`;
  const servers = await kube.list<ApiObject>(pods, { labelSelector: `app.kubernetes.io/name=${VELERO}` });
  for (const { metadata } of servers) await kube.delete(`${pods}/${metadata.name}`);
}
