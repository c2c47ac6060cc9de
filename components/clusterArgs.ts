import type * as pulumi from "@pulumi/pulumi";
import type { ChartFile } from "./charts";
import type { NamedSecrets } from "./objects/secrets";
import type { ExistingCa } from "./pki/certificates";
import type { ClusterSpec } from "./spec/types";

/** Arguments of `HaCluster`. */
export interface HaClusterArgs {
  /** The checked cluster, as `parseCluster` gives it. */
  cluster: ClusterSpec;
  /** Private ssh key; absent: the agent of SSH_AUTH_SOCK. */
  privateKey?: pulumi.Input<string>;
  /** The operator's own CA of the cluster; made by default. */
  clusterCa?: ExistingCa;
  /** The operator's own CA of the aggregation layer; made by default. */
  frontProxyCa?: ExistingCa;
  /** The operator's own CA of etcd; made by default. */
  etcdCa?: ExistingCa;
  /** Private key, PEM, that has signed a living cluster's service account tokens; made by default. */
  serviceAccountKey?: pulumi.Input<string>;
  /**
   * Keys that encrypt a living cluster's Secrets in etcd, each 32 bytes in base64, the one for new Secrets first; one is made by default.
   * Add a new key at the end, and move it to the front with the next `up`: masters take the list one after the other.
   */
  encryptionKeys?: pulumi.Input<readonly string[]>;
  /** Id of a living cluster, which its hosts have noted; made by default. */
  clusterId?: pulumi.Input<string>;
  /** Values of the secret config keys that the cluster's config names (`secretNames`), by key. */
  secrets?: NamedSecrets;
  /** Calico's chart on this machine; by default the file that `ha charts` fetches. */
  calicoChart?: ChartFile;
  /** Chart of the Ceph CSI driver on this machine; by default the file that `ha charts` fetches. */
  cephChart?: ChartFile;
  /** Chart of the NFS CSI driver on this machine; by default the file that `ha charts` fetches. */
  nfsChart?: ChartFile;
}
