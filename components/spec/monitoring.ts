import { z } from "zod";
import { GIB, PROFILES, type ProfileName } from "./profiles";
import { enoughWorkers, error, hostsOf, nodeCount, warning, type Rule, type RuleProblem } from "./rules";
import type { ClusterConfig } from "./schema";
import { about, byProfile, days, secretName, text, volumeGiB, type DeepReadonly } from "./schemaHelpers";
import { ALERTMANAGER_REPLICAS, PROMETHEUS_REPLICAS } from "./services";
import { classesOn } from "./storageClasses";
import { checkHostAndPort, checkMailAddress } from "./validators/addresses";
import { checkChannel } from "./validators/names";
import { fitsVolume, needsVolumes, SAMPLES_FILL } from "./volumes";

/** Defaults of each profile; volumes and memory are for the default retention at the profile's largest size. */
export const MONITORING_DEFAULTS: Record<
  ProfileName,
  { scrapeIntervalSeconds: number; volumeGiB: number; memoryGiB: number }
> = {
  // An alert with "for: 1m" sees four samples, and at this size they cost nothing.
  compact: { scrapeIntervalSeconds: 15, volumeGiB: 40, memoryGiB: 2 },
  small: { scrapeIntervalSeconds: 15, volumeGiB: 40, memoryGiB: 2 },
  // An alert with "for: 1m" sees two samples (kube-prometheus' own default is 30 s too).
  medium: { scrapeIntervalSeconds: 30, volumeGiB: 60, memoryGiB: 6 },
  // Half the samples of 30 s, which at 505 nodes are most of Prometheus' work; an alert with "for: 1m" still sees two.
  large: { scrapeIntervalSeconds: 60, volumeGiB: 250, memoryGiB: 32 },
};

const URL_SECRET = "Name of the secret config key that holds its URL.";

const receiversSchema = z.strictObject({
  email: z
    .strictObject({
      to: z
        .union([text(checkMailAddress), z.array(text(checkMailAddress)).min(1)])
        .transform((to) => [to].flat().join(", "))
        .meta(about("Address that gets the alerts, or a list of them.")),
      from: text(checkMailAddress).meta(about("Address of the sender.")),
      smarthost: text(checkHostAndPort).meta(about("Mail server, host:port; it must offer TLS.")),
      username: z.string().min(1).optional().meta(about("User at the mail server.")),
      passwordSecret: secretName("alertMailPassword")
        .optional()
        .meta(about("Name of the secret config key that holds its password.")),
    })
    .optional()
    .meta(about("Alerts by e-mail.", "none")),
  webhook: z
    .strictObject({ urlSecret: secretName("alertWebhook").meta(about(URL_SECRET)) })
    .optional()
    .meta(about("Alerts to your own URL, in Alertmanager's webhook format.", "none")),
  slack: z
    .strictObject({
      urlSecret: secretName("alertSlack").meta(about(URL_SECRET)),
      channel: text(checkChannel).meta(about('Channel, in quotes, such as `"#alerts"`.')),
    })
    .optional()
    .meta(about("Alerts to Slack.", "none")),
  pagerduty: z
    .strictObject({
      routingKeySecret: secretName("alertPagerduty").meta(
        about("Name of the secret config key that holds the routing key (Events API v2)."),
      ),
    })
    .optional()
    .meta(about("Alerts to PagerDuty.", "none")),
  watchdog: z
    .strictObject({ urlSecret: secretName("alertWatchdog").meta(about(URL_SECRET)) })
    .optional()
    .meta(
      about(
        "Dead man's switch: a URL that gets a request every minute, and raises the alarm when they stop.",
        "none",
      ),
    ),
});

/** Section `monitoring`. */
export const monitoringSchema = z
  .strictObject({
    enabled: z
      .boolean()
      .default(true)
      .meta(about("Prometheus and Alertmanager in namespace `monitoring`, with the alerts.")),
    // Prometheus' own default (its docs, storage).
    retentionDays: days(365).default(15).meta(about("Days that Prometheus keeps samples.")),
    volumeGiB: volumeGiB()
      .optional()
      .meta(
        about(
          "Volume of each of the two Prometheus in GiB.",
          byProfile((profile) => MONITORING_DEFAULTS[profile].volumeGiB),
        ),
      ),
    grafana: z
      .boolean()
      .default(true)
      .meta(
        about(
          "Grafana with dashboards for the cluster, nodes, etcd, API servers, load balancers and backups.",
        ),
      ),
    receivers: receiversSchema.prefault({}).meta(about("Receivers of alerts; each one gets all alerts.")),
    metricsServer: z
      .boolean()
      .default(true)
      .meta(about("Usage of nodes and pods, for `kubectl top` and autoscaling.")),
  })
  .prefault({})
  .meta(about("Monitoring of the cluster."));

