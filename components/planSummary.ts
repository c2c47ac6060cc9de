import { isAllowedCount, type Counted } from "./spec/hosts/allowedCounts";
import { etcdHosts } from "./spec/hosts/etcdHosts";
import { PROFILES } from "./spec/profiles";
import type { ClusterSpec, HostSpec } from "./spec/types";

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
    workers: hosts.workers.length,
    loadBalancers: hosts.loadBalancers.length,
    loadBalancerMode: loadBalancer.mode,
    defaultClass: storage.defaultClass,
    monitoring: monitoring.enabled,
    receivers: Object.keys(monitoring.receivers).length,
    backup: backup !== undefined,
    // Not `living` itself, which would show as a change in the second `up` of every cluster.
    ...(isReplacingHosts(cluster) && { replacingHosts: true }),
  };
}

/** Whether a running cluster has lost hosts, or numbers of hosts that a new one may not have. */
function isReplacingHosts(cluster: ClusterSpec): boolean {
  const { living, lostHosts, hosts, profile, loadBalancer } = cluster;
  const isOff = (counted: Counted, { length }: readonly HostSpec[]): boolean =>
    !isAllowedCount(counted, length, PROFILES[profile], false);
  return (
    living &&
    (lostHosts.length > 0 ||
      isOff("masters", hosts.masters) ||
      isOff("etcdMembers", etcdHosts(cluster)) ||
      isOff("workers", hosts.workers) ||
      (loadBalancer.mode === "haproxy" && isOff("loadBalancers", hosts.loadBalancers)))
  );
}
