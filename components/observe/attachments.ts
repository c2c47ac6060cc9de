/** Volumes that a CSI driver has attached to nodes. */
import { inParallel } from "../host/parallel";
import type { Kube } from "./kube";
import { idOf, type PodObject, type Volume } from "./objects";

interface Attachment {
  readonly spec: { readonly nodeName: string; readonly source: { readonly persistentVolumeName?: string } };
}

/** The attachments of these nodes. */
export async function readAttachments(kube: Kube, nodes: readonly string[]): Promise<Attachment[]> {
  const all = await kube.list<Attachment>("/apis/storage.k8s.io/v1/volumeattachments");
  return all.filter(({ spec }) => nodes.includes(spec.nodeName));
}

/** NAMESPACE/NAME of the claims whose volumes are attached to these nodes. */
export async function attachedClaims(kube: Kube, nodes: readonly string[]): Promise<Set<string>> {
  const names = (await readAttachments(kube, nodes)).flatMap(
    ({ spec }) => spec.source.persistentVolumeName ?? [],
  );
  const volumes = await inParallel(names, (name) => kube.get<Volume>(`/api/v1/persistentvolumes/${name}`));
  return new Set(volumes.flatMap((volume) => volume?.spec.claimRef ?? []).map(idOf));
}

/** NAMESPACE/NAME of a pod's claims. */
export function claimsOf({ metadata, spec }: PodObject): string[] {
  return (spec.volumes ?? [])
    .flatMap((volume) =>
      volume.ephemeral ? `${metadata.name}-${volume.name}` : (volume.persistentVolumeClaim?.claimName ?? []),
    )
    .map((name) => idOf({ ...metadata, name }));
}
