import { toYaml } from "../../spec/yaml";
import { etcdEndpoints } from "../etcd/config";
import { LEAF } from "../pki/validity";
import { ETCD_IMAGE_REPOSITORY } from "../../spec/artifacts";
import { FAST_FAILOVER } from "../../spec/controlPlane";
import { timeoutOf } from "../../spec/timeoutFactor";
import type { ClusterSpec } from "../../spec/types";
import { API_SERVER_PORT, ETCD_METRICS_PORT } from "../../spec/wellKnown";
import { kubeletConfig, kubeProxyConfig } from "./componentConfigs";
import { apiServerFlags, kubeadmIssuer, secondIssuer } from "./flags";
import { INIT_TIMEOUTS, JOIN_TIMEOUTS, timeouts } from "./kubeadmTimeouts";
import { sharesApiPort } from "../../spec/hosts/roles";

const PKI = "/etc/kubernetes/pki";

/** Folder of this package's files for the API server. */
const API_FILES = "/etc/kubernetes/ha";

/** Changes of the static pods on one host: see shared-host.sh. */
const PATCHES = { directory: `${API_FILES}/patches` };

/**
 * Leader election of controller-manager and scheduler, with the defaults of Kubernetes: 15 s lease, renewed within 10 s, tried every 2 s.
 *
 * @see component-base/config/v1alpha1/defaults.go
 */
const LEADER_ELECTION = {
  "leader-elect": "true",
  "leader-elect-lease-duration": "15s",
  "leader-elect-renew-deadline": "10s",
  "leader-elect-retry-period": "2s",
};

/** Serving certificate of controller-manager and scheduler, which each master issues so that Prometheus can verify them. */
const COMPONENT_CERTIFICATE = {
  "tls-cert-file": `${PKI}/component.crt`,
  "tls-private-key-file": `${PKI}/component.key`,
};

/** Documents for `kubeadm init`; "@host@" and "@address@" are filled in on the host. */
export function initConfig(cluster: ClusterSpec): string {
  return documents(
    {
      ...kubeadm("InitConfiguration"),
      localAPIEndpoint: { advertiseAddress: "@address@", bindPort: API_SERVER_PORT },
      timeouts: timeouts(cluster, INIT_TIMEOUTS),
      patches: PATCHES,
      nodeRegistration: nodeRegistration(cluster, "master"),
      // kubeadm always creates a token. The script deletes it right after `kubeadm init`.
      bootstrapTokens: [{ ttl: "15m0s" }],
    },
    clusterConfig(cluster),
    kubeletConfig(cluster),
    ...(cluster.network.proxyMode === "none" ? [] : [kubeProxyConfig(cluster)]),
  );
}

/** Documents of which kubeadm makes the kubelet's config on a running worker. Without the control plane's settings, whose change would reach all workers. */
export function workerInitConfig(cluster: ClusterSpec): string {
  const { kubernetesVersion, networking } = clusterConfig(cluster);
  return documents(
    {
      ...kubeadm("InitConfiguration"),
      localAPIEndpoint: { advertiseAddress: "@address@" },
      nodeRegistration: nodeRegistration(cluster, "worker"),
    },
    { ...kubeadm("ClusterConfiguration"), kubernetesVersion, networking },
    kubeletConfig(cluster),
  );
}

/** Document for `kubeadm join` of a master. It needs no token: a master has the CAs, and issues itself an administrator's kubeconfig. */
export function masterJoinConfig(cluster: ClusterSpec): string {
  return documents({
    ...kubeadm("JoinConfiguration"),
    discovery: { file: { kubeConfigPath: "/etc/kubernetes/admin.conf" } },
    timeouts: timeouts(cluster, JOIN_TIMEOUTS),
    patches: PATCHES,
    controlPlane: { localAPIEndpoint: { advertiseAddress: "@address@", bindPort: API_SERVER_PORT } },
    nodeRegistration: nodeRegistration(cluster, "master"),
  });
}

