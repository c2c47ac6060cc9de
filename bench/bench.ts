import { Command, InvalidArgumentError, Option } from "commander";
import { down } from "../lab/hosts/hosts";
import { thisLab, type Lab } from "../lab/lab";
import { RATE } from "../lab/probes/requests";
import { readState } from "../lab/up";
import { messageOf } from "../ha/shared/errors";
import { Progress } from "../ha/shared/progress";
import { buildCompact, clear, measureAddOns, measureScript, measureUp } from "./variants";
import type { AddOnRun, ScriptRun, UpRun } from "./figures";
import { failoverReport, measureFailovers } from "./failover";
import { firstDownloadReport, measureFirstDownload } from "./firstDownload/firstDownload";
import { CpuMeter } from "./cpuTime";
import { forTerminal, type Report } from "./goals";
import { addOnSummary, summary, traces } from "./report";
import { saveFigures } from "./save";
import { backupReport, measureBackup } from "./etcd/backup";
import { measureRestores, restoreReport } from "./etcd/restore";
import { measureExchanges } from "./hosts/exchanges";
import { exchangeReport, KINDS, type Exchange, type Kind } from "./hosts/figures";
import { measureUpgrade, upgradeReport } from "./upgrade";
import { measureScale, scaleReport, type ScaleRun } from "./scale/scale";

/** Minutes for one run of all variants, after which the benchmark is stopped; on 2 processors a run takes about 18. */
const MINUTES_PER_RUN = 40;

const VARIANTS = ["compact", "up", "by-hand", "services"] as const;

interface Options {
  runs: number;
  addOnRuns?: number;
  variant: "all" | (typeof VARIANTS)[number];
  save?: boolean;
}

type Repeated = Pick<Options, "runs" | "save">;

type WithClients = Repeated & { rate: number };

const lab = thisLab();

function saveOption(): Option {
  return new Option("--save", "also replace this benchmark's figures in docs/performance.md");
}

function rateOption(): Option {
  return new Option("--rate <n>", "requests a second of each client").argParser(count).default(RATE);
}

const program = new Command("bench")
  .description(
    "Measures pulumi up in the lab, and for comparison a script that an operator would write by hand",
  )
  .enablePositionalOptions()
  .option("--runs <n>", "runs of each variant", count, 3)
  .option("--add-on-runs <n>", "fewer runs of the variant services, which takes longest", (text) =>
    text === "0" ? 0 : count(text),
  )
  .addOption(
    new Option("--variant <variant>", "variant to measure").choices(["all", ...VARIANTS]).default("all"),
  )
  .addOption(saveOption())
  .action(bench);

program
  .command("failover")
  .alias("compact")
  .description("measures writes by ha drill, on the cluster that npm run lab has built")
  .option("--runs <n>", "runs of each drill", count, 3)
  .addOption(saveOption())
  .action(async ({ runs, save }: Repeated) => {
    const state = await readState(lab);
    if (!state) throw new Error("the lab has no cluster. Next: npm run lab");
    const result = await printMeasurement(async (progress) =>
      failoverReport(await measureFailovers(lab, progress, runs)),
    );
    if (save) saveFigures(state.shape.profile === "compact" ? "failover-compact" : "failover", result);
  });

program
  .command("first-download")
  .description("measures npm run lab in a new clone without Go, which downloads from a stand-in for upstream")
  .option("--runs <n>", "clones, each with empty caches", count, 3)
  .addOption(saveOption())
  .action((options: Repeated) =>
    repeat("first-download", options, measureFirstDownload, firstDownloadReport),
  );

program
  .command("upgrade")
  .description("measures an upgrade of three hosts by one minor version, and what their clients notice")
  .option("--runs <n>", "builds, each with an upgrade", count, 3)
  .addOption(rateOption())
  .addOption(saveOption())
  .action((options: WithClients) =>
    repeat("upgrade", options, (_, progress) => measureUpgrade(lab, progress, options.rate), upgradeReport),
  );

program
  .command("restore")
  .description("measures ha restore after the loss of all data of etcd")
  .option("--runs <n>", "number of restores", count, 5)
  .option(
    "--gib <n>",
    "GiB of random values in etcd beside the cluster's own objects; default: none",
    count,
    0,
  )
  .addOption(saveOption())
  .action(async ({ runs, gib, save }: { runs: number; gib: number; save?: boolean }) => {
    const result = await printMeasurement(async (progress) =>
      restoreReport(await measureRestores(lab, progress, { runs, gib }), gib),
    );
    if (save) saveFigures(gib > 0 ? "restore-large" : "restore", result);
  });

program
  .command("backup")
  .description("measures the API's latency during a backup of etcd")
  .option("--gib <n>", "GiB of random values in etcd beside the cluster's own objects", count, 2)
  .addOption(saveOption())
  .action(async ({ gib, save }: { gib: number; save?: boolean }) => {
    const result = await printMeasurement(async (progress) =>
      backupReport(await measureBackup(lab, progress, gib)),
    );
    if (save) saveFigures("backup", result);
  });

program
  .command("scale")
  .description("measures Pulumi itself with many workers, on hosts that only answer ssh")
  .option("--workers <n...>", "numbers of workers, each 50 to 500", ["50", "200", "500"])
  .option("--skip-checkpoints", "write the state only at the end of the first up")
  .addOption(saveOption())
  .action(scale);

program
  .command("hosts")
  .description("measures what the clients of a cluster notice while a host is replaced")
  .option("--runs <n>", "replacements of each kind", count, 5)
  .option("--only <kind>", `the only kind of host to replace: ${Object.keys(KINDS).join(", ")}`, hostKind)
  .addOption(rateOption())
  .addOption(saveOption().conflicts("only"))
  .action(hosts);

