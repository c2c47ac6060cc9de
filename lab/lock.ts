import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { Engine } from "./engine";
import type { Lab } from "./lab";
import type { Progress } from "../ha/shared/progress";
import { commandLineOf } from "./processes";

/**
 * Milliseconds after which a half-written lock counts as a killed engine's. The engine completes a lock, and only then gives
 * it its name, within a few milliseconds.
 */
const WRITING_MS = 1000;

/** Files of the stack's locks in the lab's backend, also of half-written ones. */
export async function lockFiles(lab: Lab): Promise<string[]> {
  const folder = join(lab.dir, "state", ".pulumi", "locks");
  const names = await readdir(folder, { recursive: true }).catch(() => []);
  return names.filter((name) => /\.json(\.\w+\.tmp)?$/.test(name)).map((name) => join(folder, name));
}

/** Cancels the lock that a killed engine left behind; throws if the engine may still run. */
export async function clearStaleLock(lab: Lab, engine: Engine, progress: Progress): Promise<void> {
  if ((await lockFiles(lab)).some(halfWritten)) await sleep(WRITING_MS);
  const files = await lockFiles(lab);
  if (files.length === 0) return;
  for (const file of files) {
    const owner = halfWritten(file) ? "killed while it wrote the lock" : await endedProcess(file);
    progress.say(`cancelling the lock of a pulumi that has ended (${owner})`);
  }
  await engine.pulumi(["cancel", "--yes"]);
}

function halfWritten(file: string): boolean {
  return file.endsWith(".tmp");
}

/** Names the ended process that made a lock; throws if it may still run. */
async function endedProcess(file: string): Promise<string> {
  const lock = JSON.parse(await readFile(file, "utf8")) as { pid: number; hostname: string };
  if (lock.hostname !== hostname()) {
    throw new Error(
      `the stack is locked from ${lock.hostname}. Next: if nothing runs there, npm run lab -- pulumi cancel --yes`,
    );
  }
  const command = await commandLineOf(lock.pid);
  if (command.includes("pulumi")) {
    throw new Error(`pulumi runs already (process ${lock.pid}). Next: wait for it, or end it`);
  }
  return `process ${lock.pid}`;
}
