/** What a rolling change has to do, as it follows from the config and the survey. */
import type { Remote } from "../host/remote";
import type { ClusterSpec } from "../spec/types";
import { minorsBetween } from "../spec/versionNumbers";
import { leads } from "./etcdMember";
import type { Asked, Facts, NodeFacts } from "./facts";
import { thoseThatDo } from "./gate";
import type { Part, Survey } from "./survey";
import type { Run } from "./turn";

/** A rolling change: the config, and where the hosts stood when it began. */
export interface Change extends Run {
  readonly cluster: ClusterSpec;
  /** Of the hosts of all roles whose config has changed. */
  readonly surveys: readonly Survey[];
  /** Reads the state of the cluster. */
  readonly readFacts: (asked: Asked) => Promise<Facts>;
  /** Shows a line that stays. */
  readonly warn: (line: string) => void;
}

/** Workers that change at the same time: a tenth, at least one. */
export function workersAtOnce({ hosts, upgrade }: Pick<ClusterSpec, "hosts" | "upgrade">): number {
  return upgrade?.workersAtOnce ?? Math.max(1, Math.floor(hosts.workers.length / 10));
}

/** The first one goes alone, so that a bad change reaches no other. */
export function batchesOf<T>([first, ...rest]: readonly T[], size: number): T[][] {
  const batches = Array.from({ length: Math.ceil(rest.length / size) }, (_, i) =>
    rest.slice(i * size, (i + 1) * size),
  );
  return first === undefined ? [] : [[first], ...batches];
}

/** The hosts on which a part has to change: first those on which it is unfinished or down, last etcd's leader. */
export async function inOrder(
  { hosts, surveys }: Change,
  part: Part,
  chosen: (one: Survey) => boolean = () => true,
): Promise<Survey[]> {
  const rank = async (one: Survey): Promise<[Survey, number]> => {
    const duty = part === "etcd" ? "etcd" : hosts.masters.includes(one.remote) ? "api" : undefined;
    if (one.unfinished.includes(part) || (duty && (await thoseThatDo(duty, [one.remote])).length === 0))
      return [one, 0];
    return [one, hosts.members.includes(one.remote) && (await leads(one.remote)) ? 2 : 1];
  };
  const ranked = await Promise.all(
    surveys.filter((one) => one.parts.includes(part) && chosen(one)).map(rank),
  );
  return ranked.toSorted(([, a], [, b]) => a - b).map(([one]) => one);
}

/** Programs of which a host has another version than the config, each with the config's. */
export function raised({
  cluster: { versions },
  surveys,
}: Change): (readonly ["api" | "kubelet" | "etcd", string])[] {
  const wanted = [
    ["api", versions.kubernetes],
    ["kubelet", versions.kubernetes],
    ["etcd", versions.etcd],
  ] as const;
  return wanted.filter(([program, version]) =>
    surveys.some((one) => (one.versions[program] ?? version) !== version),
  );
}

/** Whether Kubernetes or etcd gets another version, and no host has it yet. The way back to the cluster's own version is no upgrade. */
export function upgradeBegins(change: Change, { published }: Facts): boolean {
  return raised(change).some(
    ([program, version]) =>
      program !== "kubelet" &&
      (program === "etcd" || version !== published) &&
      change.surveys.every((one) => one.versions[program] !== version),
  );
}

export function nodeOf({ host }: Remote, { nodes }: Facts): NodeFacts | undefined {
  return nodes?.find(({ name }) => name === host.name);
}

/** Pods move first if their kubelet or runtime gets another minor version, as upstream asks, or if the kubelet might refuse some of them. */
export function needsDrain(
  { cluster: { versions } }: Change,
  { parts, roomChanges, versions: now }: Survey,
): boolean {
  const other = (from: string | undefined, to: string): boolean => minorsBetween(from ?? to, to) !== 0;
  return (
    parts.includes("node") &&
    (roomChanges || other(now.kubelet, versions.kubernetes) || other(now.containerd, versions.containerd))
  );
}

/** A kubelet of another minor version replaces the static pods, etcd among them. Otherwise they keep running while it restarts. */
export function replacesStaticPods({ cluster }: Change, { versions, unfinished }: Survey): boolean {
  return (
    unfinished.includes("node") ||
    minorsBetween(versions.kubelet ?? cluster.versions.kubernetes, cluster.versions.kubernetes) !== 0
  );
}

export function goesBack({ cluster }: Change, { versions }: Survey): boolean {
  return minorsBetween(versions.kubelet ?? "", cluster.versions.kubernetes) < 0;
}

/**
 * The control plane nodes whose control plane changes in the turn of their kubelet, which would restart it a second time. No kubelet meets an
 * older API server that way, as long as each uses its own. That turn needs the API, for its drain.
 *
 * @see https://github.com/kubernetes/enhancements/issues/4471
 */
export function wholeNodes(change: Change, facts: Facts): Survey[] {
  const masters = change.surveys.filter(({ remote }) => change.hosts.masters.includes(remote));
  if (!facts.nodes || !masters.every(({ usesOwnApi }) => usesOwnApi)) return [];
  return masters.filter(
    (one) =>
      one.parts.includes("control-plane") &&
      !one.unfinished.includes("control-plane") &&
      one.parts.includes("node") &&
      replacesStaticPods(change, one) &&
      !goesBack(change, one),
  );
}
