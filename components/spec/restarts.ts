import { recordedSettings, settingsOf } from "./changes";
import { ROOM_KEYS } from "./kubelet";
import type { ClusterRecord, SettingKey } from "./record/record";
import type { ClusterSpec } from "./types";
import { runningVersions } from "./upgradePath";

/** A program on the hosts that a rolling change may restart. */
export type Program =
  | "etcd"
  | "kube-apiserver"
  | "kube-controller-manager"
  | "kube-scheduler"
  | "kube-proxy"
  | "kubelet"
  | "containerd";

/** What the differences between a config and its running cluster restart. The hosts decide for themselves; this is for the preview. */
export interface Restarts {
  /** The differences, for people. */
  readonly changes: readonly string[];
  /** What restarts for other reasons than the version of Kubernetes, of which each host tells its own. */
  readonly programs: readonly Program[];
  /** Whether the kubelets get settings by which fewer pods may fit. */
  readonly roomChanges: boolean;
}

const API: readonly Program[] = ["kube-apiserver"];

const OF_SETTINGS: Partial<Record<SettingKey, readonly Program[]>> = {
  "endpoint.dnsName": API,
  "controlPlane.extraSans": API,
  "controlPlane.maxRequestsInflight": API,
  "controlPlane.podEvictionSeconds": API,
  "controlPlane.apiServerArgs": API,
  "controlPlane.oidc": API,
  "controlPlane.auditRules": API,
  // Only `fastFailover` changes it.
  "controlPlane.nodeMonitorGraceSeconds": ["etcd", "kube-controller-manager", "kubelet"],
  "controlPlane.controllerManagerArgs": ["kube-controller-manager"],
  "controlPlane.schedulerArgs": ["kube-scheduler"],
  "network.proxyMode": ["kube-proxy"],
  "node.maxPods": ["kubelet"],
  kubelet: ["kubelet"],
  "kubelet.systemReserved": ["kubelet"],
  "kubelet.kubeReserved": ["kubelet"],
  "etcd.quotaGiB": ["etcd"],
  proxy: ["containerd"],
  trustedCas: ["containerd"],
};

const OF_VERSIONS = {
  kubernetes: [],
  etcd: ["etcd"],
  containerd: ["containerd"],
  runc: ["containerd"],
} as const satisfies Record<string, readonly Program[]>;

/** Compares a config with the record of its running cluster. */
export function restartsSince(record: ClusterRecord, cluster: ClusterSpec): Restarts {
  const [before, now, running] = [recordedSettings(record), settingsOf(cluster), runningVersions(record)];
  const keys = (Object.keys(OF_SETTINGS) as SettingKey[]).filter(
    (key) => (before[key] ?? now[key]) !== now[key],
  );
  const steps = (Object.keys(OF_VERSIONS) as (keyof typeof OF_VERSIONS)[])
    .map((name) => ({ name, from: running[name] ?? cluster.versions[name], to: cluster.versions[name] }))
    .filter(({ from, to }) => from !== to);
  const programs = new Set([
    ...keys.flatMap((key) => OF_SETTINGS[key] ?? []),
    ...steps.flatMap(({ name }) => OF_VERSIONS[name]),
  ]);
  // Its exceptions from the proxy have the name.
  if (cluster.proxy && keys.includes("endpoint.dnsName")) programs.add("containerd");
  // An API server reads the CAs of its OIDC issuer only when it starts.
  if (keys.includes("trustedCas") && cluster.controlPlane.oidc) programs.add("kube-apiserver");
  return {
    changes: [...steps.map(({ name, from, to }) => `${name} ${from} to ${to}`), ...keys.map(nameInConfig)],
    programs: [...programs],
    roomChanges: keys.some((key) => roomIn(key, before[key]) !== roomIn(key, now[key])),
  };
}

function nameInConfig(key: SettingKey): string {
  return key === "controlPlane.nodeMonitorGraceSeconds" ? "controlPlane.fastFailover" : key;
}

/** The part of a recorded setting that decides how many pods fit on a node. */
function roomIn(key: SettingKey, value = ""): string {
  const isRoom = (text: string): boolean => ROOM_KEYS.some((room) => text.includes(room));
  return key === "kubelet" ? value.split(", ").filter(isRoom).join() : isRoom(key) ? value : "";
}
