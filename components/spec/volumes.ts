import { error, nodeCount, type RuleProblem } from "./rules";
import type { ClusterConfig } from "./schema";
import { classesOn } from "./storageClasses";

/** Part of a volume that samples or lines may fill; the rest is for the write-ahead log and a compaction under way. */
export const SAMPLES_FILL = 0.8;

/** Sections whose pods keep data on volumes. */
type Section = "monitoring" | "logs";

/** The section is on, and some kind of volume is too. */
export function* needsVolumes(config: ClusterConfig, section: Section): Generator<RuleProblem> {
  if (!config[section].enabled || classesOn(config.storage).length > 0) return;
  const message = "needs volumes, and no kind of volume is on";
  const cure = `set storage.localPath.enabled, storage.ceph or storage.nfs, or ${section}.enabled: false`;
  yield error(`${section}.enabled`, true, message, cure);
}

/** The data of all days fits its volume. */
export function* fitsVolume(
  config: ClusterConfig,
  section: Section,
  { neededGiB, volumeGiB }: { neededGiB: number; volumeGiB: number },
  otherCure = "",
): Generator<RuleProblem> {
  if (neededGiB <= volumeGiB) return;
  const days = config[section].retentionDays;
  const message = `days of ${nodeCount(config)} nodes take about ${neededGiB} GiB, and the volume has ${volumeGiB}`;
  const fewer = Math.max(1, Math.floor((days * volumeGiB) / neededGiB));
  const cure = `write ${section}.volumeGiB: ${neededGiB} or more, or ${fewer} days${otherCure}`;
  yield error(`${section}.retentionDays`, days, message, cure);
}
