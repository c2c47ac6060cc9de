import { z } from "zod";
import { about } from "./schemaHelpers";

/** Key `timeoutFactor`. */
export const timeoutFactorSchema = z
  .int()
  .min(1)
  .max(20)
  .optional()
  .meta(about("Multiplies timeouts, for [slow hosts](hosts.md#slow-hosts).", "1"));

/** A cluster, or what `ha` knows of one. */
export interface WithTimeoutFactor {
  /** Multiplies the times for which hosts are waited for; absent: 1. */
  readonly timeoutFactor?: number | undefined;
}

/** A timeout, as it is for this cluster. */
export function timeoutOf({ timeoutFactor = 1 }: WithTimeoutFactor, time: number): number {
  return time * timeoutFactor;
}

/** The factor as a variable of a script. */
export function timeoutVariables(cluster: WithTimeoutFactor): Record<string, string> {
  return cluster.timeoutFactor === undefined ? {} : { TIMEOUT_FACTOR: String(cluster.timeoutFactor) };
}
