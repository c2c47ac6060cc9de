import {
  ADD_ONS,
  imageOf,
  metallbImages,
  versionsAmong,
  type AddOn,
  type AddOnVersions,
  type Versioned,
} from "./addOnVersions";
import type { ClusterSpec } from "./types";
import {
  BACKUP_NAMESPACE,
  CEPH_NAMESPACE,
  LOCAL_PATH_NAMESPACE,
  METALLB_NAMESPACE,
  MONITORING_NAMESPACE,
  NFS_NAMESPACE,
} from "./wellKnown";

const SIG_STORAGE = "registry.k8s.io/sig-storage";

/** Images of the chart ceph-csi-rbd 3.17.1 (its values.yaml), which runs on workers only. */
export const CEPH_CSI_IMAGES: readonly string[] = [
  "quay.io/cephcsi/cephcsi:v3.17.1",
  `${SIG_STORAGE}/csi-node-driver-registrar:v2.16.0`,
  `${SIG_STORAGE}/csi-provisioner:v6.2.0`,
  `${SIG_STORAGE}/csi-attacher:v4.11.0`,
  `${SIG_STORAGE}/csi-resizer:v2.1.0`,
  `${SIG_STORAGE}/csi-snapshotter:v8.5.0`,
];

/** Images of the chart csi-driver-nfs 4.13.4 (its values.yaml): on every node, and on workers. */
export const NFS_CSI_IMAGES = {
  node: [
    `${SIG_STORAGE}/nfsplugin:v4.13.4`,
    `${SIG_STORAGE}/livenessprobe:v2.19.0`,
    `${SIG_STORAGE}/csi-node-driver-registrar:v2.17.0`,
  ],
  worker: [`${SIG_STORAGE}/csi-provisioner:v6.3.0`, `${SIG_STORAGE}/csi-resizer:v2.2.0`],
} as const;

/** Replicas of Prometheus, each on a worker of its own. Both scrape everything, so no samples are lost with one of them. */
export const PROMETHEUS_REPLICAS = 2;

/** Replicas of Alertmanager, each on a worker of its own. Alerts are still sent when two are lost. */
export const ALERTMANAGER_REPLICAS = 3;

/** Replicas of Loki with a shared bucket, each on a worker of its own. All keep every line, so none is lost with one of them (Loki's docs, "replication factor"). */
export const LOKI_REPLICAS_WITH_S3 = 3;

/** Parts of a cluster that decide which services run on it. */
export type ServiceInputs = Pick<
  ClusterSpec,
  "storage" | "monitoring" | "logs" | "samples" | "backup" | "metallb"
>;

/** Whether any sample is on. */
export function anySample(samples: ClusterSpec["samples"]): boolean {
  return pageSamples(samples).length > 0 || samples.mysql.enabled;
}

/** The namespace and the config key of each sample that serves pages. */
const PAGE_SAMPLES = [
  ["web-app", "webApp"],
  ["distributed-app", "distributedApp"],
  ["nginx-ha", "nginxHa"],
] as const;

/** Samples that are on and serve pages, by nginx: each its namespace's name. */
export function pageSamples(samples: ClusterSpec["samples"]): string[] {
  return PAGE_SAMPLES.filter(([, key]) => samples[key]).map(([name]) => name);
}

/** Whether the add-on of each namespace is on. */
const NAMESPACES: Readonly<Record<string, (services: ServiceInputs) => unknown>> = {
  [LOCAL_PATH_NAMESPACE]: ({ storage }) => storage.localPath.enabled,
  [CEPH_NAMESPACE]: ({ storage }) => storage.ceph,
  [NFS_NAMESPACE]: ({ storage }) => storage.nfs,
  [MONITORING_NAMESPACE]: ({ monitoring, logs }) => monitoring.enabled || logs.enabled,
  [BACKUP_NAMESPACE]: ({ backup }) => backup,
  [METALLB_NAMESPACE]: ({ metallb }) => metallb,
  ...Object.fromEntries(
    PAGE_SAMPLES.map(([name, key]) => [name, ({ samples }: ServiceInputs) => samples[key]]),
  ),
  mysql: ({ samples }) => samples.mysql.enabled,
};

/** The namespaces of all add-ons that can be switched on and off. */
export const ADD_ON_NAMESPACES = Object.keys(NAMESPACES);

/** The namespaces of those that are on. */
export function addOnNamespaces(services: ServiceInputs): string[] {
  return ADD_ON_NAMESPACES.filter((name) => Boolean(NAMESPACES[name]?.(services)));
}

/** Images of the services that are on, as exact references: those on every node, and those on workers only. */
export function serviceImages({ storage, monitoring, logs, samples, backup, metallb }: ServiceInputs): {
  node: string[];
  worker: string[];
} {
  const images = (on: boolean, section: Versioned | undefined, ...addOns: AddOn[]): string[] =>
    on ? addOns.map((addOn) => imageOf(addOn, section)) : [];
  return {
    node: [
      ...(storage.nfs ? NFS_CSI_IMAGES.node : []),
      ...images(monitoring.enabled, monitoring, "nodeExporter"),
      ...images(logs.enabled, logs, "logCollector"),
    ],
    worker: [
      ...images(storage.localPath.enabled, storage, "localPathProvisioner", "busybox"),
      ...(storage.ceph ? CEPH_CSI_IMAGES : []),
      ...(storage.nfs ? NFS_CSI_IMAGES.worker : []),
      ...images(monitoring.metricsServer, monitoring, "metricsServer"),
      ...images(monitoring.enabled, monitoring, "prometheus", "alertmanager", "kubeStateMetrics"),
      ...images(monitoring.enabled && monitoring.grafana, monitoring, "grafana"),
      ...images(logs.enabled, logs, logs.store === "loki" ? "loki" : "victoriaLogs"),
      ...(pageSamples(samples).length > 0 ? [samples.nginxImage] : []),
      ...(samples.mysql.enabled ? [samples.mysql.image] : []),
      ...images(backup !== undefined, backup, "velero", "veleroPluginForAws"),
      ...(metallb ? Object.values(metallbImages(metallb)) : []),
    ],
  };
}

/** The add-ons that are on, with their versions. A sample with an image of another repository is not among them. */
export function addOnsIn(services: ServiceInputs): AddOnVersions {
  const images = Object.values(serviceImages(services)).flat();
  return Object.fromEntries(
    ADD_ONS.flatMap((addOn) => versionsAmong(addOn, images).map((version) => [addOn, version])),
  );
}
