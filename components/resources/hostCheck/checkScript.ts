import { join } from "node:path";
import { etcdEndpoints } from "../etcd/config";
import { shellQuote } from "../../host/quote";
import { renderScript } from "../../host/script";
import { partsOfRole, type RoleArgs } from "../../host/scriptOfRole";
import { STATS_PORT } from "../loadbalancer/haproxy";
import { KEEPALIVED_PATHS } from "../loadbalancer/keepalived";
import { CALICO_METRICS_PORTS } from "../../addons/network/calicoValues";
import {
  HEALTH_PORT as KUBE_ROUTER_HEALTH_PORT,
  KUBE_ROUTER_METRICS_PORT,
} from "../../addons/network/kubeRouter";
import { mainRole, workerNodes } from "../../spec/hosts/roles";
import type { ClusterSpec, HostSpec } from "../../spec/types";
import { METALLB_PORTS } from "../../spec/wellKnown";

const BGP_PORT = 179;

/** Ports of Calico's Typha and of Felix's health check. */
const CALICO_PORTS = [5473, 9099];

/** The command that checks a host in one role, and the script that it reads from standard input. */
export function hostCheckCommand(cluster: ClusterSpec, host: HostSpec): { command: string; input: string } {
  const isNode = host.role === "master" || host.role === "worker";
  const hasSpeaker = cluster.metallb && workerNodes(cluster).some(({ name }) => name === host.name);
  const ports = [...networkPorts(cluster), ...(hasSpeaker ? Object.values(METALLB_PORTS) : [])];
  const parameters = {
    host: host.name,
    address: host.address,
    ...(isNode && {
      cni: cluster.network.cni,
      monitored: String(cluster.monitoring.enabled),
      ports: ports.join(" "),
    }),
  };
  const words = Object.entries(parameters).map(([key, value]) => `${key}=${shellQuote(value)}`);
  const { variables, shell } = preflightOf(cluster, host);
  const args = {
    role: host.role,
    secondRole: mainRole(host) !== host.role,
    variables,
    shell: [...shell, join(__dirname, "scripts/check.sh")],
  };
  return { command: `bash -s check ${words.join(" ")}`, input: renderScript(partsOfRole(cluster, args)) };
}

/** The function with the role's checks, which its phase `stage` runs too, and what that needs beyond the parts of all roles. */
function preflightOf(cluster: ClusterSpec, { role }: HostSpec): Pick<RoleArgs, "variables" | "shell"> {
  const etcd = {
    ETCD_FSYNC_P99_MS: String(cluster.etcd.fsyncP99Ms),
    ETCD_ENDPOINTS: etcdEndpoints(cluster).join(","),
  };
  if (role === "etcd") return { variables: { PREFLIGHT: "etcd_preflight", ...etcd }, shell: [] };
  if (role !== "loadbalancer")
    return {
      variables: { PREFLIGHT: role === "master" ? "master_preflight" : "node_preflight", ...etcd },
      shell: [join(__dirname, "../node/scripts/preflight.sh")],
    };
  return {
    variables: {
      PREFLIGHT: "lb_preflight",
      LB_VIP: cluster.endpoint.address,
      LB_PORT: String(cluster.endpoint.port),
      LB_STATS_PORT: String(STATS_PORT),
      LB_VRRP: KEEPALIVED_PATHS.config,
    },
    shell: [join(__dirname, "../loadbalancer/scripts/preflight.sh")],
  };
}

/** TCP ports on which the pod network listens on every node. */
function networkPorts({ network }: ClusterSpec): number[] {
  if (network.cni === "kube-router") return [BGP_PORT, KUBE_ROUTER_METRICS_PORT, KUBE_ROUTER_HEALTH_PORT];
  return network.cni === "calico" ? [...CALICO_PORTS, CALICO_METRICS_PORTS.node] : [];
}
