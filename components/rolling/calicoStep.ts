import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { plainKey } from "../host/connection";
import { hasEngine } from "../host/hasEngine";
import type { ClusterRecord } from "../spec/record/record";
import type { ClusterSpec } from "../spec/types";
import { minorsBetween } from "../spec/versionNumbers";
import { askMaster, builtControlPlanes } from "./askMaster";
import { DRAIN_FUNCTIONS } from "./facts";
import { refusal } from "./obstacles";

/**
 * The first Calico that does not enforce AdminNetworkPolicies and BaselineAdminNetworkPolicies.
 *
 * @see https://docs.tigera.io/calico/3.32/release-notes/
 */
const WITHOUT_ADMIN_POLICIES = "3.32";

/** Shell files with the function `calico`, which prints {@link CalicoFacts}. */
export const CALICO_SHELL = [DRAIN_FUNCTIONS, join(__dirname, "scripts/facts.sh")];

/** Calico in a running cluster. */
export interface CalicoFacts {
  /** Version of the last rollout that its operator has finished; empty if there was none. */
  readonly version: string;
  /** KIND/NAME of each AdminNetworkPolicy and BaselineAdminNetworkPolicy. */
  readonly adminPolicies: readonly string[];
}

/** Whether a step ends the enforcement of admin policies. A version that is not known may be an earlier one. */
function dropsAdminPolicies(from: string | undefined, to: string): boolean {
  const enforces = (version: string): boolean => minorsBetween(version, WITHOUT_ADMIN_POLICIES) > 0;
  return (from === undefined || enforces(from)) && !enforces(to);
}

/**
 * Why Calico can't go to the config's version. The cluster's own version counts before the record's, which knows no `up` that has failed.
 *
 * @param facts or why they can't be read
 */
export function calicoObstacles(
  recorded: string | undefined,
  wanted: string,
  facts: CalicoFacts | { readonly problem: string },
): string[] {
  if ("problem" in facts)
    return dropsAdminPolicies(recorded, wanted)
      ? [
          `Calico ${wanted} enforces no AdminNetworkPolicies, and it can't be read whether the cluster has some: ${facts.problem}. ` +
            "Safe path: write Calico's old version again, and repair the cluster first (ha health)",
        ]
      : [];
  const running = facts.version === "" ? recorded : facts.version;
  if (running !== undefined && minorsBetween(running, wanted) < 0)
    return [
      `the cluster runs Calico ${running}, which can't go back to ${wanted}. Safe path: write ${running} again`,
    ];
  if (!dropsAdminPolicies(running, wanted) || facts.adminPolicies.length === 0) return [];
  return [
    `Calico ${wanted} would no longer enforce ${facts.adminPolicies.join(", ")}. Safe path: write their rules as Calico's GlobalNetworkPolicies, ` +
      "which both versions enforce, and delete them (docs/operations/upgrade.md)",
  ];
}

/**
 * Refuses a version of Calico that would harm the running cluster. A preview waits for a host only for the step that ends admin policies, and
 * leaves to `up` what it can't read.
 *
 * @param privateKey private ssh key; default: the ssh agent of SSH_AUTH_SOCK
 * @throws a RunError with the obstacle and its safe path
 */
export async function checkCalicoStep(
  { network, versions, hosts }: ClusterSpec,
  record: ClusterRecord,
  privateKey?: pulumi.Input<string>,
): Promise<void> {
  const recorded = record.versions?.calico;
  const previews = pulumi.runtime.isDryRun();
  if (network.cni !== "calico" || !hasEngine()) return;
  if (previews && !dropsAdminPolicies(recorded, versions.calico)) return;
  const question = {
    shell: CALICO_SHELL,
    call: "calico",
    seconds: 60,
    connectSeconds: previews ? undefined : 20,
  };
  const { lines, problem = "no answer" } = await askMaster(
    builtControlPlanes({ hosts }, record.hosts),
    plainKey(privateKey),
    question,
  );
  const [facts] = lines as CalicoFacts[];
  if (!facts && previews) {
    await pulumi.log.info(
      `Not checked: AdminNetworkPolicies, which Calico ${versions.calico} does not enforce. Reason: ${problem}`,
    );
    return;
  }
  const obstacles = calicoObstacles(recorded, versions.calico, facts ?? { problem });
  if (obstacles.length > 0) throw new pulumi.RunError(refusal(obstacles));
}
