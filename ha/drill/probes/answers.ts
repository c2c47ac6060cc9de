/** Seconds after which a request has failed. A lost packet is sent again after one second (RFC 6298). */
export const TIMEOUT = 3;

/** A request that has ended. */
export interface Ended {
  /** HTTP status; 0 without an answer. */
  readonly status: number;
  /** Start and end, in seconds since 1970. */
  readonly start: number;
  readonly end: number;
  /** Reason of a failure. */
  readonly error: string;
}

/** Seconds since 1970, by a clock that never jumps. */
export function now(): number {
  return (performance.timeOrigin + performance.now()) / 1000;
}

/** The longest time between two of these times. */
export function longestGap(times: readonly number[]): number {
  return Math.max(0, ...gapsOf(times).map(({ from, to }) => to - from));
}

/** The gaps between these times, in their order. */
export function gapsOf(times: readonly number[]): { from: number; to: number }[] {
  const sorted = [...times].sort((a, b) => a - b);
  return sorted.slice(1).map((to, i) => ({ from: sorted[i] ?? to, to }));
}
