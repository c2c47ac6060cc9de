/** Changes of Node objects, and of the package's notes about them. */
import { AdvisedError } from "../host/advisedError";
import { until } from "../host/retry";
import {
  isOutOfService,
  LEASES,
  NOTED_NODES,
  OUT_OF_SERVICE,
  OWN_PATH,
  readNode,
  REMOVED_LABEL,
} from "../observe/apiObjects";
import { ApiError, type Kube } from "../observe/kube";
import { conditionOf, tolerates, type NodeObject, type PodObject } from "../observe/objects";
import type { VolumeFate } from "../plan/volumes";
import { CORDONED_ANNOTATION, REMOVED_ANNOTATION } from "../spec/wellKnown";
import { NotReleasedError } from "./cluster";
import { readAttachments } from "../observe/attachments";
import { movingPods } from "./drain";

/** Multiplies seconds by the config's `timeoutFactor`. */
export type Scale = (seconds: number) => number;

/** Lets no new pods start on a node. Both fields change at once, so that a killed run can't leave only one. An operator's cordon stays theirs. */
export async function cordon(kube: Kube, name: string): Promise<void> {
  const found = await changeNode(kube, name, ({ spec }) =>
    spec?.unschedulable === true
      ? undefined
      : { annotations: { [CORDONED_ANNOTATION]: "true" }, spec: { unschedulable: true } },
  );
  if (!found)
    throw new AdvisedError({
      seen: `the cluster has no node ${name}. Likely cause: the host has not joined yet, or was removed`,
      next: "pulumi up",
    });
}

/** Takes back the package's cordon and its taint, also those of an earlier run. */
export async function reopen(kube: Kube, name: string): Promise<void> {
  await changeNode(kube, name, ({ metadata, spec: { taints = [] } = {} }) => {
    if (metadata.annotations?.[CORDONED_ANNOTATION] === "true")
      return {
        annotations: { [CORDONED_ANNOTATION]: null },
        spec: { unschedulable: null, taints: taints.filter((taint) => !isOutOfService(taint)) },
      };
    return taints.some(isOutOfService)
      ? { spec: { taints: taints.filter((taint) => !isOutOfService(taint)) } }
      : undefined;
  });
}

/** Without a leader nobody takes an evicted pod out of its Services. A restart of the control plane leaves them without one for 15 s. */
export async function awaitControllers(kube: Kube, scale: Scale): Promise<void> {
  const path = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager";
  const renewed = async (): Promise<string | undefined> =>
    (await kube.get<{ spec: { renewTime?: string } }>(path))?.spec.renewTime;
  const before = await renewed();
  if (before !== undefined) await until(scale(30), async () => (await renewed()) !== before, 250);
}

/** Tells Kubernetes that a host is off, and waits until its pods and volumes are free to go elsewhere. @throws if its kubelet reports */
export async function release(kube: Kube, name: string, scale: Scale): Promise<void> {
  // A node counts as dead after its kubelet has not reported for 40 to 50 s, and the controllers may need 15 s to elect their leader.
  if (
    !(await until(
      scale(120),
      async () => ((await readNode(kube, name))?.state ?? "silent") === "silent",
      1000,
    ))
  )
    throw new AdvisedError({
      seen: `${name} has \`lost: true\` in the config, or is missing there, but its kubelet reports. Likely cause: the host is alive`,
      next: "switch it off; or give it an entry without `lost: true` and run pulumi up. To remove the host then, delete its entry and run pulumi up again",
    });
  await changeNode(kube, name, ({ spec: { taints = [] } = {} }) => ({
    spec: { taints: [...taints.filter(({ key }) => key !== OUT_OF_SERVICE.key), OUT_OF_SERVICE] },
  }));
  const stays = ({ spec }: PodObject): boolean => tolerates(spec, OUT_OF_SERVICE);
  const isEmpty = async (): Promise<boolean> =>
    (await movingPods(kube, name)).every(stays) && (await readAttachments(kube, [name])).length === 0;
  if (!(await until(scale(180), isEmpty, 1000)))
    throw new NotReleasedError(
      `the dead host ${name} still has pods or attached volumes. Likely cause: the controller-manager or the driver of a volume does not run. Next: ha health`,
    );
}

