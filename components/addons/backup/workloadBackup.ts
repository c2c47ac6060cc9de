import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { privilegedNamespace } from "../../objects/namespace";
import { allowOnlyMetrics } from "../../objects/networkPolicy";
import { objectOptions } from "../../objects/objectOptions";
import { policyExceptions } from "../../objects/policyExceptions";
import { s3Credentials } from "../../objects/s3";
import type { NamedSecrets } from "../../objects/secrets";
import type { BackupSpec, ClusterSpec } from "../../spec/types";
import { BACKUP_NAMESPACE, VELERO } from "../../spec/wellKnown";
import { customResources } from "./customResources";
import { podEgress } from "./egress";
import { METRICS_PORT } from "./names";
import { nodeAgent } from "./nodeAgent";
import { repositoryPassword } from "./repositoryPassword";
import { schedule } from "./schedule";
import { server } from "./server";
import { storageLocation } from "./storageLocation";

/** Arguments of {@link WorkloadBackup}. */
export interface WorkloadBackupArgs {
  /** Section `backup` of the config: the bucket, the schedule, and how long backups are kept. */
  backup: BackupSpec;
  /** The cluster, by whose proxy and CAs Velero reaches the bucket; directly by default. */
  cluster?: Pick<ClusterSpec, "proxy" | "trustedCas" | "endpoint" | "network">;
  /** Values of the secret config keys that `backup` and `proxy` name. */
  secrets?: NamedSecrets;
  /** The password of the copies that the bucket has already, unless `backup` names one; by default a new one is generated. */
  earlierPassword?: pulumi.Input<string> | undefined;
  /** Namespaces of add-ons that are off, such as `monitoring`, which are then backed up like your own; none by default. */
  unusedNamespaces?: readonly string[];
  /** Whether control plane nodes with the label `node-role.kubernetes.io/worker` count as workers; false by default. */
  controlPlaneWorks?: boolean;
  /** Resources to wait for: nodes on which Velero can run. */
  after?: pulumi.Resource[];
}

/** Velero in namespace `velero`: scheduled backups of workloads, both objects and volumes, in a bucket (give the provider in the options). */
export class WorkloadBackup extends pulumi.ComponentResource {
  /** Resources to depend on for scheduled backups. */
  readonly ready: pulumi.Resource[];
  /** Password of the volumes' copies, without which they can't be restored; secret. */
  readonly repositoryPassword: pulumi.Output<string>;

  constructor(name: string, args: WorkloadBackupArgs, opts?: pulumi.ComponentResourceOptions) {
    super("ha-kubernetes:index:WorkloadBackup", name, {}, opts);
    const { backup, secrets, after = [] } = args;
    const child = objectOptions(this, opts);
    const namespace = privilegedNamespace(
      `${name}-namespace`,
      BACKUP_NAMESPACE,
      "the node agent, and the pods that it starts to copy volumes, look at the host's files as root",
      child,
    );
    const inNamespace = { ...child, dependsOn: [namespace] };
    // Velero's parts talk to each other through the API, so metrics are the only ingress.
    allowOnlyMetrics(name, BACKUP_NAMESPACE, METRICS_PORT.containerPort, inNamespace);
    const account = administrator(name, inNamespace);
    const password = repositoryPassword(name, args, inNamespace);
    const kinds = customResources(name, backup, [...account, ...after], child);
    const credentials = s3Credentials(backup.s3, secrets, "backup.s3");
    const location = storageLocation(name, backup.s3, credentials, [kinds], child);
    const prerequisites = [kinds, password.secret, location];
    const egress = podEgress(name, args.cluster, secrets, inNamespace);
    const velero = server(name, backup, egress, prerequisites, child);
    const agent = nodeAgent(name, backup, args.controlPlaneWorks ?? false, egress, prerequisites, child);
    this.repositoryPassword = password.value;
    this.ready = [velero, schedule(name, backup, [velero, agent], child, args.unusedNamespaces)];
    this.registerOutputs();
  }
}

/** Makes the service account of all Velero pods, with the role cluster-admin, as `velero install` does. */
function administrator(name: string, opts: pulumi.CustomResourceOptions): pulumi.Resource[] {
  const { core, rbac } = kubernetes;
  const metadata = { name: VELERO, namespace: BACKUP_NAMESPACE };
  return [
    new core.v1.ServiceAccount(`${name}-velero`, { metadata }, opts),
    new rbac.v1.ClusterRoleBinding(
      `${name}-velero`,
      {
        metadata: {
          name: VELERO,
          annotations: policyExceptions({
            "no-cluster-admin":
              "a restore creates objects of every kind, also Roles, and Kubernetes lets a user create a Role only with rights that the user has",
          }),
        },
        roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "cluster-admin" },
        subjects: [{ kind: "ServiceAccount", ...metadata }],
      },
      opts,
    ),
  ];
}
