/** What a drill has found, as `ha drill --json` prints it. Times are seconds since the fault began. */
export interface Result {
  readonly drill: string;
  /** What was done, in one sentence. */
  readonly title: string;
  /** `stopped`: it was refused, or could not be carried out, and so proves nothing. */
  readonly verdict: "passed" | "failed" | "skipped" | "stopped";
  readonly checks: readonly Check[];
  readonly notes: readonly string[];
  readonly timeline?: Timeline;
}

/** A measurement and its pass mark. */
export interface Check {
  readonly what: string;
  /** null if it never happened. */
  readonly value: number | null;
  readonly atMost: number;
  readonly unit: "s" | "";
  readonly passed: boolean;
}

/** The course of a drill. */
export interface Timeline {
  readonly from: number;
  readonly to: number;
  /** When the fault ended; absent for a drill without one. */
  readonly healed?: number;
  readonly changes: readonly Change[];
  readonly probes: readonly Probe[];
}

/** From this time on something, such as the VIP, has another state, such as "lb2". */
export interface Change {
  readonly at: number;
  readonly of: string;
  readonly state: string;
}

/** What one client has noticed. */
export interface Probe {
  readonly name: string;
  readonly answers: number;
  readonly longestGap: number;
  /** Times without an answer that are much longer than the pause between two requests. */
  readonly gaps: readonly { readonly from: number; readonly to: number }[];
  /** Failed requests, by their start. */
  readonly failures: readonly { readonly at: number; readonly error: string }[];
}

/** All results of one command. */
export interface Report {
  readonly cluster: string;
  /** In ISO 8601. */
  readonly began: string;
  /** The factor on the pass marks. */
  readonly tolerance: number;
  readonly results: readonly Result[];
}

/** Judges a measurement. */
export function check(what: string, value: number | undefined, atMost: number, unit: Check["unit"]): Check {
  const passed = value !== undefined && value <= atMost;
  return { what, value: value === undefined ? null : rounded(value), atMost: rounded(atMost), unit, passed };
}

/** The verdict of a drill that was carried out. */
export function verdictOf(checks: readonly Check[]): Result["verdict"] {
  return checks.every(({ passed }) => passed) ? "passed" : "failed";
}

/** To hundredths. */
export function rounded(value: number): number {
  return Math.round(value * 100) / 100;
}
