import { createHash } from "node:crypto";
import { unverifiableName } from "./endpoint";
import { changedHosts, HOST_LISTS } from "./hosts/changedHosts";
import { caPath, CA_NAMES } from "./ownCas";
import type { Problem } from "./problems";
import { GIB } from "./profiles";
import type { ClusterRecord, SettingKey } from "./record/record";
import { settingsLine } from "./textMap";
import type { ClusterSpec } from "./types";
import { pathProblems } from "./upgradePath";

/** A cluster before its warnings are known. */
type Cluster = Omit<ClusterSpec, "warnings">;

/** Where another value of a setting takes effect; "by up": on the living cluster, with the next `pulumi up`. */
type Effect = "never" | "on new hosts" | "on new volumes" | "by up";

/** How a new value of a setting reaches an existing cluster. */
interface Setting {
  /** Label for people: a key in the config, or a part of it: "hosts (masters)"; "profile (...)" is a value that the profile sets. */
  readonly path: string;
  readonly effect: Effect;
  /** Why that is so, or what `up` does. */
  readonly reason: string;
  /**
   * The value that is recorded, and compared with the next config: another one is refused ("never"), or shown with what it restarts (restarts.ts).
   * Undefined if it is not known.
   */
  readonly recorded?: readonly [key: SettingKey, value: (cluster: Cluster) => string | undefined];
}

const API_SERVERS = "the API servers restart in turn";
const KUBELETS = "the kubelets restart in turn";
const DRAINED = `${KUBELETS}, each after a drain`;
const CONTAINERD = "containerd restarts in turn; pods keep running";
const OBJECTS = "its objects change";

const FLAGS = ["apiServerArgs", "controllerManagerArgs", "schedulerArgs"] as const;
const RESERVATIONS = ["systemReserved", "kubeReserved"] as const;

/** Settings that earlier releases did not have, so that their clusters were built without them. */
const LATER_KEYS: readonly SettingKey[] = [
  ...FLAGS.map((key) => `controlPlane.${key}` as const),
  ...RESERVATIONS.map((key) => `kubelet.${key}` as const),
  "kubelet",
  "controlPlane.auditRules",
];

