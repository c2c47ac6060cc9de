import { mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { Command } from "commander";
import { FullRun } from "./fullRun";
import { endSpecs, runSpecs } from "./specProcess";
import { endEngine } from "../support/cluster";
import { printFailureReport } from "./failureReport";
import { messageOf } from "../../../ha/shared/errors";
import { lab, progress } from "../support/lab";
import { measureTimeoutFactor } from "../support/timeouts";

const program = new Command("tests of the lab").description(
  "Tests on a real cluster in this checkout's lab, as root",
);

program
  .command("core")
  .description("run the specs that CI runs too, in the order of their files")
  .action(async () => {
    begin();
    const folder = join(lab.root, "test", "lab", "core");
    const files = readdirSync(folder)
      .sort()
      .map((name) => join(folder, name));
    const log = join(lab.dir, "tests", "core.log");
    const { failed } = await runSpecs(files, log);
    if (failed > 0) await printFailureReport(log);
    process.exit(failed > 0 ? 1 : 0);
  });

program
  .command("full")
  .description("run all other specs, each file by itself; continues an interrupted run and skips green specs")
  .option("--only <text>", "run only spec files with this text in their path, such as services or mysql")
  .option("--again", "also run green specs")
  .option("--list", "update and print the file of results; run nothing")
  .action(
    async ({
      only = "",
      again = false,
      list = false,
    }: {
      only?: string;
      again?: boolean;
      list?: boolean;
    }) => {
      const full = new FullRun();
      if (list) return console.log(full.save());
      begin();
      process.exit((await full.run(only, again)) ? 0 : 1);
    },
  );

/** Measures the machine's speed and installs the handlers for Ctrl-C, before the first spec. */
function begin(): void {
  mkdirSync(join(lab.dir, "tests"), { recursive: true });
  progress.say(
    `timeouts are multiplied by ${measureTimeoutFactor().toFixed(1)}, for this machine's speed and load`,
  );
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const)
    process.once(signal, () => void interrupted(signal));
}

async function interrupted(signal: string): Promise<void> {
  progress.say(
    `${signal}: the running spec is ended without a result; run the same command again to continue`,
  );
  await endSpecs();
  await endEngine();
  process.exit(130);
}

program.parseAsync().catch((error: unknown) => {
  progress.say(messageOf(error));
  process.exit(1);
});
