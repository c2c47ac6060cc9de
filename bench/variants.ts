import { spawn } from "node:child_process";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { storedResources } from "../lab/checkpoint";
import type { TracedStep } from "../lab/events";
import { down, memory } from "../lab/hosts/hosts";
import { inLabNetwork, type Lab } from "../lab/lab";
import type { Progress } from "../ha/shared/progress";
import { COMPACT_SHAPE, DEFAULT_SHAPE, PARTS, type Shape } from "../lab/labHosts";
import { engineOf, operate, prepare, pulumiUp, readState, writeKubeconfig } from "../lab/up";
import { BUNDLE_URL, renderByHand } from "./by-hand/render";
import { criticalPath, dependenciesOf } from "./criticalPath";
import type { CpuMeter } from "./cpuTime";
import type { AddOnRun, ScriptRun, Step, UpRun } from "./figures";
import { idleLoad, requireHealth } from "./standing";

/** The lab's default hosts, with a cluster without services. */
const WITHOUT_SERVICES = { ...DEFAULT_SHAPE, without: PARTS };

/** Seconds after which the by-hand script is stopped; it takes one to two minutes. */
const SCRIPT_TIMEOUT = 600;

/** Removes the lab's hosts, network and state. */
export async function clear(lab: Lab): Promise<void> {
  await down(lab);
  await rm(lab.dir, { recursive: true, force: true });
}

/** Builds three new hosts without add-ons; gives the seconds of `up`. */
export async function buildCompact(lab: Lab, progress: Progress): Promise<number> {
  await clear(lab);
  const engine = await prepare(lab, { ...COMPACT_SHAPE, without: PARTS }, progress);
  return (await timed(() => pulumiUp(lab, engine, progress)))[1];
}

/** Measures `pulumi up` on newly booted hosts, and then `ha health`. */
export async function measureUp(
  lab: Lab,
  cpuMeter: CpuMeter,
  progress: Progress,
  shape: Shape = WITHOUT_SERVICES,
): Promise<UpRun> {
  await clear(lab);
  const start = Date.now();
  const engine = await prepare(lab, shape, progress);
  const usedCpu = cpuMeter.start();
  const [follower, total] = await timed(() => pulumiUp(lab, engine, progress));
  const cpu = usedCpu();
  await writeKubeconfig(lab, engine);
  const fromNothing = since(start);
  const { steps } = follower;
  const startup = Math.min(...steps.map((step) => step.from)) / 1000;
  const end = Math.max(...steps.map((step) => step.to)) / 1000;
  const health = async () => (await timed(() => progress.stage("ha health", () => requireHealth(lab))))[1];
  return {
    total,
    health: { first: await health(), second: await health() },
    startup,
    operations: end - startup,
    shutdown: total - end,
    fromNothing,
    cpu,
    steps,
    criticalPath: await criticalPathOf(lab, steps),
  };
}

/** The same with all add-ons, and then a second `up`, a preview and the idle cluster. */
export async function measureAddOns(lab: Lab, cpuMeter: CpuMeter, progress: Progress): Promise<AddOnRun> {
  const build = await measureUp(lab, cpuMeter, progress, DEFAULT_SHAPE);
  const engine = await engineOf(lab);
  const [again, second] = await timed(() => pulumiUp(lab, engine, progress));
  const [shown, preview] = await timed(() => operate(lab, engine, progress, ["preview", "--parallel", "48"]));
  return {
    ...build,
    idle: await progress.stage("idle", () => idleLoad(cpuMeter)),
    second,
    preview,
    memory: Object.values(await memory(lab)).reduce((sum, bytes) => sum + bytes, 0) / 2 ** 30,
    changes: changesOf(again.changes) + changesOf(shown.changes),
  };
}

/** Measures the by-hand script on newly booted hosts. The hosts' config files are rendered before, outside of the measured time. */
export async function measureScript(lab: Lab, cpuMeter: CpuMeter, progress: Progress): Promise<ScriptRun> {
  await clear(lab);
  await prepare(lab, WITHOUT_SERVICES, progress);
  const state = await readState(lab);
  if (!state) throw new Error("the lab was not prepared");
  const folder = join(lab.dir, "by-hand");
  await renderByHand(lab, state.tools.bundle, folder);
  progress.begin("by-hand.sh");
  const usedCpu = cpuMeter.start();
  const [output, total] = await timed(() => runScript(lab, folder, state.tools.kubectl, progress));
  const cpu = usedCpu();
  progress.end("by-hand.sh");
  await writeFile(join(lab.dir, "by-hand.log"), output);
  const lines = [...output.matchAll(/^([\w-]+)\t(\d+)\t(\d+)$/gm)];
  const steps = lines.map(([, name = "", from, to]) => ({ name, from: Number(from), to: Number(to) }));
  return { total, cpu, steps };
}

function runScript(lab: Lab, folder: string, kubectl: string, progress: Progress): Promise<string> {
  const script = ["bash", join(__dirname, "by-hand", "by-hand.sh"), folder, BUNDLE_URL, kubectl];
  const command = inLabNetwork(lab, "timeout", String(SCRIPT_TIMEOUT), ...script);
  return new Promise((resolve, reject) => {
    const child = spawn("nsenter", command, { stdio: ["ignore", "pipe", "pipe"] });
    let stdout = "";
    child.stdout.on("data", (data: Buffer) => (stdout += data.toString()));
    child.stderr.on("data", (data: Buffer) => progress.say(data.toString().trimEnd()));
    child.on("error", reject);
    // "exit" instead of "close": a remaining ssh connection would keep the pipes open.
    child.on("exit", (code) =>
      code === 0
        ? resolve(stdout)
        : reject(new Error(`by-hand.sh ended with exit code ${code ?? "none"}:\n${stdout}`)),
    );
  });
}

async function criticalPathOf(lab: Lab, steps: readonly TracedStep[]): Promise<Step[]> {
  const resources = await storedResources(lab);
  const byUrn = steps.flatMap((step): [string, Step][] => {
    const found = resources.find(({ type, urn }) => type === step.type && urn.endsWith(`::${step.name}`));
    return found ? [[found.urn, step]] : [];
  });
  return criticalPath(new Map(byUrn), dependenciesOf(resources));
}

function changesOf(changes: Record<string, number>): number {
  return Object.entries(changes).reduce((sum, [op, count]) => (op === "same" ? sum : sum + count), 0);
}

async function timed<T>(work: () => Promise<T>): Promise<[T, number]> {
  const from = Date.now();
  return [await work(), since(from)];
}

function since(from: number): number {
  return (Date.now() - from) / 1000;
}
