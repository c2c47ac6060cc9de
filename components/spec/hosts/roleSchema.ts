import { z } from "zod";
import { error, topologyOf, type RuleProblem } from "../rules";
import type { ClusterConfig } from "../schema";
import { about } from "../schemaHelpers";
import { ROLES } from "./roles";

const oneRole = z.enum(["control-plane", "worker", "etcd", "loadbalancer", "master"]);

/** Key `role` of a host. Gives its roles in the order of {@link ROLES}, each once. */
export const roleSchema = z
  .union([oneRole, z.array(oneRole).min(1)])
  .transform((given) => {
    // Resource names and the cluster's record contain "master", so both spellings must give the same spec.
    const roles = [given].flat().map((role) => (role === "control-plane" ? "master" : role));
    return ROLES.filter((role) => roles.includes(role));
  })
  .meta(
    about(
      "The host's role, or a list of roles. Only `etcd` doesn't go with `control-plane` or `worker`. `master` is the older spelling of `control-plane`.",
    ),
  );

/** External etcd is on hosts that are no nodes: on a node it would compete with the pods, and kubeadm would not manage it. */
export function* mixedRoles(config: ClusterConfig): Generator<RuleProblem> {
  for (const [i, { role }] of config.hosts.entries()) {
    if (!role.includes("etcd") || !(role.includes("master") || role.includes("worker"))) continue;
    const cure =
      topologyOf(config) === "stacked"
        ? "delete etcd from the list: every control plane node runs etcd already"
        : "give etcd hosts of its own, or delete etcd from all roles and write topology: stacked";
    yield error(`hosts[${i}].role`, "etcd", "can't be combined with control-plane or worker", cure);
  }
}
