import { REPLACEABLE_ANNOTATION } from "../spec/wellKnown";
import * as kubernetes from "@pulumi/kubernetes";
import type { types } from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { ObjectMetadata } from "./metadata";

/** Lets `up` delete a pod's local volume when its node leaves (plan/volumes.ts): no add-on splits its data among its pods. */
export const REPLACEABLE_VOLUMES = { [REPLACEABLE_ANNOTATION]: "true" };

/** Arguments of {@link statefulSet}. */
export interface StatefulSetArgs {
  readonly metadata: ObjectMetadata;
  /** Name of the Service that gives each pod a DNS name. */
  readonly serviceName: string;
  readonly replicas: number;
  readonly podAnnotations: Record<string, pulumi.Input<string>>;
  /** Spec of the pods, which mount the volume `data`. */
  readonly pod: types.input.core.v1.PodSpec;
  /** Size of each pod's volume, for example 10Gi. */
  readonly volumeSize: string;
  /** Storage class of the volumes; undefined: the cluster's default class. */
  readonly volumeClass: string | undefined;
}

/** Makes a StatefulSet whose pods start together and have one volume each, named `data`. */
export function statefulSet(
  resource: string,
  { metadata, serviceName, replicas, podAnnotations, pod, volumeSize, volumeClass }: StatefulSetArgs,
  opts: pulumi.CustomResourceOptions,
): pulumi.Resource {
  const { labels } = metadata;
  return new kubernetes.apps.v1.StatefulSet(
    resource,
    {
      metadata: { ...metadata, annotations: { ...metadata.annotations, ...REPLACEABLE_VOLUMES } },
      spec: {
        serviceName,
        replicas,
        // By default each pod waits until the one before it is ready, and a replica that waits for the others would never be.
        podManagementPolicy: "Parallel",
        selector: { matchLabels: labels },
        template: { metadata: { labels, annotations: podAnnotations }, spec: pod },
        volumeClaimTemplates: [
          {
            metadata: { name: "data" },
            spec: {
              accessModes: ["ReadWriteOnce"],
              storageClassName: volumeClass,
              resources: { requests: { storage: volumeSize } },
            },
          },
        ],
      },
    },
    opts,
  );
}
