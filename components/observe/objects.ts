/** Objects of Kubernetes, with the fields that the package reads. */

/** Labels, or annotations. */
export type Labels = Readonly<Partial<Record<string, string>>>;

/** One condition of a selector. */
export interface Requirement {
  readonly key: string;
  readonly operator: string;
  readonly values?: readonly string[];
}

/** A label selector, or a term of a node selector. */
export interface Selector {
  readonly matchLabels?: Labels | undefined;
  readonly matchExpressions?: readonly Requirement[];
  readonly matchFields?: readonly Requirement[];
}

/** The metadata of any object. */
export interface Metadata {
  readonly name: string;
  readonly namespace?: string;
  readonly uid?: string;
  readonly generateName?: string;
  readonly labels?: Labels;
  readonly annotations?: Labels;
  readonly generation?: number;
  readonly creationTimestamp?: string;
  readonly deletionTimestamp?: string;
  readonly deletionGracePeriodSeconds?: number;
  readonly finalizers?: readonly string[];
  readonly resourceVersion?: string;
  readonly ownerReferences?: readonly {
    readonly kind: string;
    readonly name: string;
    readonly controller?: boolean;
  }[];
}

/** Any object. */
export interface ApiObject {
  readonly metadata: Metadata;
}

/** Why something is as it is, in Kubernetes' own words. */
export interface Reason {
  readonly reason?: string;
  readonly message?: string;
}

/** A condition in an object's status. */
export interface Condition extends Reason {
  readonly type: string;
  readonly status: string;
}

/** A taint of a node. */
export interface Taint {
  readonly key: string;
  readonly value?: string;
  readonly effect: string;
}

/** A Node. */
export interface NodeObject extends ApiObject {
  readonly spec?: { readonly unschedulable?: boolean; readonly taints?: readonly Taint[] };
  readonly status?: {
    readonly conditions?: readonly Condition[];
    readonly addresses?: readonly { readonly type: string; readonly address: string }[];
    readonly allocatable?: Labels;
    readonly nodeInfo?: { readonly kubeletVersion: string; readonly containerRuntimeVersion: string };
  };
}

/** The spec of a pod, or of a template for pods. */
export interface PodSpec {
  readonly nodeName?: string | undefined;
  readonly priorityClassName?: string;
  readonly automountServiceAccountToken?: boolean;
  readonly nodeSelector?: Labels;
  readonly tolerations?: readonly (Partial<Taint> & { readonly operator?: string })[];
  readonly volumes?: readonly {
    readonly name: string;
    readonly persistentVolumeClaim?: { readonly claimName: string };
    readonly ephemeral?: object;
  }[];
  readonly containers?: readonly { readonly image: string }[];
  readonly initContainers?: readonly { readonly image: string }[];
  readonly affinity?: {
    readonly nodeAffinity?: {
      readonly requiredDuringSchedulingIgnoredDuringExecution?: {
        readonly nodeSelectorTerms: readonly Selector[];
      };
    };
    readonly podAntiAffinity?: { readonly requiredDuringSchedulingIgnoredDuringExecution?: object[] };
  };
}

/** The status of a container. */
export interface Container {
  readonly name: string;
  readonly image: string;
  readonly ready?: boolean;
  readonly state?: { readonly waiting?: Reason; readonly terminated?: Reason; readonly running?: object };
}

/** A Pod. */
export interface PodObject extends ApiObject {
  readonly spec: PodSpec;
  readonly status?: {
    readonly phase?: string;
    readonly podIP?: string;
    readonly conditions?: readonly Condition[];
    readonly initContainerStatuses?: readonly Container[];
    readonly containerStatuses?: readonly Container[];
  };
}

/** A Deployment, ReplicaSet, StatefulSet or DaemonSet. */
export interface Controller extends ApiObject {
  readonly spec: {
    readonly replicas?: number;
    readonly selector?: Selector;
    readonly template: { readonly metadata?: Partial<Metadata>; readonly spec?: PodSpec };
    readonly updateStrategy?: { readonly type?: string };
    readonly volumeClaimTemplates?: readonly ApiObject[];
  };
  readonly status?: {
    readonly conditions?: readonly Condition[];
    readonly observedGeneration?: number;
    readonly replicas?: number;
    readonly updatedReplicas?: number;
    readonly readyReplicas?: number;
    readonly availableReplicas?: number;
    // A DaemonSet has these instead.
    readonly desiredNumberScheduled?: number;
    readonly updatedNumberScheduled?: number;
    readonly numberReady?: number;
    readonly numberAvailable?: number;
  };
}

