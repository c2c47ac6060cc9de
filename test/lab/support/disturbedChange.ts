import { strict as assert } from "node:assert";
import * as hosts from "../../../lab/hosts/hosts";
import { SAMPLE } from "../../../lab/probes/sample";
import { inSample, withClientsDuringFaults } from "./clients";
import { afterStep, disturbedUp } from "./killedUp";
import { random } from "./killPoints";
import { lab, progress, up } from "./lab";

/** Each change is disturbed in all these ways, one after the other. */
const DISTURBANCES = ["SIGKILL of the engine", "SIGKILL and loss of power", "loss of power"] as const;

/** By the first letter of a host's name: the prefix of its steps, and the seconds that its join takes even on a fast machine. */
const ROLES: Record<string, { prefix: string; seconds: number }> = {
  e: { prefix: "lab-etcd", seconds: 10 },
  m: { prefix: "lab-master", seconds: 30 },
  w: { prefix: "lab-worker", seconds: 20 },
  l: { prefix: "lab-lb", seconds: 2 },
};

/** The names of the two steps by which a host joins, and the seconds that its join takes. */
export function joinOf(host: string): { stage: string; apply: string; seconds: number } {
  const role = ROLES[host.charAt(0)];
  assert(role, `${host} has no known role`);
  const { prefix, seconds } = role;
  return { stage: `${prefix}-${host}-stage`, apply: `${prefix}-${host}-apply`, seconds };
}

/** A change of hosts that is in the config, and not yet in the cluster. */
interface Change {
  readonly seed: string;
  /** Hosts that join or leave. */
  readonly changing: readonly string[];
  /** Hosts of which one loses its power. */
  readonly victims: readonly string[];
  /** For each disturbance, the step from whose start its time counts. An `up` runs for 20 s or more before it changes a host. */
  readonly steps: readonly [string, string, string];
  /** Longest time until a disturbance, in seconds. */
  readonly seconds: number;
}

/**
 * Disturbs an `up` in each way, at random times, then runs a plain `up`, all under the clients of the sample. Fails if a pod of the
 * sample had to leave a host that did not change. Returns the number of disturbances that came before the end of their `up`.
 */
export async function disturbAndFinish(change: Change): Promise<number> {
  const elsewhere = change.changing.map((host) => `spec.nodeName!=${host}`).join(",");
  const pods = await inSample("get", "pods", "--field-selector", elsewhere, "-o", "name");
  let count = 0;
  await withClientsDuringFaults(async () => {
    for (const [i, disturbance] of DISTURBANCES.entries())
      if (await disturb(change, disturbance, change.steps[i]!)) count += 1;
    await up();
  });
  assert(count > 0, "the change had ended before it could be disturbed");
  await inSample("get", `deployment/${SAMPLE}`, ...pods.split("\n").filter(Boolean));
  return count;
}

function disturb({ seed, victims, seconds }: Change, disturbance: string, step: string): Promise<boolean> {
  const delay = seconds * random(`${seed}/${disturbance}`);
  const victim = victims[Math.floor(victims.length * random(`${seed}/${disturbance}/host`))] ?? "";
  return disturbedUp(
    (started) => afterStep(started, step, delay),
    async ({ child }) => {
      progress.say(`${delay.toFixed(1)} s after the start of ${step}: ${disturbance}`);
      if (disturbance.includes("SIGKILL")) child.kill("SIGKILL");
      if (disturbance.includes("power")) {
        progress.say(`${victim} loses its power`);
        await hosts.kill(lab, victim);
        await hosts.start(lab, victim);
      }
    },
  );
}