/** Every setting of the config. The functions below and docs/operations/changes.md read this table. The page has one row for `profile`. */
export const SETTINGS: readonly Setting[] = [
  setting(
    "name",
    "by up",
    "in the kubeconfig and `ha`; resources and backups keep the first name, which `ha adopt` and a rebuild need",
    ["name", (c) => c.name],
  ),
  setting("topology", "never", "kubeadm can't convert between stacked and external etcd", [
    "topology",
    (c) => c.topology,
  ]),
  setting("architecture", "never", "the hosts keep their CPUs", ["architecture", (c) => c.architecture]),
  setting("kubernetesVersion", "by up", "an [upgrade](upgrade.md), one minor version at a time", [
    "kubernetesVersion",
    (c) => c.versions.kubernetes,
  ]),
  setting("versions", "by up", "an [upgrade](upgrade.md)"),
  setting("upgrade", "by up", "for the next rolling change"),
  setting("endpoint.address", "never", "it is in every node's kubeconfig", [
    "endpoint.address",
    (c) => c.endpoint.address,
  ]),
  setting(
    "endpoint.dnsName",
    "by up",
    `${API_SERVERS}; with HAProxy, add it to \`controlPlane.extraSans\` one \`up\` earlier`,
    ["endpoint.dnsName", (c) => c.endpoint.dnsName],
  ),
  setting("endpoint.port", "never", "it is in every node's kubeconfig", [
    "endpoint.port",
    (c) => String(c.endpoint.port),
  ]),
  setting("loadBalancer.mode", "by up", "you [move the address](../networks.md#changing-the-load-balancer)", [
    "loadBalancer.mode",
    (c) => c.loadBalancer.mode,
  ]),
  setting("loadBalancer", "by up", "the load balancers take it in turn"),
  setting("network.cni", "never", "all pods would have to change networks at once", [
    "network.cni",
    (c) => c.network.cni,
  ]),
  setting("network.podCidr", "never", "every pod has an address of it", [
    "network.podCidr",
    (c) => c.network.podCidr,
  ]),
  setting("network.serviceCidr", "never", "every Service has an address of it", [
    "network.serviceCidr",
    (c) => c.network.serviceCidr,
  ]),
  setting("network.dnsDomain", "never", "every running pod looks names up in it", [
    "network.dnsDomain",
    (c) => c.network.dnsDomain,
  ]),
  setting(
    "network.proxyMode",
    "by up",
    "kube-proxy restarts on one node, then on a tenth at a time, with [a pause for Services](../networks.md#kube-proxys-mode)",
    ["network.proxyMode", (c) => c.network.proxyMode],
  ),
  setting(
    "profile (pod network of each node)",
    "never",
    "the nodes have their parts of the pod network, all of one size",
    ["network.nodeCidrMaskSize", (c) => `/${c.network.nodeCidrMaskSize}`],
  ),
  setting("network.encapsulation", "by up", "the CNI's pods are replaced, on a part of the nodes at a time"),
  setting("network.mtu", "by up", "for pods that start from then on"),
  setting("network.bgp", "by up", "another `asn` splits the pod network until all nodes have it"),
  setting("controlPlane.oidc", "by up", API_SERVERS, [
    "controlPlane.oidc",
    (c) => settingsLine(c.controlPlane.oidc),
  ]),
  setting("controlPlane.auditRules", "by up", API_SERVERS, [
    "controlPlane.auditRules",
    (c) => sumOf(c.controlPlane.auditRules),
  ]),
  ...FLAGS.map((key) =>
    setting(`controlPlane.${key}`, "by up", "its pods restart in turn", [
      `controlPlane.${key}`,
      (c) => settingsLine(c.controlPlane[key]),
    ]),
  ),
  setting("kubelet", "by up", `${KUBELETS}; for \`maxPods\` and \`evictionHard\` after a drain`, [
    "kubelet",
    (c) => settingsLine({ ...c.kubelet, systemReserved: undefined, kubeReserved: undefined }),
  ]),
  ...RESERVATIONS.map((key) =>
    setting(`kubelet.${key}`, "by up", DRAINED, [`kubelet.${key}`, (c) => settingsLine(c.kubelet?.[key])]),
  ),
  setting("controlPlane.extraSans", "by up", `${API_SERVERS}, with a new certificate`, [
    "controlPlane.extraSans",
    (c) => c.controlPlane.extraSans.join(", "),
  ]),
  setting("profile (API requests in flight / mutating)", "by up", API_SERVERS, [
    "controlPlane.maxRequestsInflight",
    (c) => `${c.controlPlane.maxRequestsInflight} / ${c.controlPlane.maxMutatingRequestsInflight}`,
  ]),
  setting("profile (node NotReady after)", "by up", "the controller-managers restart", [
    "controlPlane.nodeMonitorGraceSeconds",
    (c) => `${c.controlPlane.nodeMonitorGraceSeconds} s`,
  ]),
  setting(
    "profile (pods leave a dead node after)",
    "by up",
    `${API_SERVERS}; for pods that start from then on`,
    ["controlPlane.podEvictionSeconds", (c) => `${c.controlPlane.podEvictionSeconds} s`],
  ),
  setting("profile (pods per node)", "by up", DRAINED, ["node.maxPods", (c) => String(c.node.maxPods)]),
  setting(
    "profile",
    "by up",
    "between compact, small and medium; to or from large never, as the nodes have parts of the pod network of another size",
  ),
  setting("etcd.quotaGiB", "by up", "the members restart in turn", [
    "etcd.quotaGiB",
    (c) => String(c.etcd.quotaBytes / GIB),
  ]),
  setting("etcd.fsyncP99Ms", "on new hosts", "the disk is measured before a member first starts"),
  setting("etcd.backup", "by up", "no member restarts for it"),
  setting("artifacts", "by up", "binaries with another checksum are replaced, the others stay"),
  setting("artifacts.registryMirror", "by up", "for images that are pulled from then on"),
  setting("proxy", "by up", CONTAINERD, ["proxy", (c) => settingsLine(c.proxy)]),
  setting("trustedCas", "by up", CONTAINERD, ["trustedCas", (c) => sumOf(c.trustedCas)]),
  setting("registries", "by up", "for images that are pulled from then on"),
  setting("ssh", "by up", "`up` itself reaches the hosts by it"),
  setting("storage", "by up", `${OBJECTS}; volumes stay where they are`),
  setting("storage.localPath.directory", "on new volumes", "volumes stay where they are"),
  setting("monitoring", "by up", OBJECTS),
  setting("monitoring.volumeGiB", "on new volumes", "[enlarge the others](monitoring.md) first"),
  setting("logs", "by up", OBJECTS),
  setting("logs.volumeGiB", "on new volumes", "[enlarge the others](monitoring.md) first"),
  setting("samples", "by up", OBJECTS),
  setting("samples.mysql.engine", "on new volumes", "a server does not start with another engine's data"),
  setting("backup", "by up", OBJECTS),
  setting("ignorePreflightErrors", "on new hosts", "kubeadm checks a host when it joins"),
  setting("timeoutFactor", "by up", "nothing restarts for it"),
  setting(HOST_LISTS.master, "by up", "new ones join, then others [leave](hosts.md)"),
  setting(HOST_LISTS.etcd, "by up", "new ones copy the data, then others [leave](hosts.md)"),
  setting(HOST_LISTS.worker, "by up", "new ones join, then others [leave](hosts.md)"),
  setting(HOST_LISTS.loadbalancer, "by up", "a new one is ready before another one [leaves](hosts.md)"),
  setting(
    "hosts[].name, address, role",
    "never",
    "they are in its certificates and its Node, which kubeadm makes at the join: [replace the host](hosts.md)",
  ),
  setting("hosts[].rack, zone", "on new hosts", "a node keeps those that it joined with"),
  setting("hosts[].labels, taints", "by up", "no kubelet restarts for them"),
  ...CA_NAMES.map((ca) =>
    setting(caPath(ca), "never", "kubeadm can't replace a CA, which every node and pod trusts", [
      ca,
      (c) => c.caFingerprints[caPath(ca)],
    ]),
  ),
];

