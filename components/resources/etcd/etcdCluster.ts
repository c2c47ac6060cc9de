import { join } from "node:path";
import type * as pulumi from "@pulumi/pulumi";
import { firewallFiles, HostGroup, hostExporters, hostTargets, scriptOfRole } from "../../host";
import { DIRECT_SCRIPT } from "../../host/directScript";
import { proxySecrets } from "../../host/egress";
import type { NamedSecrets } from "../../objects/secrets";
import type { Pki } from "../pki/pki";
import { ROTATION_SCRIPT } from "../pki/rotationScript";
import { guardOfMembers } from "../change/memberJoins";
import { readyAfter, type StagedGroup } from "../change/rollingChange";
import type { ScrapeTarget } from "../../spec/scrapeTarget";
import type { ClusterSpec, HostSpec } from "../../spec/types";
import { BACKUP_SCRIPT, backupFiles, backupSecrets, backupVariables } from "./backup";
import { backupParameters } from "./backupTurns";
import {
  ETCDCTL_ENV,
  ETCD_PKI,
  ETCD_UNIT,
  IDENTITY_SCRIPT,
  MEMBER_SCRIPTS,
  etcdConfig,
  etcdEndpoints,
} from "./config";
import { ETCD_METRICS_PORT, NODE_EXPORTER_PORT } from "../../spec/wellKnown";

/** Arguments of {@link EtcdCluster}. */
export interface EtcdClusterArgs {
  /** The checked cluster; its `hosts.etcd` become the members. */
  cluster: ClusterSpec;
  /** Certificates of the members. */
  pki: Pki;
  /** Private ssh key; absent: the agent of SSH_AUTH_SOCK. */
  privateKey?: pulumi.Input<string>;
  /** Values of the secret config keys that `etcd.backup` and `proxy` name, by key. */
  secrets?: NamedSecrets;
  /** Whether the caller gives `staged` to a `RollingChange` of several roles, as `HaCluster` does; by default the component makes its own. */
  rolledByCaller?: boolean;
}

/**
 * External etcd: one systemd service per host, with TLS and client certificates for all connections. Members of a new cluster start
 * together; a member of a running cluster restarts only while the others have a quorum.
 */
export class EtcdCluster extends HostGroup {
  /** Client addresses of all members. */
  readonly endpoints: string[];
  /** Scrape targets of the members and their hosts. */
  readonly scrapeTargets: ScrapeTarget[];
  /** Resources to depend on for a healthy cluster: its members. */
  readonly ready: pulumi.Resource[];
  /** The hosts with the config staged, for a `RollingChange`. */
  readonly staged: StagedGroup;

  constructor(name: string, args: EtcdClusterArgs, opts?: pulumi.ComponentResourceOptions) {
    super("ha-kubernetes:index:EtcdCluster", name, {}, opts);
    const { cluster, pki } = args;
    const script = scriptOfRole(
      `${name}-script`,
      cluster,
      {
        role: "etcd",
        variables: {
          ETCD_PKI,
          ETCD_FSYNC_P99_MS: String(cluster.etcd.fsyncP99Ms),
          ...backupVariables(cluster),
        },
        files: {
          "etcd.yaml": etcdConfig(cluster),
          "etcd.service": ETCD_UNIT,
          "etcdctl.env": ETCDCTL_ENV,
          ...backupFiles(cluster, "etcd"),
          ...firewallFiles(cluster, { ports: [ETCD_METRICS_PORT, NODE_EXPORTER_PORT] }),
        },
        shell: [
          DIRECT_SCRIPT,
          BACKUP_SCRIPT,
          ...MEMBER_SCRIPTS,
          IDENTITY_SCRIPT,
          ROTATION_SCRIPT,
          join(__dirname, "scripts/change.sh"),
          join(__dirname, "scripts/etcd.sh"),
        ],
      },
      this,
    );
    const phase = (host: HostSpec) => ({
      parameters: {
        cluster: pki.clusterId,
        ...originParameters(cluster, host),
        ...backupParameters(cluster, host),
      },
      secrets: {
        ...secretsOf(pki, host),
        ...backupSecrets(cluster, "etcd", args.secrets),
        ...proxySecrets(cluster, args.secrets),
      },
    });
    const { applied } = this.rollOut(name, {
      hosts: cluster.hosts.etcd,
      lost: cluster.lostHosts.filter(({ role }) => role === "etcd"),
      privateKey: args.privateKey,
      script,
      rollout: { order: "one by one", afterAllStaged: true },
      guard: guardOfMembers({ ...args, onlyEtcd: args.rolledByCaller !== true }, this),
      formerNames: { stage: "install", apply: "health" },
      stage: phase,
      apply: phase,
    });
    this.staged = { role: "etcd", inputs: [script.sha256], applied, script };
    this.ready = readyAfter(name, args, this.staged, this);
    this.endpoints = etcdEndpoints(cluster);
    this.scrapeTargets = [
      {
        job: "etcd",
        at:
          cluster.topology === "stacked"
            ? { port: ETCD_METRICS_PORT, nodes: "control-plane" }
            : hostTargets(cluster.hosts.etcd, ETCD_METRICS_PORT),
      },
      ...hostExporters(cluster, cluster.hosts.etcd),
    ];
    this.registerOutputs({ endpoints: this.endpoints });
  }
}

/** Whether the host joins a living cluster, and the members of its time, "NAME=ADDRESS". */
function originParameters({ origins }: ClusterSpec, { name }: HostSpec): Record<string, string> {
  const { joined, peers } = origins[name] ?? { joined: true, peers: [] };
  return { joins: String(joined), members: peers.map((peer) => `${peer.name}=${peer.address}`).join(",") };
}

/** Certificates and keys of one member, by their paths on its host. */
function secretsOf(pki: Pki, host: HostSpec): Record<string, pulumi.Output<string>> {
  const { server, peer } = pki.member(host);
  return {
    [`${ETCD_PKI}/ca.crt`]: pki.etcdCa.trusted,
    [`${ETCD_PKI}/server.crt`]: server.certPem,
    [`${ETCD_PKI}/server.key`]: server.keyPem,
    [`${ETCD_PKI}/peer.crt`]: peer.certPem,
    [`${ETCD_PKI}/peer.key`]: peer.keyPem,
    [`${ETCD_PKI}/admin.crt`]: pki.etcdAdmin.certPem,
    [`${ETCD_PKI}/admin.key`]: pki.etcdAdmin.keyPem,
  };
}
