import { createHash } from "node:crypto";
import { link, mkdir, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { artifactManifest, pinnedSum, type BinaryArtifact } from "../../components/spec/artifacts";
import { parseServices } from "../../components/spec/parse";
import type { Progress } from "../../ha/shared/progress";
import { profileOf, versionsOf, type Shape } from "../labHosts";
import { cached } from "../../tools/cached";
import { sha256Of } from "../ownFiles";
import { addOnsOf } from "../stackConfig";
import { downloadFile, pullImage } from "./files";

/** Binaries and images of upstream, each once. */
export interface Downloads {
  readonly binaries: readonly BinaryArtifact[];
  readonly images: readonly string[];
}

/** What the package lists for the hosts of this shape, without the images that the user brings. */
export function downloadsOf(shape: Shape, brought: readonly string[]): Downloads {
  const { cni = "kube-router", topology } = shape;
  const { binaries, images } = artifactManifest({
    ...parseServices({ name: "lab", profile: profileOf(shape), ...addOnsOf(shape, brought) }),
    versions: versionsOf(shape),
    architecture: "amd64",
    artifacts: { kind: "bundle" },
    topology,
    network: { cni },
  });
  const byPath = new Map(
    Object.values(binaries)
      .flat()
      .map((binary) => [binary.path, binary]),
  );
  return {
    binaries: [...byPath.values()],
    images: [...new Set(Object.values(images).flat())].filter((image) => !brought.includes(image)),
  };
}

/** A file in the cache, its path in a bundle, and the images in it. */
interface Entry {
  readonly file: string;
  readonly path: string;
  readonly images: readonly string[];
}

/** Downloads what the cache lacks, and gives a bundle of it all. */
export async function downloadBundle(
  cache: string,
  downloads: Downloads,
  progress: Progress,
): Promise<string> {
  const binary = async ({ name, version, path }: BinaryArtifact): Promise<Entry> => ({
    file: await downloadFile(cache, `https://${path}`, pinnedSum(name, version, "amd64")),
    path,
    images: [],
  });
  const image = async (name: string): Promise<Entry> => ({
    file: await pullImage(cache, name),
    path: `images/${basename(name).replace(":", "-")}.tar`,
    images: [name],
  });
  const key = createHash("sha256").update(JSON.stringify(downloads)).digest("hex").slice(0, 12);
  return cached(join(cache, "bundles", key), async (bundle) => {
    const entries = await Promise.all([
      ...downloads.binaries.map((one) => progress.stage(one.name, () => binary(one))),
      ...downloads.images.map((name) => progress.stage(name, () => image(name))),
    ]);
    const lines: string[] = [];
    for (const { file, path, images } of entries) {
      await mkdir(dirname(join(bundle, path)), { recursive: true });
      await link(file, join(bundle, path));
      lines.push(`${[await sha256Of(file), path, ...images].join(" ")}\n`);
    }
    await writeFile(join(bundle, "manifest.txt"), lines.join(""));
  });
}
