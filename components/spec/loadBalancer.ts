import { z } from "zod";
import { isAllowedCount, LOAD_BALANCERS } from "./hosts/allowedCounts";
import type { HostSpec } from "./hosts/hosts";
import { formatRange, PROFILES } from "./profiles";
import type { RecordedHost } from "./record/record";
import { hostsOf, onHosts, plural, type RuleProblem } from "./rules";
import type { ClusterConfig } from "./schema";
import { about, type DeepReadonly } from "./schemaHelpers";

/** Section `loadBalancer`. */
export const loadBalancerSchema = z
  .strictObject({
    mode: z
      .enum(["haproxy", "external"])
      .default("haproxy")
      .meta(
        about(
          "`haproxy`: two or three hosts with HAProxy and Keepalived; `external`: one that you already have.",
        ),
      ),
    virtualRouterId: z
      .int()
      .min(1)
      .max(255)
      .default(51)
      .meta(about("VRRP id, 1-255 (RFC 9568), unique on the layer-2 network.")),
    advertSeconds: z
      .number()
      .min(0.01)
      .max(40.95)
      .multipleOf(0.01)
      .default(0.1)
      .meta(
        about(
          "Seconds between VRRP adverts, 0.01-40.95 (RFC 9568 counts centiseconds); the VIP moves when a little more than three adverts are missing.",
        ),
      ),
    nopreempt: z
      .boolean()
      .default(false)
      .meta(about("Leave the VIP where it is when the preferred host is back.")),
  })
  .prefault({})
  .meta(about("The load balancers."));

/** Settings of the load balancers. */
export type LoadBalancerSpec = DeepReadonly<z.output<typeof loadBalancerSchema>>;

/** Mode haproxy needs two or three hosts with role loadbalancer, mode external none. */
export function* loadBalancerRule(config: ClusterConfig, living: boolean): Generator<RuleProblem> {
  const count = hostsOf(config, "loadbalancer").length;
  const seen = plural(count, "load balancer");
  const { min, max } = LOAD_BALANCERS;
  const allowed = isAllowedCount("loadBalancers", count, PROFILES[config.profile], living);
  if (config.loadBalancer.mode === "external") {
    const cure = "take that role from the hosts, or write loadBalancer.mode: haproxy";
    if (count > 0) yield onHosts("error", seen, "although loadBalancer.mode is external", cure);
  } else if (count === 0 && living) {
    const cure = "keep one until `pulumi up` has built another one";
    yield onHosts("error", seen, "would leave the API without its address", cure);
  } else if (count < min && allowed) {
    yield onHosts("warning", seen, "has no partner: its loss takes the API away", "add 1 load balancer soon");
  } else if (count < min || count > max) {
    const external = "write loadBalancer.mode: external for one that you already have";
    const cure = count > max ? `delete ${count - max}` : `add ${min - count}, or ${external}`;
    const message = `where loadBalancer.mode haproxy has ${formatRange(LOAD_BALANCERS)}`;
    yield onHosts(allowed ? "warning" : "error", seen, message, cure);
  }
}

/**
 * The load balancers, the preferred one first: those of the living cluster in their recorded order, then new ones in the order of the config. So
 * the VIP moves once when its host is replaced, wherever the new host's lines are, and not a second time to the new host.
 */
export function preferredFirst(hosts: readonly HostSpec[], before: readonly RecordedHost[]): HostSpec[] {
  const age = (host: HostSpec) =>
    before.findIndex(
      ({ name, address, role }) => name === host.name && address === host.address && role === host.role,
    );
  const old = hosts.filter((host) => age(host) >= 0).sort((a, b) => age(a) - age(b));
  return [...old, ...hosts.filter((host) => age(host) < 0)];
}
