import { spreadOverNodes } from "../../objects/pods";
import type { ClusterSpec, ProfileName } from "../../spec/types";
import { maxUnavailableNodes } from "./maxUnavailable";
import { podMtu } from "./mtu";

type Spec = Pick<ClusterSpec, "network" | "profile" | "endpoint">;

/**
 * Ports of the metrics of calico-node and Typha, as in Calico's docs; by default metrics are off.
 *
 * @see https://docs.tigera.io/calico/latest/operations/monitor/monitor-component-metrics
 */
export const CALICO_METRICS_PORTS = { node: 9091, typha: 9093 } as const;

/** Prefix length of the address blocks that nodes get: 64 addresses, so two blocks for a node with 110 pods. Calico's default. */
const BLOCK_SIZE = 26;

/** Replicas of Calico's API server: 2, the operator's default. The large profile has 3, as an update takes a tenth of its nodes at once. */
const CONTROL_PLANE_REPLICAS: Record<ProfileName, number> = { compact: 2, small: 2, medium: 2, large: 3 };

/**
 * Values of the chart tigera-operator for a cluster: those that differ from its defaults, or matter here. The replicas of Typha can't be set,
 * as the operator derives them from the number of nodes.
 *
 * @see https://docs.tigera.io/calico/latest/reference/installation/api
 */
export function calicoValues({ network, profile, endpoint }: Spec) {
  return {
    installation: {
      enabled: true,
      calicoNetwork: {
        // BGP distributes the routes to pods, without tunnels and with IP-in-IP. VXLAN needs it only for the operator's routers.
        bgp: network.encapsulation.startsWith("VXLAN") && !network.bgp ? "Disabled" : "Enabled",
        ...(network.mtu !== undefined && { mtu: podMtu(network) }),
        // Calico must use the same packet filter as kube-proxy.
        linuxDataplane: network.proxyMode === "nftables" ? "Nftables" : "Iptables",
        ipPools: [
          {
            // The operator's default name.
            name: "default-ipv4-ippool",
            cidr: network.podCidr,
            blockSize: BLOCK_SIZE,
            encapsulation: network.encapsulation,
            natOutgoing: "Enabled",
            nodeSelector: "all()",
          },
        ],
        // Uses the host's address from the config, which the kubelet registered. By default Calico takes the first interface that it finds.
        nodeAddressAutodetectionV4: { kubernetes: "NodeInternalIP" },
      },
      controlPlaneReplicas: CONTROL_PLANE_REPLICAS[profile],
      nodeUpdateStrategy: {
        type: "RollingUpdate",
        rollingUpdate: { maxUnavailable: maxUnavailableNodes(profile) },
      },
      nodeMetricsPort: CALICO_METRICS_PORTS.node,
      typhaMetricsPort: CALICO_METRICS_PORTS.typha,
      // Not installed: a CSI driver that nothing here uses, and FlexVolumes, which Kubernetes has deprecated.
      flexVolumePath: "None",
      kubeletVolumePluginPath: "None",
    },
    apiServer: {
      enabled: true,
      // The operator only prefers separate nodes. While all of these servers are down, no namespace can be deleted.
      apiServerDeployment: {
        spec: { template: { spec: { topologySpreadConstraints: spreadOverNodes({ apiserver: "true" }) } } },
      },
    },
    // Flow logs and their web pages are off, to save their pods: Prometheus monitors the network already.
    goldmane: { enabled: false },
    whisker: { enabled: false },
    // The operator and calico-node use the endpoint, as the address of Service `kubernetes` works only while kube-proxy does.
    kubernetesServiceEndpoint: { host: endpoint.address, port: String(endpoint.port) },
  } as const;
}
