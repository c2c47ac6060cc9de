import type * as pulumi from "@pulumi/pulumi";
import { backupTargets, WorkloadBackup } from "./addons/backup";
import type { ChartFile } from "./charts";
import { Logs, logTargets, lokiAddress } from "./addons/logs";
import { Metallb } from "./addons/metallb";
import { MetricsServer, Monitoring } from "./addons/monitoring";
import { monitoringNamespace } from "./objects/namespace";
import { objectOptions } from "./objects/objectOptions";
import type { NamedSecrets } from "./objects/secrets";
import { Samples } from "./addons/samples";
import { tolerationsOf } from "./spec/hosts/taints";
import type { ScrapeTarget } from "./spec/scrapeTarget";
import { ADD_ON_NAMESPACES, addOnNamespaces, anySample } from "./spec/services";
import { databaseClass } from "./spec/storageClasses";
import type { ClusterSpec, ServicesSpec } from "./spec/types";
import { METALLB_NAMESPACE, MONITORING_NAMESPACE } from "./spec/wellKnown";
import { Storage } from "./addons/storage";
import { controlPlaneWorks, workerNodes } from "./spec/hosts/roles";

/** Arguments of {@link clusterServices}. */
export interface ClusterServicesArgs {
  /** Only the services, if another tool has built the cluster. */
  readonly cluster: ServicesSpec & Partial<ClusterSpec>;
  /** Values of the secret config keys that the cluster names. */
  readonly secrets: NamedSecrets | undefined;
  readonly cephChart: ChartFile | undefined;
  readonly nfsChart: ChartFile | undefined;
  readonly earlierBackupPassword?: pulumi.Input<string> | undefined;
  /** Scrape targets of the hosts and the pod network. */
  readonly scrapeTargets: readonly ScrapeTarget[];
  /** Resources to wait for: nodes and the pod network. */
  readonly after: pulumi.Resource[];
}

/** Results of {@link clusterServices}. */
export interface ClusterServices {
  /** Resources to depend on for services that work. */
  readonly ready: pulumi.Resource[];
  /** Password of Grafana's user "admin"; undefined without Grafana. */
  readonly grafanaPassword?: pulumi.Output<string>;
  /** Password of the volumes' copies; undefined without backup. */
  readonly backupRepositoryPassword?: pulumi.Output<string>;
}

/** Installs the services that are enabled in a cluster's config: storage, MetalLB, monitoring, logs, backup and samples. */
export function clusterServices(
  name: string,
  { cluster, secrets, cephChart, nfsChart, scrapeTargets, earlierBackupPassword, after }: ClusterServicesArgs,
  opts: pulumi.ComponentResourceOptions,
): ClusterServices {
  const { monitoring, logs, backup, samples, hosts, endpoint, network } = cluster;
  const common = { secrets, controlPlaneWorks: hosts && controlPlaneWorks({ hosts }), after };
  const storage = new Storage(
    `${name}-storage`,
    {
      ...common,
      storage: cluster.storage,
      cephChart,
      nfsChart,
      tolerations: tolerationsOf(hosts ? workerNodes({ hosts }) : []),
    },
    opts,
  );
  const afterStorage = [...after, ...storage.ready];
  const metallb =
    cluster.metallb &&
    new Metallb(
      `${name}-metallb`,
      { after, controlPlaneWorks: common.controlPlaneWorks === true, metallb: cluster.metallb },
      opts,
    );
  const metricsServer = monitoring.metricsServer
    ? new MetricsServer(
        `${name}-metrics-server`,
        { maxNodes: monitoring.maxNodes, versions: monitoring.versions, after },
        opts,
      )
    : undefined;
  // Made here, as neither monitoring nor logs may take the namespace away from the other when it is switched off.
  const namespace =
    monitoring.enabled || logs.enabled
      ? monitoringNamespace(`${name}-monitoring`, { ...opts, ...objectOptions(opts.parent, opts) })
      : undefined;
  const volumeClass = databaseClass(cluster.storage);
  const stackArgs = { secrets, namespace, volumeClass, after: afterStorage };
  const monitoringStack = monitoring.enabled
    ? new Monitoring(
        `${name}-monitoring`,
        {
          ...stackArgs,
          monitoring,
          scrapeTargets: [
            ...scrapeTargets,
            ...logTargets(logs, MONITORING_NAMESPACE),
            ...backupTargets(backup),
            ...(metallb?.scrapeTargets ?? []),
          ],
          kubeProxy: network?.proxyMode !== "none",
          loki: lokiAddress(logs, MONITORING_NAMESPACE),
        },
        opts,
      )
    : undefined;
  const logStack = logs.enabled ? new Logs(`${name}-logs`, { ...stackArgs, logs }, opts) : undefined;
  const egress = endpoint && network && { ...cluster, endpoint, network };
  // A MetalLB that the site has installed itself is a workload, and stays in the backups.
  const excludedNamespaces = [...(backup?.excludedNamespaces ?? []), ...(metallb ? [METALLB_NAMESPACE] : [])];
  const workloadBackup =
    backup &&
    new WorkloadBackup(
      `${name}-backup`,
      {
        ...common,
        backup: { ...backup, excludedNamespaces },
        unusedNamespaces: ADD_ON_NAMESPACES.filter((one) => !addOnNamespaces(cluster).includes(one)),
        cluster: egress,
        earlierPassword: earlierBackupPassword,
      },
      opts,
    );
  const samplesStack = anySample(samples)
    ? new Samples(
        `${name}-sample`,
        { samples, metricsServer: metricsServer?.ready, after: afterStorage },
        opts,
      )
    : undefined;
  const services = [storage, metallb, metricsServer, monitoringStack, logStack, workloadBackup, samplesStack];
  return {
    ready: services.flatMap((service) => service?.ready ?? []),
    grafanaPassword: monitoringStack?.grafanaPassword,
    backupRepositoryPassword: workloadBackup?.repositoryPassword,
  };
}
