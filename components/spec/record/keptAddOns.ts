import { pinnedVersion, type AddOnVersions } from "../addOnVersions";
import type { ClusterConfig } from "../schema";
import type { ClusterRecord } from "./record";

/** The versions that releases installed before they recorded those of add-ons. Nothing here may change. */
const UNRECORDED: AddOnVersions = {
  localPathProvisioner: "0.0.30",
  busybox: "1.35.0",
  metricsServer: "0.9.0",
  nodeExporter: "1.12.1",
  prometheus: "3.16.0",
  alertmanager: "0.28.1",
  grafana: "12.4.11",
  kubeStateMetrics: "2.20.0",
  logCollector: "0.160.0",
  loki: "3.7.8",
  victoriaLogs: "1.52.1",
  velero: "1.18.3",
  veleroPluginForAws: "1.14.3",
  nginx: "1.28.0",
  mysql: "8.4.6",
  mariadb: "10.11.14",
};

/** The versions of add-ons that a running cluster keeps; none for a new cluster, or if nothing is known of its versions. */
export function keptAddOns(
  record: ClusterRecord | undefined,
  { artifacts, registries }: Pick<ClusterConfig, "artifacts" | "registries">,
): AddOnVersions {
  if (record?.versions === undefined) return {};
  if (record.addOns) return record.addOns;
  // Docker Hub does not serve that VictoriaLogs, so it can only be running at a site with a source of its own, which may lack any other.
  const ownSource =
    artifacts.source === "bundle" ||
    (registries?.["docker.io"]?.mirror ?? artifacts.registryMirror) !== undefined;
  return ownSource ? UNRECORDED : { ...UNRECORDED, victoriaLogs: pinnedVersion("victoriaLogs") };
}
