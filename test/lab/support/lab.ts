import { strict as assert } from "node:assert";
import type { EventFollower } from "../../../lab/events";
import { runOnHost } from "../../../lab/hostCommands";
import { thisLab } from "../../../lab/lab";
import { Progress } from "../../../ha/shared/progress";
import * as stackConfig from "../../../lab/stackConfig";
import { engineOf, OperationError, pulumiUp, writeKubeconfig } from "../../../lab/up";

export const lab = thisLab();
export const progress = new Progress(30);

/** Changes the cluster's config in the stack's config file. */
export function editConfig(change: (cluster: stackConfig.Config) => void): Promise<void> {
  return stackConfig.editConfig(lab, change);
}

/** Runs `pulumi up`. */
export async function up(): Promise<EventFollower> {
  return pulumiUp(lab, await engineOf(lab), progress);
}

/** Runs `up` and fails if it changes anything. */
export async function assertUpChangesNothing(): Promise<void> {
  assert.deepEqual(Object.keys((await up()).changes), ["same"]);
}

/** Runs an `up` that must fail; returns its errors. */
export async function failingUp(run = up): Promise<string> {
  const error = await tryUp(run);
  if (!error) throw new Error("up succeeded, it should have failed");
  return error.errors.join("\n");
}

/** Runs an `up` that may fail; returns its error, or undefined if it succeeded. */
export async function tryUp(run = up): Promise<OperationError | undefined> {
  try {
    await run();
    return undefined;
  } catch (error) {
    assert(error instanceof OperationError, String(error));
    return error;
  }
}

/** Runs a shell command as root on a host; returns its standard output. */
export function runOn(host: string, command: string): Promise<string> {
  return runOnHost(lab, host, command);
}

/** Writes the kubeconfig in the stack's outputs to the lab's folder. */
export async function saveKubeconfig(): Promise<void> {
  await writeKubeconfig(lab, await engineOf(lab));
}

/** The resources in the stack's state, and the whole state as text. */
export async function state(): Promise<{ resources: StoredResource[]; text: string }> {
  const text = await (await engineOf(lab)).pulumi(["stack", "export"]);
  const { deployment } = JSON.parse(text) as { deployment: { resources?: StoredResource[] } };
  return { resources: deployment.resources ?? [], text };
}

export interface StoredResource {
  urn: string;
  type: string;
  id?: string;
  outputs?: Record<string, unknown>;
}
