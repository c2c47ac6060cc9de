import { readFile } from "node:fs/promises";

/** The command line of a process; empty if there is none. By it a caller tells whether a stored id is still its process's. */
export function commandLineOf(pid: number | string): Promise<string> {
  return readFile(`/proc/${pid}/cmdline`, "utf8").catch(() => "");
}
