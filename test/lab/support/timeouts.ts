import { retry } from "../../../components/host/retry";
import { slowness } from "../../../lab/slowness";

/** Environment variable with the factor, by which the runner passes it to the processes of the spec files. */
const FACTOR = "HA_LAB_TIMEOUT_FACTOR";

/** Additional factor: the load may rise after the measurement, and a longer timeout costs nothing if it is not reached. */
const RESERVE = 2;

/**
 * Measures how much slower this machine, with its present load, is than a quiet machine with 2 processors. Returns the factor by which all
 * timeouts of the lab's tests are multiplied, at least 2.
 */
export function measureTimeoutFactor(): number {
  const factor = RESERVE * Math.max(1, slowness());
  process.env[FACTOR] = String(factor);
  return factor;
}

const timeoutFactor = (): number => Number(process.env[FACTOR] ?? measureTimeoutFactor());

/** How many times slower than a quiet machine with 2 processors this one was at the start of the run; at least 1. */
export function measuredSlowness(): number {
  return timeoutFactor() / RESERVE;
}

/** Converts seconds on a quiet machine with 2 processors to a timeout for this machine. Not for times that a test measures. */
export function scaled(seconds: number): number {
  return Math.ceil(seconds * timeoutFactor());
}

/** Repeats an attempt until it succeeds, or until {@link scaled} seconds have passed. Then it fails with the last attempt's error. */
export function eventually<T>(seconds: number, attempt: () => Promise<T>, pauseMs?: number): Promise<T> {
  return within(scaled(seconds), attempt, pauseMs);
}

/** Like {@link eventually}, but with the same timeout on every machine: for times that the test must prove. */
export const within = retry;

export function sleep(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}
