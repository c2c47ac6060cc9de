import { Writable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { seenIn } from "../host/advisedError";
import { LESS_GARBAGE_COLLECTION } from "../host/goSettings";
import { Remote } from "../host/remote";
import { shellFile } from "../host/script";
import type { ClusterSpec, HostSpec } from "../spec/types";

/** Shell text that prints a JSON object a line. */
export interface Question {
  /** Paths of the shell files with its functions. They are sent along, as the host's own script may be of an earlier release. */
  readonly shell: readonly string[];
  readonly call: string;
  /** Seconds after which the lines so far have to do. */
  readonly seconds: number;
  /** Seconds until a host has accepted the ssh key; by default 4, as previews in CI often can't reach any host. */
  readonly connectSeconds?: number | undefined;
}

/** The config's control plane nodes that an earlier `up` has built. New ones have nothing to tell, and may be placeholders in a preview. */
export function builtControlPlanes(
  { hosts }: Pick<ClusterSpec, "hosts">,
  before: readonly Pick<HostSpec, "name">[],
): HostSpec[] {
  return hosts.masters.filter(({ name }) => before.some((host) => host.name === name));
}

/** Standard input for `bash` that makes a call with the functions of these shell files. */
export function scriptOf(shell: readonly string[], call: string): string {
  return [LESS_GARBAGE_COLLECTION, ...shell.map(shellFile), `${call}\n`].join("\n");
}

/**
 * Reads the state of a cluster on the first of its masters that answers by ssh. Does not throw: `problem` tells why lines are missing.
 *
 * @param key promise of the private ssh key; undefined: the ssh agent of SSH_AUTH_SOCK
 */
export async function askMaster(
  masters: readonly HostSpec[],
  key: Promise<string | undefined>,
  { shell, call, seconds, connectSeconds = 4 }: Question,
): Promise<{ lines: unknown[]; problem?: string }> {
  let text = "";
  const output = new Writable({
    write(chunk: Buffer, _, next) {
      text += chunk.toString();
      next();
    },
  });
  const remotes: Remote[] = [];
  const read = async (): Promise<void> => {
    const master = await answeringMaster(masters, await key, connectSeconds, remotes);
    await master.run("bash", { input: scriptOf(shell, call), output });
  };
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`it took more than ${seconds} s`)), seconds * 1000);
  });
  // The last line may be cut off.
  const lines = (): unknown[] =>
    text
      .split("\n")
      .slice(0, -1)
      .map((line) => JSON.parse(line) as unknown);
  try {
    await Promise.race([read(), timeout]);
    return { lines: lines() };
  } catch (error) {
    return { lines: lines(), problem: reason(error) };
  } finally {
    clearTimeout(timer);
    for (const remote of remotes) remote.close();
  }
}

/**
 * Connects to the first master. If it does not answer within a second, the next one is asked as well, and so on.
 *
 * @param remotes gets all connections, for the caller to close
 */
async function answeringMaster(
  masters: readonly HostSpec[],
  key: string | undefined,
  connectSeconds: number,
  remotes: Remote[],
): Promise<Remote> {
  const found = new AbortController();
  const attempts = masters.map(async (host, position) => {
    await sleep(position * 1000, undefined, { signal: found.signal });
    const remote = new Remote(host, key, connectSeconds * 1000);
    remotes.push(remote);
    // An interrupted `up` may have wiped a master already.
    await remote.run("test -e /etc/kubernetes/admin.conf");
    found.abort();
    return remote;
  });
  return Promise.any(attempts);
}

function reason(error: unknown): string {
  const [first = error] = error instanceof AggregateError ? (error.errors as unknown[]) : [];
  return seenIn(first).replaceAll("\n", "; ");
}
