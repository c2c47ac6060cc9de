import { strict as assert } from "node:assert";
import { backupReport } from "../../../bench/etcd/backup";
import { restoreReport } from "../../../bench/etcd/restore";
import { failoverReport } from "../../../bench/failover";
import type { AddOnRun } from "../../../bench/figures";
import { firstDownloadReport } from "../../../bench/firstDownload/firstDownload";
import { forTerminal, type Report } from "../../../bench/goals";
import { exchangeReport, KINDS, type Kind } from "../../../bench/hosts/figures";
import { addOnSummary, summary } from "../../../bench/report";
import { SECTIONS } from "../../../bench/save";
import { scaleReport } from "../../../bench/scale/scale";
import { upgradeReport } from "../../../bench/upgrade";
import { check } from "../../../ha/drill/result";
import { read, section } from "../../docs/markdown";

const up: AddOnRun = {
  total: 130,
  startup: 10,
  operations: 115,
  shutdown: 5,
  fromNothing: 150,
  second: 12,
  preview: 8,
  health: { first: 12, second: 6 },
  idle: 50,
  memory: 4,
  changes: 0,
  cpu: { hosts: 150, machine: 50, free: 2 },
  steps: [],
  criticalPath: [],
};
const runs = { ups: [up, up], scripts: [up, up], compacts: [80, 90], upsWithServices: [up] };
const answers = { gap: 1.5, failed: 1, answers: 99, failures: [] };
const experience = {
  api: answers,
  service: answers,
  writes: answers,
  lostWrites: 0,
  watch: { gap: 0.1, wrong: [] },
};
const drilled = (drill: string, gap: number) => ({
  drill,
  checks: [
    check("another host takes over", 0.4, 4, "s"),
    check("longest gap of writes", gap, 4, "s"),
    check("failed writes", 2, 80, ""),
    check("acknowledged writes that were lost", 0, 0, ""),
  ],
});
const failover = failoverReport([
  drilled("load-balancer", 0.7),
  ...[0.8, 0.9, 1.4].map((gap) => drilled("control-plane", gap)),
]);
const latencies = { reads: [{ at: 0, ms: 5, ok: true }], writes: [{ at: 0, ms: 9, ok: true }] };
const scale = { resources: 316, state: 1.5, first: 21, second: 7, preview: 6, cpu: 26, memory: 0.3 };

const REPORTS: Record<(typeof SECTIONS)[number], Report> = {
  build: summary(runs),
  "add-ons": addOnSummary(runs),
  "first-download": firstDownloadReport([{ seconds: 400, bytes: 7e8 }]),
  failover,
  "failover-compact": failover,
  upgrade: upgradeReport([{ build: 100, upgrade: 200, experience }]),
  hosts: exchangeReport((Object.keys(KINDS) as Kind[]).map((kind) => ({ kind, seconds: 60, ...experience }))),
  restore: restoreReport([40, 70], 0),
  "restore-large": restoreReport([90], 2),
  backup: backupReport({ without: latencies, during: latencies, seconds: 35 }),
  scale: scaleReport([50, 200, 500].map((workers) => ({ ...scale, workers, skipCheckpoints: false }))),
  "scale-skip-checkpoints": scaleReport([{ ...scale, workers: 200, skipCheckpoints: true }]),
};

/** The first cell of each line of a table, without its numbers. */
function titles(text: string): string[] {
  return [...text.matchAll(/^\| ([^|]+) \|/gm)].map(([, title = ""]) => title.replace(/\d+/g, "N"));
}

describe("the reports of the benchmarks", () => {
  for (const name of SECTIONS)
    it(`${name}: has the rows of its section in docs/performance.md, and no goal among them`, () => {
      const { figures } = REPORTS[name];
      const onPage = titles(section(read("docs/performance.md"), name));
      assert(onPage.length > 2);
      assert.deepEqual(
        onPage.filter((title) => !titles(figures).includes(title)),
        [],
      );
      assert.doesNotMatch(figures, /\bgoal|\bmet\b|missed:/i);
    });

  it("show each goal on the terminal, judged by the worst run", () => {
    const verdicts = (report: Report) => forTerminal(report).match(/(?<=^ {2})(met|missed)\b/gm);
    assert.deepEqual(verdicts(REPORTS.failover), ["met", "missed"]);
    assert.deepEqual(verdicts(REPORTS.upgrade), ["met", "missed", "met", "missed"]);
    assert.deepEqual(verdicts(REPORTS.restore), ["missed"]);
    assert.deepEqual(verdicts(REPORTS["first-download"]), ["missed"]);
    assert(forTerminal(REPORTS.restore).startsWith(REPORTS.restore.figures));
  });
});
