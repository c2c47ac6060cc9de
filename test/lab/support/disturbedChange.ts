import { strict as assert } from "node:assert";
import * as hosts from "../../../lab/hosts/hosts";
import { SAMPLE } from "../../../lab/probes/sample";
import { inSample, withClientsDuringFaults } from "./clients";
import { disturbedUp } from "./killedUp";
import { random } from "./killPoints";
import { lab, progress, up } from "./lab";
import { sleep } from "./timeouts";

/** Each change is disturbed in all these ways, one after the other. */
const DISTURBANCES = ["SIGKILL of the engine", "SIGKILL and loss of power", "loss of power"] as const;

/** A change of hosts that is in the config, and not yet in the cluster. */
interface Change {
  readonly seed: string;
  /** Hosts that join or leave. */
  readonly changing: readonly string[];
  /** Hosts of which one loses its power. */
  readonly victims: readonly string[];
  /** Longest time from the start of an `up` to its disturbance, in seconds. */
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
    for (const disturbance of DISTURBANCES) if (await disturb(change, disturbance)) count += 1;
    await up();
  });
  assert(count > 0, "the change had ended before it could be disturbed");
  await inSample("get", `deployment/${SAMPLE}`, ...pods.split("\n").filter(Boolean));
  return count;
}

function disturb({ seed, victims, seconds }: Change, disturbance: string): Promise<boolean> {
  const delay = 4 + (seconds - 4) * random(`${seed}/${disturbance}`);
  const victim = victims[Math.floor(victims.length * random(`${seed}/${disturbance}/host`))] ?? "";
  return disturbedUp(
    () => sleep(delay * 1000),
    async ({ child }) => {
      progress.say(`after ${delay.toFixed(1)} s: ${disturbance}`);
      if (disturbance.includes("SIGKILL")) child.kill("SIGKILL");
      if (disturbance.includes("power")) {
        progress.say(`${victim} loses its power`);
        await hosts.kill(lab, victim);
        await hosts.start(lab, victim);
      }
    },
  );
}
