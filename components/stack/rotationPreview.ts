/** The look at a running cluster's keys before the program's first resource. */
import * as pulumi from "@pulumi/pulumi";
import { hasEngine } from "../host/hasEngine";
import type { KeysSeen } from "../observe/keyFacts";
import { observeKeys } from "../observe/keysInCluster";
import { refusalText } from "../plan/plan";
import { forecastRotation, keyGoalAfter } from "../plan/rotationForecast";
import { namesIn } from "../plan/wanted";
import type { RotationSeen } from "../resources/pki/keyRotation";
import type { Key } from "../spec/rotation";
import type { ClusterSpec, HostSpec } from "../spec/types";
import { reach } from "./preview";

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
  const goal = keyGoalAfter(spec, before);
  const { changing } = goal;
  const built = (goal.hosts as readonly HostSpec[]).filter(({ name }) => !namesIn(changing).includes(name));
  const seen = hasEngine() ? await look(spec, built, privateKey) : { hosts: [] };
  const wasRead = seen.hosts.some(({ keys }) => Object.keys(keys).length > 0);
  const { stages, lines, unseen, refusals } = forecastRotation(goal, wasRead ? seen : undefined);
  const notes = wasRead ? unseen.map(({ text }) => `Warning: ${text}`) : [];
  if (lines.length > 0) await pulumi.log.info([...lines, ...notes].join("\n"));
  if (wasRead && refusals.length > 0) throw new pulumi.RunError(refusalText(refusals));
  return { changing, workLeft: wasRead && stages.length > 0 };
}

async function look(
  spec: ClusterSpec,
  hosts: readonly HostSpec[],
  privateKey: pulumi.Input<string> | undefined,
): Promise<KeysSeen> {
  const cluster = await reach(spec, hosts, privateKey);
  const keys = Object.keys(spec.rotation?.generations ?? {}) as Key[];
  return observeKeys(cluster, keys, namesIn(hosts)).finally(() => cluster.close());
}