function setting(path: string, effect: Effect, reason: string, recorded?: Setting["recorded"]): Setting {
  return { path, effect, reason, recorded };
}

/** A short checksum of a list that is too long to record; empty for an empty one. */
function sumOf(list: readonly unknown[] = []): string {
  return list.length === 0
    ? ""
    : createHash("sha256").update(JSON.stringify(list)).digest("hex").slice(0, 16);
}

/** The recorded settings of a cluster that have this effect, or any; without those whose value is not known. */
function valuesOf(cluster: Cluster, wanted?: Effect): { key: SettingKey; path: string; now: string }[] {
  return SETTINGS.flatMap(({ path, effect, recorded }) => {
    if (!recorded || (wanted ?? effect) !== effect) return [];
    const [key, value] = recorded;
    const now = value(cluster);
    return now === undefined ? [] : [{ key, path, now }];
  });
}

/** The values that a cluster keeps for life. Its first name is one: a later one is `newName`. */
function fixedValues(cluster: Cluster): ReturnType<typeof valuesOf> {
  return [{ key: "name", path: "name", now: cluster.name }, ...valuesOf(cluster, "never")];
}

/** The settings of a cluster, for its record. */
export function settingsOf(cluster: Cluster): ClusterRecord["settings"] {
  return Object.fromEntries(valuesOf(cluster).map(({ key, now }) => [key, now]));
}

/** The settings of a running cluster, as far as they are known. */
export function recordedSettings({ settings }: ClusterRecord): ClusterRecord["settings"] {
  if (settings.name === undefined) return settings;
  return { ...Object.fromEntries(LATER_KEYS.map((key) => [key, ""])), ...settings };
}

/** Settings that a node notes when it is built, "KEY<tab>VALUE" a line; it refuses other values. */
export function noteOfNode(cluster: Cluster): string {
  return fixedValues(cluster)
    .map(({ key, now }) => `${key}\t${now}`)
    .join("\n");
}

/** Settings of a running cluster that the config changes although `up` can't. */
export function changesSince(record: ClusterRecord, cluster: Cluster): Problem[] {
  const settings = recordedSettings(record);
  const fixed = fixedValues(cluster)
    .filter(({ key, now }) => (settings[key] ?? now) !== now)
    .map(({ key, path, now }) => ({
      path,
      value: now || "nothing",
      message: `was ${settings[key] || "nothing"} when the cluster was built, and up can't change that on a running cluster`,
      cure: "take the change back, or build a new cluster beside this one",
    }));
  return [
    ...fixed,
    ...unverifiableName(record, cluster),
    ...changedHosts(record, cluster),
    ...pathProblems(record, cluster),
  ];
}
