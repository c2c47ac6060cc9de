/**
 * The planner of rotations. Every key takes the same way: all hosts trust the new one too, then all sign with it, and at last they drop the old
 * one. It is pure, and derives the stage from what the hosts have.
 */
import type { Held, HostStage, KeysInCluster, KeysSeen } from "../observe/keyFacts";
import type { Service } from "../observe/observation";
import { KEYS, type Key } from "../spec/rotation";
import { batchesOf, workersAtOnce } from "./restarts";
import type { Restart } from "./step";
import type { Host, Wanted } from "./wanted";

/** The keys that the config asks for. */
export interface KeyGoal extends Pick<Wanted, "topology" | "hosts" | "upgrade"> {
  /** Only these are looked at. */
  readonly generations: Readonly<Partial<Record<Key, number>>>;
  /** Their ids. A preview does not know them, and takes those in use, or a new one. */
  readonly ids?: Readonly<Partial<Record<Key, string>>> | undefined;
  /** The keys whose counters were raised since the last complete `up`. */
  readonly raised: readonly Key[];
  readonly ignoreNamespaces: readonly string[];
  /** Hosts that join or leave in this run. */
  readonly changing: readonly Pick<Host, "name" | "role">[];
}

/** A stage of a rotation. The next one begins only when this one is seen to be done. */
export type Stage =
  /** What hosts do, one after the other. */
  | { readonly do: HostStage; readonly keys: readonly Key[]; readonly steps: readonly Restart[] }
  /** Waits until every namespace has the new CA, notes that time, and tells joining nodes of it. */
  | { readonly do: "announce"; readonly keys: readonly ["clusterCa"] }
  | { readonly do: "restartAddOns"; readonly keys: readonly (keyof KeysInCluster["addOns"])[] }
  /** Writes every Secret again. */
  | { readonly do: "rewrite"; readonly keys: readonly ["encryptionKey"] }
  /** Takes the old CAs from aggregated API servers. */
  | { readonly do: "retract"; readonly keys: readonly (keyof KeysInCluster["delegated"])[] };

/** What is left of all rotations. */
export interface RotationPlan {
  /** Until the new keys are in use everywhere. `up` runs these before it gives any host the config. */
  readonly change: readonly Stage[];
  /** The old keys go. `up` runs these after all other changes of hosts. */
  readonly finish: readonly Stage[];
  /** Old keys that stay, with the pods or Secrets that need them. */
  readonly waits: readonly { readonly key: Key; readonly users: readonly string[] }[];
}

/** A key on a host. */
export type Holder = Held & { readonly host: Host };

/** The roles whose hosts verify a key. */
const VERIFIERS: Readonly<Record<Key, readonly Host["role"][]>> = {
  admin: ["master"],
  encryptionKey: ["master"],
  serviceAccountKey: ["master"],
  clusterCa: ["master", "worker"],
  frontProxyCa: ["master"],
  etcdCa: ["master", "etcd"],
};

/** Whether a host takes part in the rotation of a key. */
export function takesPart({ role }: Pick<Host, "role">, key: Key): boolean {
  return VERIFIERS[key].includes(role) || (key === "serviceAccountKey" && role === "worker");
}

/** The config and what is seen, with the questions that plan and refusals share. */
export class KeyState {
  readonly keys: readonly Key[];

  constructor(
    readonly goal: KeyGoal,
    readonly seen: KeysSeen,
  ) {
    // After the loss of all control plane nodes, a preview can't tell which key is the config's.
    const isKnown = (key: Key): boolean => goal.ids !== undefined || this.furthest(key) !== undefined;
    this.keys = KEYS.filter((key) => goal.generations[key] !== undefined && isKnown(key));
  }

  /** The hosts that have a key, control plane nodes first. */
  holders(key: Key): Holder[] {
    const held = new Map(this.seen.hosts.map(({ name, keys }) => [name, keys[key]]));
    return (["master", "etcd", "worker"] as const).flatMap((role) =>
      this.goal.hosts.flatMap((host) => {
        const one = held.get(host.name);
        return one && host.role === role ? [{ ...one, host }] : [];
      }),
    );
  }

