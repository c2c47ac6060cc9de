import * as pulumi from "@pulumi/pulumi";
import type { ClusterSpec, HostSpec } from "../spec/types";
import {
  certificateAuthority,
  issue,
  signingKey,
  type Authority,
  type SigningAuthority,
  type ExistingCa,
  type KeyPair,
  type RenewedPair,
} from "./certificates";
import { clusterIdOf } from "./clusterId";
import { kubeconfig } from "./kubeconfig";

/** User name in the joiner's certificate, with which a worker creates and revokes the token for its own join. */
export const JOINER = "ha-kubernetes:joiner";

/** Arguments of {@link Pki}. */
export interface PkiArgs {
  /** The checked cluster. */
  cluster: ClusterSpec;
  /** The operator's own CA of the cluster; made by default. */
  clusterCa?: ExistingCa;
  /** The operator's own CA of the aggregation layer; made by default. */
  frontProxyCa?: ExistingCa;
  /** The operator's own CA of etcd, apart from the cluster's; made by default. */
  etcdCa?: ExistingCa;
  /** Private key, PEM, that has signed a living cluster's service account tokens; made by default. */
  serviceAccountKey?: pulumi.Input<string>;
  /** Id of a living cluster, which its hosts have noted; made by default. */
  clusterId?: pulumi.Input<string>;
}

/** Server and peer certificate of one etcd member. */
export interface EtcdMemberCertificates {
  server: KeyPair;
  peer: KeyPair;
}

/** All CAs, and the certificates that the hosts don't issue themselves. */
export class Pki extends pulumi.ComponentResource {
  /** CA of the API and the kubelets. */
  readonly clusterCa: SigningAuthority;
  /** CA of the aggregation layer. */
  readonly frontProxyCa: SigningAuthority;
  /** CA of etcd's servers, peers and clients. */
  readonly etcdCa: SigningAuthority;
  /** Signs service account tokens. */
  readonly serviceAccounts: { publicPem: pulumi.Output<string>; keyPem: pulumi.Output<string> };
  /** The API servers' client certificate for etcd. */
  readonly apiserverEtcdClient: RenewedPair;
  /** Client certificate for etcdctl on the etcd hosts. */
  readonly etcdAdmin: KeyPair;
  /** Client certificate with which workers create and revoke their join tokens and take Leases. */
  readonly joiner: KeyPair;
  /** kubeconfig of the cluster's administrator, through the endpoint. */
  readonly kubeconfig: pulumi.Output<string>;
  /** Id of the cluster, by which hosts and backups tell it from others; a new CA does not change it. */
  readonly clusterId: pulumi.Output<string>;
  private readonly members: ReadonlyMap<string, EtcdMemberCertificates>;

  constructor(name: string, args: PkiArgs, opts?: pulumi.ComponentResourceOptions) {
    super("ha-kubernetes:index:Pki", name, {}, opts);
    const { cluster } = args;
    const ca = (part: string, commonName: string, existing?: ExistingCa) =>
      certificateAuthority(`${name}-${part}`, commonName, this, existing);
    this.clusterCa = ca("ca", "kubernetes", args.clusterCa);
    this.frontProxyCa = ca("front-proxy-ca", "front-proxy-ca", args.frontProxyCa);
    this.etcdCa = ca("etcd-ca", "etcd-ca", args.etcdCa);
    this.serviceAccounts = signingKey(`${name}-sa`, this, args.serviceAccountKey);

    const client = (
      part: string,
      issuer: Authority,
      commonName: string,
      more: { organization?: string; small?: boolean } = {},
    ) => issue(`${name}-${part}`, issuer, { commonName, uses: ["client"], ...more }, this);
    this.apiserverEtcdClient = client("apiserver-etcd-client", this.etcdCa, "kube-apiserver-etcd-client");
    this.etcdAdmin = client("etcd-admin", this.etcdCa, "etcd-admin");
    this.joiner = client("joiner", this.clusterCa, JOINER, { small: true });
    // kubeadm binds this group to cluster-admin; unlike system:masters it can be revoked.
    const admin = client("admin", this.clusterCa, "kubernetes-admin", {
      organization: "kubeadm:cluster-admins",
    });
    this.members = new Map(cluster.hosts.etcd.map((host) => [host.name, this.issueMember(name, host)]));

    this.kubeconfig = kubeconfig(cluster, this.clusterCa.trusted, admin);
    const identity = {
      caPem: this.clusterCa.signer.certPem,
      ownCa: args.clusterCa !== undefined,
      format: cluster.recordFormat,
    };
    this.clusterId = pulumi.output(args.clusterId ?? clusterIdOf(`${name}-cluster-id`, identity, this));
    this.registerOutputs({ clusterId: this.clusterId });
  }

  /** Certificates of one member of external etcd. */
  member(host: HostSpec): EtcdMemberCertificates {
    const found = this.members.get(host.name);
    if (!found) throw new Error(`${host.name} is not an etcd host of this cluster`);
    return found;
  }

  /** Both certificates are for servers and clients: peers connect to each other, and etcd's gRPC gateway connects to its own server. */
  private issueMember(name: string, host: HostSpec): EtcdMemberCertificates {
    const make = (kind: string) =>
      issue(
        `${name}-etcd-${kind}-${host.name}`,
        this.etcdCa,
        {
          commonName: host.name,
          dnsNames: [host.name, "localhost"],
          ipAddresses: [host.address, "127.0.0.1"],
          uses: ["server", "client"],
        },
        this,
      );
    return { server: make("server"), peer: make("peer") };
  }
}
