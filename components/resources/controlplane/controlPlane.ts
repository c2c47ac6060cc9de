import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { BACKUP_SCRIPT, backupFiles, backupSecrets, backupVariables } from "../etcd/backup";
import { backupParameters } from "../etcd/backupTurns";
import { etcdEndpoints, IDENTITY_SCRIPT, MEMBER_SCRIPTS, STACKED_ETCDCTL_ENV } from "../etcd/config";
import { HostGroup, scriptOfRole, shellFile, type RemoteHost } from "../../host";
import { nodeFirewallFiles } from "../../host/firewall";
import { REMOVAL_PROOF_SCRIPT } from "../../host/oneOff";
import { proxySecrets } from "../../host/egress";
import { configuredLabels, taintParameters } from "../node/configuredLabels";
import { nodeFiles, nodeVariables } from "../node/files";
import { nodeLabels } from "../node/labels";
import { stageSecrets } from "../node/registries";
import { NODE_SCRIPTS } from "../node/scripts";
import type { NamedSecrets } from "../../objects/secrets";
import { encryptionKey } from "../pki/certificates";
import type { Pki } from "../pki/pki";
import { guardOfControlPlane } from "../change/memberJoins";
import { readyAfter, type StagedGroup } from "../change/rollingChange";
import { generationOf, GENERATIONS_FILE, generationsOf, generationsText } from "../../spec/rotation";
import type { ClusterSpec, HostSpec } from "../../spec/types";
import { ADMISSION, auditPolicy, authenticationConfig, encryptionConfig } from "./apiFiles";
import { APPROVER_UNIT, bootstrapObjects, COREDNS_PATCH, LEAVE_UNIT, NODE_LABELS_UNIT } from "./bootstrap";
import { flagLines } from "./flags";
import { initConfig, masterJoinConfig } from "./kubeadm";
import { ETCD_METRICS_PORT } from "../../spec/wellKnown";
import { controlPlaneWorks, hasRole, sharesApiPort } from "../../spec/hosts/roles";

/** Arguments of {@link ControlPlane}. */
export interface ControlPlaneArgs {
  /** The checked cluster; its `hosts.masters` become the control plane. */
  cluster: ClusterSpec;
  /** CAs, the service accounts' key and the API servers' client certificate for etcd. */
  pki: Pki;
  /** Private ssh key; absent: the agent of SSH_AUTH_SOCK. */
  privateKey?: pulumi.Input<string>;
  /**
   * Keys that encrypt a running cluster's Secrets in etcd, each 32 bytes in base64, the one for new Secrets first; one is made by default.
   * Add a new key at the end, and move it to the front with the next `up`: control plane nodes take the list one after the other.
   */
  encryptionKeys?: pulumi.Input<readonly string[]>;
  /** Values of the secret config keys that `etcd.backup`, `proxy` and `registries` name, by key. */
  secrets?: NamedSecrets;
  /** Resources that kubeadm needs: external etcd and the load balancers. */
  after: pulumi.Resource[];
  /** Whether the caller gives `staged` to a `RollingChange` of several roles, as `HaCluster` does; by default the component makes its own. */
  rolledByCaller?: boolean;
}

/**
 * The control plane nodes, built by kubeadm. The first one begins a new cluster if none answers at the endpoint; later all nodes are equal. The
 * others join at the same time; only a running cluster with stacked etcd takes them one after the other.
 */
export class ControlPlane extends HostGroup {
  /** Resources to depend on for an API that answers through the endpoint: the first control plane node. */
  readonly api: pulumi.Resource[];
  /** Resources to depend on for all control plane nodes. */
  readonly ready: pulumi.Resource[];
  /** The hosts with the config staged, for a `RollingChange`. */
  readonly staged: StagedGroup;
  /** The hosts of the control plane nodes, by name. */
  readonly hosts: ReadonlyMap<string, RemoteHost>;
  /** @deprecated Only for the argument `controlPlane` of `ClusterChecks`. */
  readonly privateKey: pulumi.Output<string> | undefined;

