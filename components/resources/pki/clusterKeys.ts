import * as pulumi from "@pulumi/pulumi";
import { CA_NAMES } from "../../spec/ownCas";
import { generationOf, type Generations } from "../../spec/rotation";
import type { ClusterSpec } from "../../spec/types";
import type { ExistingCa } from "./certificates";

/** A CA as text, PEM. */
interface CaText {
  readonly certPem: string;
  readonly keyPem: string;
}

/** Keys and id of a cluster. With them a new stack can take over the cluster's hosts and data. */
export interface ClusterKeys {
  /** CA of the API and the kubelets. */
  readonly clusterCa: CaText;
  /** CA of the aggregation layer. */
  readonly frontProxyCa: CaText;
  /** CA of etcd's servers, peers and clients. */
  readonly etcdCa: CaText;
  /** Private key that signs service account tokens, PEM. */
  readonly serviceAccountKey: string;
  /** Keys that encrypt Secrets in etcd, each 32 bytes in base64; new Secrets are written with the first one. */
  readonly encryptionKeys: readonly string[];
  /** Id of the cluster, of which its hosts and backups have a copy. */
  readonly clusterId: string;
  /** The counters of `rotation` that these keys belong to; absent: 0. */
  readonly generations?: Generations;
}

/** Converts the keys of a living cluster to arguments of `HaCluster`. */
export function withKeys(keys: pulumi.Output<ClusterKeys>) {
  const ca = (name: "clusterCa" | "frontProxyCa" | "etcdCa"): ExistingCa => ({
    certPem: pulumi.unsecret(keys[name].certPem),
    keyPem: keys[name].keyPem,
  });
  return {
    clusterCa: ca("clusterCa"),
    frontProxyCa: ca("frontProxyCa"),
    etcdCa: ca("etcdCa"),
    serviceAccountKey: keys.serviceAccountKey,
    encryptionKeys: keys.encryptionKeys,
    clusterId: pulumi.unsecret(keys.clusterId),
  };
}

/** The same without the CAs that a rotation has replaced since. @param generations those of the keys */
export function withKeysStillUsed(
  cluster: ClusterSpec,
  keys: pulumi.Output<ClusterKeys>,
  generations: Generations = {},
): Partial<ReturnType<typeof withKeys>> & { keyGenerations: Generations } {
  const replaced = CA_NAMES.filter((ca) => generationOf(cluster, ca) > (generations[ca] ?? 0));
  return {
    ...withKeys(keys),
    ...Object.fromEntries(replaced.map((ca) => [ca, undefined])),
    keyGenerations: generations,
  };
}