/** Document for `kubeadm join` of a worker; "@token@" is that of {@link workerTokenConfig}. */
export function workerJoinConfig(cluster: ClusterSpec): string {
  return documents({
    ...kubeadm("JoinConfiguration"),
    discovery: {
      file: { kubeConfigPath: "/run/ha-kubernetes-join/discovery.conf" },
      tlsBootstrapToken: "@token@",
    },
    ...(cluster.timeoutFactor !== undefined && { timeouts: timeouts(cluster, {}) }),
    nodeRegistration: nodeRegistration(cluster, "worker"),
  });
}

/**
 * Documents for `kubeadm token create` on a joining worker. The worker chooses "@token@" itself and notes its id, so that the run after a killed
 * one can revoke it. It is valid far longer than a join takes; kubeadm's default is a day.
 */
export function workerTokenConfig(cluster: ClusterSpec): string {
  return documents(
    {
      ...kubeadm("InitConfiguration"),
      bootstrapTokens: [
        { token: "@token@", ttl: `${timeoutOf(cluster, 15)}m0s`, description: "join of @host@" },
      ],
    },
    // Without a version kubeadm asks the internet for the newest one.
    { ...kubeadm("ClusterConfiguration"), kubernetesVersion: `v${cluster.versions.kubernetes}` },
  );
}

function clusterConfig(cluster: ClusterSpec) {
  const { endpoint, network, controlPlane } = cluster;
  return {
    ...kubeadm("ClusterConfiguration"),
    clusterName: cluster.name,
    kubernetesVersion: `v${cluster.versions.kubernetes}`,
    controlPlaneEndpoint: `${endpoint.address}:${endpoint.port}`,
    encryptionAlgorithm: "ECDSA-P256",
    // As the certificates of Pki, with which `up` renews them: see renew-certificates.sh.
    certificateValidityPeriod: `${LEAF.validityPeriodHours}h0m0s`,
    networking: {
      podSubnet: network.podCidr,
      serviceSubnet: network.serviceCidr,
      dnsDomain: network.dnsDomain,
    },
    ...(network.proxyMode === "none" && { proxy: { disabled: true } }),
    etcd: etcd(cluster),
    apiServer: {
      certSANs: [endpoint.address, endpoint.dnsName, ...controlPlane.extraSans, "127.0.0.1", "localhost"],
      extraArgs: [
        ...argumentList({
          ...apiServerArguments(cluster),
          ...apiServerFlags(controlPlane, kubeadmIssuer(cluster)),
        }),
        ...secondIssuer(cluster),
      ],
      extraVolumes: [
        { name: "ha", hostPath: API_FILES, mountPath: API_FILES, readOnly: true, pathType: "Directory" },
        {
          name: "audit",
          hostPath: "/var/log/kubernetes/audit",
          mountPath: "/var/log/kubernetes/audit",
          pathType: "DirectoryOrCreate",
        },
      ],
    },
    controllerManager: {
      extraArgs: argumentList({
        ...LEADER_ELECTION,
        ...COMPONENT_CERTIFICATE,
        "bind-address": "0.0.0.0",
        profiling: "false",
        "node-cidr-mask-size": String(network.nodeCidrMaskSize),
        "node-monitor-grace-period": `${controlPlane.nodeMonitorGraceSeconds}s`,
        ...(controlPlane.fastFailover === true && FAST_FAILOVER.controllerManager),
        ...controlPlane.controllerManagerArgs,
      }),
    },
    scheduler: {
      extraArgs: argumentList({
        ...LEADER_ELECTION,
        ...COMPONENT_CERTIFICATE,
        "bind-address": "0.0.0.0",
        profiling: "false",
        ...controlPlane.schedulerArgs,
      }),
      extraVolumes: [{ name: "pki", hostPath: PKI, mountPath: PKI, readOnly: true, pathType: "Directory" }],
    },
  };
}

