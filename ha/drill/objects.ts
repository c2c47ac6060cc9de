/** The drills' own objects in the cluster. Each drill has a namespace. */
import { AdvisedError } from "../../components/host/advisedError";
import { until } from "../../components/host/retry";
import type { Kube } from "../../components/observe/kube";
import { isReady, type ApiObject, type PodObject, type Volume } from "../../components/observe/objects";
import { CHECK_IMAGE } from "../../components/spec/artifacts";
import { dontRetain, dontRetainVolumeOf } from "../../components/steps/testVolumes";
import type { Fault } from "./faults";

const MANAGED_BY = "app.kubernetes.io/managed-by";

/** The value of that label, and the start of the namespaces' names. */
export const DRILL = "ha-kubernetes-drill";

const NAMESPACES = "/api/v1/namespaces";
const VOLUMES = "/api/v1/persistentvolumes";

/** Path of the pods of the Deployment that the fault hits. */
export function hitPods(namespace: string): string {
  return `${NAMESPACES}/${namespace}/pods?labelSelector=app%3Dhit`;
}

/** Creates the objects, and waits for their pods. Returns the URL of the Service. */
export async function createObjects(
  kube: Kube,
  namespace: string,
  fault: Fault,
  seconds: number,
): Promise<string> {
  const core = `${NAMESPACES}/${namespace}`;
  const labels = { [MANAGED_BY]: DRILL, "pod-security.kubernetes.io/enforce": "restricted" };
  await kube.create(NAMESPACES, { metadata: { name: namespace, labels } });
  await kube.create(`${core}/services`, {
    metadata: { name: "probe" },
    spec: { selector: { serves: "yes" }, ports: [{ port: 80, targetPort: 8080 }] },
  });
  if (fault.pod === "volume")
    await kube.create(`${core}/persistentvolumeclaims`, {
      metadata: { name: "volume" },
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Mi" } } },
    });
  const apps = fault.pod ? (["spared", "hit"] as const) : (["spared"] as const);
  for (const app of apps)
    await kube.create(`/apis/apps/v1/namespaces/${namespace}/deployments`, deployment(app, fault));

  let pods: PodObject[] = [];
  // Early, as a host deletes the namespace of a drill that was killed.
  let retains = fault.pod === "volume";
  const ready = async (): Promise<boolean> => {
    pods = await kube.list<PodObject>(`${core}/pods`);
    retains &&= !(await dontRetainVolumeOf(kube, `${core}/persistentvolumeclaims/volume`));
    return pods.filter(isReady).length >= apps.length;
  };
  if (!(await until(seconds, ready)))
    throw new AdvisedError({
      seen: `the drill's pods do not start: ${pods.map(whyItWaits).filter(Boolean).join("; ") || "none was created"}`,
      next: "ha health",
    });
  if (fault.pod && !pods.some(({ spec }) => spec.nodeName === fault.hosts[0]))
    throw new AdvisedError({
      seen: `the drill's pod was not scheduled on ${fault.hosts[0]}. Likely cause: that node is full`,
      next: `kubectl describe node ${fault.hosts[0]}`,
    });
  const service = await kube.get<{ spec: { clusterIP: string } }>(`${core}/services/probe`);
  return `http://${service?.spec.clusterIP}/`;
}

/** Kubernetes' own words; empty for a pod that is ready. */
export function whyItWaits({ status }: PodObject): string {
  const { reason, message } = status?.containerStatuses?.[0]?.state?.waiting ?? {};
  return message ?? reason ?? status?.conditions?.find((one) => one.status !== "True")?.message ?? "";
}

/** Deletes the namespaces of all drills; false if they are not gone in time. Only the holder of the lock may call it. */
export async function deleteObjects(kube: Kube, seconds: number): Promise<boolean> {
  const left = async (): Promise<ApiObject[]> =>
    (await kube.list<ApiObject>(NAMESPACES, { labelSelector: `${MANAGED_BY}=${DRILL}` })).filter(
      ({ metadata }) => metadata.name.startsWith(`${DRILL}-`),
    );
  await dontRetainVolumes(kube);
  for (const { metadata } of await left())
    if (!metadata.deletionTimestamp) await kube.delete(`${NAMESPACES}/${metadata.name}`);
  return until(seconds, async () => (await left()).length === 0, 1000);
}

/** Also those of killed drills. The name of the claim's namespace outlasts its labels. */
async function dontRetainVolumes(kube: Kube): Promise<void> {
  const ofDrill = new RegExp(`^${DRILL}-[0-9a-f]{6}/volume$`);
  for (const { metadata, spec } of await kube.list<Volume>(VOLUMES))
    if (
      ofDrill.test(`${spec.claimRef?.namespace}/${spec.claimRef?.name}`) &&
      spec.persistentVolumeReclaimPolicy !== "Delete"
    )
      await dontRetain(kube, metadata.name);
}

function deployment(app: "spared" | "hit", { hosts, pod }: Fault): object {
  const withVolume = app === "hit" && pod === "volume";
  const term = (operator: string): object => ({
    matchFields: hosts.map((host) => ({ key: "metadata.name", operator, values: [host] })),
  });
  const container = {
    image: CHECK_IMAGE,
    resources: { requests: { cpu: "50m", memory: "16Mi" }, limits: { memory: "128Mi" } },
    securityContext: {
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ["ALL"] },
    },
  };
  const spec = {
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    terminationGracePeriodSeconds: 1,
    securityContext: {
      runAsNonRoot: true,
      runAsUser: 65532,
      fsGroup: 65532,
      seccompProfile: { type: "RuntimeDefault" },
    },
    affinity: {
      nodeAffinity:
        app === "hit"
          ? { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference: term("In") }] }
          : { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [term("NotIn")] } },
    },
    containers: [
      {
        ...container,
        name: "server",
        args: ["serve-hostname", "--port=8080"],
        readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 2, failureThreshold: 10 },
      },
    ],
    ...(withVolume && {
      // It is replaced at once, so that the fault can end before the pods of others are evicted.
      tolerations: [
        {
          key: "node.kubernetes.io/unreachable",
          operator: "Exists",
          effect: "NoExecute",
          tolerationSeconds: 0,
        },
      ],
      volumes: [{ name: "volume", persistentVolumeClaim: { claimName: "volume" } }],
      initContainers: [
        {
          ...container,
          name: "writer",
          command: [
            "sh",
            "-c",
            '[ -s /v/first ] || echo "$POD" >/v/first; cat /v/first >/dev/termination-log',
          ],
          env: [{ name: "POD", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } }],
          volumeMounts: [{ name: "volume", mountPath: "/v" }],
        },
      ],
    }),
  };
  const labels = { app, serves: withVolume ? "no" : "yes" };
  return {
    metadata: { name: app },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}
