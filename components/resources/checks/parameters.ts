import { fingerprint } from "../../objects/fingerprint";
import { etcdRole } from "../../spec/hosts/etcdHosts";
import { hasLabels, keepsPodsOff } from "../../spec/hosts/taints";
import { addOnNamespaces } from "../../spec/services";
import type { ClusterSpec, Cni, HostSpec, Role, Topology } from "../../spec/types";
import { allHosts, workerNodes } from "../../spec/hosts/roles";

/** Namespaces with the pods of the network; Calico's operator creates the last one. */
const NETWORK_NAMESPACES: Record<Cni, readonly string[]> = {
  "kube-router": ["kube-system"],
  calico: ["kube-system", "tigera-operator", "calico-system"],
  none: ["kube-system"],
};

/** Namespace and name of the DaemonSet of the pod network. Its pods have the same name as label k8s-app. That of the operator's own is not known. */
const NETWORK_SETS: Record<Cni, string> = {
  "kube-router": "kube-system/kube-router",
  calico: "calico-system/calico-node",
  none: "",
};

/** Labels k8s-app of the pods without which a node has no pod network, each before those that need it. */
const NETWORK_APPS: Record<Cni, readonly string[]> = {
  "kube-router": ["kube-router"],
  calico: ["tigera-operator", "calico-typha", "calico-node"],
  none: [],
};

/** Parameters of awaitNetwork.ts that describe this cluster. Services run on workers, so they don't wait for the masters' network. */
export function networkParameters({
  hosts,
  network,
  endpoint,
  versions,
}: ClusterSpec): Record<string, string> {
  const workers = workerNodes({ hosts });
  return {
    nodes: (workers.length > 0 ? workers : hosts.masters).map(({ name }) => name).join(","),
    network: NETWORK_SETS[network.cni],
    version: { "kube-router": versions.kubeRouter, calico: versions.calico, none: "" }[network.cni],
    apps: NETWORK_APPS[network.cni].join(","),
    endpoint: `${endpoint.address}:${endpoint.port}`,
  };
}

/** Parameters of the checks that describe this cluster; expected.ts reads them. */
export function checkParameters(cluster: ClusterSpec): Record<string, string> {
  const { nodes, masters, etcd } = hostParameters(cluster.topology, allHosts(cluster));
  return {
    nodes,
    version: cluster.versions.kubernetes,
    endpoint: `${cluster.endpoint.address}:${cluster.endpoint.port}`,
    masters,
    etcd,
    domain: cluster.network.dnsDomain,
    namespaces: namespaces(cluster).join(","),
    network: NETWORK_SETS[cluster.network.cni],
    metrics: cluster.monitoring.metricsServer ? "yes" : "no",
    ...(cluster.artifacts.kind !== "bundle" && { registries: "yes" }),
    ...(cluster.network.cni === "none" && { policies: "optional" }),
    ...(cluster.timeoutFactor !== undefined && { factor: String(cluster.timeoutFactor) }),
    ...labelParameters(cluster),
  };
}

/** Those of the parameters that list hosts. @param hosts each in its main role */
export function hostParameters(
  topology: Topology,
  hosts: readonly HostSpec[],
): Record<"nodes" | "masters" | "etcd", string> {
  const list = (field: "name" | "address", ...roles: Role[]): string =>
    roles.flatMap((role) => hosts.filter((host) => host.role === role).map((host) => host[field])).join(",");
  return {
    nodes: list("name", "master", "worker"),
    masters: list("address", "master"),
    etcd: list("address", etcdRole(topology)),
  };
}

/** None for a cluster without labels and taints. */
function labelParameters({ hosts: { masters, workers } }: ClusterSpec): Record<string, string> {
  const labelled = [...masters, ...workers].filter(hasLabels);
  if (labelled.length === 0) return {};
  return {
    labels: fingerprint(labelled.map(({ name, labels, taints }) => [name, labels, taints])),
    tainted: labelled
      .filter(keepsPodsOff)
      .map(({ name }) => name)
      .join(","),
  };
}

function namespaces(cluster: ClusterSpec): string[] {
  // Not the MySQL sample: an operator promotes it while one of its hosts is down, and the checks would fail that `up`.
  const addOns = addOnNamespaces(cluster).filter((name) => name !== "mysql");
  return [...NETWORK_NAMESPACES[cluster.network.cni], ...addOns];
}
