import { PROFILES } from "../profiles";
import { hostsOf, onHosts, plural, warning, type RuleProblem } from "../rules";
import type { ClusterConfig } from "../schema";

/** Share of the workers' capacity, in percent, that is kept free for failover: it covers one of four equal workers, or two of seven. */
export const FAILOVER_RESERVE_PERCENT = 30;

/**
 * Least and advised size of a master: a rule of thumb for a control plane with its audit log, and with etcd in a stacked cluster.
 * kubeadm itself only refuses fewer than 2 CPUs and less than 1.7 GB.
 */
export const MASTER = {
  cpus: { least: 4, advised: 8, unit: "CPUs" },
  memoryGiB: { least: 8, advised: 16, unit: "GiB" },
} as const;

/** Masters that are too small, and workers that can't carry the load of those that fail; only where sizes are given. */
export function* capacity(config: ClusterConfig): Generator<RuleProblem> {
  for (const [i, host] of config.hosts.entries()) {
    if (!host.role.includes("master")) continue;
    for (const key of ["cpus", "memoryGiB"] as const) {
      const { least, advised, unit } = MASTER[key];
      const size = host[key];
      if (size === undefined || size >= least) continue;
      const message = `is less than the ${least} ${unit} that a control plane node needs`;
      yield warning(`hosts[${i}].${key}`, size, message, `give it ${least} or more (${advised} advised)`);
    }
  }
  const { redundancy } = PROFILES[config.profile];
  // Three hosts are what that profile is for.
  const free = config.profile === "compact" ? Math.ceil(100 / 3) : FAILOVER_RESERVE_PERCENT;
  const workers = hostsOf(config, "worker");
  yield* reserve(
    "CPUs",
    workers.map((host) => host.cpus),
    redundancy,
    free,
  );
  yield* reserve(
    "memory",
    workers.map((host) => host.memoryGiB),
    redundancy,
    free,
  );
}

function* reserve(
  noun: string,
  sizes: readonly (number | undefined)[],
  redundancy: number,
  free: number,
): Generator<RuleProblem> {
  const known = sizes.filter((size) => size !== undefined);
  if (known.length === 0 || known.length < sizes.length) return;
  const percent = Math.ceil(lostPercent(known, redundancy));
  if (percent <= free) return;
  const fail = redundancy === 1 ? "the largest fails" : `the ${redundancy} largest fail`;
  const message = `lose ${percent} % of their ${noun} when ${fail}, more than the ${free} % kept free`;
  yield onHosts("warning", plural(sizes.length, "worker"), message, `keep ${percent} % free, or add workers`);
}

/**
 * Percent of the whole that is gone when the `lost` largest of `sizes` fail, from 0 to 100.
 *
 * The largest, because a reserve must hold for the worst case.
 */
export function lostPercent(sizes: readonly number[], lost: number): number {
  const whole = sum(sizes);
  if (whole === 0) return 0;
  const largest = [...sizes].sort((a, b) => b - a).slice(0, Math.max(0, lost));
  return (sum(largest) / whole) * 100;
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
