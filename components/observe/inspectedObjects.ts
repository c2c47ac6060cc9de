/** The objects of Kubernetes that only the checks read, and what they ask of all objects. */
import type {
  ApiObject,
  Container,
  Controller,
  Labels,
  Metadata,
  NodeObject,
  PodObject,
  Reason,
} from "./objects";

/** A node's entry in the metrics API. */
export type Usage = ApiObject & { readonly usage: Labels };

/** A DaemonSet, Deployment or StatefulSet. */
export interface PodSet extends Controller {
  /** In lower case, as kubectl takes it. */
  readonly kind: string;
}

/** A volume, or a claim. */
export type Phased = ApiObject & { readonly status?: { readonly phase?: string } };

/** An Event. */
export interface Event extends ApiObject, Reason {
  readonly type?: string;
  readonly involvedObject: Metadata;
  readonly lastTimestamp?: string | null;
  readonly eventTime?: string | null;
  readonly count?: number;
  readonly series?: { readonly count: number };
}

/** All containers of a pod, the init containers first. */
export function containersOf({ status = {} }: PodObject): Container[] {
  return [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
}

/** When an event last happened, in milliseconds since 1970. */
export function timeOf({ lastTimestamp, eventTime, metadata }: Event): number {
  return Date.parse(lastTimestamp ?? eventTime ?? metadata.creationTimestamp ?? "");
}

/** Seconds since an object was created. */
export function ageOf({ metadata }: ApiObject, now: number): number {
  return (now - Date.parse(metadata.creationTimestamp ?? "")) / 1000;
}

/** What a node says about its readiness. */
export function readinessOf({ status }: NodeObject): string {
  return status?.conditions?.find(({ type }) => type === "Ready")?.message ?? "";
}
