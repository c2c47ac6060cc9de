import { relative } from "node:path";
import { reporters, type Runner } from "mocha";

/** Seconds of tests from which on a file is named: CI has a time limit. */
const SLOW = 10;

/** Prints failed and skipped tests and slow files, and at last a line with the totals, which test/run.sh adds up. */
export = class Reporter extends reporters.Base {
  constructor(runner: Runner, options: Mocha.MochaOptions) {
    super(runner, options);
    runner.on("pending", (test) => {
      say(`skipped: ${test.fullTitle()}`);
    });
    const seconds = new Map<string, number>();
    runner.on("pass", ({ file = "", duration = 0 }) =>
      seconds.set(file, (seconds.get(file) ?? 0) + duration / 1000),
    );
    runner.once("end", () => {
      for (const [file, time] of seconds)
        if (time > SLOW) say(`slow: ${time.toFixed(0)} s ${relative(".", file)}`);
      if (this.failures.length > 0) reporters.Base.list(this.failures);
      const { passes, failures, pending } = this.stats;
      say(`${passes} passed, ${failures} failed, ${pending} skipped`);
    });
  }
};

function say(line: string): void {
  process.stdout.write(`${line}\n`);
}
