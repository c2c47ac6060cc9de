import { cpus } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { haCommand } from "../lab/hostCommands";
import type { Lab } from "../lab/lab";
import { outcomeOf } from "../lab/run";
import type { CpuMeter } from "./cpuTime";

/** Seconds for which the cluster is left alone: two rounds of Prometheus' scrapes. */
const IDLE_SECONDS = 60;

/** The percentage of the machine's CPU time that the hosts use while nobody uses the cluster. */
export async function idleLoad(cpuMeter: CpuMeter): Promise<number> {
  const used = cpuMeter.start();
  await sleep(IDLE_SECONDS * 1000);
  return (100 * used().hosts) / (IDLE_SECONDS * cpus().length);
}

/** Runs `ha health`. @throws if it reports something broken; the lab always gets a warning, for its backup */
export async function requireHealth(lab: Lab): Promise<void> {
  const { command, args, options } = await haCommand(lab, "health");
  const { code, stdout, stderr } = await outcomeOf(command, args, options);
  if (code > 1) throw new Error(`ha health failed:\n${stderr}${stdout}`);
}
