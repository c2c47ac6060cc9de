import * as kubernetes from "@pulumi/kubernetes";
import type { types } from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { configAnnotation, fingerprint } from "../../objects/fingerprint";
import { LIVENESS, READINESS, requireSeparateHosts, RESTRICTED } from "../../objects/pods";
import { policyExceptions } from "../../objects/policyExceptions";
import type { S3Credentials } from "../../objects/s3";
import { disruptionBudget, service } from "../../objects/service";
import { statefulSet } from "../../objects/statefulSet";
import type { LogsSpec } from "../../spec/types";
import type { LogStore } from "./names";

/** Arguments that every log store takes. */
export interface StoreArgs {
  readonly namespace: string;
  readonly logs: LogsSpec;
  /** Storage class of the volumes; undefined: the cluster's default class. */
  readonly volumeClass: string | undefined;
  /** Access key of the object store; undefined without one. */
  readonly credentials?: S3Credentials;
  readonly after: pulumi.Resource[];
}

/** Arguments of {@link logStore}: the common ones, and those that differ between Loki and VictoriaLogs. */
interface LogStoreArgs extends StoreArgs {
  readonly store: LogStore;
  /** User id that the pods run as, and that owns their volumes. */
  readonly user: number;
  readonly replicas: number;
  /** Content of the configuration file, if the store has one: a change restarts the pods. */
  readonly config?: string;
  /** Path that answers when the store accepts logs. */
  readonly readyPath: string;
  readonly container: Pick<types.input.core.v1.Container, "image" | "args" | "env"> & {
    readonly volumeMounts?: types.input.core.v1.VolumeMount[];
  };
  readonly volumes?: types.input.core.v1.Volume[];
}

/** Installs a log store: a StatefulSet with volumes, and the Service by which the collectors and Grafana reach it. */
export function logStore(
  name: string,
  args: LogStoreArgs,
  opts: pulumi.CustomResourceOptions,
): pulumi.Resource {
  const { namespace, replicas, credentials, logs, store } = args;
  const resource = `${name}-store`;
  const metadata = { name: store.name, namespace, labels: { "app.kubernetes.io/name": store.name } };
  service(resource, metadata, { ports: [{ name: "http", port: store.port, targetPort: "http" }] }, opts);
  if (replicas > 1) disruptionBudget(resource, metadata, { maxUnavailable: 1 }, opts);
  const secrets = credentials
    ? [
        new kubernetes.core.v1.Secret(
          `${resource}-s3`,
          {
            metadata: { ...metadata, name: s3SecretName(store) },
            stringData: {
              AWS_ACCESS_KEY_ID: credentials.accessKey,
              AWS_SECRET_ACCESS_KEY: credentials.secretKey,
            },
          },
          opts,
        ),
      ]
    : [];
  const annotations = policyExceptions({
    "more-than-one-replica":
      "the lines are on one volume; while the store is down, the collectors keep new lines",
  });
  return statefulSet(
    resource,
    {
      metadata: { ...metadata, ...(replicas === 1 && { annotations }) },
      serviceName: store.name,
      replicas,
      podAnnotations: {
        ...configAnnotation(args.config ?? ""),
        // A pod reads the keys only when it starts. A value of the Secret would make Pulumi replace the StatefulSet with it.
        ...(credentials && { "ha-kubernetes/s3-keys": pulumi.secret(credentials).apply(fingerprint) }),
      },
      pod: podSpec(args, metadata.labels),
      volumeSize: `${logs.volumeGiB}Gi`,
      volumeClass: args.volumeClass,
    },
    { ...opts, dependsOn: [...args.after, ...secrets] },
  );
}

function podSpec(
  { store, user, readyPath, container, volumes = [], logs, credentials }: LogStoreArgs,
  labels: Record<string, string>,
): types.input.core.v1.PodSpec {
  const { volumeMounts = [], ...rest } = container;
  const { name, port } = store;
  return {
    automountServiceAccountToken: false,
    affinity: requireSeparateHosts(labels),
    securityContext: { fsGroup: user },
    // At its end VictoriaLogs writes out the lines that it has in memory, and Loki finishes its current writes.
    terminationGracePeriodSeconds: 120,
    containers: [
      {
        name,
        imagePullPolicy: "IfNotPresent",
        ...rest,
        ...(credentials !== undefined && { envFrom: [{ secretRef: { name: s3SecretName(store) } }] }),
        ports: [{ name: "http", containerPort: port }],
        resources: {
          requests: { cpu: "50m", memory: `${logs.memoryGiB * 256}Mi` },
          limits: { memory: `${logs.memoryGiB}Gi` },
        },
        // Liveness is an open port, not `readyPath`: after a crash a store first recovers its data, which may take long.
        startupProbe: { tcpSocket: { port: "http" }, periodSeconds: 5, failureThreshold: 60 },
        readinessProbe: { httpGet: { path: readyPath, port: "http" }, ...READINESS, periodSeconds: 5 },
        livenessProbe: { tcpSocket: { port: "http" }, ...LIVENESS },
        securityContext: { ...RESTRICTED, runAsUser: user },
        volumeMounts: [
          { name: "data", mountPath: "/data" },
          { name: "tmp", mountPath: "/tmp" },
          ...volumeMounts,
        ],
      },
    ],
    volumes: [{ name: "tmp", emptyDir: {} }, ...volumes],
  };
}

/** Name of the Secret with the access key of the object store. */
function s3SecretName({ name }: LogStore): string {
  return `${name}-s3`;
}
