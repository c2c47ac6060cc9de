import type { ArtifactSource } from "../spec/artifactSource";
import { sha256Of } from "./chartFile";
import { download, DownloadError } from "./curl";

/** Images that a bundle's manifest lists; undefined if this machine can't get the pinned manifest, as only the hosts need to reach it. */
export function bundleImages({
  baseUrl,
  manifestSha256,
}: Pick<ArtifactSource, "baseUrl" | "manifestSha256">): string[] | undefined {
  try {
    const manifest = download(`${baseUrl}/manifest.txt`);
    if (sha256Of(manifest) !== manifestSha256) return undefined;
    return manifest
      .toString()
      .split("\n")
      .flatMap((line) => line.trim().split(/\s+/).slice(2));
  } catch (error) {
    if (error instanceof DownloadError) return undefined;
    throw error;
  }
}
