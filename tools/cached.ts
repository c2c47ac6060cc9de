import { existsSync } from "node:fs";
import { mkdir, mkdtemp, rename, rm } from "node:fs/promises";
import { dirname, join } from "node:path";

/** Gives `path`, which `make` writes under another name unless it exists: an interrupted run leaves nothing that counts as whole. */
export async function cached(path: string, make: (part: string) => Promise<unknown>): Promise<string> {
  if (existsSync(path)) return path;
  await mkdir(dirname(path), { recursive: true });
  const work = await mkdtemp(`${path}.part-`);
  try {
    await make(join(work, "part"));
    await rename(join(work, "part"), path);
  } catch (error) {
    // Another run may have been faster.
    if (!existsSync(path)) throw error;
  } finally {
    await rm(work, { recursive: true, force: true });
  }
  return path;
}