program.parseAsync().catch((error: unknown) => {
  process.stderr.write(`bench: ${messageOf(error)}\n`);
  process.exitCode = 1;
});

/** Runs the variants in turn, each on new hosts. After a failure too, the lab is removed and the finished runs are reported. */
async function bench({ runs, addOnRuns = runs, variant, save }: Options): Promise<void> {
  if (save && variant !== "all" && variant !== "services")
    throw new Error("the table of builds compares several variants. Next: --save without --variant");
  const progress = new Progress(30);
  const cpuMeter = new CpuMeter(lab);
  const minutes = runs * MINUTES_PER_RUN;
  let ended: string | undefined;
  // Without its hosts the running variant fails, and the lab is removed as after any failure.
  const end = (reason: string) => {
    ended ??= reason;
    progress.say(`ended: ${reason}`);
    void down(lab);
  };
  const limit = setTimeout(() => end(`it took more than ${minutes} minutes`), minutes * 60_000);
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => end(signal));
  const ups: UpRun[] = [];
  const scripts: ScriptRun[] = [];
  const upsWithServices: AddOnRun[] = [];
  const compacts: number[] = [];
  const results = { ups, scripts, upsWithServices, compacts };
  const wanted = (name: Options["variant"]) => variant === "all" || variant === name;
  const stage = async <T>(title: string, results: T[], measure: () => Promise<T>) => {
    if (ended !== undefined) throw new Error(`ended: ${ended}`);
    results.push(await progress.stage(title, measure));
  };
  try {
    for (let i = 1; i <= runs; i++) {
      progress.say(`== run ${i} of ${runs}`);
      if (wanted("compact")) await stage("`up` of three hosts", compacts, () => buildCompact(lab, progress));
      if (wanted("up")) await stage("`up`", ups, () => measureUp(lab, cpuMeter, progress));
      if (wanted("by-hand"))
        await stage("by-hand script", scripts, () => measureScript(lab, cpuMeter, progress));
      if (wanted("services") && i > runs - addOnRuns)
        await stage("`up` with all add-ons", upsWithServices, () => measureAddOns(lab, cpuMeter, progress));
    }
  } finally {
    clearTimeout(limit);
    await clear(lab);
    cpuMeter.stop();
    progress.stop();
    if (Object.values(results).some((done) => done.length > 0))
      process.stdout.write(
        [forTerminal(summary(results)), forTerminal(addOnSummary(results)), traces(results)].join("\n"),
      );
  }
  if (save && variant === "all") saveFigures("build", summary(results));
  if (save && upsWithServices.length > 0) saveFigures("add-ons", addOnSummary(results));
}

/** Measures one number of workers after the other, and prints each row when it is known: the last one takes a quarter of an hour. */
async function scale({
  workers,
  skipCheckpoints = false,
  save,
}: {
  workers: string[];
  skipCheckpoints?: boolean;
  save?: boolean;
}): Promise<void> {
  const cpuMeter = new CpuMeter(lab);
  const runs: ScaleRun[] = [];
  try {
    for (const size of workers.map(count))
      await printMeasurement(async (progress) => {
        runs.push(await measureScale(lab, cpuMeter, progress, { workers: size, skipCheckpoints }));
        return scaleReport(runs);
      });
  } finally {
    await clear(lab);
    cpuMeter.stop();
  }
  if (save) saveFigures(skipCheckpoints ? "scale-skip-checkpoints" : "scale", scaleReport(runs));
}

/** Replaces hosts of a new cluster. After a failure too, the finished exchanges are reported and the lab is removed. */
async function hosts({ runs, only, rate, save }: WithClients & { only?: Kind }): Promise<void> {
  const progress = new Progress(30);
  const kinds = only ? [only] : (Object.keys(KINDS) as Kind[]);
  const exchanges: Exchange[] = [];
  try {
    await measureExchanges(lab, progress, { runs, kinds, rate }, (exchange) => exchanges.push(exchange));
  } finally {
    progress.stop();
    if (exchanges.length > 0) process.stdout.write(forTerminal(exchangeReport(exchanges)));
    await clear(lab);
  }
  if (save) saveFigures("hosts", exchangeReport(exchanges));
}

/** Repeats a measurement that builds its own cluster, and removes the lab afterwards. */
async function repeat<T>(
  section: "first-download" | "upgrade",
  { runs, save }: Repeated,
  measure: (lab: Lab, progress: Progress) => Promise<T>,
  report: (runs: readonly T[]) => Report,
): Promise<void> {
  const result = await printMeasurement(async (progress) => {
    const done: T[] = [];
    try {
      while (done.length < runs) done.push(await measure(lab, progress));
    } finally {
      await clear(lab);
    }
    return report(done);
  });
  if (save) saveFigures(section, result);
}

/** Prints the report of a measurement, and returns it. */
async function printMeasurement(measure: (progress: Progress) => Promise<Report>): Promise<Report> {
  const progress = new Progress(30);
  try {
    const report = await measure(progress);
    process.stdout.write(forTerminal(report));
    return report;
  } finally {
    progress.stop();
  }
}

function count(text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 1)
    throw new InvalidArgumentError("It must be a whole number, at least 1.");
  return value;
}

/** A key of KINDS; "master" is the older spelling of "control-plane". */
function hostKind(typed: string): string {
  const kind = typed.replace(/master$/, "control-plane");
  if (Object.hasOwn(KINDS, kind)) return kind;
  throw new InvalidArgumentError(`Allowed choices are ${Object.keys(KINDS).join(", ")}.`);
}