/** Receivers of alerts; secrets by the names of the config keys that hold them. */
export type ReceiversSpec = DeepReadonly<z.output<typeof receiversSchema>>;

/** Prometheus, Alertmanager, Grafana and the metrics server. */
export type MonitoringSpec = DeepReadonly<ReturnType<typeof monitoringSpec>>;

/** The section with every default. */
export function monitoringSpec(monitoring: z.output<typeof monitoringSchema>, profile: ProfileName) {
  const { masters, workers } = PROFILES[profile];
  return {
    ...MONITORING_DEFAULTS[profile],
    ...monitoring,
    volumeGiB: monitoring.volumeGiB ?? MONITORING_DEFAULTS[profile].volumeGiB,
    /** Most nodes that the profile allows: pods that hold data of every node have memory for as many. */
    maxNodes: masters.max + workers.max,
  };
}

/** Rules of section `monitoring`. */
export const monitoringRules: readonly Rule[] = [
  (config) => needsVolumes(config, "monitoring"),
  notOnNfs,
  mailLogin,
  replicas,
  samplesFit,
];

function* notOnNfs({ monitoring, storage }: ClusterConfig): Generator<RuleProblem> {
  if (!monitoring.enabled || classesOn(storage).join() !== "nfs-client") return;
  const message = "keeps its samples on NFS, on which Prometheus may corrupt them";
  yield warning("monitoring.enabled", true, message, "set storage.localPath.enabled or storage.ceph");
}

/** A user of the mail server has a password, and a password has a user. */
function* mailLogin({ monitoring: { enabled, receivers } }: ClusterConfig): Generator<RuleProblem> {
  const { username, passwordSecret } = receivers.email ?? {};
  if (!enabled || (username === undefined) === (passwordSecret === undefined)) return;
  const [given, missing] =
    username === undefined ? ["passwordSecret", "username"] : ["username", "passwordSecret"];
  const path = `monitoring.receivers.email.${given}`;
  const message = `needs ${missing} too, for the login to the mail server`;
  yield error(path, username ?? passwordSecret, message, "write both, or delete it");
}

function* replicas(config: ClusterConfig): Generator<RuleProblem> {
  const counts = { Prometheus: PROMETHEUS_REPLICAS, Alertmanagers: ALERTMANAGER_REPLICAS };
  if (config.monitoring.enabled) yield* enoughWorkers(config, "monitoring.enabled", counts);
}

/** The samples of all days fit Prometheus' volume. */
function* samplesFit(config: ClusterConfig): Generator<RuleProblem> {
  if (!config.monitoring.enabled) return;
  const size = monitoringSpec(config.monitoring, config.profile);
  const masters = hostsOf(config, "master").length;
  const bytes = retainedBytes({ nodes: nodeCount(config), masters, ...size });
  const neededGiB = Math.ceil(bytes / SAMPLES_FILL / GIB);
  yield* fitsVolume(config, "monitoring", { neededGiB, volumeGiB: size.volumeGiB });
}

/** Series of one node with some 30 pods: 3500 of its own, of which the kubelet's are most, and about 90 for a pod. */
const SERIES_PER_NODE = 6000;

/** Series of one master: 20,000 of the API server's histograms, 4000 of its neighbours. */
const SERIES_PER_MASTER = 25_000;

/** Bytes of a sample on the disk (Prometheus' docs, storage: 1 to 2). */
const BYTES_PER_SAMPLE = 1.5;

/** Bytes that so many nodes' samples take in so many days. */
export function retainedBytes(size: {
  nodes: number;
  masters: number;
  scrapeIntervalSeconds: number;
  retentionDays: number;
}): number {
  const series = size.nodes * SERIES_PER_NODE + size.masters * SERIES_PER_MASTER;
  return (series / size.scrapeIntervalSeconds) * size.retentionDays * 86_400 * BYTES_PER_SAMPLE;
}
