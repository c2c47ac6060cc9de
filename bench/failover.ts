import type { Report as DrillReport, Result } from "../ha/drill/result";
import type { Progress } from "../ha/shared/progress";
import { haCommand } from "../lab/hostCommands";
import type { Lab } from "../lab/lab";
import { outcomeOf } from "../lab/run";
import { spread } from "./figures";
import type { Report } from "./goals";
import { table } from "./table";

/** Seconds without an acknowledged write that must not be reached. */
const GOAL = 1;

/** The drills, by what fails in them. The first check of each tells when another host has taken over. */
const DRILLS = {
  "load-balancer": "The VIP's holder",
  "control-plane": "A control plane node and etcd's leader",
};

/** Runs the drills on the lab's running cluster. A missed pass mark is a figure like any other. */
export async function measureFailovers(lab: Lab, progress: Progress, runs: number): Promise<Result[]> {
  const results: Result[] = [];
  for (let run = 1; run <= runs; run++)
    for (const name of Object.keys(DRILLS)) {
      const { command, args, options } = await haCommand(lab, "drill", name, "--yes", "--json");
      const { code, stdout, stderr } = await progress.stage(`ha drill ${name}, run ${run} of ${runs}`, () =>
        outcomeOf(command, args, options),
      );
      if (code !== 0 && code !== 2) throw new Error(`ha drill ${name} failed:\n${stderr}${stdout}`);
      results.push(...(JSON.parse(stdout) as DrillReport).results);
    }
  return results;
}

/** The median and the worst run of each drill. */
export function failoverReport(results: readonly Pick<Result, "drill" | "checks">[]): Report {
  const cases = Object.entries(DRILLS).map(([name, title]) => {
    const runs = results.filter(({ drill }) => drill === name);
    const of = (check: string): ReturnType<typeof spread> =>
      spread(runs.map(({ checks }) => checks.find(({ what }) => what.includes(check))?.value ?? Infinity));
    const [takeover, gap, failed, lost] = [of(""), of("gap of writes"), of("failed writes"), of("lost")];
    const cells = [
      ...[takeover, gap].map(({ median, max }) => `${median.toFixed(2)} s (${max.toFixed(2)} s)`),
      ...[failed, lost].map(({ median, max }) => `${median} (${max})`),
    ];
    return { title, row: [title, String(runs.length), ...cells], met: gap.max < GOAL };
  });
  return {
    figures: table(
      [
        "What fails",
        "Runs",
        "Another takes over after",
        "Longest gap of writes",
        "Failed writes",
        "Lost writes",
      ],
      cases.map(({ row }) => row),
    ),
    goals: cases.map(({ title, met }) => ({
      figure: `Longest gap of writes after the loss of: ${title}`,
      limit: `under ${GOAL} s`,
      met,
    })),
  };
}
