/** What `pulumi up` needs of the machine that runs it. Pulumi itself notices a lack only in the middle of a run. */
import { randomUUID } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import { version as sdkVersion } from "@pulumi/pulumi/version";
import { seenIn } from "./advisedError";
import { hasEngine } from "./hasEngine";
import { agentSocketProblem } from "./sshAgent";

/** Oldest SDK that passes secrets to resource hooks as Outputs; also in `peerDependencies`. */
export const OLDEST_SDK = "3.204.0";

/** First CLI with resource hooks. */
const OLDEST_CLI = "3.182.0";

/** By the engine's monitor, as one process may run many inline programs. */
const checks = new WeakMap<object, Promise<void>>();

/**
 * Checks Pulumi's SDK and CLI and the ssh agent, once for each program. A program's tests with mocks need only the SDK.
 *
 * @throws a RunError: at once for the SDK, by the promise for the others
 */
export function requirePrerequisites(): Promise<void> {
  requireSdk(sdkVersion);
  const monitor = pulumi.runtime.getMonitor();
  if (!monitor || !hasEngine()) return Promise.resolve();
  const check = checks.get(monitor) ?? requireHooks().then(requireAgent);
  checks.set(monitor, check);
  return check;
}

/** A value for `dependsOn` by which a resource waits for {@link requirePrerequisites}. */
export function afterPrerequisites(): Promise<pulumi.Resource[]> {
  return requirePrerequisites().then(() => []);
}

/** @throws a RunError if this version of the SDK is too old */
export function requireSdk(version: string): void {
  if (version.localeCompare(OLDEST_SDK, "en", { numeric: true }) >= 0) return;
  throw new pulumi.RunError(
    `no host was changed, as @pulumi/pulumi ${version} is too old: ha-kubernetes needs the resource hooks of ${OLDEST_SDK} or later. ` +
      "Next: npm install @pulumi/pulumi@latest",
  );
}

/** Registers a hook that no resource has. To ask for the feature is not enough: an old language host passes on a new engine's yes, but no hook. */
async function requireHooks(): Promise<void> {
  try {
    await pulumi.runtime.registerResourceHook({
      name: `ha-kubernetes-probe-${randomUUID()}`,
      callback: () => undefined,
    });
  } catch (error) {
    throw new pulumi.RunError(
      `no host was changed, as Pulumi accepts no resource hooks: ${seenIn(error)}. ` +
        `Likely cause: the Pulumi CLI, or the pulumi-language-nodejs beside it, is older than ${OLDEST_CLI}. ` +
        "Next: install a current CLI (https://www.pulumi.com/docs/install/), and check with: pulumi about",
    );
  }
}

/** The plugin `command` connects to the agent before each login, even with a private key. A preview logs in nowhere by it. */
async function requireAgent(): Promise<void> {
  const problem = await agentSocketProblem();
  if (problem === undefined) return;
  const text =
    `SSH_AUTH_SOCK names no ssh agent (${problem}), and Pulumi's logins fail on that even with ssh.privateKey. ` +
    "Likely cause: the agent has ended, as in a reattached tmux. " +
    'Next: with ssh.privateKey: unset SSH_AUTH_SOCK; otherwise: eval "$(ssh-agent)" && ssh-add';
  if (!pulumi.runtime.isDryRun()) throw new pulumi.RunError(`no host was changed, as ${text}`);
  await pulumi.log.warn(text);
}