  constructor(name: string, args: ControlPlaneArgs, opts?: pulumi.ComponentResourceOptions) {
    super("ha-kubernetes:index:ControlPlane", name, {}, opts);
    const { cluster, pki } = args;
    const first = args.encryptionKeys ?? encryptionKey(`${name}-encryption`, this).apply((key) => [key]);
    const keys = pulumi
      .output({ later: [...pki.laterEncryptionKeys], first })
      .apply((all) => [...all.later, ...all.first]);
    const secrets = {
      ...secretsOf(cluster, pki, keys),
      ...backupSecrets(cluster, "master", args.secrets),
    };
    const { masters } = cluster.hosts;
    // Changes when Pulumi renews its certificates, so that masters then renew those of kubeadm. Both topologies have this certificate.
    const certificates = { certificates_until: pki.apiserverEtcdClient.validUntil };
    const labelled = configuredLabels(cluster) && { labelled: "true" };
    const script = masterScript(name, cluster, this);
    const { applied, remotes } = this.rollOut(name, {
      hosts: masters,
      lost: cluster.lostHosts.filter(({ role }) => role === "master"),
      privateKey: args.privateKey,
      script,
      // etcd takes one learner at a time, and kubeadm waits for its place. That is fast, but a running cluster must not risk two failed joins.
      rollout: { order: cluster.topology === "stacked" && cluster.living ? "one by one" : "first alone" },
      after: args.after,
      guard: guardOfControlPlane(args, this),
      formerNames: { stage: "prepare", apply: "kubeadm" },
      stage: (host) => ({
        parameters: { cluster: pki.clusterId, first: originParameters(cluster, host).first, ...certificates },
        secrets: stageSecrets(cluster, args.secrets),
      }),
      apply: (host) => ({
        parameters: {
          labels: nodeLabels(host),
          ...taintParameters(host),
          ...labelled,
          ...originParameters(cluster, host),
          ...(hasRole(host, "worker") && { worker: "yes" }),
          ...(sharesApiPort(cluster, host) && { own_address_only: "yes" }),
          ...certificates,
          ...backupParameters(cluster, host),
        },
        secrets,
      }),
    });
    // A node joins with the configuration in the cluster, which is an old one after a restore: so the machines count too.
    const machines = masters.map(({ ssh }) => ssh.hostKey).toSorted();
    const inputs = [
      script.sha256,
      certificates,
      machines,
      pulumi.secret(keys),
      proxySecrets(cluster, args.secrets),
    ];
    this.staged = { role: "master", inputs, applied, script };
    this.ready = readyAfter(name, args, this.staged, this);
    this.hosts = new Map(remotes.map((remote) => [remote.host.name, remote]));
    // oxlint-disable-next-line typescript/no-deprecated -- for the programs that still need it
    this.privateKey = args.privateKey === undefined ? undefined : pulumi.secret(args.privateKey);
    this.api = this.ready.slice(0, 1);
    this.registerOutputs();
  }
}

function masterScript(name: string, cluster: ClusterSpec, parent: pulumi.Resource) {
  const scripts = join(__dirname, "scripts");
  return scriptOfRole(
    `${name}-script`,
    cluster,
    {
      role: "master",
      variables: {
        ...nodeVariables(cluster),
        ENDPOINT: `${cluster.endpoint.address}:${cluster.endpoint.port}`,
        PREFERRED_LB: cluster.loadBalancer.nopreempt ? "" : (cluster.hosts.loadBalancers[0]?.address ?? ""),
        PROXY_MODE: cluster.network.proxyMode,
        ...(controlPlaneWorks(cluster) && { LOCAL_PATH: cluster.storage.localPath.folder }),
        ETCD_FSYNC_P99_MS: String(cluster.etcd.fsyncP99Ms),
        ETCD_ENDPOINTS: etcdEndpoints(cluster).join(","),
        ...backupVariables(cluster),
      },
      files: {
        ...nodeFiles(cluster),
        // kubeadm's etcd serves its metrics on every address.
        ...nodeFirewallFiles(cluster, cluster.topology === "stacked" ? [ETCD_METRICS_PORT] : []),
        ...(cluster.topology === "stacked" && { "etcdctl.env": STACKED_ETCDCTL_ENV }),
        ...backupFiles(cluster, "master"),
        "kubeadm-init.yaml": initConfig(cluster),
        "kubeadm-join.yaml": masterJoinConfig(cluster),
        "audit-policy.yaml": auditPolicy(cluster),
        "authentication.yaml": authenticationConfig(cluster),
        "admission.yaml": ADMISSION,
        "bootstrap.yaml": bootstrapObjects(generationOf(cluster, "admin")),
        "coredns.yaml": COREDNS_PATCH,
        "approver.service": APPROVER_UNIT,
        reserved: reservedWords(cluster),
        "approver.sh": shellFile(join(scripts, "approver.sh")),
        "leave.service": LEAVE_UNIT,
        "leave.sh": [REMOVAL_PROOF_SCRIPT, join(scripts, "leave.sh")].map(shellFile).join("\n"),
        "node-labels.service": NODE_LABELS_UNIT,
        "node-labels.sh": shellFile(join(scripts, "node-labels.sh")),
        flags: flagLines(cluster.controlPlane),
      },
      shell: [
        ...NODE_SCRIPTS,
        BACKUP_SCRIPT,
        ...(cluster.topology === "stacked" ? MEMBER_SCRIPTS : []),
        IDENTITY_SCRIPT,
        join(scripts, "keys.sh"),
        join(scripts, "rotation.sh"),
        join(scripts, "admin.sh"),
        join(scripts, "api.sh"),
        join(scripts, "stacked.sh"),
        join(scripts, "dns.sh"),
        join(scripts, "renew-certificates.sh"),
        join(scripts, "reboot.sh"),
        join(scripts, "removed-nodes.sh"),
        join(scripts, "labels-service.sh"),
        join(scripts, "flags.sh"),
        join(scripts, "shared-host.sh"),
        join(scripts, "kubeadm.sh"),
        join(scripts, "change.sh"),
        join(scripts, "proxy-mode.sh"),
        join(scripts, "publish.sh"),
        join(scripts, "master.sh"),
      ],
    },
    parent,
  );
}

