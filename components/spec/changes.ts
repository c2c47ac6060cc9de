import { createHash } from "node:crypto";
import { unverifiableName } from "./endpoint";
import { changedHosts, HOST_LISTS } from "./hosts/changedHosts";
import { kubeProxyChange } from "./network";
import { caPath, CA_NAMES } from "./ownCas";
import type { Problem } from "./problems";
import { GIB } from "./profiles";
import type { ClusterRecord, SettingKey } from "./record/record";
import { generationOf, rotationProblems } from "./rotation";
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
  /** Why that is so, or what `up` does, in whole sentences; the table adds the last full stop. */
  readonly reason: string;
  /**
   * The value that is recorded, and compared with the next config: another one is refused ("never"), or shown with what it restarts (restarts.ts).
   * Undefined if it is not known.
   */
  readonly recorded?: readonly [key: SettingKey, value: (cluster: Cluster) => string | undefined];
}

const API_SERVERS = "The API servers restart one at a time";
const DRAINED = "Each node is drained, and then its kubelet restarts";
const CONTAINERD = "containerd restarts on one node after another. The pods keep running";
const OBJECTS = "The add-on's Kubernetes objects are updated";
const ENLARGE = "[Enlarge the existing volumes](monitoring.md#retention) yourself first";
const HOSTS = "New hosts join before [removed ones](hosts.md) leave";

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
    "The kubeconfig and `ha` show the new name. Pulumi's resources and the backups keep the first name. Keep a note of it, because `ha adopt` and a rebuild need it",
    ["name", (c) => c.name],
  ),
  setting("topology", "never", "kubeadm can't convert between stacked and external etcd", [
    "topology",
    (c) => c.topology,
  ]),
  setting("architecture", "never", "The hosts keep their CPUs", ["architecture", (c) => c.architecture]),
  setting(
    "kubernetesVersion",
    "by up",
    "The cluster is [upgraded](upgrade.md). Raise the version by at most one minor version at a time",
    ["kubernetesVersion", (c) => c.versions.kubernetes],
  ),
  setting("versions", "by up", "The program whose version you change is [upgraded](upgrade.md)"),
  setting("upgrade", "by up", "The values apply to the next upgrade, or other change that restarts nodes"),
  setting("rotation", "by up", "A higher counter [replaces that key](rotation.md). A lower one is refused"),
  setting("endpoint.address", "never", "The value is in the kubeconfig of every node", [
    "endpoint.address",
    (c) => c.endpoint.address,
  ]),
  setting(
    "endpoint.dnsName",
    "by up",
    `${API_SERVERS}. If the cluster has its own load balancers, first add the new name to \`controlPlane.extraSans\` and run \`pulumi up\`, and only then change this key`,
    ["endpoint.dnsName", (c) => c.endpoint.dnsName],
  ),
  setting("endpoint.port", "never", "The value is in the kubeconfig of every node", [
    "endpoint.port",
    (c) => String(c.endpoint.port),
  ]),
  setting(
    "loadBalancer.mode",
    "by up",
    "You have to [move the API's address](../networks.md#changing-the-load-balancer) yourself",
    ["loadBalancer.mode", (c) => c.loadBalancer.mode],
  ),
  setting("loadBalancer", "by up", "The load balancers get the new settings one at a time"),
  setting("network.cni", "never", "All pods would have to change networks at once", [
    "network.cni",
    (c) => c.network.cni,
  ]),
  setting("network.podCidr", "never", "Every pod has an address from this range", [
    "network.podCidr",
    (c) => c.network.podCidr,
  ]),
  setting("network.serviceCidr", "never", "Every Service has an address from this range", [
    "network.serviceCidr",
    (c) => c.network.serviceCidr,
  ]),
  setting("network.dnsDomain", "never", "Every running pod looks up names in this domain", [
    "network.dnsDomain",
    (c) => c.network.dnsDomain,
  ]),
  setting(
    "network.proxyMode",
    "by up",
    "kube-proxy restarts on one node first, and then on a tenth of the nodes at a time. [New connections to Services fail](../networks.md#kube-proxys-mode) on a node while it restarts there. You can't change to `none` or away from it",
    ["network.proxyMode", (c) => c.network.proxyMode],
  ),
  setting(
    "profile (pod network of each node)",
    "never",
    "Every node has a range of pod addresses, and all ranges must have one size",
    ["network.nodeCidrMaskSize", (c) => `/${c.network.nodeCidrMaskSize}`],
  ),
  setting("network.encapsulation", "by up", "The pod network restarts on a few nodes at a time"),
  setting("network.mtu", "by up", "Only pods that start afterwards get the new MTU"),
  setting(
    "network.bgp",
    "by up",
    "If you change `asn`, pods on nodes with the old number can't reach those on nodes with the new one, until all nodes have it",
  ),
  setting(
    "metallb",
    "by up",
    "A Service whose address you remove [gets another one, or none](../traffic.md#changing-the-addresses)",
  ),
  setting("controlPlane.oidc", "by up", API_SERVERS, [
    "controlPlane.oidc",
    (c) => settingsLine(c.controlPlane.oidc),
  ]),
  setting("controlPlane.auditRules", "by up", API_SERVERS, [
    "controlPlane.auditRules",
    (c) => sumOf(c.controlPlane.auditRules),
  ]),
  ...FLAGS.map((key) =>
    setting(`controlPlane.${key}`, "by up", "That program restarts on one node at a time", [
      `controlPlane.${key}`,
      (c) => settingsLine(c.controlPlane[key]),
    ]),
  ),
  setting(
    "kubelet",
    "by up",
    "The kubelets restart one after another. If you change `maxPods` or `evictionHard`, each node is drained first",
    ["kubelet", (c) => settingsLine({ ...c.kubelet, systemReserved: undefined, kubeReserved: undefined })],
  ),
  ...RESERVATIONS.map((key) =>
    setting(`kubelet.${key}`, "by up", DRAINED, [`kubelet.${key}`, (c) => settingsLine(c.kubelet?.[key])]),
  ),
  setting("controlPlane.extraSans", "by up", `${API_SERVERS}, each with a new certificate`, [
    "controlPlane.extraSans",
    (c) => c.controlPlane.extraSans.join(", "),
  ]),
  setting("profile (API requests in flight / mutating)", "by up", API_SERVERS, [
    "controlPlane.maxRequestsInflight",
    (c) => `${c.controlPlane.maxRequestsInflight} / ${c.controlPlane.maxMutatingRequestsInflight}`,
  ]),
  setting(
    "controlPlane.fastFailover",
    "by up",
    "etcd, the controller-managers and the kubelets restart, one host after another. With stacked etcd the API servers do too",
    ["controlPlane.nodeMonitorGraceSeconds", (c) => `${c.controlPlane.nodeMonitorGraceSeconds} s`],
  ),
  setting(
    "profile (pods leave a dead node after)",
    "by up",
    `${API_SERVERS}. Only pods that start afterwards get the new delay`,
    ["controlPlane.podEvictionSeconds", (c) => `${c.controlPlane.podEvictionSeconds} s`],
  ),
  setting("profile (pods per node)", "by up", DRAINED, ["node.maxPods", (c) => String(c.node.maxPods)]),
  setting(
    "profile",
    "by up",
    "You can change between `compact`, `small` and `medium`. You can't change to `large` or away from it, because that profile gives each node a smaller range of pod addresses",
  ),
  setting(
    "etcd.quotaGiB",
    "by up",
    "The etcd members restart one at a time. A lower quota is refused if the database would fill 80 % of it",
    ["etcd.quotaGiB", (c) => String(c.etcd.quotaBytes / GIB)],
  ),
  setting("etcd.fsyncP99Ms", "on new hosts", "The disk is measured only before its member first starts"),
  setting("etcd.backup", "by up", "No etcd member restarts"),
  setting("artifacts", "by up", "A binary is replaced only if the new source has another checksum for it"),
  setting("artifacts.registryMirror", "by up", "The value applies to images that are pulled afterwards"),
  setting("proxy", "by up", CONTAINERD, ["proxy", (c) => settingsLine(c.proxy)]),
  setting("trustedCas", "by up", CONTAINERD, ["trustedCas", (c) => sumOf(c.trustedCas)]),
  setting("registries", "by up", "The value applies to images that are pulled afterwards"),
  setting("ssh", "by up", "That same `pulumi up` already logs in with the new settings"),
  setting("storage", "by up", "Drivers and classes are updated. Existing volumes stay where they are"),
  setting("storage.localPath.directory", "on new volumes", "Existing volumes stay in the old directory"),
  setting("monitoring", "by up", OBJECTS),
  setting("monitoring.volumeGiB", "on new volumes", ENLARGE),
  setting("logs", "by up", OBJECTS),
  setting("logs.volumeGiB", "on new volumes", ENLARGE),
  setting("samples", "by up", OBJECTS),
  setting("samples.mysql.engine", "on new volumes", "A server can't start with the other engine's data"),
  setting("backup", "by up", OBJECTS),
  setting("ignorePreflightErrors", "on new hosts", "kubeadm checks a host only when it joins"),
  setting("protect", "by up", "Nothing restarts"),
  setting("timeoutFactor", "by up", "Nothing restarts"),
  setting(HOST_LISTS.master, "by up", HOSTS),
  setting(HOST_LISTS.etcd, "by up", "New members copy the data before [removed ones](hosts.md) leave"),
  setting(HOST_LISTS.worker, "by up", HOSTS),
  setting(HOST_LISTS.loadbalancer, "by up", "A new one is ready before [a removed one](hosts.md) leaves"),
  setting(
    "hosts[].name, address, role",
    "never",
    "These values are written into the host's certificates and its Node when it joins. [Replace the host](hosts.md) instead",
  ),
  setting("hosts[].rack, zone", "on new hosts", "A node keeps the rack and the zone with which it joined"),
  setting("hosts[].labels, taints", "by up", "The Node is updated, and no kubelet restarts"),
  ...CA_NAMES.map((ca) =>
    setting(
      caPath(ca),
      "never",
      `To [replace the CA](rotation.md#your-own-ca), raise \`rotation.${ca}\` in the same edit`,
      [ca, (c) => c.caFingerprints[caPath(ca)]],
    ),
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
    .filter(({ key }) => !CA_NAMES.some((ca) => ca === key && generationOf(cluster, ca) > 0))
    .map(({ key, now }) => `${key}\t${now}`)
    .join("\n");
}

/** Settings of a running cluster that the config changes although `up` can't. */
export function changesSince(record: ClusterRecord, cluster: Cluster): Problem[] {
  const settings = recordedSettings(record);
  const fixed = fixedValues(cluster)
    .filter(
      ({ key, now }) => (settings[key] ?? now) !== now && !cluster.rotation?.raised.some((ca) => ca === key),
    )
    .map(({ key, path, now }) => ({
      path,
      value: now || "nothing",
      message: `was ${settings[key] || "nothing"} when the cluster was built, and up can't change that on a running cluster`,
      cure: CA_NAMES.some((ca) => ca === key)
        ? `take the change back, or raise rotation.${key} to replace the CA`
        : "take the change back, or build a new cluster beside this one",
    }));
  return [
    ...fixed,
    ...unverifiableName(record, cluster),
    ...kubeProxyChange(record, cluster),
    ...changedHosts(record, cluster),
    ...pathProblems(record, cluster),
    ...rotationProblems(record, cluster),
  ];
}
