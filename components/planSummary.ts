import { isAllowedCount, type Counted } from "./spec/hosts/allowedCounts";
import { etcdHosts } from "./spec/hosts/etcdHosts";
import { PROFILES } from "./spec/profiles";
import type { ClusterSpec, HostSpec } from "./spec/types";
import { workerNodes } from "./spec/hosts/roles";

/** Summary of the cluster, which previews show and policies read. */
export function planSummary(cluster: ClusterSpec): Record<string, unknown> {
  const { profile, topology, hosts, loadBalancer, storage, monitoring, backup } = cluster;
  const members = (list: readonly HostSpec[]): object[] =>
    list.map(({ name, rack, zone }) => ({ name, rack, zone }));
  const all = Object.values(hosts).flat();
  return {
    profile,
    topology,
    masters: members(hosts.masters),
    etcd: members(etcdHosts(cluster)),
    zones: [...new Set(all.flatMap(({ zone }) => zone ?? []))],
    workers: workerNodes(cluster).length,
    loadBalancers: hosts.loadBalancers.length,
    loadBalancerMode: loadBalancer.mode,
    defaultClass: storage.defaultClass,
    monitoring: monitoring.enabled,
    receivers: Object.keys(monitoring.receivers).length,
    backup: backup !== undefined,
    // Not `living` itself, which would show as a change in the second `up` of every cluster.
    ...(isReplacingHosts(cluster) && { replacingHosts: true }),
    ...(isQuorumIncomplete(cluster) && { incompleteQuorum: true }),
  };
}

/** Whether a running cluster has numbers of hosts that a new one may not have. */
function isReplacingHosts(cluster: ClusterSpec): boolean {
  const { hosts, loadBalancer } = cluster;
  return (
    isQuorumIncomplete(cluster) ||
    isOff(cluster, "workers", workerNodes(cluster)) ||
    (loadBalancer.mode === "haproxy" && isOff(cluster, "loadBalancers", hosts.loadBalancers))
  );
}

/** Whether that is so for its control plane nodes or etcd members, or one is lost: the others may then be crowded in a rack. */
function isQuorumIncomplete(cluster: ClusterSpec): boolean {
  return (
    cluster.lostHosts.some(({ role }) => role === "master" || role === "etcd") ||
    isOff(cluster, "masters", cluster.hosts.masters) ||
    isOff(cluster, "etcdMembers", etcdHosts(cluster))
  );
}

function isOff({ living, profile }: ClusterSpec, counted: Counted, { length }: readonly HostSpec[]): boolean {
  return living && !isAllowedCount(counted, length, PROFILES[profile], false);
}
