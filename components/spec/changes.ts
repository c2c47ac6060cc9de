import { changedHosts, HOST_LISTS } from "./hosts/changedHosts";
import { caPath, CA_NAMES } from "./ownCas";
import type { Problem } from "./problems";
import { GIB } from "./profiles";
import type { ClusterRecord, SettingKey } from "./record/record";
import type { Problems } from "./rules";
import { settingsLine } from "./textMap";
import type { ClusterSpec } from "./types";

/** A cluster before its warnings are known. */
type Cluster = Omit<ClusterSpec, "warnings">;

/** Where another value of a setting takes effect; "by up": on the living cluster, with the next `pulumi up`. */
type Effect = "never" | "on new clusters" | "on new hosts" | "on new volumes" | "by up";

/** How a new value of a setting reaches an existing cluster. */
interface Setting {
  /** Label for people: a key in the config, or a part of it: "hosts (masters)"; "profile (...)" is a value that the profile sets. */
  readonly path: string;
  readonly effect: Effect;
  /** Why that is so, or what `up` does. */
  readonly reason: string;
  /**
   * The value that is recorded, and compared with the next config: another one is refused ("never") or warned of ("on new clusters").
   * Undefined if it is not known.
   */
  readonly recorded?: readonly [key: SettingKey, value: (cluster: Cluster) => string | undefined];
}

const KUBEADM = "kubeadm wrote it when the control plane was built";
const OBJECTS = "`up` changes the objects in the cluster";

const FLAGS = ["apiServerArgs", "controllerManagerArgs", "schedulerArgs"] as const;
const RESERVATIONS = ["systemReserved", "kubeReserved"] as const;

/** Settings that earlier releases did not have, so that their clusters were built without them. */
const LATER_KEYS: readonly SettingKey[] = [
  ...FLAGS.map((key) => `controlPlane.${key}` as const),
  ...RESERVATIONS.map((key) => `kubelet.${key}` as const),
  "kubelet",
];

