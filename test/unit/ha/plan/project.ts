import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { mock } from "node:test";
import { Command } from "commander";
import { addPlan } from "../../../../ha/plan/plan";

export const ROOT = resolve(__dirname, "../../../..");

/** Runs each test in a repository of its own, with the example of two environments as its only commit. */
export function inExampleProject(): void {
  const checkout = process.cwd();
  let directory: string;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "ha-kubernetes-plan-"));
    // Below the repository's top, where paths of git and of the project differ.
    cpSync(join(ROOT, "examples/environments"), join(directory, "site"), { recursive: true });
    execFileSync("git", ["init", "-q", directory]);
    process.chdir(join(directory, "site"));
    commit();
  });
  afterEach(() => {
    process.chdir(checkout);
    rmSync(directory, { recursive: true });
  });
}

export function commit(): void {
  execFileSync("git", ["add", "."]);
  execFileSync("git", ["-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-qm", "edit"]);
}

export function edit(file: string, from: string | RegExp, to: string): void {
  const text = readFileSync(file, "utf8");
  if (text.search(from) < 0) throw new Error(`${file} has no ${String(from)}`);
  writeFileSync(file, text.replace(from, to));
}

/** Runs `ha plan` in this process. */
export async function plan(...args: string[]): Promise<{ code: unknown; text: string }> {
  const program = new Command().option("--stack <name>").option("--config-file <file>").exitOverride();
  addPlan(program);
  let text = "";
  const write = mock.method(process.stdout, "write", (part: string) => Boolean((text += part)));
  try {
    await program.parseAsync(["plan", ...args], { from: "user" });
    return { code: process.exitCode, text };
  } finally {
    write.mock.restore();
    process.exitCode = undefined;
  }
}