/** Whether the host begins a new cluster, or joins a living one, and the other masters of its time. */
function originParameters(
  { origins }: ClusterSpec,
  { name }: HostSpec,
): Record<"first" | "joins" | "others", string> {
  const { joined, turn, peers } = origins[name] ?? { joined: true, turn: 0, peers: [] };
  const others = peers.filter((peer) => peer.name !== name).map(({ address }) => address);
  return { first: String(!joined && turn === 0), joins: String(joined), others: others.join(",") };
}

/** Names and addresses that a node must not have in its certificate, one per line, and the service network. */
export function reservedWords({ endpoint, hosts, controlPlane, network }: ClusterSpec): string {
  const others = [...hosts.loadBalancers, ...hosts.etcd]
    .filter((host) => !hasRole(host, "master", "worker"))
    .flatMap(({ name, address }) => [name, address]);
  // The API's certificate on a control plane node has that node's own name and address anyway.
  const own = new Set(hosts.masters.flatMap(({ name, address }) => [name, address]));
  const extraSans = controlPlane.extraSans.filter((word) => !own.has(word));
  const words = [endpoint.address, endpoint.dnsName, ...extraSans, ...others];
  return [...words, `services ${network.serviceCidr}`].join("\n");
}

/** Secret files that all masters share, by path. On each host kubeadm issues the other certificates from these CAs. */
function secretsOf(
  cluster: ClusterSpec,
  pki: Pki,
  encryptionKeys: pulumi.Input<readonly string[]>,
): Record<string, pulumi.Input<string>> {
  const generations = generationsOf(cluster);
  const at = (file: string) => `/etc/kubernetes/pki/${file}`;
  return {
    [at("ca.crt")]: pki.clusterCa.trusted,
    [at("ca.key")]: pki.clusterCa.signer.keyPem,
    [at("front-proxy-ca.crt")]: pki.frontProxyCa.trusted,
    [at("front-proxy-ca.key")]: pki.frontProxyCa.signer.keyPem,
    [at("sa.pub")]: pki.serviceAccounts.publicPem,
    [at("sa.key")]: pki.serviceAccounts.keyPem,
    [at("etcd/ca.crt")]: pki.etcdCa.trusted,
    // Masters have it with external etcd too, so that `ha adopt` finds all keys on a master after the loss of the stack's state.
    [at("etcd/ca.key")]: pki.etcdCa.signer.keyPem,
    ...(cluster.topology === "external" && {
      [at("apiserver-etcd-client.crt")]: pki.apiserverEtcdClient.certPem,
      [at("apiserver-etcd-client.key")]: pki.apiserverEtcdClient.keyPem,
    }),
    "/etc/kubernetes/ha/encryption.yaml": pulumi.secret(encryptionKeys).apply(encryptionConfig),
    ...(generations && { [GENERATIONS_FILE]: generationsText(generations) }),
  };
}
