/**
 * Freezes what a release offers its users, in test/releases/FORMAT. The specs beside this file hold all later code to it.
 *
 * usage: npx tsx test/releases/freeze.ts FORMAT COMMIT
 */
import { execFileSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { parse } from "yaml";
import { SHARED_KEY } from "../../components/stack/sharedSettings";
import { meaningOf, type Example } from "./support/examples";
import { exportsProgram } from "./support/exportsProgram";
import { RELEASES, ROOT } from "./support/releases";
import { ROTATED, runProgram, STATE_EXAMPLES, withRotation, type State } from "./support/state";
import { surfaceOf } from "./support/surface";

const IMPORT = /from "(\.\/components|ha-kubernetes)"/g;

async function main([format = "", commit, ...more]: string[]): Promise<void> {
  if (!/^[1-9]\d*$/.test(format) || commit === undefined || more.length > 0)
    throw new Error("usage: npx tsx test/releases/freeze.ts FORMAT COMMIT, where FORMAT is a number");
  const target = join(RELEASES, format);
  if (existsSync(join(target, "exports.ts")))
    throw new Error(`format ${format} is frozen already. Next: give the next number`);
  const release = mkdtempSync(join(tmpdir(), "ha-kubernetes-release-"));
  try {
    console.log(`reading ${commit}`);
    const git = (...args: string[]): string =>
      execFileSync("git", args, { cwd: ROOT, encoding: "utf8", stdio: "pipe" });
    const id = git("rev-parse", "--short", "--verify", "--end-of-options", `${commit}^{commit}`).trim();
    git("archive", "--output", join(release, "source.tar"), id);
    execFileSync("tar", ["-xf", "source.tar"], { cwd: release });
    symlinkSync(join(ROOT, "node_modules"), join(release, "node_modules"));
    const files = git("ls-tree", "-r", "--name-only", id).split("\n");
    for (const [name, text] of Object.entries(await fixtures(release, files, id))) {
      mkdirSync(dirname(join(target, name)), { recursive: true });
      writeFileSync(join(target, name), text);
      console.log(`wrote test/releases/${format}/${name}`);
    }
  } finally {
    rmSync(release, { recursive: true });
  }
}

/** Texts of the frozen files by their names. */
async function fixtures(release: string, files: string[], commit: string): Promise<Record<string, string>> {
  const read = (file: string): string => readFileSync(join(release, file), "utf8");
  const header = `// Frozen from ${commit} by test/releases/freeze.ts. If it fails, fix the package, not this file.\n`;
  // An example whose own program does not import the package, such as the gateway, holds no later release to anything.
  const usesPackage = (file: string): boolean => {
    const program = join(dirname(file), "index.ts");
    return !files.includes(program) || read(program).search(IMPORT) >= 0;
  };
  const configIn = (file: string): Example["config"] | undefined =>
    files.includes(file) ? (parse(read(file)) as Partial<Example>).config : undefined;
  const examples = files
    .filter((file) => /^(examples\/[^/]+\/)?Pulumi\.[\w-]+\.yaml$/.test(file) && usesPackage(file))
    .map((file): Example => {
      const shared = configIn(join(dirname(file), "Pulumi.yaml"))?.[SHARED_KEY] as
        | { value?: unknown }
        | undefined;
      const config = {
        ...(shared?.value !== undefined && { [SHARED_KEY]: shared.value }),
        ...configIn(file),
      };
      return { file, config, meaning: meaningOf(release, config) };
    });
  const programs = files
    .filter((file) => /^(examples\/[^/]+\/)?index\.ts$/.test(file) && usesPackage(file))
    .map((file): [string, string] => [
      `programs/${file === "index.ts" ? "stack" : basename(dirname(file))}.ts`,
      header + read(file).replaceAll(IMPORT, 'from "../../../../components"'),
    ]);
  const surface = surfaceOf(release);
  const states = await statesOf(release, examples, "rotation.admin" in surface.configKeys);
  return {
    ...Object.fromEntries(programs),
    "state.json": `${json(states, 3)}\n`,
    "examples.json": `${json(examples, 2)}\n`,
    "surface.json": `${json(surface, 2)}\n`,
    "exports.ts": header + exportsProgram(release),
  };
}

/** The states that a release leaves, by the files of their configs. */
async function statesOf(
  release: string,
  examples: Example[],
  rotates: boolean,
): Promise<Record<string, State>> {
  const states: Record<string, State> = {};
  for (const { file, config } of examples.filter((one) => STATE_EXAMPLES.includes(one.file))) {
    states[file] = (await runProgram(release, config)).state;
    // With the counters from the start, as the step between two CAs needs real certificates.
    if (rotates && file === STATE_EXAMPLES[0])
      states[ROTATED] = (await runProgram(release, withRotation(config))).state;
  }
  return states;
}

/** JSON with a line for each entry of the first levels. */
function json(value: unknown, levels: number, indent = ""): string {
  if (levels === 0 || typeof value !== "object" || value === null) return JSON.stringify(value);
  const isList = Array.isArray(value);
  const lines = Object.entries(value).map(
    ([key, part]) =>
      `\n${indent}  ${isList ? "" : `${JSON.stringify(key)}: `}${json(part, levels - 1, `${indent}  `)}`,
  );
  return `${isList ? "[" : "{"}${lines.join(",")}\n${indent}${isList ? "]" : "}"}`;
}

main(process.argv.slice(2)).catch((error: unknown) => {
  console.error(`freeze: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 1;
});
