import { strict as assert } from "node:assert";
import { dirname, join } from "node:path";
import { parseFindings, verdictOf, type Finding } from "../../../components/resources/checks/findings";
import type { EventFollower } from "../../../lab/events";
import { inLabNetwork } from "../../../lab/lab";
import { readState } from "../../../lab/up";
import { run } from "../../../lab/run";
import { lab } from "./lab";

/** Fails unless an `up` has run the cluster's checks without a failure; returns the names of the checks. */
export function assertChecksPassed({ steps }: EventFollower): string[] {
  const output = steps.find(({ name }) => name.endsWith("-checks-master-check"))?.parts ?? "";
  const findings = parseFindings(output);
  assert.notEqual(verdictOf(findings), "fail", output || "the checks did not run");
  return findings.map(({ check }) => check);
}

/** The checks' finding about the pods in these namespaces and in kube-system. */
export async function checkPods(...namespaces: string[]): Promise<Finding | undefined> {
  const script = join(__dirname, "../../../components/resources/checks/scripts/checks.sh");
  const words = [
    script,
    "--fast",
    join(lab.dir, "kubeconfig"),
    `namespaces=${["kube-system", ...namespaces].join(",")}`,
  ];
  const tools = dirname((await readState(lab))!.tools.kubectl);
  const command = ["bash", "-c", 'PATH=$0:$PATH bash "$@" || true', tools, ...words];
  const findings = parseFindings(await run("nsenter", inLabNetwork(lab, ...command)));
  return findings.find(({ check }) => check === "system-pods");
}
