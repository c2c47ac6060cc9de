/** Names of all profiles, smallest first. */
export const PROFILE_NAMES = ["compact", "small", "medium", "large"] as const;

/** Named, checked sets of defaults for a range of cluster sizes. */
export type ProfileName = (typeof PROFILE_NAMES)[number];

/** Where etcd runs: on the masters, or on hosts of its own. */
export const TOPOLOGIES = ["stacked", "external"] as const;

export type Topology = (typeof TOPOLOGIES)[number];

/** A count that a profile accepts, both ends included. */
export interface Range {
  readonly min: number;
  readonly max: number;
}

/** "3", "3 to 20". */
export function formatRange({ min, max }: Range): string {
  return min === max ? `${min}` : `${min} to ${max}`;
}

/** Sizes of the clusters that a profile is made for. Its defaults are in the files of the config's sections. */
export interface Profile {
  readonly masters: Range;
  /** Hosts with the role worker, control plane nodes among them. */
  readonly workers: Range;
  /** Members of etcd; with stacked topology they are the masters. */
  readonly etcdMembers: Range;
  /** Allowed topologies, the default one first. */
  readonly topologies: readonly [Topology, ...Topology[]];
  /** Workers that may fail at once while the rest carries the load (N+1, N+2). */
  readonly redundancy: number;
}

/** Sizes of each profile. */
export const PROFILES: Record<ProfileName, Profile> = {
  compact: {
    masters: { min: 3, max: 3 },
    workers: { min: 3, max: 10 },
    etcdMembers: { min: 3, max: 3 },
    topologies: ["stacked"],
    redundancy: 1,
  },
  small: {
    masters: { min: 3, max: 3 },
    workers: { min: 3, max: 10 },
    etcdMembers: { min: 3, max: 3 },
    topologies: ["stacked", "external"],
    redundancy: 1,
  },
  medium: {
    masters: { min: 3, max: 3 },
    workers: { min: 10, max: 50 },
    etcdMembers: { min: 3, max: 5 },
    topologies: ["stacked", "external"],
    redundancy: 1,
  },
  large: {
    masters: { min: 3, max: 5 },
    workers: { min: 50, max: 500 },
    etcdMembers: { min: 5, max: 5 },
    topologies: ["external"],
    redundancy: 2,
  },
};

/** Bytes in a GiB. */
export const GIB = 2 ** 30;
