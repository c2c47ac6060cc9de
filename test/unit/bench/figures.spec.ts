import { strict as assert } from "node:assert";
import {
  medianRun,
  rows,
  secondsOf,
  spread,
  type ScriptRun,
  serviceRows,
  type AddOnRun,
} from "../../../bench/figures";
import { table } from "../../../bench/report";

const step = (name: string, from: number, to: number) => ({ name, from, to });

function upRun(change: Partial<AddOnRun>): AddOnRun {
  return {
    total: 100,
    startup: 10,
    operations: 85,
    shutdown: 5,
    fromNothing: 120,
    second: 12,
    preview: 8,
    health: { first: 12, second: 6 },
    idle: 50,
    memory: 4,
    changes: 0,
    cpu: { hosts: 150, machine: 50, free: 2 },
    steps: [],
    criticalPath: [],
    ...change,
  };
}

const scriptRun = (total: number): ScriptRun => ({
  total,
  cpu: { hosts: 90, machine: 10, free: 1.5 },
  steps: [],
});

describe("figures of the benchmark", () => {
  it("have the middle value as their median, or the mean of the middle two", () => {
    assert.deepEqual(spread([3, 1, 2]), { median: 2, min: 1, max: 3 });
    assert.deepEqual(spread([10, 1, 2, 4]), { median: 3, min: 1, max: 10 });
    assert.deepEqual(spread([7]), { median: 7, min: 7, max: 7 });
  });

  it("can't be computed without a run", () => {
    assert.throws(() => spread([]), /no values/);
    assert.throws(() => medianRun([], () => 0), /no values/);
  });

  it("include the trace of the run that is nearest to the median", () => {
    assert.equal(
      medianRun([9, 1, 5], (value) => value),
      5,
    );
    assert.equal(
      medianRun([1, 2, 10, 11], (value) => value),
      2,
    );
  });

  it("compare each `up`, without its start-up, with the script's run that followed it", () => {
    const ups = [upRun({ total: 100, startup: 10 }), upRun({ total: 60, startup: 10 })];
    const ratio = rows(ups, [scriptRun(90), scriptRun(25)], []).find(({ title }) =>
      title.includes("without start-up"),
    );
    assert(ratio);
    assert.deepEqual([ratio.min, ratio.median, ratio.max], [1, 1.5, 2]);
  });

  it("include no comparison if only one variant was run", () => {
    assert(rows([], [scriptRun(50)], []).every(({ title }) => !title.includes("up")));
    assert(rows([upRun({})], [], []).every(({ unit }) => unit !== "x"));
  });

  it("compare the sum of the CPU time of hosts and machine", () => {
    const ratio = rows([upRun({})], [scriptRun(50)], []).find(({ title }) => title.startsWith("CPU time"));
    assert.equal(ratio?.median, 2);
  });

  it("tell which goals are met and which are missed", () => {
    const text = table([
      ...rows([upRun({ total: 130 })], [scriptRun(60)], [78]),
      ...serviceRows([upRun({ total: 130 })], [upRun({ total: 150, second: 15, memory: 9 })]),
    ]);
    assert.match(text, /^\| `up`, from booted .* \| 130\.0 s \| .* \| missed: at most 100 s \|$/m);
    assert.match(text, /^\| three hosts : eleven \| 0\.60 x \| .* \| met: at most 0\.7 x \|$/m);
    assert.match(text, /^\| `ha health`, right after .* \| 12\.0 s \| missed: at most 10 s \|$/m);
    assert.match(text, /^\| `ha health`, again .* \| 6\.0 s \| met: at most 10 s \|$/m);
    assert.match(text, /^\| second `up`.* \| met: at most 15 s \|$/m);
    assert.match(text, /^\| - added by the add-ons \| 20\.0 s \| .* \| met: at most 90 s \|$/m);
    assert.match(text, /^\| - memory .* \| 9\.0 GiB \| .* \| missed: at most 8 GiB \|$/m);
    assert.match(text, /^\| - CPU time of the idle hosts.* \| 50\.0 % \| missed: at most 45 % \|$/m);
    assert.match(text, /^\| `up` without start-up : script \| 2\.00 x \| .* \| missed: at most 1\.1 x \|$/m);
  });

  it("count the steps of the critical path without the pauses between them", () => {
    assert.equal(secondsOf([step("a", 0, 1500), step("b", 4000, 4500)]), 2);
  });
});
