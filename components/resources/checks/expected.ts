import type { Scope } from "../../observe/inspection";

/** Parameters by name: those of parameters.ts, which the stack's output `access` has too, or of a command line. */
export type Parameters = Readonly<Partial<Record<string, string>>>;

/** What a cluster should be, and how long the checks wait for that. */
export type Expected = ReturnType<typeof expectedOf>;

/** Reads the parameters of the checks. */
export function expectedOf(given: Parameters) {
  const list = (name: string, otherwise = ""): string[] =>
    (given[name] ?? otherwise).split(",").filter(Boolean);
  const factor = Number(given["factor"] ?? 1);
  const seconds = (name: string, otherwise: number): number => Number(given[name] ?? otherwise) * factor;
  const [networkNamespace = "", network = ""] = (given["network"] ?? "").split("/");
  const scope: Scope = {
    endpoint: (given["endpoint"] ?? "").replace("https://", ""),
    masters: list("masters"),
    etcd: list("etcd"),
    etcdFiles: {
      cacert: given["etcd_ca"] ?? "/etc/kubernetes/pki/etcd/ca.crt",
      cert: given["etcd_cert"] ?? "/etc/kubernetes/pki/apiserver-etcd-client.crt",
      key: given["etcd_key"] ?? "/etc/kubernetes/pki/apiserver-etcd-client.key",
    },
    namespaces: list("namespaces", "kube-system"),
    domain: given["domain"] ?? "cluster.local",
    factor,
    wants: {
      certificates: given["certificates"] !== "no",
      labels: given["labels"] !== undefined,
      metrics: given["metrics"] === "yes",
      workloads: given["workloads"] === "yes",
    },
  };
  return {
    ...scope,
    /** None: those that the cluster has. */
    nodes: list("nodes"),
    /** Nodes whose taints keep the add-ons' pods off. */
    tainted: list("tainted"),
    version: given["version"],
    /** Name of the pod network's DaemonSet; empty for the operator's own network. */
    network,
    networkNamespace,
    policiesOptional: given["policies"] === "optional",
    /** Of which a volume is made; empty for none. */
    storageClass: given["class"] ?? "",
    retains: given["retains"] === "yes",
    /** Whether images come from registries, whose faults may pass. */
    registries: given["registries"] === "yes",
    /** Whether the checks look only once, and create no pods. */
    fast: given["fast"] === "yes",
    /** Seconds for which failing checks are repeated; then the same for an image that can't be pulled, and for pods that don't reach each other. */
    deadline: seconds("deadline", 60),
    pull: seconds("pull", 45),
    cut: seconds("cut", 180),
  };
}
