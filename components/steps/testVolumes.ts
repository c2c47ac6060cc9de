/** The volumes that the package makes only for a test. A class that retains its volumes would keep them for ever. */
import type { Kube } from "../observe/kube";

/** Lets the volume go when its claim is deleted. */
export async function dontRetain(kube: Kube, volume: string): Promise<void> {
  await kube.patch(`/api/v1/persistentvolumes/${volume}`, {
    spec: { persistentVolumeReclaimPolicy: "Delete" },
  });
}

/** The same for the volume of the claim at this path. @returns false if it has none yet */
export async function dontRetainVolumeOf(kube: Kube, claim: string): Promise<boolean> {
  const volume = (await kube.get<{ spec: { volumeName?: string } }>(claim))?.spec.volumeName;
  if (volume) await dontRetain(kube, volume);
  return Boolean(volume);
}
