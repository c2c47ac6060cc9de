import { AdvisedError } from "../host/advisedError";
import { runPhase } from "../host/phases";
import type { Remote } from "../host/remote";
import { retry } from "../host/retry";
import { timeoutOf } from "../spec/timeoutFactor";
import { moveLead } from "./etcdMember";
import { checkNode, gate, thoseThatDo, type Duty } from "./gate";
import { namesOf, type Hosts } from "./hosts";
import type { Lock } from "./lock";
import type { Reporter } from "./reporter";

/** Seconds in which a kubelet that has just restarted probes its pods. */
const SETTLE_SECONDS = 20;

/** A command that holds the lock, and takes hosts out of service in turn. */
export interface Run {
  readonly hosts: Hosts;
  readonly lock: Lock;
  readonly progress: Reporter;
  /** What the operator runs again after an error, such as "pulumi up". */
  readonly command: string;
  /** Seconds for which the gate waits for other hosts; 0 by default. */
  readonly gateSeconds?: number;
  /** Seconds in which the pods of a node must end; the script's default by default. */
  readonly drainSeconds?: number;
}

/** The turn of one host, or of a batch of workers. */
export interface Turn {
  readonly remotes: readonly Remote[];
  /** What they stop doing meanwhile. */
  readonly duties: readonly Duty[];
  /** Nodes of the turn before, which must still be Ready with their pod network; none by default. */
  readonly follows?: readonly Remote[];
  /** Those of them whose pods move first, and for errors what is done to them then, such as "rebooted". */
  readonly drain?: { readonly nodes: readonly Remote[]; readonly purpose: string };
  /** Changes one host, and waits until it works again. */
  readonly act: (remote: Remote) => Promise<void>;
}

/** Gate, drain, etcd's leadership, the change itself, uncordon. After an error or an interruption it can be run again. */
export async function takeTurn(run: Run, { remotes, duties, follows = [], drain, act }: Turn): Promise<void> {
  const { hosts, progress } = run;
  const nodes = drain?.nodes ?? [];
  const seconds = timeoutOf(hosts.access, run.gateSeconds ?? 0);
  const passGate = async (): Promise<void> => {
    await run.lock.renew();
    await hosts.each((node) => retry(seconds, () => checkNode(node)), follows);
    for (const remote of remotes) await gate(remote, duties, hosts, seconds);
  };
  // If that fails too, the first error says more.
  const release = (these: readonly Remote[]): Promise<void> => uncordon(these, hosts).catch(() => undefined);

  if (duties.length === 0) await passGate();
  else await progress.stage(`the other hosts can do without ${namesOf(remotes)}`, passGate);
  try {
    if (drain && nodes.length > 0) {
      const { command, drainSeconds } = run;
      const parameters = { purpose: drain.purpose, command, seconds: String(drainSeconds ?? "") };
      await progress.stage(`${namesOf(nodes)} drained`, () => onMaster("drain", nodes, hosts, parameters));
      // Again, as another host may have failed meanwhile.
      await passGate();
    }
    if (duties.includes("etcd")) for (const remote of remotes) await handOverLead(remote, run);
  } catch (error) {
    await release(nodes);
    throw error;
  }

  const failures = new Map<Remote, unknown>();
  await hosts.each(
    (remote) => act(remote).catch((error: unknown) => void failures.set(remote, error)),
    remotes,
  );
  if (failures.size > 0) {
    // A host that has taken its change back goes into service again; a broken one gets no pods.
    const works = (node: Remote): Promise<Remote[]> =>
      retry(Math.min(seconds, SETTLE_SECONDS), () => checkNode(node)).then(
        () => [node],
        () => [],
      );
    await release((await hosts.each(works, nodes)).flat());
    throw [...failures.values()][0];
  }
  if (nodes.length > 0) await progress.stage(`${namesOf(nodes)} uncordoned`, () => uncordon(nodes, hosts));
}

/** Lets pods start again on nodes that a turn has cordoned. Those that the operator has cordoned stay so. */
export async function uncordon(nodes: readonly Remote[], hosts: Hosts): Promise<void> {
  if (nodes.length > 0) await onMaster("uncordon", nodes, hosts);
}

/** A control plane node whose API server is ready, if possible none of these hosts. @throws if there is none */
export async function workingMaster(hosts: Hosts, rather: readonly Remote[] = []): Promise<Remote> {
  const last = (master: Remote): number => Number(rather.includes(master));
  for (const master of hosts.masters.toSorted((a, b) => last(a) - last(b)))
    if ((await thoseThatDo("api", [master])).length > 0) return master;
  throw new AdvisedError({ seen: "no API server is ready", next: "ha health" });
}

async function onMaster(
  phase: "drain" | "uncordon",
  nodes: readonly Remote[],
  hosts: Hosts,
  parameters: Readonly<Record<string, string>> = {},
): Promise<void> {
  const node = nodes.map(({ host }) => host.name).join(",");
  await runPhase(await workingMaster(hosts, nodes), phase, { ...parameters, node });
}

/** The first of the others is chosen: in a rolling change it has had its turn, so the leadership moves only once. */
async function handOverLead(member: Remote, { hosts, progress }: Run): Promise<void> {
  const [peer] = await thoseThatDo(
    "etcd",
    hosts.members.filter((other) => other !== member),
  );
  if (peer) await moveLead(member, peer, progress);
}
