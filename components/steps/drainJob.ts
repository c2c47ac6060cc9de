/** What the parts of a drain share: its arguments, its errors, its progress and the eviction of one pod. */
import { AdvisedError } from "../host/advisedError";
import { podOf, readBudgets } from "../observe/apiObjects";
import { ApiError, type Kube } from "../observe/kube";
import { idOf, type Metadata, type PodObject } from "../observe/objects";
import { budgetsOf } from "../plan/evictions";
import { MAY_STOP } from "../plan/lastReplica";

/** A drain of one or more nodes. */
export interface Drain {
  readonly nodes: readonly string[];
  /** For errors: what is done to the nodes, such as "rebooted", and the command to run again. */
  readonly purpose: string;
  readonly command: string;
  /** Seconds for all pods to end. Most need less than a minute; a budget that allows no eviction needs an operator. */
  readonly seconds: number;
  /** Seconds to wait while no replica is on its way. The node of the step before may have come back only a moment ago. */
  readonly replicaSeconds: number;
  /** Shows a line of progress. */
  readonly say?: (line: string) => void;
  /** Shows a line that stays; by default as progress. */
  readonly warn?: ((line: string) => void) | undefined;
}

/** Milliseconds between two looks. */
export const PAUSE_MS = 1000;

/** Makes a function that says what the drain waits for, whenever that changes. */
export function waitReporter({ nodes, say }: Drain): (reason: string) => void {
  let last = "";
  return (reason) => {
    if (reason !== last)
      say?.(`the drain of ${nodes.length > 1 ? `${nodes.length} nodes` : nodes.join()} waits: ${reason}`);
    last = reason;
  };
}

/** Asks for a pod's eviction; returns why it is refused. @throws if no later attempt can pass */
export async function evict(
  kube: Kube,
  job: Drain,
  { namespace, name }: Metadata,
): Promise<string | undefined> {
  const path = `/api/v1/namespaces/${namespace}/pods/${name}`;
  try {
    await kube.create(`${path}/eviction`, { apiVersion: "policy/v1", kind: "Eviction", metadata: { name } });
    return undefined;
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    if (error.status === 404) return undefined;
    const said = `${name} can't be evicted: ${error.message.replace(/\.$/, "")}`;
    const object = error.status === 500 && (await kube.get<PodObject>(path));
    const budgets = object ? budgetsOf(podOf(object), await readBudgets(kube)) : [];
    if (budgets.length < 2) return said;
    throw refusal(
      job,
      job.nodes.join(" "),
      said,
      `the disruption budgets ${budgets.map(({ metadata }) => idOf(metadata)).join(", ")} all select it`,
      "delete all but one of them, or narrow their selectors; then",
    );
  }
}

/** The end of an advice, for a last ready pod. */
export function toAcceptOutage({ namespace, name }: Metadata): string {
  return `. To accept the outage: kubectl -n ${namespace} annotate pod ${name} ${MAY_STOP}=true`;
}

/** The error of a drain. @param before what to do before the command runs again */
export function refusal(
  { purpose, command }: Drain,
  node: string,
  seen: string,
  cause: string,
  before: string,
  after = "",
): Error {
  return new AdvisedError({
    seen: `${node} was not ${purpose}: ${seen}. Likely cause: ${cause}`,
    next: `${before} ${command} again${after}.`,
  });
}
