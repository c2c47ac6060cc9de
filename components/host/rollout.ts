/** The order in which hosts of a group take their changes. */
export interface Rollout {
  /**
   * - `together`: all at once;
   * - `first alone`: the first host begins, all others follow at once;
   * - `one by one`: each host after the one before it.
   */
  readonly order: "together" | "first alone" | "one by one";
  /** Whether every phase `apply` waits until all hosts of the group are staged; by default a host waits for its own phase `stage` only. */
  readonly afterAllStaged?: boolean;
  /** The most hosts that run phase `apply` at the same time; no limit by default. */
  readonly atOnce?: number;
}

/** The hosts that one host waits for before its phase `apply`, by their positions in the group. */
export interface Predecessors {
  /** Hosts whose phase `stage` comes first. */
  readonly staged: readonly number[];
  /** Hosts whose phase `apply` comes first. */
  readonly applied: readonly number[];
}

/** The predecessors of each host in a group of `count` hosts. */
export function predecessors(count: number, { order, afterAllStaged = false }: Rollout): Predecessors[] {
  const all = Array.from({ length: count }, (_, host) => host);
  const before = { together: () => [], "first alone": () => [0], "one by one": (host: number) => [host - 1] };
  return all.map((host) => ({
    staged: afterAllStaged ? all : [host],
    applied: host === 0 ? [] : before[order](host),
  }));
}
