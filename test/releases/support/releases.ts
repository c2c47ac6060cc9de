import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** The checkout. */
export const ROOT = join(__dirname, "..", "..", "..");

/** Directory with one directory for each released format. */
export const RELEASES = join(__dirname, "..");

/** Numbers of the released formats. */
export const FORMATS = readdirSync(RELEASES).filter((name) => /^\d+$/.test(name));

/** A frozen JSON file of a format. */
export function frozen(format: string, file: string): unknown {
  return JSON.parse(readFileSync(join(RELEASES, format, file), "utf8"));
}
