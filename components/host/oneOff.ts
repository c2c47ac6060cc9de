import { join } from "node:path";
import { LESS_GARBAGE_COLLECTION } from "./goSettings";
import { shellQuote } from "./quote";
import type { Remote } from "./remote";
import { shellFile } from "./script";

/** Shell file with `removal_proof`, by which a control plane node knows that it was removed. */
export const REMOVAL_PROOF_SCRIPT = join(__dirname, "scripts/removal-proof.sh");

/** Standard input for `bash` that makes a call with the functions of these shell files. The host's own script may be of an earlier release. */
export function scriptOf(shell: readonly string[], call: string): string {
  return [LESS_GARBAGE_COLLECTION, ...shell.map(shellFile), `${call}\n`].join("\n");
}

/** Calls the functions of these shell files on a host; `words` are a function's name and its arguments. */
export function callerOf(shell: readonly string[]): (remote: Remote, ...words: string[]) => Promise<string> {
  return (remote, ...words) =>
    remote.run("bash", { input: scriptOf(shell, words.map(shellQuote).join(" ")) });
}
