/** The configs of the programs on every node, which kubeadm publishes in the cluster. */
import { FAST_FAILOVER } from "../../spec/controlPlane";
import type { ClusterSpec } from "../../spec/types";

/** The KubeletConfiguration of all nodes. */
export function kubeletConfig(cluster: ClusterSpec): object {
  return {
    apiVersion: "kubelet.config.k8s.io/v1beta1",
    kind: "KubeletConfiguration",
    cgroupDriver: "systemd",
    maxPods: cluster.node.maxPods,
    nodeStatusUpdateFrequency: "10s",
    ...(cluster.controlPlane.fastFailover === true && FAST_FAILOVER.kubelet),
    // Signed by the cluster CA and approved by kubelet-serving-approver on the masters.
    serverTLSBootstrap: true,
    rotateCertificates: true,
    tlsMinVersion: "VersionTLS12",
    seccompDefault: true,
    readOnlyPort: 0,
    streamingConnectionIdleTimeout: "5m0s",
    podPidsLimit: 4096,
    serializeImagePulls: false,
    maxParallelImagePulls: 4,
    ...cluster.kubelet,
    // Otherwise the kubelet would not evict at all for the signals that the config leaves out.
    ...(cluster.kubelet?.evictionHard && { mergeDefaultEvictionSettings: true }),
  };
}

/** The KubeProxyConfiguration. */
export function kubeProxyConfig(cluster: ClusterSpec): object {
  return {
    apiVersion: "kubeproxy.config.k8s.io/v1alpha1",
    kind: "KubeProxyConfiguration",
    mode: cluster.network.proxyMode,
    clusterCIDR: cluster.network.podCidr,
    metricsBindAddress: "0.0.0.0:10249",
    // sysctl.conf sets the size of the conntrack table. kube-proxy fails on hosts on which it may not set it.
    conntrack: { maxPerCore: 0, min: 0, tcpEstablishedTimeout: "0s", tcpCloseWaitTimeout: "0s" },
  };
}
