import { join } from "node:path";
import { Writable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { seenIn } from "../host/advisedError";
import { shellFile, shellQuote } from "../host";
import { Remote } from "../host/remote";
import type { HostSpec } from "../spec/types";
import type { Voter } from "./memberSteps";

/** State of a living cluster, as far as it could be read. */
export interface ClusterFacts {
  /** Voting members of etcd. */
  readonly voters?: readonly Voter[];
  /** Nodes that were asked for. */
  readonly nodes: readonly NodeFacts[];
  /** Whether one of the load balancers that were asked for accepts connections. */
  readonly balancerAnswers?: boolean;
  /** Why facts are missing. */
  readonly problem?: string;
}

/** Pods of a node. */
export interface NodeFacts {
  readonly node: string;
  /** Number of pods that a drain has to move. */
  readonly pods: number;
  /** Pods without a controller, NAMESPACE/NAME: `up` refuses to remove their node. */
  readonly lone: readonly string[];
  /** Disruption budgets, NAMESPACE/NAME, that allow no eviction from this node now. */
  readonly budgets: readonly string[];
}

/** Hosts whose state is read. */
export interface AskedHosts {
  /** Hosts of etcd's members. */
  readonly members: readonly HostSpec[];
  /** Names of the nodes whose pods are counted. */
  readonly nodes: readonly string[];
  /** Load balancers of which one has to serve, each with a port on which HAProxy listens at the host's address. */
  readonly balancers?: readonly { readonly address: string; readonly port: number }[];
}

/** Milliseconds until a master has accepted the ssh key, and until all facts are read. Previews in CI often can't reach any host. */
const TIMEOUT = { connect: 4_000, all: 15_000 };

/** Shell files that read the facts, with the functions by which `up` removes hosts: so both judge alike. */
const SHELL = ["../etcd/scripts/members.sh", "scripts/drain.sh", "scripts/preview.sh"];

/**
 * Reads the state of a cluster on the first of its masters that answers by ssh. Does not throw: `problem` tells why facts are missing.
 *
 * @param key promise of the private ssh key; undefined: the ssh agent of SSH_AUTH_SOCK
 */
export async function readFacts(
  masters: readonly HostSpec[],
  { members, nodes, balancers = [] }: AskedHosts,
  key: Promise<string | undefined>,
): Promise<ClusterFacts> {
  if (members.length + nodes.length + balancers.length === 0) return { nodes: [] };
  let text = "";
  const output = new Writable({
    write(chunk: Buffer, _, next) {
      text += chunk.toString();
      next();
    },
  });
  const remotes: Remote[] = [];
  const read = async () => {
    const master = await answeringMaster(masters, await key, remotes);
    const lists = [
      members.map(({ address }) => address),
      nodes,
      balancers.map(({ address, port }) => `${address}/${port}`),
    ].map((list) => shellQuote(list.join(",")));
    const call = `preview_facts ${lists.join(" ")}\n`;
    const input = [...SHELL.map((file) => shellFile(join(__dirname, file))), call].join("\n");
    await master.run("bash", { input, output });
  };
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`it took more than ${TIMEOUT.all / 1000} s`)), TIMEOUT.all);
  });
  try {
    await Promise.race([read(), timeout]);
    return parseFacts(text);
  } catch (error) {
    return { ...parseFacts(text), problem: reason(error) };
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
  remotes: Remote[],
): Promise<Remote> {
  const found = new AbortController();
  const attempts = masters.map(async (host, position) => {
    await sleep(position * 1000, undefined, { signal: found.signal });
    const remote = new Remote(host, key, TIMEOUT.connect);
    remotes.push(remote);
    // An interrupted `up` may have wiped a master already.
    await remote.run("test -e /etc/kubernetes/admin.conf");
    found.abort();
    return remote;
  });
  return Promise.any(attempts);
}

/** Parses the output of preview.sh, whose last line may be cut off. */
function parseFacts(text: string): ClusterFacts {
  return text
    .split("\n")
    .slice(0, -1)
    .map((line) => JSON.parse(line) as Omit<ClusterFacts, "nodes"> | NodeFacts)
    .reduce<ClusterFacts>(
      (all, fact) => ("node" in fact ? { ...all, nodes: [...all.nodes, fact] } : { ...all, ...fact }),
      { nodes: [] },
    );
}

function reason(error: unknown): string {
  const [first = error] = error instanceof AggregateError ? (error.errors as unknown[]) : [];
  return seenIn(first).replaceAll("\n", "; ");
}
