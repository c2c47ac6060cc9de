import type { RecordedHost } from "../record/record";
import type { HostSpec } from "./hosts";

/**
 * How a master or a host of etcd came into the cluster. Its phases get these values for good, instead of the current list of hosts, so that a
 * change of that list runs nothing on the hosts that stay.
 */
export interface Origin {
  /** Whether it joined a cluster that lived already. */
  readonly joined: boolean;
  /** 1 more than the newest other host of its role had when it joined; absent, and counted as 0, if it began the cluster. */
  readonly generation?: number;
  /** A number, from 0, that no other host of its role has: backups take turns by it. */
  readonly turn: number;
  /** Hosts of its role at that time, itself included. */
  readonly peers: readonly Pick<HostSpec, "name" | "address">[];
}

/** Origins by the names of the hosts. */
export type Origins = Readonly<Record<string, Origin>>;

/** The origins of all hosts in these groups: recorded ones, and new ones for hosts that were added or reinstalled. */
export function originsOf(
  groups: readonly (readonly HostSpec[])[],
  recorded: readonly RecordedHost[],
): Origins {
  return Object.fromEntries(
    groups.flatMap((hosts) => {
      const peers = hosts.map(({ name, address }) => ({ name, address }));
      const old = new Map(
        hosts.flatMap((host): [string, Origin][] => {
          const origin = recorded.find((known) => sameMachine(known, host))?.origin;
          return origin ? [[host.name, origin]] : [];
        }),
      );
      const taken = new Set([...old.values()].map(({ turn }) => turn));
      const free = hosts.map((_, turn) => turn).filter((turn) => !taken.has(turn));
      // If all hosts are new, none is left that they could join: they begin a new cluster, or restore this one.
      const joined = old.size > 0;
      const generation = 1 + Math.max(...[...old.values()].map((origin) => origin.generation ?? 0));
      return hosts.map(({ name }): [string, Origin] => [
        name,
        old.get(name) ?? { joined, ...(joined && { generation }), turn: free.shift() ?? 0, peers },
      ]);
    }),
  );
}

/**
 * The master that has been in the cluster longest; of several, the first in the config. It removes hosts and runs the checks, as a new master
 * could not remove a dead host before its own join.
 */
export function oldestMaster(cluster: {
  readonly hosts: { readonly masters: readonly HostSpec[] };
  readonly origins: Origins;
}): HostSpec | undefined {
  const generation = ({ name }: HostSpec) => cluster.origins[name]?.generation ?? 0;
  return [...cluster.hosts.masters].sort((a, b) => generation(a) - generation(b))[0];
}

/** A reinstalled host has another host key, and is another machine. */
function sameMachine(known: RecordedHost, { name, address, ssh }: HostSpec): boolean {
  return known.name === name && known.address === address && (known.hostKey ?? ssh.hostKey) === ssh.hostKey;
}
