/** Result of spec files. */
export interface Outcome {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
  /** Titles of the failed tests. */
  readonly failures: readonly string[];
}

/** Parses the last lines of the reporter. */
export function outcomeOf(output: string): Outcome {
  const sum = /^(\d+) passed, (\d+) failed, (\d+) skipped$/m.exec(output);
  if (!sum) return { passed: 0, failed: 1, skipped: 0, failures: ["its process ended before its tests did"] };
  const [passed = 0, failed = 0, skipped = 0] = sum.slice(1).map(Number);
  return {
    passed,
    failed,
    skipped,
    failures: [...output.matchAll(/^failed: (.*)$/gm)].map(([, title = ""]) => title),
  };
}

/** Last result of a spec file. */
export interface Result extends Outcome {
  /** Path below `test/lab/full` without its extension, such as `services/logs`. */
  readonly spec: string;
  /** Short hash of the tested commit. */
  readonly commit: string;
  /** Whether there were uncommitted changes. Such a result can't be reproduced, so it counts as stale. */
  readonly uncommitted: boolean;
  /** Day of the run, such as `2026-12-17`. */
  readonly day: string;
  readonly seconds: number;
}

/** State of a result: whether it is still valid for the present code. */
export type Standing = "green" | "stale" | "failed" | "never run";

/** The state of a result. @param changed tells whether the tested code has changed since the result's commit */
export function standingOf(result: Result | undefined, changed: (result: Result) => boolean): Standing {
  if (result === undefined) return "never run";
  if (result.failed > 0) return "failed";
  return result.uncommitted || changed(result) ? "stale" : "green";
}

/** One line of the table: a spec file with its last result and the state of that result. */
export interface Line {
  readonly spec: string;
  readonly standing: Standing;
  readonly result?: Result | undefined;
}

const STANDINGS: readonly Standing[] = ["green", "stale", "failed", "never run"];

/** The page with all results. @param commit for which the states hold */
export function pageOf(lines: readonly Line[], commit: string): string {
  const count = (wanted: Standing) => lines.filter(({ standing }) => standing === wanted).length;
  const summary = STANDINGS.map((standing) => `${count(standing)} ${standing}`).join(", ");
  const rows = lines.map(({ spec, standing, result }) => [
    spec,
    standing,
    ...(result ? cells(result) : ["", "", "", ""]),
  ]);
  const table = [["spec", "standing", "tests", "commit", "day", "seconds"], ...rows];
  const widths = table[0]!.map((_, column) => Math.max(...table.map((row) => row[column]!.length)));
  const formatted = table.map(
    (row) => `| ${row.map((cell, column) => cell.padEnd(widths[column]!)).join(" | ")} |`,
  );
  formatted.splice(1, 0, `| ${widths.map((width) => "-".repeat(width)).join(" | ")} |`);
  const failures = lines.flatMap(
    ({ spec, result }) => result?.failures.map((title) => `- ${spec}: ${title}`) ?? [],
  );
  return `# Results of the lab's full tests

As of ${commit}: ${summary}.

\`npm run test:lab:full\` writes this file, nobody else. A result is green if no test failed, while neither the code
(\`components\`, \`ha\`, \`lab\`, \`policies\`, \`index.ts\`) nor the spec has changed since its commit; \`+\` marks a run with uncommitted changes.

${formatted.join("\n")}
${failures.length > 0 ? `\nFailed tests:\n\n${failures.join("\n")}\n` : ""}`;
}

/** Parses the results of a page. */
export function resultsIn(page: string): Result[] {
  const row =
    /^\| (\S+) +\| [a-z ]+\| (\d+) passed(?:, (\d+) failed)?(?:, (\d+) skipped)? *\| (\w+)(\+?) *\| ([\d-]+) \| (\d+) *\|$/gm;
  return [...page.matchAll(row)].map(
    ([, spec = "", passed, failed, skipped, commit = "", plus, day = "", seconds]) => ({
      spec,
      passed: Number(passed),
      failed: Number(failed ?? 0),
      skipped: Number(skipped ?? 0),
      failures: page
        .split("\n")
        .filter((line) => line.startsWith(`- ${spec}: `))
        .map((line) => line.slice(`- ${spec}: `.length)),
      commit,
      uncommitted: plus === "+",
      day,
      seconds: Number(seconds),
    }),
  );
}

function cells({ passed, failed, skipped, commit, uncommitted, day, seconds }: Result): string[] {
  const tests = [`${passed} passed`, failed && `${failed} failed`, skipped && `${skipped} skipped`];
  return [tests.filter(Boolean).join(", "), `${commit}${uncommitted ? "+" : ""}`, day, String(seconds)];
}