  /** The control plane node that is furthest with a key. */
  furthest(key: Key): Holder | undefined {
    const masters = this.holders(key).filter(({ host }) => host.role === "master");
    return masters.toSorted((a, b) => b.generation - a.generation)[0];
  }

  /** Id of the key that the config asks for. */
  id(key: Key): string {
    const [generation = 0, furthest] = [this.goal.generations[key], this.furthest(key)];
    if (key === "admin") return String(generation);
    const inUse = furthest && furthest.generation >= generation ? furthest.trusted[0] : undefined;
    return this.goal.ids?.[key] ?? inUse ?? "new";
  }

  /** Whether a list has another key than that. */
  others(key: Key, ids: readonly string[] = []): boolean {
    return ids.some((id) => id !== this.id(key));
  }

  /** Whether a host still trusts another key. */
  underWay(key: Key): boolean {
    return this.keys.includes(key) && this.holders(key).some(({ trusted }) => this.others(key, trusted));
  }
}

/** Makes the plan. It is empty if all hosts have the config's keys, and no others. */
export function planRotation(state: KeyState): RotationPlan {
  const { keys, seen, goal } = state;
  const { cluster } = seen;
  const restarting = keys.filter((key) => key !== "admin");
  const waits = restarting
    .filter((key) => state.underWay(key))
    .map((key) => ({ key, users: usersOf(state, key) }))
    .filter(({ users }) => users.length > 0);
  // Earlier encryption keys stay, for the snapshots that need them.
  const going = restarting.filter((key) => key !== "encryptionKey" && !waits.some((one) => one.key === key));
  const when = (condition: boolean, stage: Stage): Stage[] =>
    condition && stage.keys.length > 0 ? [stage] : [];
  const distrusted = (key: Key): boolean =>
    state
      .holders(key)
      .some((holder) => holder.host.role === "master" && !holder.trusted.includes(state.id(key)));
  const addOns = (key: keyof KeysInCluster["addOns"]): Stage[] =>
    when(keys.includes(key) && (state.others(key, cluster?.addOns[key]) || distrusted(key)), {
      do: "restartAddOns",
      keys: [key],
    });
  const announces =
    state.others("clusterCa", cluster?.joinCas) ||
    (state.underWay("clusterCa") && cluster?.announced !== state.id("clusterCa"));
  const rewrites = state.others("encryptionKey", cluster?.secrets) || distrusted("encryptionKey");
  const delegated = (["clusterCa", "frontProxyCa"] as const).filter(
    (key) => going.includes(key) && (state.others(key, cluster?.delegated[key]) || state.underWay(key)),
  );
  return {
    change: [
      ...(keys.includes("admin") ? adminStages(state) : []),
      ...onHosts(state, "trust", restarting),
      ...when(keys.includes("clusterCa") && announces, { do: "announce", keys: ["clusterCa"] }),
      ...addOns("clusterCa"),
      ...onHosts(state, "sign", restarting),
      ...onHosts(state, "renew", restarting),
      ...addOns("serviceAccountKey"),
      ...when((goal.generations.encryptionKey ?? 0) > 0 && rewrites, {
        do: "rewrite",
        keys: ["encryptionKey"],
      }),
    ],
    finish: [...onHosts(state, "drop", going), ...when(true, { do: "retract", keys: delegated })],
    waits,
  };
}

/** The old credentials lose their rights at once, as nothing waits for them and nothing restarts. */
function adminStages(state: KeyState): Stage[] {
  const signs = onHosts(state, "sign", ["admin"]);
  const holders = state.holders("admin");
  const first = holders.find(({ stage }) => stage === "drop") ?? holders[0];
  const revokes =
    signs.length > 0 || first?.stage === "drop" || state.others("admin", state.seen.cluster?.admins);
  if (!first || !revokes) return signs;
  return [...signs, { do: "drop", keys: ["admin"], steps: [step(state, "drop", [first.host], ["admin"])] }];
}

