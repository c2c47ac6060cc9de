import { strict as assert } from "node:assert";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { failingUp, lab, progress } from "./lab";

interface Event {
  timestamp: number;
  resourcePreEvent?: { metadata: { urn: string } };
  diagnosticEvent?: { urn?: string; message: string; severity: string };
}

/** The engine's events of the last `up`. */
async function lastEvents(): Promise<Event[]> {
  const lines = (await readFile(join(lab.dir, "up-events.jsonl"), "utf8")).trim().split("\n");
  return lines.map((line) => JSON.parse(line) as Event);
}

/** Seconds from the start of the last `up` to its first warning or error that has this text. */
export async function secondsToMessage(text: RegExp): Promise<number> {
  const events = await lastEvents();
  const message = events.find(
    ({ diagnosticEvent: event }) =>
      event && ["warning", "error"].includes(event.severity) && text.test(event.message),
  );
  assert(message, `no message has the text: ${String(text)}`);
  return message.timestamp - (events[0]?.timestamp ?? 0);
}

/** Finds an error of the last `up`: when its step began and when it was reported, in seconds since 1970. */
export async function errorTimes(pattern: RegExp): Promise<{ begun: number; reported: number }> {
  const events = await lastEvents();
  const error = events.find(
    ({ diagnosticEvent: event }) =>
      event?.severity === "error" && pattern.test(event.message.replace(/<\{%[^%]*%\}>/g, "")),
  );
  // An error of the program, such as that of its check of new hosts, has no resource.
  const urn = error?.diagnosticEvent?.urn ?? "";
  const begun =
    urn === "" ? events[0] : events.find(({ resourcePreEvent: event }) => event?.metadata.urn === urn);
  assert(error && begun, `no error matches ${String(pattern)}`);
  return { begun: begun.timestamp, reported: error.timestamp };
}

/** Fails unless the last `up` reported such an error within `limit` seconds after its step began. */
export async function assertReportedWithin(limit: number, pattern: RegExp): Promise<void> {
  const { begun, reported } = await errorTimes(pattern);
  progress.say(`error reported within ${reported - begun} s: ${pattern.source.slice(0, 40)}`);
  assert(reported - begun < limit, `it took ${reported - begun} s`);
}

/**
 * Runs `up` until it has reported each of these errors, and repairs each one. Several runs are needed, because Pulumi starts no new steps
 * after an error. Fails unless each error was reported within `limit` seconds after its step began.
 */
export async function assertAllReportedWithin(
  limit: number,
  repairs: ReadonlyMap<RegExp, () => Promise<unknown>>,
): Promise<void> {
  const left = new Map(repairs);
  while (left.size > 0) {
    const errors = await failingUp();
    const found = [...left].filter(([pattern]) => pattern.test(errors));
    assert(found.length > 0, errors);
    for (const [pattern, repair] of found) {
      await assertReportedWithin(limit, pattern);
      await repair();
      left.delete(pattern);
    }
  }
}