/** Waits until a new node can take pods. */
export async function awaitNode(kube: Kube, name: string, scale: Scale): Promise<void> {
  if (!(await until(scale(300), async () => (await readNode(kube, name))?.state === "ready", 1000)))
    throw new AdvisedError({
      seen: `the new node ${name} is not Ready, so no other node was removed. Likely cause: its pod network does not start`,
      next: `kubectl describe node ${name}`,
    });
  // Calico has its routes only when it is ready, which it may not become while another node is dead. kube-router's nodes are Ready only with theirs.
  const calico = { labelSelector: "k8s-app=calico-node", fieldSelector: `spec.nodeName=${name}` };
  const hasRoutes = async (): Promise<boolean> =>
    (await kube.list<PodObject>("/api/v1/pods", calico)).every(
      (pod) => conditionOf(pod, "Ready") !== "False",
    );
  await until(scale(30), hasRoutes);
}

/** Deletes a claim and its volume, so that its pod gets a new volume on another node. */
export async function deleteClaim(kube: Kube, { claim, volume, pod }: VolumeFate): Promise<void> {
  const [namespace, name] = claim.split("/");
  await kube.delete(`/api/v1/namespaces/${namespace}/persistentvolumeclaims/${name}`);
  await kube.delete(`/api/v1/persistentvolumes/${volume}`);
  // A pod that waits for the old volume never starts.
  if (pod !== undefined) await kube.delete(`/api/v1/namespaces/${namespace}/pods/${pod}`);
}

/** Makes the API refuse a node. @param proof "TIME CHECKSUM", by which a control plane node knows that no lesser account has written the Lease */
export async function bar(kube: Kube, name: string, proof: string): Promise<void> {
  const metadata = {
    name: `removed-${name}`,
    labels: { [REMOVED_LABEL]: "node" },
    annotations: { "ha-kubernetes.io/proof": proof },
  };
  await kube.apply(LEASES, { metadata, spec: { holderIdentity: name } });
  await kube.patch(OWN_PATH, { metadata: { annotations: { [REMOVED_ANNOTATION + name]: "true" } } });
}

/** Takes back {@link bar}. The Lease goes last, as a returning host reads it. */
export async function admit(kube: Kube, name: string): Promise<void> {
  await kube.patch(OWN_PATH, { metadata: { annotations: { [REMOVED_ANNOTATION + name]: null } } });
  await kube.delete(`${LEASES}/removed-${name}`);
}

/** Kubernetes itself deletes the pods of a missing node only after a minute, and until then the cluster does not look healthy. */
export async function deleteNode(kube: Kube, name: string): Promise<void> {
  await kube.delete(`/api/v1/nodes/${name}`);
  for (const { metadata } of await kube.list<PodObject>("/api/v1/pods", {
    fieldSelector: `spec.nodeName=${name}`,
  }))
    await kube.delete(`/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}`, {
      gracePeriodSeconds: 0,
    });
}

/** Notes the config's nodes. Those that others have added are not in the note, and no stack takes them for its own. */
export function note(kube: Kube, nodes: readonly string[]): Promise<void> {
  return kube.apply(`${OWN_PATH}/configmaps`, {
    metadata: { name: NOTED_NODES },
    data: { nodes: nodes.join(" ") },
  });
}

/** Changes a node as it is just now: a patch replaces the whole list of taints, which controllers write too. False if there is no such node. */
async function changeNode(
  kube: Kube,
  name: string,
  change: (node: NodeObject) => { annotations?: object; spec: object } | undefined,
): Promise<boolean> {
  const path = `/api/v1/nodes/${name}`;
  for (let attempt = 1; ; attempt++) {
    const node = await kube.get<NodeObject>(path);
    const fields = node && change(node);
    if (!node || !fields) return node !== undefined;
    const { annotations, spec } = fields;
    try {
      return await kube.patch(path, {
        metadata: { resourceVersion: node.metadata.resourceVersion, annotations },
        spec,
      });
    } catch (error) {
      if (!(error instanceof ApiError) || error.status !== 409 || attempt === 10) throw error;
    }
  }
}
