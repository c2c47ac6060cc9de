import { setTimeout as sleep } from "node:timers/promises";

/** Time, which the simulator replaces. */
export interface Clock {
  /** Milliseconds since any fixed moment. */
  now(): number;
  sleep(ms: number): Promise<void>;
}

/** The real time. */
export const REAL_TIME: Clock = { now: () => Date.now(), sleep: (ms) => sleep(ms) };

/**
 * Repeats an attempt until it succeeds.
 *
 * @param seconds after which the last attempt's error is thrown
 * @param pauseMs milliseconds between two attempts; 500 by default, which is short beside the seconds that hosts need
 */
export async function retry<T>(
  seconds: number,
  attempt: () => Promise<T>,
  pauseMs = 500,
  clock = REAL_TIME,
): Promise<T> {
  const end = clock.now() + seconds * 1000;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (clock.now() >= end) throw error;
      await clock.sleep(pauseMs);
    }
  }
}

/** The result, if it comes within that time. @throws an error with the message `late` otherwise */
export function within<T>(seconds: number, result: Promise<T>, late: string): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const deadline = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(late)), seconds * 1000);
  });
  return Promise.race([result, deadline]).finally(() => clearTimeout(timer));
}

/** Waits until a condition holds; false if it does not within that time. Its errors are passed on. */
export async function until(seconds: number, holds: () => Promise<boolean>, pauseMs = 500): Promise<boolean> {
  for (const end = Date.now() + seconds * 1000; !(await holds()); await sleep(pauseMs))
    if (Date.now() >= end) return false;
  return true;
}
