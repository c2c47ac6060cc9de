import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { differs, headCommit } from "./git";
import { pageOf, resultsIn, standingOf, type Result, type Standing } from "./results";
import { runSpecs } from "./specProcess";
import { printFailureReport } from "./failureReport";
import { lab, progress } from "../support/lab";

const FOLDER = join("test", "lab", "full");
/** Ignored by git, and outside of the lab's directory, which `lab down` removes. */
const RESULTS = join(lab.root, ".lab-results");
const PAGE = join(RESULTS, "results.md");
const ENDING = ".spec.ts";

/** The code that the specs test. */
const TESTED = ["components", "ha", "lab", "policies", "index.ts"];

/** All files that may affect a result. */
const INVOLVED = [...TESTED, "test/lab"];

/** Runs the full specs and writes the page with their results. */
export class FullRun {
  private readonly specs = readdirSync(join(lab.root, FOLDER), { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(ENDING))
    .map((path) => path.slice(0, -ENDING.length))
    .sort();
  private readonly results = new Map<string, Result>();

  constructor() {
    mkdirSync(RESULTS, { recursive: true });
    if (existsSync(PAGE))
      for (const result of resultsIn(readFileSync(PAGE, "utf8"))) this.results.set(result.spec, result);
  }

  /** Updates the state of all results, writes the page and returns it. */
  save(): string {
    const lines = this.specs.map((spec) => ({
      spec,
      standing: this.standing(spec),
      result: this.results.get(spec),
    }));
    const page = pageOf(lines, headCommit());
    // By a rename, so that a killed run leaves no half-written page.
    writeFileSync(`${PAGE}.part`, page);
    renameSync(`${PAGE}.part`, PAGE);
    return page;
  }

  /** Runs the spec files with `only` in their path, and returns whether all passed. Green ones run only if `again` is set. */
  async run(only: string, again: boolean): Promise<boolean> {
    const chosen = this.specs.filter((spec) => `${spec}${ENDING}`.includes(only));
    if (chosen.length === 0)
      throw new Error(`no spec file below ${FOLDER} has "${only}" in its path. Next: --list`);
    if (differs("HEAD", INVOLVED)) progress.say("there are uncommitted changes: results will count as stale");
    for (const spec of chosen) {
      if (!again && this.standing(spec) === "green") progress.say(`${spec} is green`);
      else await this.runOne(spec);
    }
    const withStanding = (wanted: Standing) => chosen.filter((spec) => this.standing(spec) === wanted);
    const failed = withStanding("failed");
    progress.say(
      `${withStanding("green").length} of ${chosen.length} green, failed: ${failed.join(", ") || "none"}`,
    );
    return failed.length === 0;
  }

  private async runOne(spec: string): Promise<void> {
    const commit = headCommit();
    const uncommitted = differs(commit, INVOLVED);
    const from = Date.now();
    progress.say(`${spec} starts`);
    const file = join(lab.root, FOLDER, `${spec}${ENDING}`);
    const log = join(RESULTS, `${spec.replace("/", "-")}.log`);
    const outcome = await runSpecs([file], log);
    this.results.set(spec, {
      ...outcome,
      spec,
      commit,
      uncommitted: uncommitted || differs(commit, INVOLVED),
      day: new Date().toISOString().slice(0, 10),
      seconds: Math.round((Date.now() - from) / 1000),
    });
    this.save();
    if (outcome.failed > 0) await printFailureReport(log);
  }

  private standing(spec: string): Standing {
    const paths = [...TESTED, `${FOLDER}/${spec}${ENDING}`];
    return standingOf(this.results.get(spec), ({ commit }) => differs(commit, paths));
  }
}
