import type { ClusterSpec } from "./types";
import { byVersion } from "./versionNumbers";

/** Port on which kube-router serves GoBGP's admin API. It has no login, and changes the node's routes and peers (GHSA-v5mh-h5hx-7v92). */
export const ROUTER_ADMIN_PORT = 50051;

/** Whether a kube-router can switch that API off. Earlier ones end when they get the flag, so the nodes' firewall closes the port. */
export function closesAdminPort({ kubeRouter }: Pick<ClusterSpec["versions"], "kubeRouter">): boolean {
  return byVersion(kubeRouter, "2.6.0") >= 0;
}
