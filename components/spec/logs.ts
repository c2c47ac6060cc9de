import { z } from "zod";
import type { ProfileName } from "./profiles";
import { enoughWorkers, error, nodeCount, type Rule, type RuleProblem } from "./rules";
import { bucketSchema, withoutTls } from "./s3";
import type { ClusterConfig } from "./schema";
import { about, byProfile, days, volumeGiB, type DeepReadonly } from "./schemaHelpers";
import { LOKI_REPLICAS_WITH_S3 } from "./services";
import { fitsVolume, needsVolumes } from "./volumes";

/**
 * Defaults of each profile. Volumes are sized for 500 MiB of lines per node and day, compressed to a tenth, times two as a reserve.
 */
export const LOGS_DEFAULTS: Record<ProfileName, { volumeGiB: number; memoryGiB: number }> = {
  compact: { volumeGiB: 20, memoryGiB: 1 },
  small: { volumeGiB: 20, memoryGiB: 1 },
  medium: { volumeGiB: 80, memoryGiB: 4 },
  large: { volumeGiB: 700, memoryGiB: 16 },
};

/**
 * GiB on the volume of a Loki whose lines go to a bucket. Room for two hours (Loki's max_chunk_age) of uncompressed lines in the write-ahead
 * log, 250 GiB a day in the large profile, times two as a reserve.
 *
 * @see https://grafana.com/docs/loki/latest/configure/#ingester
 */
const BUFFER_GIB = 50;

/** Section `logs`. */
export const logsSchema = z
  .strictObject({
    enabled: z
      .boolean()
      .default(true)
      .meta(about("Collect the logs of pods and nodes, and keep them in namespace `monitoring`.")),
    store: z
      .enum(["loki", "victorialogs"])
      .default("loki")
      .meta(about("Log store; `victorialogs` has one replica on one volume, and is for small sites.")),
    // Two weeks: an incident is looked into within days.
    retentionDays: days(365).default(14).meta(about("Log retention in days.")),
    volumeGiB: volumeGiB()
      .optional()
      .meta(
        about(
          `Volume of each replica in GiB; with \`logs.s3\` at most ${BUFFER_GIB} by default, for logs that are not in the bucket yet.`,
          byProfile((profile) => LOGS_DEFAULTS[profile].volumeGiB),
        ),
      ),
    s3: bucketSchema
      .optional()
      .meta(
        about("Dedicated bucket for Loki, shared by three replicas.", "one replica keeps them on its volume"),
      ),
  })
  .prefault({})
  .meta(about("Logs of pods and nodes."));

/** Where lines of pods and nodes are kept. */
export type LogsSpec = DeepReadonly<ReturnType<typeof logsSpec>>;

/** The section with every default. */
export function logsSpec(logs: z.output<typeof logsSchema>, profile: ProfileName) {
  const defaults = LOGS_DEFAULTS[profile];
  const volume = logs.s3 ? Math.min(defaults.volumeGiB, BUFFER_GIB) : defaults.volumeGiB;
  return { ...defaults, ...logs, volumeGiB: logs.volumeGiB ?? volume };
}

/** Rules of section `logs`. */
export const logsRules: readonly Rule[] = [(config) => needsVolumes(config, "logs"), bucket, linesFit];

/** The store uses the bucket, by TLS, and has a worker for each replica. */
function* bucket(config: ClusterConfig): Generator<RuleProblem> {
  const { enabled, store, s3 } = config.logs;
  if (!enabled || s3 === undefined) return;
  if (store === "victorialogs") {
    const cure = "write logs.store: loki, or delete it";
    yield error("logs.s3", s3.bucket, "is not used by VictoriaLogs", cure);
  }
  yield* withoutTls("logs.s3.url", s3.url, "what is logged");
  if (store === "loki") yield* enoughWorkers(config, "logs.enabled", { Loki: LOKI_REPLICAS_WITH_S3 });
}

/** MiB for a node's lines of one day: 500 MiB compressed to a tenth, times two as a reserve. */
const NODE_DAY_MIB = 100;

/** The lines of all days fit Loki's volume; VictoriaLogs drops its oldest days before its volume is full. */
function* linesFit(config: ClusterConfig): Generator<RuleProblem> {
  const { enabled, store, s3, retentionDays } = config.logs;
  if (!enabled || store === "victorialogs" || s3 !== undefined) return;
  const neededGiB = Math.ceil((nodeCount(config) * NODE_DAY_MIB * retentionDays) / 1024);
  const { volumeGiB } = logsSpec(config.logs, config.profile);
  yield* fitsVolume(config, "logs", { neededGiB, volumeGiB }, ", or take a bucket (logs.s3)");
}