/** Every setting of the config. The functions below and docs/operations/changes.md read this table. The page has one row for `profile`. */
export const SETTINGS: readonly Setting[] = [
  setting("name", "never", "resources are named after it: `up` would build another cluster", [
    "name",
    (c) => c.name,
  ]),
  setting("topology", "never", "etcd's data would have to move to other hosts", [
    "topology",
    (c) => c.topology,
  ]),
  setting("architecture", "never", "the hosts keep their CPUs", ["architecture", (c) => c.architecture]),
  setting("kubernetesVersion", "never", "`up` can't upgrade a cluster yet", [
    "kubernetesVersion",
    (c) => c.versions.kubernetes,
  ]),
  setting("endpoint.address", "never", "it is in every node's kubeconfig", [
    "endpoint.address",
    (c) => c.endpoint.address,
  ]),
  setting("endpoint.dnsName", "never", "it is in the API servers' certificates", [
    "endpoint.dnsName",
    (c) => c.endpoint.dnsName,
  ]),
  setting("endpoint.port", "never", "it is in every node's kubeconfig", [
    "endpoint.port",
    (c) => String(c.endpoint.port),
  ]),
  setting("loadBalancer.mode", "never", "the API would have to move at once", [
    "loadBalancer.mode",
    (c) => c.loadBalancer.mode,
  ]),
  setting("loadBalancer", "by up", "the load balancers take it one after the other"),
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
  setting("network.proxyMode", "never", KUBEADM, ["network.proxyMode", (c) => c.network.proxyMode]),
  setting(
    "profile (pod network of each node)",
    "never",
    "the nodes have their parts of the pod network, all of one size",
    ["network.nodeCidrMaskSize", (c) => `/${c.network.nodeCidrMaskSize}`],
  ),
  setting("network.encapsulation", "by up", "the CNI's pods are replaced, on a part of the nodes at a time"),
  setting("network.mtu", "by up", "for pods that start from then on"),
  setting("network.bgp", "by up", "another `asn` splits the pod network until all nodes have it"),
  setting("controlPlane.oidc", "by up", "the API servers restart one after the other"),
  ...FLAGS.map((key) =>
    setting(`controlPlane.${key}`, "on new clusters", KUBEADM, [
      `controlPlane.${key}`,
      (c) => settingsLine(c.controlPlane[key]),
    ]),
  ),
  setting("kubelet", "on new clusters", KUBEADM, [
    "kubelet",
    (c) => settingsLine({ ...c.kubelet, systemReserved: undefined, kubeReserved: undefined }),
  ]),
  ...RESERVATIONS.map((key) =>
    setting(`kubelet.${key}`, "on new clusters", KUBEADM, [
      `kubelet.${key}`,
      (c) => settingsLine(c.kubelet?.[key]),
    ]),
  ),
  setting("controlPlane.extraSans", "on new clusters", KUBEADM, [
    "controlPlane.extraSans",
    (c) => c.controlPlane.extraSans.join(", "),
  ]),
  setting("profile (API requests in flight / mutating)", "on new clusters", KUBEADM, [
    "controlPlane.maxRequestsInflight",
    (c) => `${c.controlPlane.maxRequestsInflight} / ${c.controlPlane.maxMutatingRequestsInflight}`,
  ]),
  setting("profile (node NotReady after)", "on new clusters", KUBEADM, [
    "controlPlane.nodeMonitorGraceSeconds",
    (c) => `${c.controlPlane.nodeMonitorGraceSeconds} s`,
  ]),
  setting("profile (pods leave a dead node after)", "on new clusters", KUBEADM, [
    "controlPlane.podEvictionSeconds",
    (c) => `${c.controlPlane.podEvictionSeconds} s`,
  ]),
  setting("profile (pods per node)", "on new clusters", KUBEADM, [
    "node.maxPods",
    (c) => String(c.node.maxPods),
  ]),
  setting(
    "profile",
    "by up",
    "between compact, small and medium, while the control plane keeps its old values; to or from large: never",
  ),
  setting("etcd.quotaGiB", "on new clusters", `${KUBEADM}, if etcd is stacked`, [
    "etcd.quotaGiB",
    (c) => (c.topology === "stacked" ? String(c.etcd.quotaBytes / GIB) : undefined),
  ]),
  setting("etcd.quotaGiB (external etcd)", "by up", "the members restart one after the other"),
  setting("etcd.fsyncP99Ms", "on new hosts", "the disk is measured before a member first starts"),
  setting("etcd.backup", "by up", "no member restarts for it"),
  setting("artifacts", "by up", "binaries with another checksum are replaced, the others stay"),
  setting("artifacts.registryMirror", "by up", "for images that are pulled from then on"),
  setting("proxy", "by up", "containerd restarts on a part of the nodes at a time; pods keep running"),
  setting("trustedCas", "by up", "containerd restarts in the same way"),
  setting("registries", "by up", "for images that are pulled from then on"),
  setting("ssh", "by up", "`up` itself reaches the hosts by it"),
  setting("storage", "by up", `${OBJECTS}; volumes stay where they are`),
  setting("storage.localPath.folder", "on new volumes", "volumes stay where they are"),
  setting("monitoring", "by up", OBJECTS),
  setting("monitoring.volumeGiB", "on new volumes", "[enlarge the others](monitoring.md) first"),
  setting("logs", "by up", OBJECTS),
  setting("logs.volumeGiB", "on new volumes", "[enlarge the others](monitoring.md) first"),
  setting("samples", "by up", OBJECTS),
  setting("samples.mysql.engine", "on new volumes", "a server does not start with another engine's data"),
  setting("backup", "by up", OBJECTS),
  setting("ignorePreflightErrors", "on new hosts", "kubeadm checks a host when it joins"),
  setting(HOST_LISTS.master, "by up", "new ones join, then others [leave](hosts.md)"),
  setting(HOST_LISTS.etcd, "by up", "new ones copy the data, then others [leave](hosts.md)"),
  setting(HOST_LISTS.worker, "by up", "new ones join, then others [leave](hosts.md)"),
  setting(HOST_LISTS.loadbalancer, "by up", "a new one is ready before another one [leaves](hosts.md)"),
  setting("hosts[].name, address, role", "never", "[replace the host](hosts.md), or restore its name"),
  setting("hosts[].rack, zone", "on new hosts", "a node keeps those that it joined with"),
  setting("hosts[].labels, taints", "by up", "no kubelet restarts for them"),
  ...CA_NAMES.map((ca) =>
    setting(caPath(ca), "never", "`up` can't rotate a CA yet", [ca, (c) => c.caFingerprints[caPath(ca)]]),
  ),
];

function setting(path: string, effect: Effect, reason: string, recorded?: Setting["recorded"]): Setting {
  return { path, effect, reason, recorded };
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

/** The settings of a cluster, for its record. */
export function settingsOf(cluster: Cluster): ClusterRecord["settings"] {
  return Object.fromEntries(valuesOf(cluster).map(({ key, now }) => [key, now]));
}

/** The settings that a running cluster was built with, as far as they are known. */
export function recordedSettings({ settings }: ClusterRecord): ClusterRecord["settings"] {
  if (settings.name === undefined) return settings;
  return { ...Object.fromEntries(LATER_KEYS.map((key) => [key, ""])), ...settings };
}

/** Settings that a node notes when it is built, "KEY<tab>VALUE" a line; it refuses other values. */
export function noteOfNode(cluster: Cluster): string {
  return valuesOf(cluster, "never")
    .map(({ key, now }) => `${key}\t${now}`)
    .join("\n");
}

/** Settings of a running cluster that the config changes although `up` can't. */
export function changesSince(record: ClusterRecord, cluster: Cluster): Problems {
  const settings = recordedSettings(record);
  const changed = (effect: Effect, message: string, cure: string): Problem[] =>
    valuesOf(cluster, effect)
      .filter(({ key, now }) => (settings[key] ?? now) !== now)
      .map(({ key, path, now }) => ({
        path,
        value: now || "nothing",
        message: `was ${settings[key] || "nothing"} when the cluster was built, and ${message}`,
        cure: `take the change back, or ${cure}`,
      }));
  return {
    errors: [
      ...changed("never", "up can't change that on a running cluster", "build a new cluster beside this one"),
      ...changedHosts(record, cluster),
    ],
    warnings: changed(
      "on new clusters",
      "the control plane and its nodes keep that",
      "leave it for clusters to come",
    ),
  };
}
