import { fork, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { createWriteStream, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { commandLineOf } from "../../../lab/processes";
import { outcomeOf, type Outcome } from "./results";
import { removeAll } from "../support/cluster";
import { lab } from "../support/lab";
import { scaled, sleep } from "../support/timeouts";

/** Timeout of a test in seconds on a quiet machine. */
const TEST_TIMEOUT = 20 * 60;

/** Seconds that tests have to end after Ctrl-C before they are killed. Scripts then stop the compilers that they have started. */
const STOP_TIMEOUT = 10;

const MOCHA = join(lab.root, "node_modules", "mocha", "bin", "mocha.js");

let running: ChildProcess | undefined;
let interrupted = false;

/** File with the process id of spec files that run or have failed. After a failure the hosts are in an unknown state, and are replaced. */
const UNFINISHED = join(lab.dir, "tests", "unfinished");

/**
 * Runs spec files in one process, each on the cluster that the previous one left, until a test fails. If the previous run failed, all hosts
 * are replaced first.
 *
 * @param log file that receives the output, which is also printed
 */
export async function runSpecs(files: readonly string[], log: string): Promise<Outcome> {
  if (existsSync(UNFINISHED)) {
    const pid = readFileSync(UNFINISHED, "utf8");
    if ((await commandLineOf(pid)).includes(MOCHA))
      throw new Error(
        `other tests are running in this lab (process ${pid}). Next: wait until they end, or stop them`,
      );
    await removeAll();
  }
  const options = ["--exit", "--bail", "--timeout", String(scaled(TEST_TIMEOUT) * 1000)];
  options.push(
    "--reporter",
    join(__dirname, "reporter.ts"),
    "--require",
    join(__dirname, "endWithParent.ts"),
  );
  // In a process group of its own, by which all processes that the tests started can be ended too.
  const child = fork(MOCHA, [...options, ...files], {
    cwd: lab.root,
    detached: true,
    execArgv: [],
    stdio: ["ignore", "pipe", "pipe", "ipc"],
  });
  running = child;
  const exited = once(child, "exit");
  const closed = once(child, "close");
  writeFileSync(UNFINISHED, String(child.pid));
  const logFile = createWriteStream(log);
  let output = "";
  for (const [from, to] of [[child.stdout, process.stdout] as const, [child.stderr, process.stderr] as const])
    from?.on("data", (data: Buffer) => {
      to.write(data);
      logFile.write(data);
      output += data.toString();
    });
  await exited;
  running = undefined;
  endGroup(child, "SIGKILL");
  await closed;
  logFile.end();
  // After Ctrl-C this process ends too, and the interrupted spec must get no result.
  if (interrupted) await new Promise(() => undefined);
  const outcome = outcomeOf(output);
  if (outcome.failed === 0) rmSync(UNFINISHED);
  return outcome;
}

/** Ends the running spec files and their child processes, except pulumi, which has a process group of its own. */
export async function endSpecs(): Promise<void> {
  const child = running;
  if (!child) return;
  interrupted = true;
  const exited = once(child, "exit");
  endGroup(child, "SIGTERM");
  await Promise.race([exited, sleep(STOP_TIMEOUT * 1000)]);
  endGroup(child, "SIGKILL");
  await exited;
}

function endGroup({ pid }: ChildProcess, signal: NodeJS.Signals): void {
  try {
    if (pid !== undefined) process.kill(-pid, signal);
  } catch {
    // The group has no process any more.
  }
}
