/**
 * Name under which a script keeps its notes, logs and firewall rules on a host. A load balancer on a host with another role has a name of its
 * own, so that the two scripts can run at the same time, and neither removes what the other needs.
 */
export function ownName(secondRole: boolean): string {
  return secondRole ? "ha-kubernetes-loadbalancer" : "ha-kubernetes";
}
