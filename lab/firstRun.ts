import { storedResources } from "./checkpoint";
import type { Lab } from "./lab";
import type { Progress } from "../ha/shared/progress";
import { coreOf, type Shape } from "./labHosts";
import { slowness } from "./slowness";
import { missingPrograms } from "./tools";

/**
 * Approximate seconds of each part of a first run on a machine with {@link slowness} 1.
 * `bench/first-cluster.sh` measures them.
 */
const SECONDS = { corePrograms: 500, cluster: 100, servicePrograms: 300, services: 150 };

/**
 * Whether to build a cluster without services first: if programs of the services still have to be compiled, and there is no
 * cluster yet. Announces the parts of the run and their times if anything has to be compiled.
 */
export async function coreComesFirst(lab: Lab, shape: Shape, progress: Progress): Promise<boolean> {
  const missing = await missingPrograms(lab, shape);
  if (missing.length === 0) return false;
  const ofCore = await missingPrograms(lab, coreOf(shape));
  const ofServices = missing.length - ofCore.length;
  announce(progress, ofCore.length > 0, ofServices > 0);
  return ofServices > 0 && (await storedResources(lab)).length === 0;
}

/** Lists the parts of the first run with the minutes that they are expected to take on this machine. */
function announce(progress: Progress, corePrograms: boolean, servicePrograms: boolean): void {
  const factor = slowness();
  const line = (seconds: number, text: string) =>
    progress.say(`  about ${String(Math.ceil((seconds * factor) / 60)).padStart(2)} min  ${text}`);
  progress.say(
    "The first run on a machine compiles the lab's programs. The steps, at the machine's present speed:",
  );
  if (corePrograms) line(SECONDS.corePrograms, "compile the cluster's programs");
  line(SECONDS.cluster, "boot the hosts and build the cluster, which can be used from then on");
  if (servicePrograms) line(SECONDS.servicePrograms, "compile the programs of monitoring, logs and backup");
  if (servicePrograms) line(SECONDS.services, "add these services and the samples to the cluster");
}
