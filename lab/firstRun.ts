import { storedResources } from "./checkpoint";
import { upstreamAnswers } from "./downloads/files";
import type { Lab } from "./lab";
import type { Progress } from "../ha/shared/progress";
import { coreOf, SERVICES, type Shape } from "./labHosts";
import { outcomeOf } from "./run";
import { slowness } from "./slowness";
import { missingPrograms } from "./tools";

/**
 * Approximate seconds of each part of a first run on a machine with {@link slowness} 1.
 * `bench/first-cluster.sh` measures them.
 */
const SECONDS = { corePrograms: 500, cluster: 100, servicePrograms: 300, services: 150 };

/** How the lab gets its programs. A lab that exists keeps its way, as other checksums would restart all of its cluster. */
export async function choosePrograms(
  wanted: Partial<Shape>,
  present?: Shape,
): Promise<Required<Shape>["programs"]> {
  const pinned = process.arch === "x64";
  if (wanted.programs === "download" && !pinned)
    throw new Error(
      "the lab downloads only for amd64. Next: install Go, and npm run lab -- up --programs compile",
    );
  const programs =
    wanted.programs ??
    present?.programs ??
    (!present && pinned && (await upstreamAnswers()) ? "download" : "compile");
  if (programs === "compile" && (await outcomeOf("bash", ["-c", "command -v go"])).code !== 0)
    throw new Error(
      "the lab has to compile its binaries, but this machine has no Go. Next: install Go 1.21 or later; or, on amd64 with internet: npm run lab -- up --programs download",
    );
  return programs;
}

/**
 * Whether to build a cluster without services first: if their programs are downloaded or still have to be compiled, and there is no
 * cluster yet. Announces the parts of the run and their times if anything has to be compiled.
 */
export async function coreComesFirst(lab: Lab, shape: Shape, progress: Progress): Promise<boolean> {
  const isNew = (await storedResources(lab)).length === 0;
  if (shape.programs === "download") return isNew && SERVICES.some((part) => !shape.without?.includes(part));
  const missing = await missingPrograms(lab, shape);
  if (missing.length === 0) return false;
  const ofCore = await missingPrograms(lab, coreOf(shape));
  const ofServices = missing.length - ofCore.length;
  announce(progress, ofCore.length > 0, ofServices > 0);
  return ofServices > 0 && isNew;
}

/** Lists the parts of the first run with the minutes that they are expected to take on this machine. */
function announce(progress: Progress, corePrograms: boolean, servicePrograms: boolean): void {
  const factor = slowness();
  const line = (seconds: number, text: string) =>
    progress.say(`  about ${String(Math.ceil((seconds * factor) / 60)).padStart(2)} min  ${text}`);
  progress.say(
    "The first run on a machine compiles the lab's binaries. The steps, at the machine's present speed:",
  );
  if (corePrograms) line(SECONDS.corePrograms, "compile the cluster's binaries");
  line(SECONDS.cluster, "boot the hosts and build the cluster, which can be used from then on");
  if (servicePrograms) line(SECONDS.servicePrograms, "compile the binaries of monitoring, logs and backup");
  if (servicePrograms) line(SECONDS.services, "install these add-ons and the samples");
}
