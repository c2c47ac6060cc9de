import * as kubernetes from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { toYaml } from "../../spec/yaml";
import type { BackupSpec } from "../../spec/types";
import { BACKUP_NAMESPACE, OWN_NAMESPACE, TRUSTED_NAMESPACES } from "../../spec/wellKnown";
import { LOCATION, SCHEDULE } from "./names";

/** Name of the ConfigMap with the rules that exclude volumes. */
const VOLUME_POLICY = "volume-policy";

/** Namespaces that are not backed up: Kubernetes and `pulumi up` make their objects again. */
const SYSTEM_NAMESPACES = ["kube-public", "kube-node-lease", OWN_NAMESPACE, ...TRUSTED_NAMESPACES];

/**
 * Rules that exclude volumes from backups: those of type emptyDir, which are lost with their pod anyway.
 *
 * @see https://velero.io/docs/v1.18/resource-filtering/#resource-policies
 */
const VOLUME_POLICIES = toYaml({
  version: "v1",
  volumePolicies: [{ conditions: { volumeTypes: ["emptyDir"] }, action: { type: "skip" } }],
});

/** Makes the schedule of the backups. */
export function schedule(
  name: string,
  backup: BackupSpec,
  after: pulumi.Resource[],
  opts: pulumi.CustomResourceOptions,
  unusedNamespaces: readonly string[] = [],
): pulumi.Resource {
  const metadata = { namespace: BACKUP_NAMESPACE };
  const policy = new kubernetes.core.v1.ConfigMap(
    `${name}-volume-policy`,
    { metadata: { ...metadata, name: VOLUME_POLICY }, data: { "policies.yaml": VOLUME_POLICIES } },
    { ...opts, dependsOn: after },
  );
  return new kubernetes.apiextensions.CustomResource(
    `${name}-schedule`,
    {
      apiVersion: "velero.io/v1",
      kind: "Schedule",
      metadata: { ...metadata, name: SCHEDULE },
      spec: { schedule: backup.schedule, template: backupTemplate(backup, unusedNamespaces) },
    },
    { ...opts, dependsOn: [policy, ...after] },
  );
}

/**
 * Content of each backup: the objects of all namespaces except the system's, the objects without a namespace, and the files in the volumes
 * of claims.
 *
 * @see https://velero.io/docs/v1.18/api-types/backup/
 */
function backupTemplate(
  { retentionDays, excludedNamespaces }: BackupSpec,
  unused: readonly string[],
): object {
  const system = SYSTEM_NAMESPACES.filter((name) => !unused.includes(name));
  return {
    storageLocation: LOCATION,
    ttl: `${retentionDays * 24}h0m0s`,
    includedNamespaces: ["*"],
    excludedNamespaces: [...new Set([...system, ...excludedNamespaces])],
    // A restore into a new cluster needs them too: custom resource definitions, roles, storage classes.
    includeClusterResources: true,
    // Copies the files instead of making snapshots, which local volumes and NFS don't have.
    defaultVolumesToFsBackup: true,
    snapshotVolumes: false,
    resourcePolicy: { kind: "configmap", name: VOLUME_POLICY },
  };
}
