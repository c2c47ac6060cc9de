import { join } from "node:path";
import { readdirSync, readFileSync } from "node:fs";
import * as kubernetes from "@pulumi/kubernetes";
import type { types } from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { clusterAccount } from "../../objects/account";
import { configAnnotation } from "../../objects/fingerprint";
import { LIVENESS, NOBODY, READINESS, requireSeparateHosts, RESTRICTED } from "../../objects/pods";
import { disruptionBudget, service } from "../../objects/service";
import { statefulSet } from "../../objects/statefulSet";
import { SAMPLES_FILL } from "../../spec/volumes";
import { isScraped, type ScrapeTarget } from "../../spec/scrapeTarget";
import { imageOf } from "../../spec/addOnVersions";
import { PROMETHEUS_REPLICAS } from "../../spec/services";
import type { MonitoringSpec } from "../../spec/types";
import { LOG_COLLECTOR, METALLB_SPEAKER, VELERO } from "../../spec/wellKnown";
import { PROMETHEUS as NAME, PROMETHEUS_PORT } from "./names";
import { prometheusConfig } from "./prometheusConfig";

const LABELS = { "app.kubernetes.io/name": NAME };

/** Arguments of {@link prometheus}. */
export interface PrometheusArgs {
  readonly monitoring: MonitoringSpec;
  readonly namespace: string;
  readonly scrapeTargets: readonly ScrapeTarget[];
  readonly kubeProxy?: boolean;
  /** Storage class of the volumes; undefined: the cluster's default class. */
  readonly volumeClass: string | undefined;
  readonly after: pulumi.Resource[];
}

/** Installs Prometheus with its scrape jobs and alert rules: two replicas, each with a volume of its own. */
export function prometheus(
  name: string,
  args: PrometheusArgs,
  opts: pulumi.CustomResourceOptions,
): pulumi.Resource {
  const { namespace, monitoring, scrapeTargets } = args;
  const resource = `${name}-prometheus`;
  const metadata = { name: NAME, namespace, labels: LABELS };
  const files = { "prometheus.yml": prometheusConfig({ ...args, ...monitoring }) };
  const rules = alertRules(scrapeTargets);
  const configMap = (suffix: string, data: Record<string, string>) =>
    new kubernetes.core.v1.ConfigMap(
      `${resource}${suffix}`,
      { metadata: { ...metadata, name: `${NAME}${suffix}` }, data },
      opts,
    );
  const ports = [{ name: "web", port: PROMETHEUS_PORT, targetPort: "web" }];
  service(resource, metadata, { ports }, opts);
  disruptionBudget(resource, metadata, { maxUnavailable: 1 }, opts);
  return statefulSet(
    resource,
    {
      metadata,
      serviceName: NAME,
      replicas: PROMETHEUS_REPLICAS,
      podAnnotations: configAnnotation({ files, rules }),
      pod: podSpec(monitoring),
      volumeSize: `${monitoring.volumeGiB}Gi`,
      volumeClass: args.volumeClass,
    },
    {
      ...opts,
      dependsOn: [
        configMap("", files),
        configMap("-rules", rules),
        ...clusterAccount(resource, metadata, RULES, opts),
        ...args.after,
      ],
    },
  );
}

/** Rule files that are loaded only if a job is scraped, with the name of that job. */
const OPTIONAL_RULES: Readonly<Record<string, string>> = {
  "logs.yaml": LOG_COLLECTOR,
  "metallb.yaml": METALLB_SPEAKER,
  "workload-backup.yaml": VELERO,
};

/** Contents of the alert rule files in rules/, by file name. Rules for Velero, logs and MetalLB are included only if those are scraped. */
export function alertRules(scrapeTargets: readonly Pick<ScrapeTarget, "job">[]): Record<string, string> {
  const folder = join(__dirname, "rules");
  return Object.fromEntries(
    readdirSync(folder)
      .filter((file) => {
        const job = OPTIONAL_RULES[file];
        return job === undefined || isScraped(job, scrapeTargets);
      })
      .sort()
      .map((file) => [file, readFileSync(join(folder, file), "utf8")]),
  );
}

/** Rights to find scrape targets, and to read the metrics of kubelets and API servers. */
const RULES: types.input.rbac.v1.PolicyRule[] = [
  { apiGroups: [""], resources: ["nodes", "pods", "services"], verbs: ["get", "list", "watch"] },
  { apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs: ["get", "list", "watch"] },
  { apiGroups: [""], resources: ["nodes/metrics"], verbs: ["get"] },
  { nonResourceURLs: ["/metrics"], verbs: ["get"] },
];

function podSpec(monitoring: MonitoringSpec): types.input.core.v1.PodSpec {
  const ready = { httpGet: { path: "/-/ready", port: "web" }, ...READINESS, periodSeconds: 5 };
  const memoryMiB = monitoring.memoryGiB * 1024;
  return {
    serviceAccountName: NAME,
    priorityClassName: "system-cluster-critical",
    affinity: requireSeparateHosts(LABELS),
    securityContext: { fsGroup: NOBODY },
    // As prometheus-operator: a clean shutdown, which saves the data in memory, may take minutes.
    terminationGracePeriodSeconds: 600,
    containers: [
      {
        name: NAME,
        image: imageOf("prometheus", monitoring),
        imagePullPolicy: "IfNotPresent",
        args: [
          "--config.file=/etc/prometheus/prometheus.yml",
          "--storage.tsdb.path=/prometheus",
          `--storage.tsdb.retention.time=${monitoring.retentionDays}d`,
          `--storage.tsdb.retention.size=${Math.floor(monitoring.volumeGiB * SAMPLES_FILL * 1024)}MB`,
          `--web.listen-address=:${PROMETHEUS_PORT}`,
        ],
        env: [{ name: "POD_NAME", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } }],
        ports: [{ name: "web", containerPort: PROMETHEUS_PORT }],
        resources: {
          requests: { cpu: "100m", memory: `${memoryMiB / 4}Mi` },
          limits: { memory: `${memoryMiB}Mi` },
        },
        // At its start Prometheus reads its write-ahead log, which takes minutes on a large site.
        startupProbe: { ...ready, failureThreshold: 180 },
        readinessProbe: ready,
        livenessProbe: { httpGet: { path: "/-/healthy", port: "web" }, ...LIVENESS },
        securityContext: { ...RESTRICTED, runAsUser: NOBODY },
        volumeMounts: [
          {
            name: "config",
            mountPath: "/etc/prometheus/prometheus.yml",
            subPath: "prometheus.yml",
            readOnly: true,
          },
          { name: "rules", mountPath: "/etc/prometheus/rules", readOnly: true },
          { name: "data", mountPath: "/prometheus" },
        ],
      },
    ],
    volumes: [
      { name: "config", configMap: { name: NAME } },
      { name: "rules", configMap: { name: `${NAME}-rules` } },
    ],
  };
}
