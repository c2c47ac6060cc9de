import { z } from "zod";
import { imageOf, type AddOnVersions } from "./addOnVersions";
import { enoughWorkers, error, type Rule, type RuleProblem } from "./rules";
import type { ClusterConfig } from "./schema";
import { about, text, type DeepReadonly } from "./schemaHelpers";
import { classesOn } from "./storageClasses";
import { checkImage } from "./validators/names";

/** Images of the replicated database: MySQL's and MariaDB's long-term branches. */
export const DATABASE_IMAGES = {
  mysql: imageOf("mysql"),
  mariadb: imageOf("mariadb"),
} as const;

const mysqlSchema = z.strictObject({
  enabled: z
    .boolean()
    .default(false)
    .meta(about("`mysql`: a database of three servers on three hosts, one of which takes writes.")),
  engine: z.enum(["mysql", "mariadb"]).default("mysql").meta(about("MySQL 8.4, or MariaDB 10.11.")),
  image: text(checkImage)
    .optional()
    .meta(
      about(
        "Its image, with an exact tag.",
        Object.entries(DATABASE_IMAGES)
          .map(([engine, image]) => `${engine} ${image}`)
          .join(", "),
      ),
    ),
  primary: z
    .enum(["mysql-0", "mysql-1", "mysql-2"])
    .default("mysql-0")
    .meta(about("The server that takes writes; changing it on a running cluster promotes that server.")),
});

/** Section `samples`. */
export const samplesSchema = z
  .strictObject({
    webApp: z
      .boolean()
      .default(false)
      .meta(about("`web-app`: three replicas on three hosts, never two together.")),
    distributedApp: z
      .boolean()
      .default(false)
      .meta(about("`distributed-app`: six replicas, evenly over hosts and zones.")),
    nginxHa: z
      .boolean()
      .default(false)
      .meta(
        about("`nginx-ha`: three to ten replicas, scaled by their usage; needs `monitoring.metricsServer`."),
      ),
    nginxImage: text(checkImage)
      .optional()
      .meta(about("Image of these samples: nginx, with an exact tag.", imageOf("nginx"))),
    mysql: mysqlSchema.prefault({}).meta(about("A replicated database.")),
  })
  .prefault({})
  .meta(about("Sample workloads, each in a namespace of its own."));

/** Workloads that show how to stay up. */
export type SamplesSpec = DeepReadonly<ReturnType<typeof samplesSpec>>;

/** The replicated database among the samples. */
export type MysqlSpec = SamplesSpec["mysql"];

/** The section with every default. @param versions those that a running cluster keeps */
export function samplesSpec(
  { mysql, nginxImage, ...samples }: z.output<typeof samplesSchema>,
  versions: AddOnVersions = {},
) {
  return {
    ...samples,
    nginxImage: nginxImage ?? imageOf("nginx", { versions }),
    mysql: { ...mysql, image: mysql.image ?? imageOf(mysql.engine, { versions }) },
  };
}

/** Rules of section `samples`. */
export const samplesRules: readonly Rule[] = [workerPerReplica, fastVolumes, usageKnown];

/** Replicas of `web-app` and of `mysql`, each on a host of its own. */
const REPLICAS = 3;

function* workerPerReplica(config: ClusterConfig): Generator<RuleProblem> {
  const { webApp, mysql } = config.samples;
  if (webApp) yield* enoughWorkers(config, "samples.webApp", { replicas: REPLICAS });
  if (mysql.enabled) yield* enoughWorkers(config, "samples.mysql.enabled", { replicas: REPLICAS });
}

function* fastVolumes({ samples, storage }: ClusterConfig): Generator<RuleProblem> {
  if (!samples.mysql.enabled || classesOn(storage).some((name) => name !== "nfs-client")) return;
  const message = "needs volumes of class fast-ssd, which exists only with local volumes or Ceph";
  const cure = "set storage.localPath.enabled or storage.ceph, or samples.mysql.enabled: false";
  yield error("samples.mysql.enabled", true, message, cure);
}

function* usageKnown({ samples, monitoring }: ClusterConfig): Generator<RuleProblem> {
  if (!samples.nginxHa || monitoring.metricsServer) return;
  const message = "scales by usage, which the metrics server measures";
  const cure = "set monitoring.metricsServer: true, or samples.nginxHa: false";
  yield error("samples.nginxHa", true, message, cure);
}
