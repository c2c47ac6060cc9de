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
import { meaningOf, type Example } from "./support/examples";
import { exportsProgram } from "./support/exportsProgram";
import { RELEASES, ROOT } from "./support/releases";
import { runProgram, STATE_EXAMPLES } from "./support/state";
import { surfaceOf } from "./support/surface";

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
  const examples = files
    .filter((file) => /^(examples\/[^/]+\/)?Pulumi\.[\w-]+\.yaml$/.test(file))
    .map((file): Example => {
      const { config } = parse(read(file)) as Pick<Example, "config">;
      return { file, config, meaning: meaningOf(release, config) };
    });
  const programs = files
    .filter((file) => /^(examples\/[^/]+\/)?index\.ts$/.test(file))
    .map((file): [string, string] => [
      `programs/${file === "index.ts" ? "stack" : basename(dirname(file))}.ts`,
      header +
        read(file).replaceAll(/from "(\.\/components|ha-kubernetes)"/g, 'from "../../../../components"'),
    ]);
  const states: Record<string, unknown> = {};
  for (const { file, config } of examples)
    if (STATE_EXAMPLES.includes(file)) states[file] = (await runProgram(release, config)).state;
  return {
    ...Object.fromEntries(programs),
    "state.json": `${json(states, 3)}\n`,
    "examples.json": `${json(examples, 2)}\n`,
    "surface.json": `${json(surfaceOf(release), 2)}\n`,
    "exports.ts": header + exportsProgram(release),
  };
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
