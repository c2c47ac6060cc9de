import { table } from "../../shared/table";
import type { Check, Report, Result } from "../result";

/** The report for a terminal. */
export function textReport(report: Report): string {
  return `${report.results.map(section).join("\n")}\n${summaryOf(report)}\n`;
}

/** 0 if all drills that the cluster can have passed, 2 if one failed, and 3 if one was stopped or none was carried out. */
export function exitCodeOf({ results }: Report): number {
  const some = (verdict: Result["verdict"]): boolean => results.some((one) => one.verdict === verdict);
  return some("failed") ? 2 : some("stopped") || !some("passed") ? 3 : 0;
}

/** Such as "6 passed, 1 failed". */
export function summaryOf({ results, tolerance }: Report): string {
  const counts = ["passed", "failed", "skipped", "stopped"].flatMap((verdict) => {
    const { length } = results.filter((one) => one.verdict === verdict);
    return length > 0 ? `${length} ${verdict}` : [];
  });
  return counts.join(", ") + (tolerance === 1 ? "" : `, with the pass marks multiplied by ${tolerance}`);
}

/** The measured value and the pass mark, for people. */
export function figuresOf({ value, atMost, unit }: Check): [measured: string, mark: string] {
  if (value === null) return [unit ? "never" : "unknown", `${atMost} ${unit}`.trim()];
  return unit ? [`${value.toFixed(value < 10 ? 2 : 0)} s`, `${atMost} s`] : [String(value), String(atMost)];
}

function section({ drill, title, verdict, checks, notes }: Result): string {
  const rows = checks.map((one) => [one.passed ? "OK" : "FAIL", one.what, ...figuresOf(one)]);
  return [
    `${verdict.toUpperCase()}  ${drill}: ${title}\n`,
    rows.length > 0 ? table([["", "CHECK", "MEASURED", "AT MOST"], ...rows]) : "",
    ...notes.map((note) => `${note}\n`),
  ].join("");
}
