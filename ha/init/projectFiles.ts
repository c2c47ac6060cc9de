import { spawnSync } from "node:child_process";
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseDocument } from "yaml";
import { Project } from "../plan/project";
import { WORKING_TREE } from "../plan/sources";

/** A checkout runs the TypeScript; the compiled files of an installed package are one level deeper, in dist. */
const ROOT = join(__dirname, __filename.endsWith(".ts") ? "../.." : "../../..");

/** Tells a later run that it may finish this project, and create stacks in it. */
const MARK = "# Made by ha init.";

const PROJECT = `${MARK} With this name, config keys need no prefix in commands such as pulumi config set.
name: ha-kubernetes
main: index.js
runtime:
  name: nodejs
  options:
    typescript: false
`;

const PROGRAM = `const { clusterFromConfig } = require("ha-kubernetes");

module.exports = async () => (await clusterFromConfig()).outputs;
`;

const IGNORED = ["node_modules", "charts/*.tgz", "kubeconfig*", ".pulumi"];

type Manifest = { readonly type?: string } & Partial<
  Record<"dependencies" | "devDependencies" | "peerDependencies", Record<string, string>>
>;

const textOf = (file: string): string => WORKING_TREE.read(file) ?? "";

const manifestIn = (directory: string): Manifest =>
  JSON.parse(textOf(join(directory, "package.json")) || "{}") as Manifest;

/** Whether the package is installed in the current directory. */
export const isInstalled = (): boolean => existsSync(join("node_modules", "ha-kubernetes"));

/** Whether `ha init` has made the project in the current directory. */
export const isOwnProject = (): boolean => textOf("Pulumi.yaml").includes(MARK);

/** Fails unless a new project would work in the current directory. */
export function checkDirectory(): void {
  if (!isInstalled())
    throw new Error(
      "there is no Pulumi.yaml here, and ha-kubernetes is not installed here. Next: run ha in the project's directory, or name a file by --config-file; for a new project: npm install --prefix . TARBALL",
    );
  const [other] = [
    ...["Pulumi.json", "index.ts"].filter((file) => existsSync(file)),
    ...(existsSync("index.js") && !textOf("index.js").includes("ha-kubernetes") ? ["index.js"] : []),
    ...(manifestIn(".").type === "module" ? ['a package.json with "type": "module"'] : []),
  ];
  if (other !== undefined)
    throw new Error(
      `this directory has ${other}, but no Pulumi.yaml. Likely cause: it belongs to another program. Next: start in an empty directory, or write a Pulumi.yaml for that program (docs/reuse.md)`,
    );
}

/** Writes what is missing of a new project, and returns the lines that tell so. */
export function addProject(): string {
  const before = textOf(".gitignore");
  const missing = IGNORED.filter((line) => !before.split(/\r?\n/).includes(line));
  if (missing.length > 0)
    appendFileSync(".gitignore", `${/[^\n]$/.test(before) ? "\n" : ""}${missing.join("\n")}\n`);
  const ignored = missing.length > 0 ? `Added to .gitignore: ${missing.join(", ")}\n` : "";
  // Pulumi.yaml is the last, so that a project which has it is complete.
  return ignored + addFile("index.js", PROGRAM) + addFile("Pulumi.yaml", PROJECT);
}

/** Copies the workflow for pull requests, and returns the lines that tell so. */
export function addWorkflow(): string {
  return [".github/preview.sh", ".github/workflows/preview.yml"]
    .map((file) => addFile(file, readFileSync(join(ROOT, file), "utf8")))
    .join("");
}

function addFile(file: string, text: string): string {
  if (existsSync(file)) return `Kept ${file} as it is.\n`;
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text, { flag: "wx" });
  return `Wrote ${file}.\n`;
}

/** Installs the tested version of each Pulumi SDK that the project does not name. For a peer dependency, npm takes the newest. */
export function pinSdks(): void {
  const [ours, theirs] = [manifestIn(ROOT), manifestIn(".")];
  const named = { ...theirs.dependencies, ...theirs.devDependencies };
  const missing = Object.entries(ours.devDependencies ?? {})
    .filter(([name]) => ours.peerDependencies?.[name] !== undefined && !(name in named))
    .map(([name, version]) => `${name}@${version}`);
  if (missing.length === 0) return;
  process.stderr.write(`Installing the tested versions: ${missing.join(", ")}\n`);
  const args = ["install", "--save-exact", "--no-audit", "--no-fund", ...missing];
  if (spawnSync("npm", args, { stdio: ["ignore", 2, 2] }).status !== 0)
    throw new Error(
      `the Pulumi SDKs were not installed. Likely cause: npm was interrupted, or can't reach its registry. Next: npm ${args.join(" ")}, and run ha init again`,
    );
}

/** What the owner of a project with another program must know; empty elsewhere. */
export function programNote(): string {
  const { file } = new Project(WORKING_TREE);
  const name = file === undefined ? undefined : parseDocument(textOf(file)).get("name");
  return typeof name !== "string" || name === "ha-kubernetes" || isOwnProject()
    ? ""
    : `\nThe program of the project ${name} is unchanged. It builds the cluster only if it uses ha-kubernetes (docs/reuse.md). To give the cluster its own project, start in an empty directory.\n`;
}
