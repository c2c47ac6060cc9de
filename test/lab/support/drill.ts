import { strict as assert } from "node:assert";
import { join } from "node:path";
import { textReport } from "../../../ha/drill/report/text";
import type { Report } from "../../../ha/drill/result";
import { ha } from "./ha";
import { lab, progress } from "./lab";
import { scaled } from "./timeouts";

/** Runs `ha drill`, with pass marks that fit this machine's load, and fails unless all its faults pass. The page is kept in the lab's directory. */
export async function passedDrill(name: string): Promise<Report> {
  // Timeouts have a reserve of 2, which a quiet machine does not need here.
  const tolerance = Math.min(10, scaled(100) / 200);
  const page = join(lab.dir, `drill-${name}.html`);
  const options = ["--yes", "--json", "--html", page, "--tolerance", String(tolerance)];
  const { code, stdout, output } = await ha("drill", name, ...options);
  assert.notEqual(stdout, "", output);
  const report = JSON.parse(stdout) as Report;
  progress.say(`\n${textReport(report)}`);
  assert.deepEqual(
    report.results.filter(({ verdict }) => verdict !== "passed").map(({ drill }) => drill),
    [],
  );
  assert.equal(code, 0);
  return report;
}
