import { strict as assert } from "node:assert";
import type { ChildProcess } from "node:child_process";
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { clearStaleLock } from "../../../lab/lock";
import { engineOf } from "../../../lab/up";
import { lab, progress } from "./lab";
import { sleep } from "./timeouts";

/** Starts an `up` and kills it: after `when` seconds, or `after` seconds after the start of the step with the name `when`. */
export async function killedUp(when: number | string, after = 1.5): Promise<void> {
  const wait = (started: StartedUp) =>
    typeof when === "number" ? sleep(when * 1000) : afterStep(started, when, after);
  const killed = await disturbedUp(wait, ({ child }) => child.kill("SIGKILL"));
  assert(killed, "pulumi ended before it could be killed");
  progress.say(`up killed: ${when}`);
}

/** An `up` in the background. */
interface StartedUp {
  readonly child: ChildProcess;
  /** Path of its event log. */
  readonly events: string;
}

/** Waits until a step has begun or the `up` has ended, and then some seconds more. */
export async function afterStep({ child, events }: StartedUp, step: string, seconds: number): Promise<void> {
  while (child.exitCode === null && !(await hasBegun(events, step))) await sleep(200);
  await sleep(seconds * 1000);
}

/** Waits until the rolling change has said this or the `up` has ended, and then some seconds more. */
export async function afterSaying({ child, events }: StartedUp, said: RegExp, seconds = 0): Promise<void> {
  while (child.exitCode === null && !said.test(await readFile(events, "utf8").catch(() => "")))
    await sleep(20);
  await sleep(seconds * 1000);
}

/** Starts an `up`, waits, and disturbs it. Resolves when the `up` has ended, however it did; false if it ended before the disturbance. */
export async function disturbedUp(
  wait: (started: StartedUp) => Promise<unknown>,
  disturb: (started: StartedUp) => unknown,
): Promise<boolean> {
  const engine = await engineOf(lab);
  await clearStaleLock(lab, engine, progress);
  const events = join(lab.dir, "killed-events.jsonl");
  await rm(events, { force: true });
  const child = engine.start(
    ["up", "--yes", "--skip-preview", "--parallel", "48"],
    join(lab.dir, "killed.log"),
    events,
  );
  const ended = new Promise<void>((resolve) => child.on("close", () => resolve()));
  await Promise.race([wait({ child, events }), ended]);
  const runs = child.exitCode === null;
  if (runs) await disturb({ child, events });
  await ended;
  await clearStaleLock(lab, engine, progress);
  return runs;
}

/** Whether a step has begun, according to Pulumi's events. @param events path of the event log */
export async function hasBegun(events: string, step: string): Promise<boolean> {
  return (await readFile(events, "utf8").catch(() => "")).includes(`::${step}"`);
}
