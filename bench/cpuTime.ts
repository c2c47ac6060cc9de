import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { cpus } from "node:os";
import { join } from "node:path";
import type { Lab } from "../lab/lab";
import { readTicks } from "../lab/probes/idle";
import type { CpuTime } from "./figures";

/** Controller of cgroup v1 that counts the processor time of all processes that were started in a group. */
const GROUPS = "/sys/fs/cgroup/cpuacct";

/** Seconds of processor time since boot: of the lab's hosts, of the benchmark with all it started, and of all processes. */
type Used = Record<"hosts" | "machine" | "all", number>;

/** Measures the processor time of the lab's hosts, of the benchmark and of all other programs. */
export class CpuMeter {
  private readonly group: string;

  /** @throws on a machine with cgroup v2 only, on which the lab runs, but not this measurement */
  constructor(
    private readonly lab: Lab,
    private readonly groups = GROUPS,
  ) {
    if (!existsSync(join(groups, "cpuacct.usage")))
      throw new Error(
        `CPU time can't be measured: ${groups} is no controller of cgroup v1. ` +
          "Next: boot this machine with systemd.unified_cgroup_hierarchy=0, or run the benchmark on another one",
      );
    // Outside of the lab's own group, which is removed with the lab.
    this.group = join(groups, `hk-bench-${lab.id}`);
    mkdirSync(this.group, { recursive: true });
    writeFileSync(join(this.group, "cgroup.procs"), String(process.pid));
  }

  /** Starts a measurement; the returned function ends it. */
  start(): () => CpuTime {
    const before = this.used();
    const from = Date.now();
    return () => {
      const now = this.used();
      const since = (group: keyof Used) => now[group] - before[group];
      const others = since("all") - since("hosts") - since("machine");
      const seconds = (Date.now() - from) / 1000;
      return {
        hosts: since("hosts"),
        machine: since("machine"),
        free: Math.max(0, cpus().length - others / seconds),
      };
    };
  }

  /** Removes the cgroup, unless a process that the benchmark started still runs in it. */
  stop(): void {
    writeFileSync(join(this.groups, "cgroup.procs"), String(process.pid));
    try {
      rmdirSync(this.group);
    } catch {
      process.stderr.write(`bench: ${this.group} can't be removed: a process still runs in it\n`);
    }
  }

  private used(): Used {
    const nanoseconds = (group: string) => Number(readFileSync(join(group, "cpuacct.usage"), "utf8")) / 1e9;
    return {
      hosts: nanoseconds(join(this.groups, "lab", this.lab.id)),
      machine: nanoseconds(this.group),
      all: readTicks().used / 100,
    };
  }
}
