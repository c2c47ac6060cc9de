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

/** The answers to all requests of a client. */
export interface Answers {
  /** Longest time between two answers, in seconds. */
  readonly gap: number;
  readonly failed: number;
  readonly answers: number;
  /** Each failed request: HTTP status, start and end in seconds since 1970, and the reason. */
  readonly failures: readonly string[];
}

/** Seconds since 1970, by a clock that never jumps. */
export function now(): number {
  return (performance.timeOrigin + performance.now()) / 1000;
}

/**
 * Counts the answers with this HTTP status; all others are failures.
 *
 * @param silence times at which an answer was still missing, in seconds since 1970
 */
export function answersOf(
  requests: readonly Ended[],
  good: number,
  silence: readonly number[] = [],
): Answers {
  const answers = requests.filter(({ status }) => status === good);
  const failures = requests.filter(({ status }) => status !== good);
  return {
    gap: longestGap([...answers.map(({ end }) => end), ...silence]),
    failed: failures.length,
    answers: answers.length,
    failures: failures.map(({ status, start, end, error }) => `${status} ${start} ${end} ${error}`),
  };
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
