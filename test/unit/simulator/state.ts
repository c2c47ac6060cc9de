/** What Pulumi stores between runs, and by which it decides whether a phase or a hook runs. */
import type { Announcement } from "../../../components/plan/announcement";
import { isNode, type Wanted } from "../../../components/plan/wanted";
import type { Role } from "../../../components/spec/types";
import { active, READS, type Config, type Entry, type Settings, type World } from "./world";

/** Pulumi's state. */
export interface State {
  /** Of the last complete `up`. */
  outputs: Config;
  /** By name: the host of a phase `stage`, whose deletion wipes it unless it is lost, and the inputs with which each phase last succeeded. */
  hosts: Record<string, { readonly host: Entry; readonly staged: string; readonly applied?: string }>;
  /** The keepers of the ids, by role of the rolling change and by phase of the removal. */
  keepers: Record<string, string>;
  /** Those whose id is newer than the last success of their hook. */
  due: readonly string[];
  /** The hosts in the command line with which each phase of the removal last succeeded. */
  removals: Record<string, Wanted["known"]>;
}

/** An operator's copy of config and state. */
export interface Stack {
  config: Config;
  state: State;
}

export function copyOfStack({ config, state }: Stack): Stack {
  const { hosts, keepers, removals } = state;
  return {
    config,
    state: { ...state, hosts: { ...hosts }, keepers: { ...keepers }, removals: { ...removals } },
  };
}

/** The state after a first build. */
export function builtState(world: World, config: Config): State {
  const resources = config.hosts.map((host) => {
    const inputs = inputsOf(host, config.settings);
    return [host.name, { host, staged: inputs, applied: inputs }] as const;
  });
  return {
    outputs: config,
    hosts: Object.fromEntries(resources),
    keepers: keepersOf(config),
    due: [],
    removals: { remove: declared(world, config, "remove") },
  };
}

/** The script of a role has all the settings that its hosts read. */
function scriptOf(role: Role, settings: Settings) {
  if (role === "master") return `${READS.node(settings)} ${READS.etcd(settings)} ${settings.apiFlag}`;
  return role === "etcd" ? READS.etcd(settings) : READS.node(settings);
}

export function inputsOf({ role, ssh }: Entry, settings: Settings) {
  return `${ssh.hostKey} ${scriptOf(role, settings)}`;
}

function keepersOf(config: Config) {
  const { hosts, settings } = config;
  const machines = active(config).flatMap(({ role, ssh }) => (role === "master" ? ssh.hostKey : []));
  const listed = hosts.map(({ name, lost = false }) => `${name} ${lost}`).join();
  return {
    etcd: scriptOf("etcd", settings),
    master: `${scriptOf("master", settings)} ${machines.toSorted().join()}`,
    worker: scriptOf("worker", settings),
    remove_lost: listed,
    remove: listed,
  };
}

export function saveIds({ config, state }: Stack, announced: Announcement) {
  const keepers = keepersOf(config);
  const changed = Object.entries(keepers).flatMap(([id, keeper]) => (state.keepers[id] === keeper ? [] : id));
  const due = [
    ...state.due,
    ...changed,
    ...(announced.hosts ? ["remove_lost", "remove"] : []),
    ...(announced.restarts.length > 0 ? ["work"] : []),
  ];
  state.due = due.filter(
    (id) => id.startsWith("remove") || id === "work" || config.hosts.some(({ role }) => role === id),
  );
  state.keepers = keepers;
}

/** What hostsOfRemoval reads from a phase's command line. */
export function declared(world: World, config: Config, phase: string) {
  const hosts = active(config);
  return [
    ...(phase === "remove" ? hosts.filter(isNode).map(({ name }) => ({ name })) : []),
    ...hosts.filter(({ role }) => role === world.etcdRole).map(({ address }) => ({ address })),
  ];
}

/** The engine answers with the state as it was when the run began. */
export function storedIn(state: State) {
  const hosts = Object.values(state.hosts).map(({ host: { name, address } }) => ({ name, address }));
  return () => Promise.resolve(hosts);
}
