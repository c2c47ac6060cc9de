import * as pulumi from "@pulumi/pulumi";
import * as kubernetes from "@pulumi/kubernetes";
import { requireCharts } from "./charts";
import { ClusterChecks } from "./resources/checks/clusterChecks";
import { NetworkCheck } from "./resources/checks/networkCheck";
import type { HaClusterArgs } from "./clusterArgs";
import { clusterHosts } from "./clusterHosts";
import { clusterServices } from "./clusterServices";
import { nodeLabelsMap } from "./resources/controlplane/nodeLabels";
import { Network } from "./addons/network";
import { hasRun } from "./host/outputs";
import { planSummary } from "./planSummary";
import { protectFromDestroy } from "./protection";
import { controlPlaneWorks } from "./spec/hosts/roles";

/** A highly available Kubernetes cluster on hosts that are reached over ssh. */
export class HaCluster extends pulumi.ComponentResource {
  /** kubeconfig of the administrator, through the endpoint; secret. */
  readonly kubeconfig: pulumi.Output<string>;
  /** Id of the cluster, by which hosts and backups tell it from others. */
  readonly clusterId: pulumi.Output<string>;
  /** Address of the API. */
  readonly endpoint: pulumi.Output<string>;
  /** User "admin"'s password of the load balancers' statistics page; secret, undefined with an external load balancer. */
  readonly statsPassword: pulumi.Output<string | undefined>;
  /** Password of Grafana's user "admin"; secret, undefined without Grafana. */
  readonly grafanaPassword: pulumi.Output<string> | undefined;
  /** Password that encrypts the backups of volumes; secret, undefined without backup. */
  readonly backupRepositoryPassword: pulumi.Output<string> | undefined;
  /** Findings of the checks after the build, one per line; `parseFindings` reads them. */
  readonly findings: pulumi.Output<string>;
  /** False if the run has left out steps that bring the hosts to the config, as `--target` does. Only a complete run may be recorded. */
  readonly complete: pulumi.Output<boolean>;
  /** Provider for the cluster's API, for resources that are installed into the cluster. It works before any node is Ready. */
  readonly provider: kubernetes.Provider;

  constructor(name: string, args: HaClusterArgs, opts?: pulumi.ComponentResourceOptions) {
    super("ha-kubernetes:index:HaCluster", name, planSummary(args.cluster), opts);
    const { cluster, privateKey, secrets, calicoChart, cephChart, nfsChart } = args;
    requireCharts(
      {
        ...(cluster.network.cni === "calico" && { "tigera-operator": calicoChart }),
        ...(cluster.storage.ceph && { "ceph-csi-rbd": cephChart }),
        ...(cluster.storage.nfs && { "csi-driver-nfs": nfsChart }),
      },
      cluster.versions,
      cluster.artifacts.baseUrl,
    );
    const child = { parent: this };
    const { pki, etcd, loadBalancers, controlPlane, workers, rolling, removal, rotated } = clusterHosts(
      name,
      args,
      child,
    );

    this.provider = new kubernetes.Provider(
      `${name}-api`,
      {
        kubeconfig: pki.kubeconfig,
        clusterIdentifier: pki.clusterId,
        enableConfigMapMutable: true,
        ...TAKE_OVER,
        kubeClientSettings: { timeout: REQUEST_SECONDS },
      },
      // The add-ons of a running cluster change after its hosts.
      { ...child, dependsOn: cluster.living ? rolling.ready : controlPlane.api },
    );
    // `destroy` wipes the hosts, so it need not delete each object through the API before.
    const inCluster = { ...child, provider: this.provider, deletedWith: this.provider };
    const labels = nodeLabelsMap(name, cluster, inCluster);
    const network = new Network(`${name}-network`, { cluster, calicoChart }, inCluster);
    // The oldest master of a new cluster is the first one, and the others may still be joining. Those that run add-ons are waited for, or
    // all replicas would start on the first.
    const masters = cluster.living || controlPlaneWorks(cluster) ? controlPlane.ready : controlPlane.api;
    const networkCheck = new NetworkCheck(
      `${name}-cni`,
      { cluster, privateKey, after: [network, ...masters, ...workers.ready] },
      child,
    );
    const scrapeTargets = [etcd, loadBalancers, network].flatMap((part) => part.scrapeTargets);
    const services = clusterServices(
      name,
      {
        cluster,
        secrets,
        cephChart,
        nfsChart,
        scrapeTargets,
        earlierBackupPassword: args.earlierBackupPassword,
        after: networkCheck.ready,
      },
      inCluster,
    );
    // From a new cluster no host can leave, so its checks need not wait for that.
    const hosts = cluster.living ? removal.ready : rolling.ready;
    const checks = new ClusterChecks(
      `${name}-checks`,
      {
        cluster,
        privateKey,
        after: [network, ...labels, ...networkCheck.ready, ...hosts, ...rotated, ...services.ready],
      },
      child,
    );
    if (cluster.protect !== undefined) protectFromDestroy(name, this, cluster.protect);

    this.findings = checks.findings;
    this.complete = pulumi.output(hasRun([...rolling.ready, ...removal.ready, ...checks.ready]));
    this.kubeconfig = pki.kubeconfig;
    this.clusterId = pki.clusterId;
    this.endpoint = pulumi.output(`https://${cluster.endpoint.address}:${cluster.endpoint.port}`);
    this.grafanaPassword = services.grafanaPassword;
    this.backupRepositoryPassword = services.backupRepositoryPassword;
    this.statsPassword = pulumi.output(loadBalancers.statsPassword);
    this.registerOutputs({ endpoint: this.endpoint, kubeconfig: this.kubeconfig });
  }
}

/**
 * After a killed `up`, after `ha adopt` and with a stale state, objects exist that the state lacks. Since 4.29 the provider takes them over only
 * with this key. Earlier versions always do, and their types don't have it.
 */
const TAKE_OVER = { upsertExistingObjects: true };

/**
 * Seconds that the provider waits for an answer of the API; its default is 32. It reads the schema of all objects right after the first API
 * server has started, which takes longer on busy hosts, and can't create any object without the schema. A dead server is still noticed within
 * 45 s, by pings on the connection.
 */
const REQUEST_SECONDS = 300;
