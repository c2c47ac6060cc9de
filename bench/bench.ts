import { mkdir, writeFile } from "node:fs/promises";
import { cpus } from "node:os";
import { join } from "node:path";
import { Command, InvalidArgumentError, Option } from "commander";
import { down } from "../lab/hosts/hosts";
import { thisLab } from "../lab/lab";
import { messageOf } from "../ha/shared/errors";
import { Progress } from "../ha/shared/progress";
import { run } from "../lab/run";
import { clear, measureScript, measureUp } from "./variants";
import type { ScriptRun, UpRun } from "./figures";
import { CpuMeter } from "./cpuTime";
import { report, type Origin } from "./report";
import { backupReport, measureBackup } from "./etcd/backup";
import { measureRestores, restoreReport } from "./etcd/restore";
import { measureExchanges } from "./hosts/exchanges";
import { exchangeReport, KINDS, type Exchange, type Kind } from "./hosts/figures";
import { measureScale, scaleReport, type ScaleRun } from "./scale/scale";

/** Minutes for one run of all variants, after which the benchmark is stopped; on 2 processors a run takes about 10. */
const MINUTES_PER_RUN = 25;

const VARIANTS = ["up", "by-hand", "services"] as const;

interface Options {
  runs: number;
  variant: "all" | (typeof VARIANTS)[number];
  save?: boolean;
}

const lab = thisLab();

const program = new Command("bench")
  .description(
    "Measures pulumi up in the lab, and for comparison a script that an operator would write by hand",
  )
  .enablePositionalOptions()
  .option("--runs <n>", "runs of each variant", count, 3)
  .addOption(
    new Option("--variant <variant>", "variant to measure").choices(["all", ...VARIANTS]).default("all"),
  )
  .option("--save", "also write the result to a file in bench/results")
  .action(bench);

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
  .action(({ runs, gib }: { runs: number; gib: number }) =>
    printMeasurement(async (progress) =>
      restoreReport(await measureRestores(lab, progress, { runs, gib }), gib),
    ),
  );

program
  .command("backup")
  .description("measures the API's latency during a backup of etcd")
  .option("--gib <n>", "GiB of random values in etcd beside the cluster's own objects", count, 2)
  .action(({ gib }: { gib: number }) =>
    printMeasurement(async (progress) => backupReport(await measureBackup(lab, progress, gib))),
  );

program
  .command("scale")
  .description("measures Pulumi itself with many workers, on hosts that only answer ssh")
  .option("--workers <n...>", "numbers of workers, each 50 to 500", ["50", "200", "500"])
  .option("--skip-checkpoints", "write the state only at the end of the first up")
  .action(scale);

program
  .command("hosts")
  .description("measures what the clients of a cluster notice while a host is replaced")
  .option("--runs <n>", "exchanges of each kind", count, 5)
  .addOption(new Option("--only <kind>", "the only kind of host to replace").choices(Object.keys(KINDS)))
  .option("--save", "also write the result to a file in bench/results")
  .action(hosts);

program.parseAsync().catch((error: unknown) => {
  process.stderr.write(`bench: ${messageOf(error)}\n`);
  process.exitCode = 1;
});

/** Runs the variants in turn, each on new hosts. After a failure too, the lab is removed and the finished runs are reported. */
async function bench({ runs, variant, save }: Options): Promise<void> {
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
  const upsWithServices: UpRun[] = [];
  const wanted = (name: Options["variant"]) => variant === "all" || variant === name;
  const stage = async <T>(title: string, results: T[], measure: () => Promise<T>) => {
    if (ended !== undefined) throw new Error(`ended: ${ended}`);
    results.push(await progress.stage(title, measure));
  };
  try {
    for (let i = 1; i <= runs; i++) {
      progress.say(`== run ${i} of ${runs}`);
      if (wanted("up"))
        await stage("`up`", ups, () => measureUp(lab, cpuMeter, progress, "without services"));
      if (wanted("by-hand"))
        await stage("by-hand script", scripts, () => measureScript(lab, cpuMeter, progress));
      if (wanted("services"))
        await stage("`up` with all services", upsWithServices, () =>
          measureUp(lab, cpuMeter, progress, "with services"),
        );
    }
  } finally {
    clearTimeout(limit);
    await clear(lab);
    cpuMeter.stop();
    progress.stop();
    if (ups.length + scripts.length + upsWithServices.length > 0)
      await print((origin) => report({ ...origin, ups, scripts, upsWithServices }), save);
  }
}

/** Measures one number of workers after the other, and prints each row when it is known: the last one takes a quarter of an hour. */
async function scale({
  workers,
  skipCheckpoints = false,
}: {
  workers: string[];
  skipCheckpoints?: boolean;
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
}

/** Replaces hosts of a new cluster. After a failure too, the finished exchanges are reported and the lab is removed. */
async function hosts({ runs, only, save }: { runs: number; only?: Kind; save?: boolean }): Promise<void> {
  const progress = new Progress(30);
  const kinds = only ? [only] : (Object.keys(KINDS) as Kind[]);
  const exchanges: Exchange[] = [];
  try {
    await measureExchanges(lab, progress, { runs, kinds }, (exchange) => exchanges.push(exchange));
  } finally {
    progress.stop();
    if (exchanges.length > 0)
      await print(
        ({ day, commit, machine }) =>
          `# Exchanges of hosts, ${day}\n\nCommit ${commit}; ${machine}.\n\n${exchangeReport(exchanges)}`,
        save,
        only ? `-${only}` : "-hosts",
      );
    await clear(lab);
  }
}

/** Prints the report of a measurement. */
async function printMeasurement(measure: (progress: Progress) => Promise<string>): Promise<void> {
  const progress = new Progress(30);
  try {
    process.stdout.write(await measure(progress));
  } finally {
    progress.stop();
  }
}

/** Prints a report that names the day, the commit and the machine; with `save`, also writes it to a file in bench/results. */
async function print(write: (origin: Origin) => string, save = false, suffix = ""): Promise<void> {
  const day = new Date().toISOString().slice(0, 10);
  const commit = await run("git", ["-C", lab.root, "rev-parse", "--short", "HEAD"]);
  const text = write({ day, commit, machine: `${cpus().length} processors` });
  process.stdout.write(text);
  if (!save) return;
  await mkdir(join(__dirname, "results"), { recursive: true });
  await writeFile(join(__dirname, "results", `${day}-${commit}${suffix}.md`), text);
}

function count(text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 1)
    throw new InvalidArgumentError("It must be a whole number, at least 1.");
  return value;
}
