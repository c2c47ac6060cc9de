import * as pulumi from "@pulumi/pulumi";
import { newRepositoryPassword } from "./addons/backup/repositoryPassword";
import type { ChartFile } from "./charts";
import { clusterServices } from "./clusterServices";
import type { NamedSecrets } from "./objects/secrets";
import type { ServicesSpec } from "./spec/types";

/** Arguments of {@link AddOns}. */
export interface AddOnsArgs {
  /** The checked add-ons, as `parseServices` gives them. */
  services: ServicesSpec;
  /** Values of the secret config keys that `services` names (`secretNames`), by key. */
  secrets?: NamedSecrets;
  /** Chart of the Ceph CSI driver on this machine; by default the file that `ha charts` fetches. */
  cephChart?: ChartFile;
  /** Chart of the NFS CSI driver on this machine; by default the file that `ha charts` fetches. */
  nfsChart?: ChartFile;
}

/** All enabled add-ons on a cluster that another tool has built: storage, monitoring, logs, backup and samples (give the provider in the options). */
export class AddOns extends pulumi.ComponentResource {
  /** Password of Grafana's user "admin"; secret, undefined without Grafana. */
  readonly grafanaPassword: pulumi.Output<string> | undefined;
  /** Password that encrypts the backups of volumes; secret, undefined without backup. */
  readonly backupRepositoryPassword: pulumi.Output<string> | undefined;

  constructor(name: string, args: AddOnsArgs, opts?: pulumi.ComponentResourceOptions) {
    super("ha-kubernetes:index:AddOns", name, {}, opts);
    const { services, secrets, cephChart, nfsChart } = args;
    // Also without `backup`: the copies stay in the bucket when it is turned off, and nothing else has their password.
    const earlierBackupPassword = newRepositoryPassword(`${name}-backup-password`, this);
    const installed = clusterServices(
      name,
      {
        cluster: services,
        secrets,
        cephChart,
        nfsChart,
        earlierBackupPassword,
        scrapeTargets: [],
        after: [],
      },
      { parent: this, ...(opts?.deletedWith && { deletedWith: opts.deletedWith }) },
    );
    this.grafanaPassword = installed.grafanaPassword;
    this.backupRepositoryPassword = installed.backupRepositoryPassword;
    this.registerOutputs();
  }
}
