import { accessSync, constants, readdirSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { DEFAULT_VERSIONS } from "../../../components/spec/programVersions";
import { minorOf } from "../../../components/spec/versionNumbers";
import { DEFAULT_KUBERNETES_VERSION } from "../../../components/spec/versions";
import { pend } from "./programs";

/** The package's versions: the tests of upgrades build others too. Of containerd the lab compiles an earlier patch release. */
const VERSIONS: Partial<Record<string, string>> = {
  kubernetes: DEFAULT_KUBERNETES_VERSION,
  ...DEFAULT_VERSIONS,
  containerd: minorOf(DEFAULT_VERSIONS.containerd),
};

/**
 * Path of a program from the newest build of a lab tool (lab/tools/build.sh). If this machine has none, the test is skipped, or fails if the
 * environment has HA_KUBERNETES_TOOLS=required.
 */
export function labTool(context: Mocha.Context, tool: string, program: string): string {
  const cache = join(
    process.env["HA_KUBERNETES_CACHE"] ?? join(homedir(), ".cache", "ha-kubernetes"),
    "tools",
  );
  const prefixes =
    VERSIONS[tool] === undefined ? [`${tool}-`] : ["-", "."].map((end) => `${tool}-${VERSIONS[tool]}${end}`);
  const built = names(cache)
    .filter((name) => prefixes.some((prefix) => name.startsWith(prefix)) && /-[0-9a-f]{12}$/.test(name))
    .map((name) => join(cache, name))
    .toSorted((a, b) => statSync(a).mtimeMs - statSync(b).mtimeMs)
    .map((folder) => join(folder, program));
  const path = built.at(-1);
  if (path !== undefined && runs(path)) return path;
  const missing = `this machine has no ${program}; lab/tools/build.sh ${tool} builds it`;
  if (process.env["HA_KUBERNETES_TOOLS"] === "required") throw new Error(missing);
  return pend(context, missing);
}

function names(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}

function runs(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
