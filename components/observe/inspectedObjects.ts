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

/** The message of the last warning. A back-off only follows from an earlier one. */
export function lastWarning(events: readonly Event[]): string | undefined {
  return events
    .filter(({ type, reason }) => type === "Warning" && reason !== "BackOff")
    .sort((a, b) => timeOf(a) - timeOf(b))
    .at(-1)?.message;
}

/** What Kubernetes says, each text in one short line, without those that are absent. */
export function briefly(...texts: (string | undefined)[]): string[] {
  // The middle goes, as the answer of a registry or of a storage server ends a message.
  return texts.flatMap((text) =>
    text ? text.replace(/\s+/g, " ").replace(/^(.{120}).{20,}(.{200})$/, "$1 ... $2") : [],
  );
}

/** Seconds since an object was created. */
export function ageOf({ metadata }: ApiObject, now: number): number {
  return (now - Date.parse(metadata.creationTimestamp ?? "")) / 1000;
}

/** What a node says about its readiness. */
export function readinessOf({ status }: NodeObject): string {
  return status?.conditions?.find(({ type }) => type === "Ready")?.message ?? "";
}
