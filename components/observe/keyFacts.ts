/** What is seen of a cluster's keys. Each is known by an id, which is a checksum; that of the admin's credentials is their generation. */
import type { Key } from "../spec/rotation";

/** What a host does with a key: trust it too, sign with it, get credentials from it, and trust no other. */
export type HostStage = "trust" | "sign" | "renew" | "drop";

/** One key on one host. */
export interface Held {
  /** On a control plane node the first one signs. */
  readonly trusted: readonly string[];
  /** The keys that have signed the credentials of its kubelet, its pods, or its member of external etcd. */
  readonly uses: readonly string[];
  /** The counter with which a control plane node has begun to sign. */
  readonly generation: number;
  /** The stage that a run has begun here and not ended, so that programs may run with other files; absent if no rotation has been here. */
  readonly stage?: HostStage | "done";
  /** Whether the first CA may not sign another CA. */
  readonly limited?: boolean;
}

/** The keys of a host. */
export interface HostKeys {
  readonly name: string;
  readonly keys: Readonly<Partial<Record<Key, Held>>>;
  /** Why it has told none. */
  readonly problem?: string | undefined;
}

/** What the API and etcd have of the keys. A restore rewinds all of it. */
export interface KeysInCluster {
  /** Generations of admin and joiner that have rights. */
  readonly admins: readonly string[];
  /** The keys under which etcd has Secrets. */
  readonly secrets: readonly string[];
  /** The CAs that a joining node is told to trust. */
  readonly joinCas: readonly string[];
  /** The CA of which every namespace was seen to have a copy. */
  readonly announced?: string | undefined;
  /** The CAs whose clients aggregated API servers accept. */
  readonly delegated: Readonly<Record<"clusterCa" | "frontProxyCa", readonly string[]>>;
  /** For each workload of the add-ons that reads a key only when it starts, the one for which it was last restarted; "" for none. */
  readonly addOns: Readonly<Record<"clusterCa" | "serviceAccountKey", readonly string[]>>;
  /** Pods that have read the cluster's CA before the announcement, as NAMESPACE/NAME. */
  readonly oldPods: readonly string[];
  /** Secrets with a token, as NAMESPACE/NAME, and its signer. */
  readonly tokens: readonly { readonly name: string; readonly signer: string }[];
}

/** All that the planner of rotations sees. */
export interface KeysSeen {
  readonly hosts: readonly HostKeys[];
  /** Absent if it can't be read. */
  readonly cluster?: KeysInCluster | undefined;
  readonly problem?: string | undefined;
}
