import { appendFileSync, existsSync, rmSync, writeFileSync } from "node:fs";
import { Argument, InvalidArgumentError, type Command } from "commander";
import { retry } from "../../components/host/retry";
import { readRecord } from "../../components/spec/record/builtWith";
import { timeoutOf } from "../../components/spec/timeoutFactor";
import { confirm } from "../shared/confirm";
import { messageOf } from "../shared/errors";
import { runOf, withHosts, withLock, type HaRun } from "../shared/hosts";
import type { StackSelection } from "../shared/stack";
import { FAULTS, type Fault, type Planner, type Situation } from "./faults";
import { noteDrills } from "./lastDrill";
import { marksOf, type Marks } from "./marks";
import { deleteObjects } from "./objects";
import { runFault, timeLimitOf } from "./outage";
import { htmlReport } from "./report/html";
import { exitCodeOf, textReport } from "./report/text";
import { RESTORE_TITLE, runRestore } from "./restore";
import type { Report, Result } from "./result";
import { lookAt, requireSpare } from "./situation";

const NAMES = [...Object.keys(FAULTS), "restore"];

interface Options extends StackSelection {
  readonly yes?: true;
  readonly dryRun?: true;
  readonly json?: true;
  readonly html?: string;
  readonly tolerance: number;
}

/** One fault of a drill; `restore` has none. */
interface Part {
  readonly drill: string;
  readonly planner?: Planner;
}

/** Adds `ha drill`, which causes faults and reports what the cluster's clients notice. */
export function addDrill(program: Command): void {
  program
    .command("drill")
    .description(
      "cause a fault on purpose, measure what clients notice, and report whether the cluster passed",
    )
    .addArgument(new Argument("<name>", "the drill").choices([...NAMES, "all"]))
    .option("--dry-run", "only print what would be done")
    .option("--yes", "do not ask")
    .option("--json", "print the report as JSON")
    .option("--html <file>", "also write the report as one page, with a timeline of each drill")
    .option("--tolerance <factor>", "multiply the pass marks for times, on slow hosts", factor, 1)
    .addHelpText(
      "after",
      `
A host "fails" by dropping all its packets but those of ssh. The host itself ends that when ha ends or falls silent,
and at the latest after a time limit. A cluster in which anything is down is refused.
Exit codes: 0 passed, 2 failed, 3 refused or stopped.

Examples:
  $ ha drill load-balancer
  $ ha drill all --yes --html drills.html`,
    )
    .action(async (name: string, _, command: Command) => {
      const options = command.optsWithGlobals<Options>();
      if (options.html !== undefined) requireWritable(options.html);
      await drill(name, options);
    });
}

/** A wrong path must not cost the report of a quarter of an hour. */
function requireWritable(file: string): void {
  const existed = existsSync(file);
  appendFileSync(file, "");
  if (!existed) rmSync(file);
}

function factor(text: string): number {
  if (!(Number(text) >= 0.1 && Number(text) <= 10))
    throw new InvalidArgumentError("It must be a number from 0.1 to 10.");
  return Number(text);
}

function drill(name: string, options: Options): Promise<void> {
  const command = `ha drill ${name}`;
  const parts = (name === "all" ? NAMES : [name]).flatMap(
    (drill): Part[] => FAULTS[drill]?.map((planner) => ({ drill, planner })) ?? [{ drill }],
  );
  return withHosts(options, async (hosts, progress, { builtWith = {} }) => {
    const { tolerance } = options;
    const marks = marksOf(readRecord(builtWith).settings, tolerance);
    const look = runOf(hosts, command, progress);
    const plan = await progress
      .stage("look at the cluster", () => describe(look, parts, marks))
      .finally(() => look.cluster.kube.close());
    (options.dryRun ? process.stdout : process.stderr).write(plan);
    if (options.dryRun) return;
    if (!options.yes) await confirm(`This is done to the cluster ${hosts.access.name}.`);
    await withLock(hosts, command, progress, async (run) => {
      const began = new Date().toISOString();
      const results = await runAll(run, parts, marks);
      const report: Report = { cluster: hosts.access.name, began, tolerance, results };
      process.stdout.write(options.json ? `${JSON.stringify(report, null, 2)}\n` : textReport(report));
      if (options.html !== undefined) writeFileSync(options.html, htmlReport(report));
      process.exitCode = exitCodeOf(report);
      await noteDrills(run.cluster.kube, report);
    });
  });
}

/** What the drills would do now. @throws if one of them is refused */
async function describe(run: HaRun, parts: readonly Part[], marks: Marks): Promise<string> {
  let seen: Situation | undefined;
  const [lines, checked] = [[] as string[], new Set<string>()];
  for (const { drill, planner } of parts) {
    const fault = planner?.((seen ??= await lookAt(run)), marks);
    if (seen && typeof fault === "object") {
      if (!checked.has(fault.hosts.join())) await requireSpare(run, fault, seen);
      checked.add(fault.hosts.join());
      lines.push(
        `${drill}: ${fault.title}, for at most ${timeLimitOf(fault, seen, marks)} s${cost(fault, seen)}`,
      );
    } else lines.push(`${drill}: ${typeof fault === "string" ? `skipped, as ${fault}` : RESTORE_TITLE}`);
  }
  if (seen)
    lines.push(
      "Each fault hits the host that has its role when it begins. Pods on that host are unreachable, as in a real failure,",
      "and Kubernetes evicts them if the fault outlasts their toleration. Alerts are sent as usual.",
    );
  return lines.map((line) => `${line}\n`).join("");
}

function cost({ hosts, packets }: Fault, { workloads }: Situation): string {
  const pods = workloads.pods.filter(({ node }) => hosts.includes(node)).length;
  return packets === "all" && pods > 0 ? `; ${pods} pods run there` : "";
}

/** Ends at the first drill that is stopped. */
async function runAll(run: HaRun, parts: readonly Part[], marks: Marks): Promise<Result[]> {
  const results: Result[] = [];
  for (const { drill, planner } of parts) {
    run.progress.say(`== ${drill}`);
    const result = await (planner ? runPart(run, planner, marks) : runRestore(run, marks)).catch(
      (error: unknown) => without("stopped", messageOf(error)),
    );
    results.push({ drill, ...result });
    run.progress.say(`${drill}: ${result.verdict}`);
    if (planner) await cleanUp(run, marks);
    if (result.verdict === "stopped") break;
  }
  return results;
}

async function runPart(run: HaRun, planner: Planner, marks: Marks): Promise<Omit<Result, "drill">> {
  // The pods that an earlier drill has disturbed may need a moment.
  const { seen, fault } = await run.progress.stage("the cluster has redundancy to spare", () =>
    retry(
      timeoutOf(run, marks.recovery),
      async () => {
        const seen = await lookAt(run);
        const fault = planner(seen, marks);
        if (typeof fault === "object") await requireSpare(run, fault, seen);
        return { seen, fault };
      },
      3000,
    ),
  );
  return typeof fault === "string" ? without("skipped", fault) : runFault(run, fault, seen, marks);
}

/** The report matters more than an error here. */
async function cleanUp({ cluster, progress }: HaRun, marks: Marks): Promise<void> {
  const gone = await progress
    .stage("delete the drill's objects", () => deleteObjects(cluster.kube, marks.recovery))
    .catch(() => false);
  if (!gone) progress.say("the drill's namespace is not gone yet. Next: kubectl get namespaces");
}

function without(verdict: "skipped" | "stopped", title: string): Omit<Result, "drill"> {
  return { title, verdict, checks: [], notes: [] };
}
