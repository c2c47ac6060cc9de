import { strict as assert } from "node:assert";
import * as hosts from "../../../lab/hosts/hosts";
import { SAMPLE } from "../../../lab/probes/sample";
import { inSample, withClientsDuringFaults, WORKER } from "./clients";
import { afterStep, disturbedUp } from "./killedUp";
import { random, SEED } from "./killPoints";
import { lab, progress, up } from "./lab";

/** Rounds of the wide run, which disturbs an exchange of every role in each round. HA_LAB_EXCHANGES sets the number. */
export const WIDE_ROUNDS = Number(process.env["HA_LAB_EXCHANGES"] ?? 0);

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
function joinOf(host: string): { stage: string; apply: string; seconds: number } {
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

/** Disturbs and finishes the exchange that is in the config. The disturbances spread over the join and the removal, however fast the machine is. */
export function disturbExchange(leaves: string, joins: string, round = 0): Promise<void> {
  const seed = `${SEED}/${leaves}/${round}`;
  const { stage, seconds } = joinOf(joins);
  const removal = "lab-removal-master-remove";
  const steps = [stage, random(seed) < 0.5 ? stage : removal, removal] as const;
  const changing = [leaves, joins];
  return disturbAndFinish({ seed, changing, victims: changing, steps, seconds });
}

/** Disturbs and finishes the join of a host that replaces a dead one, or that is the same one reinstalled. */
export function disturbRepair(dead: string, joins = dead): Promise<void> {
  const { stage, apply, seconds } = joinOf(joins);
  const steps = [stage, apply, apply] as const;
  return disturbAndFinish({
    seed: `${SEED}/${dead}`,
    changing: [dead, joins],
    victims: [joins],
    steps,
    seconds,
  });
}

/**
 * Disturbs an `up` in each way, at random times, then runs a plain `up`, all under the clients of the sample. Fails if a pod of the
 * sample had to leave a host that did not change.
 */
async function disturbAndFinish(change: Change): Promise<void> {
  const elsewhere = change.changing.map((host) => `spec.nodeName!=${host}`).join(",");
  const pods = await inSample("get", "pods", "--field-selector", elsewhere, "-o", "name");
  let count = 0;
  await withClientsDuringFaults(async () => {
    for (const [i, disturbance] of DISTURBANCES.entries())
      if (await disturb(change, disturbance, change.steps[i]!)) count += 1;
    await up();
  }, WORKER);
  progress.say(`${count} disturbances with the seed ${SEED}`);
  assert(count > 0, "the change had ended before it could be disturbed");
  await inSample("get", `deployment/${SAMPLE}`, ...pods.split("\n").filter(Boolean));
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
