import { z } from "zod";
import type { ValueError } from "./problems";

/** Keys of the operator's choice, each with a text; `check` judges each pair. */
export function textMap(
  check: (key: string, value: string) => ValueError | undefined,
): z.ZodType<Record<string, string>> {
  return z.record(z.string(), z.string()).superRefine((map, context) => {
    for (const [key, text] of Object.entries<unknown>(map)) {
      // Any other value was refused above.
      const error = typeof text === "string" ? check(key, text) : undefined;
      if (error === undefined) continue;
      context.addIssue({ code: "custom", path: [key], message: error.message, params: { cure: error.cure } });
    }
  });
}

/** Settings in one line, "a=1, b.c=2", whatever the order of their keys; empty if there are none. */
export function settingsLine(settings: object = {}, prefix = ""): string {
  return Object.entries(settings)
    .filter(([, value]) => value !== undefined)
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, value]: [string, unknown]) =>
      typeof value === "object" && value !== null && !Array.isArray(value)
        ? settingsLine(value, `${prefix}${key}.`)
        : `${prefix}${key}=${String(value)}`,
    )
    .filter(Boolean)
    .join(", ");
}
