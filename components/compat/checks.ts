/** The checks as shell files, as earlier releases exported them. */
import { join } from "node:path";
import { DIRECT_SCRIPT } from "../host/directScript";
import { shellQuote } from "../host/quote";
import { shellFile } from "../host/script";
import { CHECK_IMAGE } from "../spec/artifacts";

export const SCRIPTS: readonly string[] = [
  DIRECT_SCRIPT,
  join(__dirname, "../resources/checks/scripts/checks.sh"),
];

export const VARIABLES = { CHECK_IMAGE, CHECK_FACTS: "" };

/** One file for `bash FILE [--fast] KUBECONFIG [name=value ...]`. */
export function standalone(): string {
  return [`CHECKS_PACKAGE=${shellQuote(join(__dirname, "../.."))}`, ...SCRIPTS.map(shellFile)].join("\n");
}
