import type { Topology } from "../profiles";
import type { ClusterSpec, HostSpec } from "../types";

/** Role of the hosts that run a member of etcd. */
export function etcdRole(topology: Topology): "master" | "etcd" {
  return topology === "stacked" ? "master" : "etcd";
}

/** Hosts of a cluster that run a member of etcd, in the order of the config. */
export function etcdHosts({ topology, hosts }: Pick<ClusterSpec, "topology" | "hosts">): HostSpec[] {
  return [...hosts.masters, ...hosts.etcd].filter(({ role }) => role === etcdRole(topology));
}
