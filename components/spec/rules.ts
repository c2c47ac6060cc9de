import { ifAccepted } from "./acceptedParts";
import { keepsPodsOff } from "./hosts/taints";
import { showValue, type Problem } from "./problems";
import { PROFILES, type Topology } from "./profiles";
import type { ClusterConfig } from "./schema";
import type { HostConfig } from "./hosts/hosts";

/** A problem that a rule found, and whether it stops the build. */
export type RuleProblem = Problem & { readonly severity: "error" | "warning" };

/**
 * Judges how parts of the config go together, which the schema can't. A rule ends where it reads a part that the schema refused.
 *
 * `living`: the cluster exists already, and a host may be missing for a while.
 */
export type Rule = (config: ClusterConfig, living: boolean) => Iterable<RuleProblem>;

/** Everything that is wrong in a config. */
export interface Problems {
  /** They stop the build. */
  readonly errors: Problem[];
  /** They are allowed, but unwise. */
  readonly warnings: Problem[];
}

/** Every problem that the rules find, in their order. */
export function applyRules(rules: readonly Rule[], config: ClusterConfig, living: boolean): Problems {
  const found: Problems = { errors: [], warnings: [] };
  for (const rule of rules)
    ifAccepted(() => {
      for (const { severity, ...problem } of rule(config, living))
        found[severity === "error" ? "errors" : "warnings"].push(problem);
    });
  return found;
}

/** Makes a problem that stops the build. */
export function error(path: string, value: unknown, message: string, cure: string): RuleProblem {
  return { severity: "error", path, value: showValue(value), message, cure };
}

/** Makes a problem that is only warned of. */
export function warning(path: string, value: unknown, message: string, cure: string): RuleProblem {
  return { ...error(path, value, message, cure), severity: "warning" };
}

/** Makes a problem of several hosts together; `seen` is printed unchanged, such as "2 masters". */
export function onHosts(
  severity: RuleProblem["severity"],
  seen: string,
  message: string,
  cure: string,
): RuleProblem {
  return { severity, path: "hosts", value: seen, message, cure };
}

/** The config's topology, by default the profile's. */
export function topologyOf({ topology, profile }: ClusterConfig): Topology {
  return topology ?? PROFILES[profile].topologies[0];
}

/** Hosts of a role, without those that are lost. */
export function hostsOf({ hosts }: ClusterConfig, role: HostConfig["role"][number]): HostConfig[] {
  return hosts.filter((host) => host.role.includes(role) && host.lost !== true);
}

/** Number of Kubernetes nodes: masters and workers. */
export function nodeCount(config: ClusterConfig): number {
  return new Set([...hostsOf(config, "master"), ...hostsOf(config, "worker")]).size;
}

/** Warns of fewer workers than replicas that each need a worker of their own. An error would keep a dead worker in the cluster. */
export function* enoughWorkers(
  config: ClusterConfig,
  switchPath: string,
  replicas: Readonly<Record<string, number>>,
): Generator<RuleProblem> {
  const all = hostsOf(config, "worker");
  const workers = all.filter((host) => !keepsPodsOff(host)).length;
  const tooMany = Object.entries(replicas).filter(([, count]) => count > workers);
  if (tooMany.length === 0) return;
  const pods = tooMany.map(([noun, count]) => `${count} ${noun}`).join(" and ");
  const message =
    `runs ${pods}, each on a worker of its own, and ${thereAre(workers, workers < all.length ? "untainted worker" : "worker")}: ` +
    "the rest stays Pending, and an `up` that changes them fails";
  const missing = Math.max(...tooMany.map(([, count]) => count)) - workers;
  const cure = `add ${plural(missing, "worker")}, or set ${switchPath}: false`;
  yield warning(switchPath, true, message, cure);
}

/** "there is 1 worker", "there are 3 workers". */
export function thereAre(count: number, noun: string): string {
  return `there ${count === 1 ? "is" : "are"} ${plural(count, noun)}`;
}

/** "1 worker", "3 workers". */
export function plural(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}
