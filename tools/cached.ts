import { existsSync, statSync } from "node:fs";
import { mkdir, mkdtemp, readdir, rename, rm } from "node:fs/promises";
import { dirname, join } from "node:path";

/** Age from which a partial result can't be the work of another run any more. */
const ABANDONED_MS = 24 * 3600 * 1000;

/** Gives `path`, which `make` writes under another name unless it exists: an interrupted run leaves nothing that counts as whole. */
export async function cached(path: string, make: (part: string) => Promise<unknown>): Promise<string> {
  if (existsSync(path)) return path;
  await mkdir(dirname(path), { recursive: true });
  await removeAbandoned(dirname(path));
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

/** Removes the partial results of runs that a signal has ended. */
async function removeAbandoned(directory: string): Promise<void> {
  const parts = (await readdir(directory)).filter((name) => /\.part-\w{6}$/.test(name));
  for (const part of parts.map((name) => join(directory, name))) {
    const found = statSync(part, { throwIfNoEntry: false });
    if (found && Date.now() - found.mtimeMs > ABANDONED_MS) await rm(part, { recursive: true, force: true });
  }
}
