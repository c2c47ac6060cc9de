import type { z } from "zod";
import { about, text } from "./schemaHelpers";
import { checkThreeNumbers } from "./versionNumbers";

/** The images of add-ons, each as its name for people, its reference without the version, and the version of new clusters. */
const KEYED = {
  localPathProvisioner: ["local-path-provisioner", "docker.io/rancher/local-path-provisioner:v", "0.0.37"],
  busybox: ["BusyBox, in the provisioner's helper pods", "docker.io/library/busybox:", "1.37.0"],
  metricsServer: ["metrics-server", "registry.k8s.io/metrics-server/metrics-server:v", "0.9.0"],
  nodeExporter: ["node-exporter, on nodes", "quay.io/prometheus/node-exporter:v", "1.13.1"],
  prometheus: ["Prometheus", "quay.io/prometheus/prometheus:v", "3.16.0"],
  alertmanager: ["Alertmanager", "quay.io/prometheus/alertmanager:v", "0.35.1"],
  grafana: ["Grafana", "docker.io/grafana/grafana:", "12.4.15"],
  kubeStateMetrics: [
    "kube-state-metrics",
    "registry.k8s.io/kube-state-metrics/kube-state-metrics:v",
    "2.20.0",
  ],
  logCollector: ["OpenTelemetry Collector", "docker.io/otel/opentelemetry-collector-contrib:", "0.160.0"],
  // Loki 3.7.2 to 3.7.6 upload in a form that some S3 stores refuse or corrupt: https://github.com/grafana/loki/pull/24215
  loki: ["Loki", "docker.io/grafana/loki:", "3.7.10"],
  // Not a patch release of a long-term line, which only customers get: https://docs.victoriametrics.com/victorialogs/lts-releases/
  victoriaLogs: ["VictoriaLogs", "docker.io/victoriametrics/victoria-logs:v", "1.53.0"],
  velero: ["Velero", "docker.io/velero/velero:v", "1.18.3"],
  // 1.14 is the line that goes with Velero 1.18.
  veleroPluginForAws: ["Velero's plugin for S3", "docker.io/velero/velero-plugin-for-aws:v", "1.14.3"],
  metallb: ["MetalLB", "quay.io/metallb/speaker:v", "0.16.2"],
} as const;

/** With the samples' images, which have their keys in section `samples`: nginx's stable branch, and long-term branches of the databases. */
const IMAGES = {
  ...KEYED,
  nginx: ["nginx", "docker.io/library/nginx:", "1.30.6"],
  mysql: ["MySQL", "docker.io/library/mysql:", "8.4.11"],
  mariadb: ["MariaDB", "docker.io/library/mariadb:", "10.11.19"],
} as const;

/** An add-on's program that has an image of its own. The images of a chart go with the chart. */
export type AddOn = keyof typeof IMAGES;

/** One that has a key in section `versions`. */
export type KeyedAddOn = keyof typeof KEYED;

export const ADD_ONS = Object.keys(IMAGES) as readonly AddOn[];
export const KEYED_ADD_ONS = Object.keys(KEYED) as readonly KeyedAddOn[];

/** Versions of add-ons, without a leading "v". */
export type AddOnVersions = Readonly<Partial<Record<AddOn, string>>>;

/** A section of the config whose add-ons may have other versions than those of a new cluster. */
export interface Versioned {
  /** Versions of add-ons that differ from those of a new cluster; absent: none does. */
  readonly versions?: AddOnVersions;
}

/** The version of an add-on in a new cluster. */
export function pinnedVersion(addOn: AddOn): string {
  return IMAGES[addOn][2];
}

/** The exact reference of an add-on's image. */
export function imageOf(addOn: AddOn, section: Versioned = {}): string {
  return IMAGES[addOn][1] + versionOf(addOn, section);
}

/** MetalLB's two images, which have one version. */
export function metallbImages(section: Versioned): Record<"controller" | "speaker", string> {
  const speaker = imageOf("metallb", section);
  return { controller: speaker.replace("/speaker:", "/controller:"), speaker };
}

/** The version of an add-on in a section. */
export function versionOf(addOn: AddOn, { versions }: Versioned): string {
  return versions?.[addOn] ?? pinnedVersion(addOn);
}

/** The versions in which an add-on is among these images. */
export function versionsAmong(addOn: AddOn, images: readonly string[]): string[] {
  const [, start] = IMAGES[addOn];
  return images.filter((image) => image.startsWith(start)).map((image) => image.slice(start.length));
}

/** The add-ons' keys of section `versions`. */
export const addOnVersionKeys = Object.fromEntries(
  KEYED_ADD_ONS.map((addOn) => {
    const [name, , pinned] = KEYED[addOn];
    const key = text((value) => checkThreeNumbers(value, pinned)).optional();
    return [addOn, key.meta(about(`${name}.`, `${pinned} when it is switched on`))];
  }),
) as Record<KeyedAddOn, z.ZodOptional<z.ZodString>>;
