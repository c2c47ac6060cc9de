import { join } from "node:path";
import type * as pulumi from "@pulumi/pulumi";
import { artifactBase, artifactManifest } from "../spec/artifacts";
import { controlPlaneWorks } from "../spec/hosts/roles";
import { FORMAT } from "../spec/record/record";
import { timeoutVariables } from "../spec/timeoutFactor";
import type { ClusterSpec, Role } from "../spec/types";
import { egressFiles } from "./egress";
import { firewallPath } from "./firewall";
import { metricsFiles } from "./metrics";
import { RoleScript } from "./roleScript";
import { shellFile, type ScriptParts } from "./script";
import { ownName } from "./sharedHost";

/** Parts of a script that only one role has. */
export interface RoleArgs {
  role: Role;
  /** Whether the hosts have another role too, whose script does their metrics; false by default. */
  secondRole?: boolean;
  variables?: Record<string, string>;
  files?: Record<string, string>;
  /** Paths of the role's shell files, in their order. */
  shell: string[];
}

/** Shell file that runs a script's phases; every script begins with it. */
export const LIBRARY = join(__dirname, "scripts/lib.sh");

/** Shell files that the script of every role has. */
const COMMON = [
  "format.sh",
  "originals.sh",
  "trial.sh",
  "tenants.sh",
  "preflight.sh",
  "outbound.sh",
  "egress.sh",
  "artifacts.sh",
  "packages.sh",
  "firewall.sh",
  "metrics.sh",
  "drift.sh",
  "wipe.sh",
].map((file) => join(__dirname, "scripts", file));

/** Architectures as `uname -m` prints them. */
const MACHINE = { amd64: "x86_64", arm64: "aarch64" } as const;

/** Makes the script of a role from the parts of all roles and its own. */
export function scriptOfRole(
  name: string,
  cluster: ClusterSpec,
  args: RoleArgs,
  parent: pulumi.Resource,
): RoleScript {
  return new RoleScript(name, { ...partsOfRole(cluster, args), shellAsChecksums: true }, { parent });
}

/** The parts of all roles together with a role's own. */
export function partsOfRole(cluster: ClusterSpec, args: RoleArgs): ScriptParts {
  const manifest = artifactManifest(cluster);
  const roles: Role[] =
    args.role === "master" && controlPlaneWorks(cluster) ? ["master", "worker"] : [args.role];
  return {
    role: args.role,
    variables: {
      FORMAT: String(FORMAT),
      MACHINE: MACHINE[cluster.architecture],
      ARTIFACT_BASE: artifactBase(cluster.artifacts),
      // Load balancers download nothing, so another bundle must not run their phases.
      MANIFEST_SHA256: args.role === "loadbalancer" ? "" : (cluster.artifacts.manifestSha256 ?? ""),
      FIREWALL_RULES: firewallPath(args.secondRole),
      OWN_NAME: ownName(args.secondRole ?? false),
      ...timeoutVariables(cluster),
      ...args.variables,
    },
    files: {
      artifacts: manifest.binaries[args.role]
        .map(({ name, path, sha256, members }) => [name, path, sha256 ?? "-", ...members].join(" "))
        .join("\n"),
      images: [...new Set(roles.flatMap((role) => manifest.images[role]))].join("\n"),
      ...egressFiles(cluster),
      ...(args.secondRole !== true && metricsFiles(cluster, args.role)),
      ...args.files,
    },
    shell: [LIBRARY, ...COMMON, ...args.shell].map(shellFile),
  };
}
