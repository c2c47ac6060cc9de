import type { TracedStep } from "../lab/events";
import { traceTable } from "../lab/trace";
import {
  medianRun,
  rows,
  secondsOf,
  serviceRows,
  type AddOnRun,
  type Row,
  type ScriptRun,
  type Step,
  type UpRun,
} from "./figures";

/** The runs of each variant. */
export interface Runs {
  /** Runs of `up` without services. */
  ups: readonly UpRun[];
  /** Runs of the by-hand script. */
  scripts: readonly ScriptRun[];
  upsWithServices: readonly AddOnRun[];
  /** Seconds of `up` with three hosts. */
  compacts: readonly number[];
}

/** The table of figures without add-ons, as Markdown. */
export function summary({ ups, scripts, compacts }: Runs): string {
  const runs = `Runs: ${ups.length} with eleven hosts, ${scripts.length} by hand, ${compacts.length} with three hosts.`;
  return `${runs}\n\n${table(rows(ups, scripts, compacts))}`;
}

/** The same with all add-ons; empty without such a run. */
export function addOnSummary({ ups, upsWithServices }: Runs): string {
  if (upsWithServices.length === 0) return "";
  const parts = [`Runs: ${upsWithServices.length}.\n`, table(serviceRows(ups, upsWithServices))];
  const changes = upsWithServices.reduce((sum, run) => sum + run.changes, 0);
  if (changes > 0)
    parts.push(`**The second \`up\` and the preview must change nothing, but had ${changes} changes.**\n`);
  return parts.join("\n");
}

/** The trace and the critical path of each variant's median run, as Markdown. */
export function traces({ ups, scripts, upsWithServices }: Runs): string {
  const parts: string[] = [];
  if (ups.length > 0) {
    const run = medianRun(ups, ({ total }) => total);
    parts.push("## `up`, the median run\n", block(trace(run.steps)), criticalPathText(run));
  }
  if (upsWithServices.length > 0) {
    const run = medianRun(upsWithServices, ({ total }) => total);
    parts.push("## `up` with all add-ons, the median run\n", block(trace(run.steps)), criticalPathText(run));
  }
  if (scripts.length > 0) {
    const run = medianRun(scripts, ({ total }) => total);
    parts.push("## By hand, the median run\n", block(trace(run.steps)));
  }
  return parts.join("\n");
}

/** A Markdown table of the rows; the last column tells whether a goal is met. */
export function table(all: readonly Row[]): string {
  const lines = all.map(({ title, median, min, max, goal, unit }) => {
    const text = (value: number) => `${value.toFixed(unit === "x" ? 2 : 1)} ${unit}`.trim();
    const verdict = goal === undefined ? "" : `${median <= goal ? "met" : "missed"}: at most ${goal} ${unit}`;
    return `| ${[title, text(median), text(min), text(max), verdict].join(" | ")} |`;
  });
  return ["| figure | median | least | most | goal |", "| --- | --- | --- | --- | --- |", ...lines, ""].join(
    "\n",
  );
}

function trace(steps: readonly Step[]): string {
  return traceTable(steps.map((step): TracedStep => ({ type: "", op: "", ...step })));
}

function block(text: string): string {
  return `\`\`\`text\n${text.trim()}\n\`\`\`\n`;
}

function criticalPathText({ criticalPath, startup }: UpRun): string {
  let last = startup * 1000;
  const lines = criticalPath.map(({ name, from, to, parts = "" }) => {
    const gap = (from - last) / 1000;
    last = to;
    const pause = gap < 0.5 ? "" : ` (after a pause of ${gap.toFixed(1)} s)`;
    const took = ((to - from) / 1000).toFixed(1).padStart(6);
    return `${took} s  ${name}${pause}  ${parts.trim().split("\n").at(-1) ?? ""}`.trimEnd();
  });
  return `Critical path, ${secondsOf(criticalPath).toFixed(1)} s of steps:\n\n${block(lines.join("\n"))}`;
}
