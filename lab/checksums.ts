import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Lab } from "./lab";

/**
 * A file that Node loads before the stack's program, if the lab stands in for upstream. The lab's binaries are built from source, so their
 * checksums are not the package's. No config may replace a pinned checksum, so this file changes the loaded table.
 */
export function checksumsPatch(lab: Lab): string {
  return join(lab.dir, "checksums.cjs");
}

/** Writes {@link checksumsPatch} for the binaries of a bundle; without one, removes it. */
export async function patchChecksums(lab: Lab, bundle?: string): Promise<void> {
  if (bundle === undefined) return rm(checksumsPatch(lab), { force: true });
  const manifest = await readFile(join(bundle, "manifest.txt"), "utf8");
  // The name is that of the file, up to its version or architecture.
  const binary = /^(\w+) \S*\/v([\d.]+)\/(?:\S*\/)?(kube[a-z]+|etcd|containerd|runc|cni-plugins)[^/ ]*$/gm;
  const lines = [...manifest.matchAll(binary)].map(
    ([, sum, version, name]) => `sums["${name}"]["${version}"] = { amd64: "${sum}", arm64: "${sum}" };\n`,
  );
  const table = JSON.stringify(join(lab.root, "components", "spec", "checksums.json"));
  await writeFile(checksumsPatch(lab), `const sums = require(${table});\n${lines.join("")}`);
}
