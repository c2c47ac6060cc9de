import { tolerated } from "../quorum";
import { hostsOf, onHosts, plural, topologyOf, type RuleProblem } from "../rules";
import type { ClusterConfig } from "../schema";
import { etcdRole } from "./etcdHosts";
import type { HostConfig } from "./hosts";

/** Hosts that fail together. */
type Domain = "rack" | "zone";

const STOPS = "its loss stops the cluster";
const NO_API = "its loss takes the API away";

/** Hosts that stand in for each other. */
interface Group {
  readonly noun: string;
  readonly hosts: readonly HostConfig[];
  readonly hasQuorum: boolean;
  /** What ends when all of them are gone. */
  readonly loss: string;
  /** All in one rack stops the build; for the others it is a warning. */
  readonly mustSpread: boolean;
}

/** Hosts that stand in for each other, but share a rack or zone. */
export function* placement(config: ClusterConfig, living: boolean): Generator<RuleProblem> {
  const stacked = etcdRole(topologyOf(config)) === "master";
  const groups: Group[] = [
    { noun: "etcd member", hosts: hostsOf(config, "etcd"), hasQuorum: true, loss: STOPS, mustSpread: true },
    {
      noun: "control plane node",
      hosts: hostsOf(config, "master"),
      hasQuorum: stacked,
      loss: stacked ? STOPS : NO_API,
      mustSpread: true,
    },
    {
      noun: "load balancer",
      hosts: hostsOf(config, "loadbalancer"),
      hasQuorum: false,
      loss: NO_API,
      mustSpread: false,
    },
  ];
  for (const domain of ["rack", "zone"] as const) {
    const names = [...countBy(config.hosts, domain).keys()];
    for (const group of groups) yield* spread(domain, names, group, living);
  }
}

/** How a group is spread over the racks or zones with these names. */
function* spread(
  domain: Domain,
  names: readonly string[],
  group: Group,
  living: boolean,
): Generator<RuleProblem> {
  const total = group.hosts.length;
  // Where some members have no rack given, nothing can be said.
  if (total < 2 || group.hosts.some((host) => host[domain] === undefined)) return;
  const held = countBy(group.hosts, domain);
  const [fullest = "", most = 0] = [...held].sort((a, b) => b[1] - a[1])[0] ?? [];
  const unused = names.find((name) => !held.has(name));
  const seen = `${domain} "${fullest}"`;
  if (most === total) {
    // One zone for the whole site says where it is, not that it was forgotten.
    if (domain === "zone" && names.length === 1) return;
    const stops = domain === "rack" && group.mustSpread && !living;
    const cure =
      names.length === 1
        ? `spread them over ${domain}s; a site with one ${domain} leaves the key out`
        : `spread them over ${names.join(", ")}`;
    const message = `holds ${total === 2 ? "both" : `all ${total}`} ${group.noun}s: ${group.loss}`;
    yield onHosts(stops ? "error" : "warning", seen, message, cure);
  } else if (group.hasQuorum && most > Math.max(1, tolerated(total))) {
    const message = `holds ${most} of ${plural(total, group.noun)}: without it the rest has no quorum`;
    yield onHosts("warning", seen, message, `let no ${domain} hold more than ${tolerated(total)}`);
  } else if (most > 1 && unused !== undefined) {
    const message = `holds ${most} of ${plural(total, group.noun)} while ${domain} "${unused}" holds none`;
    yield onHosts("warning", seen, message, `move one to ${domain} "${unused}"`);
  }
}

/** Number of hosts in each rack or zone. */
function countBy(hosts: readonly HostConfig[], domain: Domain): Map<string, number> {
  const counts = new Map<string, number>();
  for (const host of hosts) {
    const name = host[domain];
    if (name !== undefined) counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return counts;
}
