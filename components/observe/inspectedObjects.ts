/** Objects of Kubernetes, with the further fields that the checks read. */
import type { Condition, Labels, Metadata, NodeObject } from "./objects";

/** Any object. */
export interface Dated {
  readonly metadata: Metadata & { readonly creationTimestamp?: string; readonly generation?: number };
}

/** A Node. */
export type FullNode = NodeObject & { readonly status?: { readonly allocatable?: Labels } };

/** A node's entry in the metrics API. */
export type Usage = Dated & { readonly usage: Labels };

type Reason = Pick<Condition, "reason" | "message">;

/** The status of a container. */
export interface Container {
  readonly name: string;
  readonly image: string;
  readonly ready?: boolean;
  readonly state?: { readonly waiting?: Reason; readonly terminated?: Reason; readonly running?: object };
}

/** The spec of a pod, or of a template for pods. */
export interface Placement {
  readonly nodeName?: string;
  readonly containers?: readonly { readonly image: string }[];
  readonly affinity?: {
    readonly podAntiAffinity?: { readonly requiredDuringSchedulingIgnoredDuringExecution?: object[] };
  };
}

/** A Pod. */
export interface FullPod extends Dated {
  readonly spec: Placement;
  readonly status: {
    readonly phase?: string;
    readonly podIP?: string;
    readonly conditions?: readonly Condition[];
    readonly initContainerStatuses?: readonly Container[];
    readonly containerStatuses?: readonly Container[];
  };
}

/** A DaemonSet, Deployment or StatefulSet. */
export interface PodSet extends Dated {
  /** In lower case, as kubectl takes it. */
  readonly kind: string;
  readonly spec: {
    readonly replicas?: number;
    readonly updateStrategy?: { readonly type?: string };
    readonly template?: { readonly spec?: Placement };
  };
  readonly status: Readonly<Partial<Record<string, number>>>;
}

/** A Lease. */
export interface Lease extends Dated {
  readonly spec: { holderIdentity?: string; renewTime?: string; leaseDurationSeconds?: number };
}

/** A volume, or a claim. */
export type Phased = Dated & { readonly status?: { readonly phase?: string } };

/** A PodDisruptionBudget. */
export type FullBudget = Dated & { readonly status?: Readonly<Partial<Record<string, number>>> };

/** An Event. */
export interface Event extends Dated, Reason {
  readonly type?: string;
  readonly involvedObject: Metadata;
  readonly lastTimestamp?: string | null;
  readonly eventTime?: string | null;
  readonly count?: number;
  readonly series?: { readonly count: number };
}

/** All containers of a pod, the init containers first. */
export function containersOf({ status }: FullPod): Container[] {
  return [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
}

/** When an event last happened, in milliseconds since 1970. */
export function timeOf({ lastTimestamp, eventTime, metadata }: Event): number {
  return Date.parse(lastTimestamp ?? eventTime ?? metadata.creationTimestamp ?? "");
}

/** Seconds since an object was created. */
export function ageOf({ metadata }: Dated, now: number): number {
  return (now - Date.parse(metadata.creationTimestamp ?? "")) / 1000;
}

/** What a node says about its readiness. */
export function readinessOf({ status }: NodeObject): string {
  return status?.conditions?.find(({ type }) => type === "Ready")?.message ?? "";
}
