import type { ArtifactSource } from "../spec/artifactSource";
import { sha256Of } from "./chartFile";
import { download, DownloadError } from "./curl";

/** A bundle's manifest; undefined if this machine can't get the pinned one, as only the hosts need to reach it. */
export function bundleManifest({
  baseUrl,
  manifestSha256,
}: Pick<ArtifactSource, "baseUrl" | "manifestSha256">): string | undefined {
  try {
    const manifest = download(`${baseUrl}/manifest.txt`);
    return sha256Of(manifest) === manifestSha256 ? manifest.toString() : undefined;
  } catch (error) {
    if (error instanceof DownloadError) return undefined;
    throw error;
  }
}
