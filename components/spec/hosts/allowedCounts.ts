// The config's rules and the policy pack both decide by this file. Pulumi compiles the pack at each preview, so it imports little.
import type { Profile, Range } from "../profiles";
import { isEven } from "../quorum";

/** Hosts that are counted; with stacked topology the control plane nodes are the etcd members too. */
export type Counted = "masters" | "etcdMembers" | "workers" | "loadBalancers";

/** Load balancers of mode haproxy. */
export const LOAD_BALANCERS: Range = { min: 2, max: 3 };

/**
 * Whether a cluster may have this number of hosts. A new one must fit its profile, with an odd number of etcd members. A running one may have
 * lost hosts, and one control plane node, etcd member or load balancer too many: a replacement may join in one `up`, and the old host leave in the next.
 */
export function isAllowedCount(counted: Counted, count: number, profile: Profile, running: boolean): boolean {
  const { min, max } = allowedRange(counted, profile);
  if (!running) return count >= min && count <= max && !(counted === "etcdMembers" && isEven(count));
  return counted === "workers" ? count <= max : count >= 1 && count <= max + 1;
}

/** The numbers of hosts that a new cluster may have. */
export function allowedRange(counted: Counted, profile: Profile): Range {
  return counted === "loadBalancers" ? LOAD_BALANCERS : profile[counted];
}
