/** Runs a rotation: observe, plan, carry out the first stage, and again. The steps of hosts pass the runner's gate. */
import { AdvisedError } from "../host/advisedError";
import { REAL_TIME } from "../host/retry";
import type { KeysSeen } from "../observe/keyFacts";
import { refusalText } from "../plan/plan";
import { KeyState, planRotation, type KeyGoal, type RotationPlan, type Stage } from "../plan/rotation";
import { describeStage, describeWait, keyRefusals, unseen } from "../plan/rotationRefusals";
import type { Refusal } from "../plan/step";
import { namesIn } from "../plan/wanted";
import type { Key } from "../spec/rotation";
import type { Cluster, Run } from "./cluster";
import { patiently, runSteps } from "./run";

/** Milliseconds in which a pod's program reads its token again: client-go does so every minute. */
const TOKEN_MS = 65_000;

/** A cluster whose keys can be seen and changed. The simulator has a model in its place. */
export interface KeyCluster extends Cluster {
  observeKeys(keys: readonly Key[], names: readonly string[]): Promise<KeysSeen>;
  /** Carries out a stage that changes only objects. */
  changeObjects(stage: Exclude<Stage, { steps: unknown }>, run: Run): Promise<void>;
}

interface Look {
  readonly plan: RotationPlan;
  readonly stage: Stage | undefined;
  readonly refusals: readonly Refusal[];
  readonly unseen: readonly Refusal[];
}

/**
 * Puts the config's keys into use, or drops the old ones.
 *
 * Only a raised counter makes a dead host an error, and only in the part `change`: any other `up` may be the one that repairs the cluster.
 */
export async function rotate(run: Run<KeyCluster>, goal: KeyGoal, part: "change" | "finish"): Promise<void> {
  const joining = part === "change" ? namesIn(goal.changing) : [];
  const names = namesIn(goal.hosts).filter((name) => !joining.includes(name));
  const look = async (): Promise<Look> => {
    const seen = await run.cluster.observeKeys(Object.keys(goal.generations) as Key[], names);
    const state = new KeyState(part === "change" ? goal : { ...goal, changing: [] }, seen);
    const plan = planRotation(state);
    // A restore may have brought work of the first part back.
    const stages = part === "change" ? plan.change : [...plan.change, ...plan.finish];
    const [stage] = stages;
    return {
      plan,
      stage,
      refusals: keyRefusals(state, plan),
      unseen: unseen(state, stages),
    };
  };
  let now = await run.progress.stage("which keys the hosts have", look);
  for (;;) {
    const { stage, refusals, plan } = now;
    const required = part === "change" && goal.raised.length > 0;
    if (refusals.length > 0 || (required && now.unseen.length > 0))
      throw new Error(refusalText([...refusals, ...now.unseen]));
    if (now.unseen.length > 0) return run.warn?.(`the rotation is unfinished, as ${now.unseen[0]?.text}`);
    if (!stage) {
      if (part === "finish") for (const wait of plan.waits) run.warn?.(describeWait(wait));
      return;
    }
    now = await run.progress.stage(describeStage(stage), async () => {
      await carryOut(run, stage);
      return patiently(run, async () => seenDone(run, stage, await look()));
    });
  }
}

async function carryOut(run: Run<KeyCluster>, stage: Stage): Promise<void> {
  if (stage.do === "drop" && stage.keys.includes("serviceAccountKey"))
    await run.progress.stage("pods read their new tokens", () => (run.clock ?? REAL_TIME).sleep(TOKEN_MS));
  if ("steps" in stage) return runSteps(run, stage.steps);
  await run.lock?.renew();
  return run.cluster.changeObjects(stage, run);
}

/** @throws while the stage is still the first one, or the cluster can't be seen */
function seenDone({ command }: Run, done: Stage, next: Look): Look {
  const { stage } = next;
  if (next.unseen.length > 0) throw new Error(`the rotation has stopped: ${next.unseen[0]?.text}`);
  if (stage?.do !== done.do || !stage.keys.some((key) => done.keys.some((one) => one === key))) return next;
  const hosts = "steps" in stage ? ` on ${stage.steps.flatMap((step) => step.hosts).join(", ")}` : "";
  const seen = `the stage "${describeStage(stage)}" has run, but its result is not seen${hosts}`;
  if (stage.do === "renew" && stage.keys.includes("serviceAccountKey"))
    throw new AdvisedError({
      seen: `${seen}. Likely cause: a pod there gets no new token, as its ServiceAccount was deleted`,
      next: `kubectl get events -A --field-selector reason=FailedMount names such pods; create the account again or delete the pod, then ${command} again`,
    });
  throw new AdvisedError({
    seen,
    next: `ha health, then ${command} again`,
  });
}
