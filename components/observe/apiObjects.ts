/** Reads the parts of the observation that are in the API. */
import { CORDONED_ANNOTATION, OWN_NAMESPACE, REMOVED_ANNOTATION } from "../spec/wellKnown";
import type { Kube } from "./kube";
import {
  conditionOf,
  isReady,
  type ApiObject,
  type Budget,
  type Controller,
  type Labels,
  type NodeObject,
  type PodObject,
  type Taint,
  type Volume,
} from "./objects";
import type { Node, Notes, Pod, Storage, Workloads } from "./observation";

/** The taint that tells Kubernetes that a host is off. Kubernetes reads only the key; the value tells it from an operator's. */
export const OUT_OF_SERVICE: Taint = {
  key: "node.kubernetes.io/out-of-service",
  value: "lost",
  effect: "NoExecute",
};

/** Path of the package's namespace. */
export const OWN_PATH = `/api/v1/namespaces/${OWN_NAMESPACE}`;

/** Path of the Leases in it. */
export const LEASES = `/apis/coordination.k8s.io/v1/namespaces/${OWN_NAMESPACE}/leases`;

/** The label of the Lease that records a node's removal. */
export const REMOVED_LABEL = "ha-kubernetes.io/removed";

/** Name of the ConfigMap with the nodes that `up` has added. While it exists, no node and no member of etcd lets itself be wiped. */
export const NOTED_NODES = "hosts";

/** All nodes. */
export async function readNodes(kube: Kube): Promise<Node[]> {
  return (await kube.list<NodeObject>("/api/v1/nodes")).map(nodeOf);
}

/** One node; undefined if there is none of this name. */
export async function readNode(kube: Kube, name: string): Promise<Node | undefined> {
  const object = await kube.get<NodeObject>(`/api/v1/nodes/${name}`);
  return object && nodeOf(object);
}

/** Whether a taint is {@link OUT_OF_SERVICE}. */
export function isOutOfService({ key, value }: Taint): boolean {
  return key === OUT_OF_SERVICE.key && value === OUT_OF_SERVICE.value;
}

/** What the planner reads of a node. */
export function nodeOf(object: NodeObject): Node {
  const { metadata, spec, status } = object;
  const ready = conditionOf(object, "Ready");
  return {
    name: metadata.name,
    address: status?.addresses?.find(({ type }) => type === "InternalIP")?.address,
    state: ready === "True" ? "ready" : ready === "Unknown" ? "silent" : "not ready",
    diskFull: conditionOf(object, "DiskPressure") === "True",
    kubelet: status?.nodeInfo?.kubeletVersion.replace(/^v/, "") ?? "",
    controlPlane: metadata.labels?.["node-role.kubernetes.io/control-plane"] !== undefined,
    cordoned: metadata.annotations?.[CORDONED_ANNOTATION] === "true",
    outOfService: spec?.taints?.some(isOutOfService) === true,
  };
}

/** What the package has noted in the cluster. */
export async function readNotes(kube: Kube): Promise<Notes> {
  const data = async (path: string): Promise<Labels | undefined> =>
    (await kube.get<{ data?: Labels }>(path))?.data;
  const system = "/api/v1/namespaces/kube-system/configmaps";
  const [noted, namespace, leases, kubeadm, own] = await Promise.all([
    data(`${OWN_PATH}/configmaps/${NOTED_NODES}`),
    kube.get<ApiObject>(OWN_PATH),
    kube.list<{ spec: { holderIdentity: string } }>(LEASES, { labelSelector: REMOVED_LABEL }),
    data(`${system}/kubeadm-config`),
    data(`${system}/ha-kubernetes`),
  ]);
  const annotated = Object.keys(namespace?.metadata.annotations ?? {})
    .filter((key) => key.startsWith(REMOVED_ANNOTATION))
    .map((key) => key.slice(REMOVED_ANNOTATION.length));
  return {
    nodes: noted && (noted["nodes"] ?? "").split(" ").filter(Boolean),
    barred: [...new Set([...leases.map(({ spec }) => spec.holderIdentity), ...annotated])],
    published: /^kubernetesVersion: v(.*)$/m.exec(kubeadm?.["ClusterConfiguration"] ?? "")?.[1],
    addOnsBehind: own?.["upgrading"] !== undefined,
  };
}

/** The field selector for pods that have not ended, on one node or on any. */
export function podsOn(node?: string): { fieldSelector: string } {
  const where = node === undefined ? "spec.nodeName!=" : `spec.nodeName=${node}`;
  return { fieldSelector: `${where},status.phase!=Succeeded,status.phase!=Failed` };
}

/** Pods and disruption budgets. @param node only the pods of this one */
export async function readWorkloads(kube: Kube, node?: string): Promise<Workloads> {
  return { pods: await readPods(kube, { node }), budgets: await readBudgets(kube) };
}

/** The pods that have a node and have not ended; by default of all namespaces and nodes. */
export async function readPods(
  kube: Kube,
  { namespace, node }: { namespace?: string; node?: string } = {},
): Promise<Pod[]> {
  const path = namespace === undefined ? "/api/v1/pods" : `/api/v1/namespaces/${namespace}/pods`;
  const pods: Pod[] = [];
  for await (const page of kube.pages<PodObject>(path, podsOn(node))) pods.push(...page.map(podOf));
  return pods;
}

/** All disruption budgets. */
export function readBudgets(kube: Kube): Promise<Budget[]> {
  return kube.list<Budget>("/apis/policy/v1/poddisruptionbudgets");
}

/** What the planner reads of a pod. */
export function podOf(object: PodObject): Pod {
  const { name, namespace = "", labels, ownerReferences = [], deletionTimestamp } = object.metadata;
  return {
    namespace,
    name,
    node: object.spec.nodeName ?? "",
    labels,
    owner: ownerReferences.find(({ controller }) => controller === true),
    ready: isReady(object),
    ending: deletionTimestamp !== undefined,
  };
}

/** Volumes, claims and StatefulSets. */
export async function readStorage(kube: Kube): Promise<Storage> {
  const [volumes, claims, statefulSets] = await Promise.all([
    kube.list<Volume>("/api/v1/persistentvolumes"),
    kube.list<ApiObject>("/api/v1/persistentvolumeclaims"),
    kube.list<Controller>("/apis/apps/v1/statefulsets"),
  ]);
  return { volumes, claims, statefulSets };
}
