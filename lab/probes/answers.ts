import { longestGap, type Ended } from "../../ha/drill/probes/answers";

/** The answers to all requests of a client. */
export interface Answers {
  /** Longest time between two answers, in seconds. */
  readonly gap: number;
  readonly failed: number;
  readonly answers: number;
  /** Each failed request: HTTP status, start and end in seconds since 1970, and the reason. */
  readonly failures: readonly string[];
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