function apiServerArguments({ controlPlane }: ClusterSpec): Record<string, string> {
  const eviction = String(controlPlane.podEvictionSeconds);
  return {
    "admission-control-config-file": `${API_FILES}/admission.yaml`,
    "authentication-config": `${API_FILES}/authentication.yaml`,
    "encryption-provider-config": `${API_FILES}/encryption.yaml`,
    "audit-policy-file": `${API_FILES}/audit-policy.yaml`,
    "audit-log-path": "/var/log/kubernetes/audit/audit.log",
    // CIS 1.2.17 to 1.2.19: 30 days, 10 files, 100 MB each.
    "audit-log-maxage": "30",
    "audit-log-maxbackup": "10",
    "audit-log-maxsize": "100",
    "kubelet-certificate-authority": `${PKI}/ca.crt`,
    // CIS 1.2.30: a pod's token is valid for an hour, before which the kubelet renews it, and not for a year.
    "service-account-extend-token-expiration": "false",
    "max-requests-inflight": String(controlPlane.maxRequestsInflight),
    "max-mutating-requests-inflight": String(controlPlane.maxMutatingRequestsInflight),
    "default-not-ready-toleration-seconds": eviction,
    "default-unreachable-toleration-seconds": eviction,
    profiling: "false",
    // When it is asked to end, it first only fails /readyz. Within a second HAProxy sends it no new connections; an external load balancer may
    // need two checks.
    "shutdown-delay-duration": "4s",
    // Then it ends all watches within 3 s, and exits. By default it would wait a minute for clients that keep theirs, longer than the 10 s that
    // static_pods_end allows.
    "shutdown-watch-termination-grace-period": "3s",
    "tls-min-version": "VersionTLS12",
  };
}

function etcd(cluster: ClusterSpec) {
  if (cluster.topology === "external") {
    return {
      external: {
        endpoints: etcdEndpoints(cluster),
        caFile: `${PKI}/etcd/ca.crt`,
        certFile: `${PKI}/apiserver-etcd-client.crt`,
        keyFile: `${PKI}/apiserver-etcd-client.key`,
      },
    };
  }
  const { etcd } = cluster;
  return {
    local: {
      imageRepository: ETCD_IMAGE_REPOSITORY,
      imageTag: `v${cluster.versions.etcd}`,
      extraArgs: argumentList({
        // The script makes the first member's data before kubeadm starts it. With "new", a member that lost its data would begin an empty
        // cluster.
        "initial-cluster-state": "existing",
        "heartbeat-interval": String(etcd.heartbeatMs),
        "election-timeout": String(etcd.electionMs),
        "snapshot-count": String(etcd.snapshotCount),
        "quota-backend-bytes": String(etcd.quotaBytes),
        "listen-metrics-urls": `http://0.0.0.0:${ETCD_METRICS_PORT}`,
      }),
    },
  };
}

function nodeRegistration(cluster: ClusterSpec, role: "master" | "worker") {
  return {
    name: "@host@",
    criSocket: "unix:///run/containerd/containerd.sock",
    imagePullPolicy: "IfNotPresent",
    ignorePreflightErrors: ignoredPreflightErrors(cluster, role),
    kubeletExtraArgs: argumentList({
      "node-ip": "@address@",
      "config-dir": "/etc/kubernetes/kubelet.conf.d",
      "node-labels": "@labels@",
    }),
    ...(role === "worker" && { taints: [] }),
  };
}

/**
 * Checks of kubeadm whose errors are ignored: those of the config and, on masters with stacked etcd, the check for an empty data folder, as a
 * disk with ext4 has the folder "lost+found". `preflight_etcd` refuses the data of an earlier member. Likewise for the API's port where HAProxy
 * has it on the VIP.
 */
function ignoredPreflightErrors(cluster: ClusterSpec, role: "master" | "worker"): readonly string[] {
  const { ignorePreflightErrors: given, topology, hosts } = cluster;
  // kubeadm accepts no other name together with "all".
  if (role === "worker" || given.some((name) => name.toLowerCase() === "all")) return given;
  return [
    ...given,
    ...(topology === "stacked" ? ["DirAvailable--var-lib-etcd"] : []),
    ...(hosts.masters.some((host) => sharesApiPort(cluster, host)) ? [`Port-${API_SERVER_PORT}`] : []),
  ];
}

function kubeadm(kind: string) {
  return { apiVersion: "kubeadm.k8s.io/v1beta4", kind };
}

function argumentList(args: Record<string, string>) {
  return Object.entries(args).map(([name, value]) => ({ name, value }));
}

function documents(...all: object[]): string {
  return all.map((document) => toYaml(document)).join("---\n");
}
