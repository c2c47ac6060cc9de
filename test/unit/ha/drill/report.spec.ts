import { strict as assert } from "node:assert";
import { clientChecks, metAfter, timelineOf, type Recording } from "../../../../ha/drill/judge";
import { drillFinding } from "../../../../ha/drill/lastDrill";
import { htmlReport } from "../../../../ha/drill/report/html";
import { exitCodeOf, textReport } from "../../../../ha/drill/report/text";
import { check, type Report, type Result } from "../../../../ha/drill/result";

/** Twenty seconds with a fault from the 3rd to the 15th, in which writes at these times get no answer. */
function recording(fails: (time: number) => boolean, more: Partial<Recording> = {}): Recording {
  const times = Array.from({ length: 200 }, (_, i) => 100 + i / 10);
  const ended = (time: number, status: number) => ({ status, start: time, end: time, error: "<b>" });
  return {
    ...{ from: 100, cut: 103, healed: 115, to: 120, rate: 10, lost: 0 },
    changes: ["none", "lb1", "lb2"].map((state, i) => ({ at: [90, 91, 104][i]!, of: "VIP", state })),
    samples: times.flatMap((time, number) =>
      fails(time)
        ? { number, ...ended(time, 0) }
        : [
            { number, ...ended(time, 201) },
            { event: number, at: time },
          ],
    ),
    requests: times.map((time) => ended(time, 200)),
    ...more,
  };
}

const missed = (recorded: Recording, service?: number) =>
  clientChecks(recorded, { gap: 4, service }).flatMap(({ passed, what }) => (passed ? [] : what));

const reportOf = (...results: Partial<Result>[]): Report => ({
  ...{ cluster: "prod", began: "2030-01-02T03:04:05Z", tolerance: 1 },
  results: results.map((one) => ({
    drill: "worker",
    title: "",
    verdict: "passed",
    checks: [],
    notes: [],
    ...one,
  })),
});

describe("the judgement of a drill", () => {
  const short = recording((time) => time > 103 && time < 104.5);

  it("passes a short gap, and has it in the timeline by its time since the fault", () => {
    assert.deepEqual(missed(short), []);
    const { probes, changes } = timelineOf(short);
    assert.deepEqual(probes[0]?.gaps, [{ from: 0, to: 1.5 }]);
    assert.deepEqual(
      changes.map(({ at, state }) => `${at} ${state}`),
      ["-3 lb1", "1 lb2"],
    );
  });

  it("fails if the answers never come back", () => {
    assert.deepEqual(missed(recording((time) => time > 103)), [
      "longest gap of writes",
      "failed writes",
      "longest gap of the watch",
    ]);
  });

  it("fails for one lost write, and for one event that is missing or repeated", () => {
    assert.match(missed({ ...short, lost: 1 }).join(), /^acknowledged writes/);
    for (const samples of [short.samples.slice(0, -1), [...short.samples, { event: 1, at: 110 }]])
      assert.match(missed({ ...short, samples }).join(), /^events/);
  });

  it("judges the watch by a mark of its own, if it has one", () => {
    const failing = (watch?: number) =>
      clientChecks(short, { gap: 1, watch }).flatMap(({ passed, what }) => (passed ? [] : what));
    assert(failing().includes("longest gap of the watch"));
    assert.deepEqual(failing(2), ["longest gap of writes"]);
  });

  it("allows failed requests to the Service only while a dead worker's pod may be behind it", () => {
    const failing = {
      ...short,
      requests: [...short.requests, { status: 0, start: 110, end: 113, error: "" }],
    };
    assert.deepEqual(
      [undefined, 6, 8].map((seconds) => missed(failing, seconds).length),
      [1, 1, 0],
    );
  });

  it("does not count what happens only after the fault", () => {
    const moved = { of: "VIP", holds: (state: string) => state === "lb2" };
    assert.equal(metAfter(moved, short.changes, 103, 115), 1);
    assert.equal(metAfter(moved, short.changes, 103, 103.5), undefined);
    assert.equal(check("moved", undefined, 4, "s").passed, false);
  });

  it("gives the exit code 0 only if something has passed, and nothing has failed or stopped", () => {
    const code = (...verdicts: Result["verdict"][]) =>
      exitCodeOf(reportOf(...verdicts.map((verdict) => ({ verdict }))));
    assert.deepEqual(
      [code("passed", "skipped"), code("failed", "stopped"), code("passed", "stopped"), code("skipped")],
      [0, 2, 3, 3],
    );
  });

  it("is shown with its marks, on a page that loads nothing and keeps the cluster's words as text", () => {
    const checks = [check("moved", undefined, 4, "s")];
    const report = reportOf({ verdict: "failed", checks, notes: ["<b>"], timeline: timelineOf(short) });
    assert.match(textReport(report), /FAIL +moved +never +4 s/);
    assert.match(htmlReport(report), /<svg[^]*>1\.5 s<[^]*>lb2</);
    assert.doesNotMatch(htmlReport(report), /<b><|<script|src=|url\(|href="[^#]|NaN/);
  });

  it("is a warning of ha health only while the last run of a drill has failed", () => {
    const noted = { worker: "2030-01-02T03:04:05Z passed", restore: "2030-02-02T03:04:05Z passed" };
    assert.equal(drillFinding({}).verdict, "ok");
    assert.match(drillFinding(noted).seen, /2030-02-02: restore.*2030-01-02: worker/);
    const { verdict, next } = drillFinding({ ...noted, storage: "2030-01-01T00:00:00Z failed" });
    assert.deepEqual([verdict, next.endsWith("ha drill storage")], ["warn", true]);
  });
});
