/** The stages of a rotation before `up` runs them: what a preview and `ha plan` print. */
import type { KeysSeen } from "../observe/keyFacts";
import type { Key } from "../spec/rotation";
import type { ClusterSpec, HostSpec } from "../spec/types";
import { wantedAfter } from "./fromConfig";
import { KeyState, planRotation, takesPart, type KeyGoal, type Stage } from "./rotation";
import { describeRotation, keyGoalOf, keyRefusals, unseen } from "./rotationRefusals";
import type { Refusal } from "./step";
import { namesIn } from "./wanted";

/** What is left of all rotations. */
export interface RotationForecast {
  readonly stages: readonly Stage[];
  /** For people; none if nothing is to do. */
  readonly lines: readonly string[];
  readonly unseen: readonly Refusal[];
  readonly refusals: readonly Refusal[];
}

/** The goal of a config. @param before hosts of the last complete `up` */
export function keyGoalAfter(spec: ClusterSpec, before: readonly HostSpec[]): KeyGoal {
  const { hosts, lost, unbuilt } = wantedAfter(spec, before);
  const listed = namesIn([...hosts, ...lost]);
  return keyGoalOf(spec, [
    ...hosts.filter(({ name }) => unbuilt.includes(name)),
    ...before.filter(({ name }) => !listed.includes(name)),
  ]);
}

/** Makes the forecast. @param seen by default a cluster on which the raised counters have not changed anything yet */
export function forecastRotation(goal: KeyGoal, seen: KeysSeen = assumed(goal)): RotationForecast {
  const state = new KeyState(goal, seen);
  const plan = planRotation(state);
  const stages = [...plan.change, ...plan.finish];
  const lines = describeRotation(plan);
  return { stages, lines, unseen: unseen(state, stages), refusals: keyRefusals(state, plan) };
}

function assumed({ hosts, raised }: KeyGoal): KeysSeen {
  const old = { trusted: ["old"], uses: [], generation: 0 };
  const onNodes = (key: Key): boolean => key === "clusterCa" || key === "serviceAccountKey";
  return {
    hosts: hosts.map((host) => ({
      name: host.name,
      keys: Object.fromEntries(
        raised
          .filter((key) => takesPart(host, key))
          .map((key) => [key, { ...old, uses: onNodes(key) ? ["old"] : [] }]),
      ),
    })),
  };
}
