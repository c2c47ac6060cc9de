/** Why a rotation can't go on, and the plan in words. */
import { allHosts } from "../spec/hosts/roles";
import { firstOf } from "../spec/lists";
import { KEYS, type Generations, type Key } from "../spec/rotation";
import type { ClusterSpec } from "../spec/types";
import { takesPart, type KeyGoal, type KeyState, type RotationPlan, type Stage } from "./rotation";
import type { Refusal } from "./step";
import { namesIn } from "./wanted";

/** The goal of a config. @param changing hosts that join or leave in this run */
export function keyGoalOf(cluster: ClusterSpec, changing: KeyGoal["changing"]): KeyGoal {
  const { topology, upgrade, rotation = { generations: {}, raised: [], ignoreNamespaces: [] } } = cluster;
  const keys = Object.keys(rotation.generations) as Key[];
  const hosts = allHosts(cluster).filter((host) => keys.some((key) => takesPart(host, key)));
  return { topology, upgrade, hosts, changing, ...rotation };
}

/** Reasons against the config's keys, whatever the cluster's health. */
export function keyRefusals(state: KeyState, plan: RotationPlan): Refusal[] {
  const { changing } = state.goal;
  const texts = state.keys.flatMap((key) => refusalOf(state, key) ?? []);
  const early = plan.change.filter((stage) => stage.do === "trust" || stage.do === "sign");
  if (changing.length > 0 && early.length > 0)
    texts.push(
      `${namesIn(changing).join(", ")} can't join or leave while ${labelsOf(early)} is being replaced. Take the edit of the hosts back, and make it after this pulumi up; a dead host only gets \`lost: true\``,
    );
  const joining = changing.filter(
    ({ name, role }) => role === "master" && namesIn(state.goal.hosts).includes(name),
  );
  if (joining.length > 0 && early.length === 0)
    for (const wait of plan.waits)
      texts.push(
        `${namesIn(joining).join(", ")} would join with the new key alone, but ${describeWait(wait)}`,
      );
  return texts.map((text) => ({ text }));
}

/** What could not be seen, although these stages or a raised counter depend on it. */
export function unseen({ goal, seen }: KeyState, stages: readonly Stage[]): Refusal[] {
  // The admin's stages need no more than the control plane nodes, and may be what gives the package its access back.
  const adminFirst = stages[0]?.keys[0] === "admin";
  const keys: readonly Key[] = adminFirst
    ? ["admin"]
    : [...goal.raised, ...stages.flatMap((stage) => stage.keys)];
  const silent = seen.hosts.filter(
    ({ name, problem }) =>
      problem !== undefined &&
      goal.hosts.some((host) => host.name === name && keys.some((key) => takesPart(host, key))),
  );
  const texts = silent.map(
    ({ name, problem }) =>
      `a rotation needs ${name}, which does not answer: ${problem}. Start it or, if it is permanently lost, write \`lost: true\` into its entry`,
  );
  // So may the host that a killed run has left stopped.
  const [first] = stages;
  const resumes = seen.hosts.some((host) => first?.keys.some((key) => host.keys[key]?.stage === first.do));
  if (!seen.cluster && !adminFirst && !resumes && keys.length > 0 && silent.length === 0)
    texts.push(`a rotation needs the API and etcd, which can't be read: ${seen.problem}. Next: ha health`);
  return texts.map((text) => ({ text, mayPass: true }));
}

/**
 * The counters that the config has left out, although a control plane node uses them, as after a killed run whose edit was taken back. The run
 * would delete their keys from the state.
 */
export function forgottenCounters(wanted: Generations, inUse: ReadonlyMap<string, Generations>): Refusal[] {
  return KEYS.filter((key) => wanted[key] === undefined).flatMap((key) => {
    const [name, used] = [...inUse].find(([, one]) => (one[key] ?? 0) > 0) ?? [];
    return name === undefined ? [] : [{ text: lowered(key, 0, name, used?.[key] ?? 0) }];
  });
}

function lowered(key: Key, generation: number, host: string, reached: number): string {
  return `rotation.${key} is ${generation}, but ${host} has begun to use generation ${reached}, and a key that was replaced never returns. Write ${reached}; if another copy of the stack's state has raised it, get that state`;
}

