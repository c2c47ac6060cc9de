import { createHash, randomBytes } from "node:crypto";

/** Seed of all random values in a run of the lab's tests. HA_LAB_SEED repeats an earlier run. */
export const SEED = process.env["HA_LAB_SEED"] ?? randomBytes(4).toString("hex");

/** A number from 0 to 1, always the same for a text. */
export function random(text: string): number {
  return createHash("sha256").update(text).digest().readUInt32BE() / 2 ** 32;
}