/** A PodDisruptionBudget. */
export interface Budget extends ApiObject {
  readonly spec: { readonly selector?: Selector };
  readonly status?: {
    readonly disruptionsAllowed?: number;
    readonly expectedPods?: number;
    readonly currentHealthy?: number;
    readonly desiredHealthy?: number;
  };
}

/** A Lease. */
export interface Lease extends ApiObject {
  readonly spec: {
    readonly holderIdentity?: string;
    readonly renewTime?: string;
    readonly leaseDurationSeconds?: number;
  };
}

/** A PersistentVolume. */
export interface Volume extends ApiObject {
  readonly spec: {
    readonly claimRef?: { readonly namespace: string; readonly name: string };
    readonly persistentVolumeReclaimPolicy?: string;
    readonly nodeAffinity?: { readonly required?: { readonly nodeSelectorTerms: readonly Selector[] } };
  };
  readonly status?: { readonly phase?: string };
}

/** A Service. */
export interface ServiceObject extends ApiObject {
  readonly spec: { readonly type?: string; readonly selector?: Labels };
}

/** An entry of an admission webhook's configuration. */
export interface Webhook {
  readonly name: string;
  readonly failurePolicy?: string;
  readonly clientConfig: { readonly service?: { readonly namespace: string; readonly name: string } };
  readonly objectSelector?: Selector;
  readonly namespaceSelector?: Selector;
  readonly rules?: readonly {
    readonly operations: readonly string[];
    readonly apiGroups: readonly string[];
    readonly resources: readonly string[];
    readonly scope?: string;
  }[];
}

/** NAMESPACE/NAME */
export function idOf({ namespace = "", name }: Pick<Metadata, "namespace" | "name">): string {
  return `${namespace}/${name}`;
}

/** The status of a condition: "True", "False" or "Unknown"; undefined if the object lacks it. */
export function conditionOf(
  object: { readonly status?: { readonly conditions?: readonly Condition[] } },
  type: string,
): string | undefined {
  return object.status?.conditions?.find((condition) => condition.type === type)?.status;
}

/** Whether a pod or a node is Ready. */
export function isReady(object: PodObject | NodeObject): boolean {
  return conditionOf(object, "Ready") === "True";
}

/** Whether a pod was deleted or evicted. */
export function isEnding({ metadata }: PodObject): boolean {
  return metadata.deletionTimestamp !== undefined;
}

/** Whether a pod's containers have stopped for good. */
export function hasEnded({ status }: PodObject): boolean {
  return status?.phase === "Succeeded" || status?.phase === "Failed";
}

/** The names of the nodes that are not Ready. */
export function unreadyNodes(nodes: readonly NodeObject[]): string[] {
  return nodes.filter((node) => !isReady(node)).map(({ metadata }) => metadata.name);
}

/** Whether labels fit a selector. The operators Gt and Lt of node selectors count as NotIn. */
export function selects(
  { matchLabels = {}, matchExpressions = [] }: Selector = {},
  labels: Labels = {},
): boolean {
  const holds = ({ key, operator, values = [] }: Requirement): boolean => {
    const value = labels[key];
    if (operator === "Exists" || operator === "DoesNotExist")
      return (value !== undefined) === (operator === "Exists");
    return (value !== undefined && values.includes(value)) === (operator === "In");
  };
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every(holds)
  );
}

/** Whether a pod may run on a node with this taint. */
export function tolerates({ tolerations = [] }: PodSpec = {}, taint: Taint): boolean {
  return tolerations.some(
    ({ key = taint.key, effect = taint.effect, operator, value = "" }) =>
      key === taint.key &&
      effect === taint.effect &&
      (operator === "Exists" || value === (taint.value ?? "")),
  );
}
