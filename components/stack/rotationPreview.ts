/** The look at a running cluster's keys before the program's first resource. */
import * as pulumi from "@pulumi/pulumi";
import { plainKey } from "../host/connection";
import { hasEngine } from "../host/hasEngine";
import { Hosts } from "../observe/hosts";
import type { KeysSeen } from "../observe/keyFacts";
import { observeKeys } from "../observe/keysInCluster";
import { RunningCluster } from "../observe/runningCluster";
import { wantedAfter } from "../plan/fromConfig";
import { refusalText } from "../plan/plan";
import { KeyState, planRotation, takesPart, type KeyGoal } from "../plan/rotation";
import { describeRotation, keyGoalOf, keyRefusals, unseen } from "../plan/rotationRefusals";
import { namesIn } from "../plan/wanted";
import type { RotationSeen } from "../resources/pki/keyRotation";
import type { Key } from "../spec/rotation";
import type { ClusterSpec, HostSpec } from "../spec/types";

/**
 * Prints the stages that are left. What can't be read passes, as `up` looks again before the first one.
 *
 * @param before hosts of the last complete `up`
 * @throws a RunError with every reason against them
 */
export async function previewRotation(
  spec: ClusterSpec,
  before: readonly HostSpec[],
  privateKey: pulumi.Input<string> | undefined,
): Promise<RotationSeen> {
  const { hosts, lost, unbuilt } = wantedAfter(spec, before);
  const listed = namesIn([...hosts, ...lost]);
  const changing = [
    ...hosts.filter(({ name }) => unbuilt.includes(name)),
    ...before.filter(({ name }) => !listed.includes(name)),
  ];
  const goal = keyGoalOf(spec, changing);
  const built = (goal.hosts as readonly HostSpec[]).filter(({ name }) => !unbuilt.includes(name));
  const seen = hasEngine() ? await look(spec, built, privateKey) : { hosts: [] };
  const wasRead = seen.hosts.some(({ keys }) => Object.keys(keys).length > 0);
  const state = new KeyState(goal, wasRead ? seen : assumed(goal));
  const plan = planRotation(state);
  const stages = [...plan.change, ...plan.finish];
  const notes = wasRead ? unseen(state, stages).map(({ text }) => `Warning: ${text}`) : [];
  const lines = describeRotation(plan);
  if (lines.length > 0) await pulumi.log.info([...lines, ...notes].join("\n"));
  const refusals = wasRead ? keyRefusals(state, plan) : [];
  if (refusals.length > 0) throw new pulumi.RunError(refusalText(refusals));
  return { changing, workLeft: wasRead && stages.length > 0 };
}

async function look(
  { topology, timeoutFactor, rotation }: ClusterSpec,
  hosts: readonly HostSpec[],
  privateKey: pulumi.Input<string> | undefined,
): Promise<KeysSeen> {
  const access = { topology, timeoutFactor, hosts, sshPrivateKey: await plainKey(privateKey) };
  const connectSeconds = pulumi.runtime.isDryRun() ? 4 : 10;
  const cluster = new RunningCluster(new Hosts({ ...access, connectSeconds }), { patience: 0, deadline: 60 });
  const keys = Object.keys(rotation?.generations ?? {}) as Key[];
  return observeKeys(cluster, keys, namesIn(hosts)).finally(() => cluster.close());
}

/** A cluster on which the raised counters have not changed anything yet. */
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
