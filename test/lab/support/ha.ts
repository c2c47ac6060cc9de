import { strict as assert } from "node:assert";
import { spawn, type ChildProcess } from "node:child_process";
import type { Cause } from "../../../ha/health/causes";
import { haCommand } from "../../../lab/hostCommands";
import { lab } from "./lab";
import { eventually } from "./timeouts";

/** A running command `ha`. */
export interface HaRun {
  readonly child: ChildProcess;
  /** Resolves when the command ends. `code` is null if a signal ended it; `output` has standard output and standard error. */
  readonly ended: Promise<{ code: number | null; stdout: string; output: string; seconds: number }>;
  /** Resolves when the command has printed this text; rejects if it ends before. */
  readonly says: (text: string) => Promise<void>;
}

/** Starts `ha` for the lab's stack, without a terminal. */
export async function startHa(...args: string[]): Promise<HaRun> {
  const { command, args: words, options } = await haCommand(lab, ...args);
  const start = Date.now();
  const child = spawn(command, words, { ...options, stdio: ["ignore", "pipe", "pipe"] });
  let output = "";
  let stdout = "";
  child.stdout.on("data", (data: Buffer) => (stdout += data.toString()));
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (data: Buffer) => {
      output += data.toString();
      process.stderr.write(data);
    });
  const ended = new Promise<Awaited<HaRun["ended"]>>((resolve, reject) => {
    child.on("error", reject);
    child.on("close", (code) => resolve({ code, stdout, output, seconds: (Date.now() - start) / 1000 }));
  });
  const says = (text: string) =>
    new Promise<void>((resolve, reject) => {
      const look = () => output.includes(text) && resolve();
      look();
      for (const stream of [child.stdout, child.stderr]) stream.on("data", look);
      void ended.then(() => reject(new Error(`ha never printed "${text}":\n${output}`)));
    });
  return { child, ended, says };
}

/** Runs `ha` and waits for its end. */
export async function ha(...args: string[]): HaRun["ended"] {
  return (await startHa(...args)).ended;
}

/** The exit code and the findings of `ha health`. */
export async function health(): Promise<{ code: number | null; findings: Cause[] }> {
  const { code, stdout, output } = await ha("health", "--json");
  if (stdout === "") throw new Error(`ha health printed no findings, but: ${output}`);
  return { code, findings: (JSON.parse(stdout) as { findings: Cause[] }).findings };
}

/** Fails unless `ha health` soon finds nothing broken. */
export function assertNothingBroken(): Promise<void> {
  return eventually(120, async () => {
    // The hosts share the machine's disk, which may be full for other reasons.
    const broken = (await health()).findings.filter(
      ({ verdict, check }) => verdict === "fail" && check !== "disks",
    );
    assert.deepEqual(broken, []);
  });
}
