/**
 * The checked, complete and immutable description of one cluster.
 *
 * Everything here is plain data: no Pulumi types, no Outputs, no functions.
 * `parseCluster` (parse.ts) makes it from the config of a stack, every default filled in.
 */

import type { Versioned } from "./addOnVersions";
import type { ArtifactSource } from "./artifactSource";
import type { BackupSpec as BackupSection } from "./backup";
import type { ControlPlaneSpec, NodeSpec } from "./controlPlane";
import type { EndpointSpec } from "./endpoint";
import type { EtcdSpec } from "./etcd";
import type { HostSpec } from "./hosts/hosts";
import type { Origins } from "./hosts/origins";
import type { KubeletSpec } from "./kubelet";
import type { LoadBalancerSpec } from "./loadBalancer";
import type { LogsSpec as LogsSection } from "./logs";
import type { MetallbSpec } from "./metallb";
import type { MonitoringSpec as MonitoringSection } from "./monitoring";
import type { NetworkSpec } from "./network";
import type { Problem } from "./problems";
import type { ProfileName, Topology } from "./profiles";
import type { ProxySpec } from "./proxy";
import type { RegistrySpec } from "./registries";
import type { RotationSpec } from "./rotation";
import type { SamplesSpec } from "./samples";
import type { ClusterConfig } from "./schema";
import type { StorageSpec as StorageSection } from "./storage";
import type { UpgradeSpec } from "./upgrade";
import type { Versions } from "./versions";

export type { EtcdBackupSpec, EtcdBackupStore } from "./etcdBackup";
export type { ReceiversSpec } from "./monitoring";
export type { S3Spec } from "./s3";
export type { MysqlSpec } from "./samples";
export type { CephSpec, NfsSpec } from "./storage";
export type {
  ArtifactSource,
  ControlPlaneSpec,
  EndpointSpec,
  EtcdSpec,
  HostSpec,
  LoadBalancerSpec,
  NetworkSpec,
  NodeSpec,
  Problem,
  ProfileName,
  SamplesSpec,
  Topology,
  Versions,
};

export type { AddOnVersions } from "./addOnVersions";

/** Section `storage`, with the versions of its add-ons. */
export type StorageSpec = StorageSection & Versioned;

/** Section `monitoring`, with the versions of its add-ons. */
export type MonitoringSpec = MonitoringSection & Versioned;

/** Section `logs`, with the versions of its add-ons. */
export type LogsSpec = LogsSection & Versioned;

/** Section `backup`, with the versions of its add-ons. */
export type BackupSpec = BackupSection & Versioned;

/** Role of a host. */
export type Role = HostSpec["role"];

/** How one machine is reached by ssh. */
export type SshEndpoint = Omit<HostSpec["ssh"], "jump">;

/** Pod network that is installed; "none": the operator installs one. */
export type Cni = NetworkSpec["cni"];

/** CPU architecture of all hosts of a cluster, in the words of upstream's file names. */
export type Architecture = ClusterConfig["architecture"];

/** Database engine of the sample `mysql`: MySQL or MariaDB. */
export type MysqlEngine = SamplesSpec["mysql"]["engine"];

/** Names of its three servers. */
export type MysqlServer = SamplesSpec["mysql"]["primary"];

/** One complete, checked cluster. */
export interface ClusterSpec {
  /** Name with which the cluster was built. Resources keep it, as under another one Pulumi would build them again and wipe the old ones. */
  readonly name: string;
  /** Name in the config, if that has changed since. */
  readonly newName?: string;
  readonly profile: ProfileName;
  readonly topology: Topology;
  readonly architecture: Architecture;
  readonly versions: Versions;
  /** How rolling changes go through the nodes; absent: the defaults. */
  readonly upgrade?: UpgradeSpec;
  /** Counters that replace keys; absent: none is looked at. */
  readonly rotation?: RotationSpec;
  readonly artifacts: ArtifactSource;
  /** HTTP proxy for everything outside the cluster; absent: none. */
  readonly proxy?: ProxySpec;
  /** CAs that are trusted besides the public ones, each one certificate in PEM; absent: none. */
  readonly trustedCas?: readonly string[];
  /** Mirrors and logins of image registries, by their names in images; absent: none. */
  readonly registries?: Readonly<Record<string, RegistrySpec>>;
  readonly endpoint: EndpointSpec;
  readonly loadBalancer: LoadBalancerSpec;
  readonly network: NetworkSpec;
  readonly etcd: EtcdSpec;
  readonly controlPlane: ControlPlaneSpec;
  readonly node: NodeSpec;
  /** Settings of the kubelets; absent: those of the package, without reservations. */
  readonly kubelet?: KubeletSpec;
  readonly storage: StorageSpec;
  readonly monitoring: MonitoringSpec;
  readonly logs: LogsSpec;
  readonly samples: SamplesSpec;
  /** Backup of workloads; absent: off. */
  readonly backup?: BackupSpec;
  /** Addresses for Services of type LoadBalancer; absent: off. */
  readonly metallb?: MetallbSpec;
  /** Fingerprints of the operator's own CAs by their config keys, "none" for one that the package makes; empty: not known. */
  readonly caFingerprints: Readonly<Record<string, string>>;
  /** Name of the secret config key with the private ssh key; absent: the ssh agent of SSH_AUTH_SOCK. */
  readonly sshPrivateKeySecret?: string;
  /** kubeadm preflight checks that are not fatal, by kubeadm's names; empty by default. */
  readonly ignorePreflightErrors: readonly string[];
  /** Multiplies the times for which hosts are waited for; absent: 1. */
  readonly timeoutFactor?: number;
  /** Whether `pulumi destroy` refuses; absent: it does not. */
  readonly protect?: boolean;
  /**
   * Members in their order in the config, but the preferred load balancer first; with stacked topology `etcd` is empty and the masters hold the
   * members. A load balancer with another role is in two lists; a control plane node that is a worker too is only in `masters`.
   */
  readonly hosts: {
    readonly etcd: readonly HostSpec[];
    readonly masters: readonly HostSpec[];
    readonly workers: readonly HostSpec[];
    readonly loadBalancers: readonly HostSpec[];
  };
  /** Whether an earlier `up` has built the cluster. */
  readonly living: boolean;
  /** Format of the record that the earlier `up` left; absent for a new cluster, or if it is not known. */
  readonly recordFormat?: number;
  /** How each master and each host of etcd came into the cluster. */
  readonly origins: Origins;
  /** Hosts that are dead for good; `hosts` leaves them out. Each is here once for every list that had it. */
  readonly lostHosts: readonly HostSpec[];
  /** Settings that are allowed but unwise, for the operator to read. */
  readonly warnings: readonly Problem[];
}

/** Services for a cluster that was not built by this package. */
export type ServicesSpec = Pick<
  ClusterSpec,
  "storage" | "monitoring" | "logs" | "samples" | "backup" | "warnings"
>;
