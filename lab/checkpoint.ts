import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { STACK, type Lab } from "./lab";

/** File of the stack's state in the lab's backend. The scale benchmark and the labs of earlier releases compress it. */
export function checkpointFile(lab: Lab): string {
  const plain = join(lab.dir, "state", ".pulumi", "stacks", "ha-kubernetes", `${STACK}.json`);
  return existsSync(plain) ? plain : `${plain}.gz`;
}

/** A resource in the stack's stored state. */
export interface StateResource {
  urn: string;
  type: string;
  provider?: string;
  dependencies?: string[];
}

/** The stack's stored state as JSON; undefined if there is no stack yet. */
export async function storedState(lab: Lab): Promise<Buffer | undefined> {
  const file = checkpointFile(lab);
  const stored = await readFile(file).catch(() => undefined);
  return stored && file.endsWith(".gz") ? gunzipSync(stored) : stored;
}

/** Resources in the stack's stored state; none if there is no stack yet. */
export async function storedResources(lab: Lab): Promise<StateResource[]> {
  const json = await storedState(lab);
  if (!json) return [];
  const state = JSON.parse(json.toString()) as { checkpoint?: { latest?: { resources?: StateResource[] } } };
  return state.checkpoint?.latest?.resources ?? [];
}
