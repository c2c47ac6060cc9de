/**
 * The record of formats 1 and 2: a map of texts. It is read to carry their clusters on, and still written for programs that read keys of
 * the output `builtWith`. Nothing here may change.
 */
import type { Role } from "../types";
import { SETTING_KEYS, type ClusterRecord, type RecordedHost, type SettingKey } from "./record";

type Flat = Readonly<Record<string, string>>;

/** Keys of the settings that had another one than today. */
export const FLAT_KEYS: Readonly<Partial<Record<SettingKey, string>>> = {
  "network.nodeCidrMaskSize": "profile (pod network of each node)",
  "controlPlane.maxRequestsInflight": "profile (API requests in flight / mutating)",
  "controlPlane.nodeMonitorGraceSeconds": "profile (node NotReady after)",
  "controlPlane.podEvictionSeconds": "profile (pods leave a dead node after)",
  "node.maxPods": "profile (pods per node)",
  clusterCa: "ha-kubernetes:clusterCaCert (with clusterCaKey)",
  frontProxyCa: "ha-kubernetes:frontProxyCaCert (with frontProxyCaKey)",
  etcdCa: "ha-kubernetes:etcdCaCert (with etcdCaKey)",
};

/** Keys of the lists of hosts, "NAME ADDRESS, ...". Format 1 has no workers and load balancers. */
const LISTS: readonly (readonly [Role, string])[] = [
  ["etcd", "hosts (etcd)"],
  ["master", "hosts (masters)"],
  ["worker", "hosts (workers)"],
  ["loadbalancer", "hosts (load balancers)"],
];

/** The versions that both formats installed, and did not record. */
const VERSIONS: ClusterRecord["versions"] = {
  etcd: "3.6.14",
  containerd: "2.3.4",
  runc: "1.4.3",
  cniPlugins: "1.9.1",
  calico: "3.31.7",
  kubeRouter: "2.1.0",
};

/** The value of key `origins`, in JSON, which format 1 lacks. `machine` is "ADDRESS HOSTKEY". */
type FlatOrigins = Partial<Record<string, NonNullable<RecordedHost["origin"]> & { machine: string }>>;

/** Converts a record of format 1 or 2. */
export function fromFlat(flat: Flat): ClusterRecord {
  const origins = flat["origins"] === undefined ? undefined : (JSON.parse(flat["origins"]) as FlatOrigins);
  return {
    ...(flat["name"] !== undefined && { format: origins ? 2 : 1, versions: VERSIONS }),
    settings: Object.fromEntries(SETTING_KEYS.flatMap((key) => entry(key, flat[FLAT_KEYS[key] ?? key]))),
    hosts: LISTS.flatMap(([role, key]) => hostsOf(role, flat[key] ?? "", origins)),
    adopted: flat["adoptedKeys"] !== undefined,
  };
}

function hostsOf(role: Role, list: string, origins: FlatOrigins | undefined): RecordedHost[] {
  const peers = list
    .split(", ")
    .filter(Boolean)
    .map((text) => {
      const [name = "", address = ""] = text.split(" ");
      return { name, address };
    });
  return peers.map((host, turn) => {
    // Format 1 could not change these hosts, so all of them began the cluster.
    if (!origins && (role === "etcd" || role === "master"))
      return { ...host, role, origin: { joined: false, turn, peers } };
    const recorded = origins?.[host.name];
    if (!recorded) return { ...host, role };
    const { machine, ...origin } = recorded;
    return { ...host, role, hostKey: machine.slice(machine.indexOf(" ") + 1), origin };
  });
}

/** Writes a record as format 2 did. */
export function toFlat({ settings, hosts, adopted }: ClusterRecord): Flat {
  const list = (role: Role): string => {
    const all = hosts.filter((host) => host.role === role).map(({ name, address }) => `${name} ${address}`);
    return (role === "loadbalancer" ? all : all.sort()).join(", ");
  };
  const origins = hosts.flatMap(({ name, address, hostKey, origin }) =>
    entry(name, origin && { machine: `${address} ${hostKey}`, ...origin }),
  );
  return Object.fromEntries([
    ...SETTING_KEYS.flatMap((key) => entry(FLAT_KEYS[key] ?? key, settings[key])),
    ...LISTS.flatMap(([role, key]) => entry(key, list(role))),
    ...entry("origins", JSON.stringify(Object.fromEntries(origins))),
    ...entry("adoptedKeys", adopted ? "yes" : undefined),
  ]);
}

function entry<T>(key: string, value: T | undefined): [string, T][] {
  return value === undefined ? [] : [[key, value]];
}
