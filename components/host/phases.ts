import type { Readable, Writable } from "node:stream";
import { AdvisedError } from "./advisedError";
import { shellQuote } from "./quote";
import { RemoteError, type Remote, type RunOptions } from "./remote";
import { fromKeptCopy, isWhole, scriptFile } from "./scriptFile";
import type { Role } from "../spec/types";

/** Exit code of a script that has printed the reason of its failure as a sentence for the operator. */
const REASON_PRINTED = 70;

/**
 * Phases of the hosts' scripts that `ha` and a rolling change run: those of every master, of every host with a member of etcd, and of every node and load
 * balancer.
 */
export const PHASES = {
  master: [
    "api_stop",
    "api_start",
    "api_restart",
    "bootstrap",
    "change_control_plane",
    "change_whole_node",
    "dns",
    "publish",
    "renew",
    "worker_role",
  ],
  node: ["change_node", "rotate", "survey"],
  all: ["drift", "undo_drift"],
  balancer: ["hand_over"],
  masterOrBalancer: ["reboot"],
  nodeOrBalancer: ["ready"],
  member: [
    "change_etcd",
    "survey",
    "rejoin",
    "rotate",
    "restore_check",
    "restore_finish",
    "restore_forget",
    "restore_lock",
    "restore_prepare",
    "restore_receive",
    "restore_save",
    "restore_start",
    "restore_survey",
    "restore_swap",
  ],
} as const;

interface PhaseOptions {
  /** Role whose script has the phase; the host's main role by default. */
  readonly role?: Role | undefined;
  readonly input?: string | Readable;
  readonly output?: Writable;
}

/** Runs one phase of the role's script, which `pulumi up` has copied to the host; returns the values that it prints, by name. */
export async function runPhase(...call: Parameters<typeof runPhaseText>): Promise<Record<string, string>> {
  return parseValues(await runPhaseText(...call));
}

/** The same, but returns all that the phase prints. */
export function runPhaseText(
  remote: Remote,
  phase: (typeof PHASES)[keyof typeof PHASES][number],
  parameters: Readonly<Record<string, string>> = {},
  { role = remote.host.role, ...streams }: PhaseOptions = {},
): Promise<string> {
  const { name, address, ssh } = remote.host;
  const words = Object.entries({ host: name, address, ...parameters }).map(
    ([key, value]) => `${key}=${shellQuote(value)}`,
  );
  const file = scriptFile(role);
  const missing =
    `${name}: ${file} is missing or damaged in the home directory of ${ssh.user}. Likely cause: it was deleted, or pulumi up has copied it for another user. ` +
    "Next: pulumi up; if that changes nothing, copy the file from another host with the same roles.";
  const commands = [
    fromKeptCopy(remote.host, role, true),
    `${isWhole(role)} || { echo ${shellQuote(missing)} >&2; exit ${REASON_PRINTED}; }`,
    `exec bash ${file} ${phase} ${words.join(" ")}`,
  ];
  return runCommand(remote, commands.join("; "), streams);
}

/** Runs a command. If it has printed the reason of its failure for the operator, the error's message is only that reason. */
export async function runCommand(remote: Remote, command: string, options: RunOptions = {}): Promise<string> {
  try {
    return await remote.run(command, options);
  } catch (error) {
    if (error instanceof RemoteError && error.code === REASON_PRINTED)
      throw new AdvisedError(error.stderr, { cause: error });
    throw error;
  }
}

/** Parses lines "NAME=VALUE", without those that have no value. */
function parseValues(output: string): Record<string, string> {
  return Object.fromEntries(
    [...output.matchAll(/^(\w+)=(.+)$/gm)].map(([, name = "", value = ""]) => [name, value]),
  );
}