function refusalOf(state: KeyState, key: Key): string | undefined {
  const [generation = 0, furthest, id] = [state.goal.generations[key], state.furthest(key), state.id(key)];
  if (!furthest) return undefined;
  const { host, generation: reached, trusted } = furthest;
  if (generation < reached) return lowered(key, generation, host.name, reached);
  if (key === "admin") return undefined;
  if (generation === reached)
    return trusted.includes(id) && (trusted[0] === id || furthest.stage === "sign")
      ? undefined
      : `${host.name} has another ${LABELS[key]} than this stack, under the same counter. Likely cause: another copy of the stack's state, or an edit of an own CA. Get the newest state and config`;
  if (furthest.limited === true)
    return `the cluster's CA may not sign another CA (pathlen:0), so running pods could not verify the API servers during the rotation. Write rotation.${key}: ${reached} again`;
  const others = new Set(
    state.holders(key).flatMap((one) => (key === "encryptionKey" ? one.trusted.slice(0, 1) : one.trusted)),
  );
  others.delete(id);
  const begun = state.holders(key).some(({ stage }) => stage === "sign" || stage === "renew");
  // A preview can't tell the new key from one that is left over.
  return state.goal.ids && (others.size > 1 || (begun && !trusted.includes(id)))
    ? `the last rotation of the ${LABELS[key]} is unfinished. Write rotation.${key}: ${reached} and run pulumi up until ha health no longer names it; then raise the counter`
    : undefined;
}

const LABELS: Readonly<Record<Key, string>> = {
  admin: "admin's and joiner's identity",
  encryptionKey: "encryption key",
  serviceAccountKey: "service account key",
  clusterCa: "cluster CA",
  frontProxyCa: "front proxy CA",
  etcdCa: "etcd CA",
};

function labelsOf(stages: readonly Stage[]): string {
  return `the ${[...new Set(stages.flatMap(({ keys }) => keys))].map((key) => LABELS[key]).join(", ")}`;
}

/** A stage in a few words. */
export function describeStage(stage: Stage): string {
  const keys = stage.keys.map((key) => LABELS[key]).join(", ");
  return {
    trust: `trust the new ${keys} too`,
    announce: `give every namespace the new ${keys}`,
    restartAddOns: `restart the add-ons that need the new ${keys}`,
    sign: `use the new ${keys}`,
    renew: `get the nodes' credentials from the new ${keys}`,
    rewrite: `write every Secret with the new ${keys}`,
    drop: `drop the old ${keys}`,
    retract: `take the old ${keys} from aggregated API servers`,
  }[stage.do];
}

/** Why an old key stays, and what the operator does about it. */
export function describeWait({ key, users }: RotationPlan["waits"][number]): string {
  const names = firstOf(users, 20);
  const what =
    key === "clusterCa"
      ? `these pods started before it was replaced: ${names}. Restart them`
      : `these Secrets have tokens that it has signed: ${names}. Create them anew and hand the new tokens out`;
  return `the old ${LABELS[key]} stays trusted, as ${what}, or name their namespaces in rotation.ignoreNamespaces; then pulumi up`;
}

/** The plan for people; no line if it is empty. */
export function describeRotation({ change, finish, waits }: RotationPlan): string[] {
  const stages = [...change, ...finish].map((stage, i) => {
    const byPrograms = new Map<string, string[]>();
    for (const { programs = [], hosts } of "steps" in stage ? stage.steps : [])
      if (programs.length > 0)
        byPrograms.set(programs.join(", "), [...(byPrograms.get(programs.join(", ")) ?? []), ...hosts]);
    const restarts = [...byPrograms].map(
      ([programs, hosts]) =>
        `${programs} on ${hosts.length > 7 ? `${hosts.length} hosts` : hosts.join(", ")}`,
    );
    return `  ${i + 1}. ${describeStage(stage)}${restarts.length > 0 ? `; restarts ${restarts.join("; ")}` : ""}`;
  });
  return [...(stages.length > 0 ? ["Rotation of keys:", ...stages] : []), ...waits.map(describeWait)];
}
