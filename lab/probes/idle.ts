import { readFileSync } from "node:fs";

/** The CPUs' counters at one time, in seconds since 1970. */
export interface Ticks {
  readonly at: number;
  readonly idle: number;
  /** Without the time that a hypervisor gave to other machines. */
  readonly used: number;
  readonly all: number;
}

/** Samples how idle the machine's CPUs are, by which a stall of the cluster can be told from a saturated lab. */
export class IdleMeter {
  readonly samples: Ticks[] = [readTicks()];
  private readonly timer = setInterval(() => this.samples.push(readTicks()), 200).unref();

  stop(): void {
    clearInterval(this.timer);
  }
}

/** The share of CPU time that was idle between the first and the last sample within these times; undefined without two such samples. */
export function idleShare(
  samples: readonly Omit<Ticks, "used">[],
  from = 0,
  to = Infinity,
): number | undefined {
  const within = samples.filter(({ at }) => at >= from && at <= to);
  const [first, last] = [within[0], within.at(-1)];
  return first && last && last.all > first.all
    ? (last.idle - first.idle) / (last.all - first.all)
    : undefined;
}

/** A share as "12 %". */
export function percent(share: number | undefined): string {
  return share === undefined ? "unknown" : `${Math.round(100 * share)} %`;
}

/** Reads the counters, in ticks of 1/100 s (USER_HZ, see proc(5)). */
export function readTicks(): Ticks {
  // user, nice, system, idle, iowait, irq, softirq, steal (proc_stat(5)); the later ones are counted in user and nice too.
  const ticks = readFileSync("/proc/stat", "utf8").split(/\s+/, 9).slice(1).map(Number);
  const [, , , idle = 0, iowait = 0, , , steal = 0] = ticks;
  const all = ticks.reduce((sum, count) => sum + count, 0);
  return { at: Date.now() / 1000, idle: idle + iowait, used: all - idle - iowait - steal, all };
}