/** Pods and Secrets that would stop working without the old key. */
function usersOf(state: KeyState, key: Key): string[] {
  const { oldPods = [], tokens = [], announced } = state.seen.cluster ?? {};
  const trusted = new Set(state.holders(key).flatMap((holder) => holder.trusted));
  const oldTokens = tokens.filter(
    ({ signer }) => signer !== state.id(key) && (trusted.has(signer) || signer === "unknown"),
  );
  const users: Partial<Record<Key, readonly string[]>> = {
    clusterCa: announced === state.id(key) ? oldPods : [],
    serviceAccountKey: oldTokens.map(({ name }) => name),
  };
  return (users[key] ?? []).filter((name) => !state.goal.ignoreNamespaces.includes(name.split("/")[0] ?? ""));
}

/** Whether a host has yet to go through a stage. */
function needs(state: KeyState, stage: HostStage, key: Key, holder: Holder): boolean {
  const { host, trusted, uses, generation } = holder;
  const id = state.id(key);
  const verifies = VERIFIERS[key].includes(host.role);
  if (holder.stage === stage) return true;
  switch (stage) {
    case "trust":
      return verifies && !trusted.includes(id);
    case "sign":
      return host.role === "master"
        ? trusted[0] !== id || generation !== state.goal.generations[key]
        : host.role === "etcd" && (trusted[0] !== id || state.others(key, uses));
    case "renew":
      return host.role !== "etcd" && state.underWay(key) && state.others(key, uses);
    case "drop":
      return verifies && state.others(key, trusted);
  }
}

/** One step for each host, with all keys that it needs; workers in batches. A host that a killed run may have left stopped goes first. */
function onHosts(state: KeyState, stage: HostStage, keys: readonly Key[]): Stage[] {
  const byHost = new Map<Host, Key[]>();
  const begun = new Set<Host>();
  for (const key of keys)
    for (const holder of state.holders(key).filter((one) => needs(state, stage, key, one))) {
      byHost.set(holder.host, [...(byHost.get(holder.host) ?? []), key]);
      if (holder.stage === stage) begun.add(holder.host);
    }
  const hosts = [...byHost.keys()].toSorted((a, b) => Number(begun.has(b)) - Number(begun.has(a)));
  const keysOf = (some: readonly Host[]): Key[] =>
    keys.filter((key) => some.some((host) => byHost.get(host)?.includes(key)));
  const batches = [
    ...hosts.filter(({ role }) => role !== "worker").map((host) => [host]),
    ...batchesOf(
      hosts.filter(({ role }) => role === "worker"),
      workersAtOnce(state.goal),
    ),
  ];
  const steps = batches.map((batch) => step(state, stage, batch, keysOf(batch)));
  return steps.length > 0 ? [{ do: stage, keys: keysOf(hosts), steps }] : [];
}

function step({ goal }: KeyState, stage: HostStage, hosts: readonly Host[], keys: readonly Key[]): Restart {
  const role = hosts[0]?.role;
  // etcd reads its own certificates for each connection, but its CAs only when it starts.
  const etcd =
    keys.includes("etcdCa") && stage !== "sign" && (role === "etcd" || goal.topology === "stacked");
  const api = role === "master" && stage !== "renew" && !keys.includes("admin");
  const interrupts: Service[] = [...(etcd ? (["etcd"] as const) : []), ...(api ? (["api"] as const) : [])];
  const programs = [
    ...(etcd ? ["etcd"] : []),
    ...(api ? ["control plane"] : []),
    ...(api || stage === "renew" || role === "worker" ? ["kubelet"] : []),
  ];
  const parameters = { stage, keys: keys.map((key) => `${key}=${goal.generations[key]}`).join(",") };
  return {
    do: "restart",
    hosts: hosts.map(({ name }) => name),
    action: { phase: "rotate", title: `${stage} ${keys.join(", ")}`, parameters },
    interrupts,
    programs,
  };
}
