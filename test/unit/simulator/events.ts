/** What happens to a cluster. An event names a host by its name, or picks one by a number. */
import { namesIn } from "../../../components/plan/wanted";
import { hostsOfHa, reboot, restore } from "./commands";
import { follow, refusalsIn } from "./operator";
import { Process, type Interruption } from "./process";
import type { Site } from "./site";
import { copyOfStack } from "./state";
import { up, type Selection } from "./up";
import { active, type Entry } from "./world";

export const EDITS = [
  "add worker",
  "add control plane node",
  "add member",
  "remove",
  "replace",
  "mark lost",
  "replace dead",
  "replace dead in place",
  "drop lost",
  "take back",
  "add again",
  "upgrade",
  "upgrade etcd",
  "maxPods",
  "API flag",
  "etcd quota",
] as const;
export const FAULTS = [
  "dies",
  "dies for good",
  "returns",
  "is reinstalled",
  "bare pod",
  "strict budget",
] as const;
export const STATES = ["older state", "older state and config", "colleague"] as const;
export const COMMANDS = ["up", "up and advice", "up --target", "up --exclude", "restore", "reboot"] as const;
export const INTERRUPTIONS = ["killed", "host dies", "second operator", "second operator, cut off"] as const;

type Pick = number | string;

export interface Event {
  readonly is: (typeof EDITS | typeof FAULTS | typeof STATES | typeof COMMANDS)[number];
  readonly pick?: Pick;
  /** For a command: what happens after one of its changes. */
  readonly during?: {
    readonly is: (typeof INTERRUPTIONS)[number];
    readonly after: Interruption["after"];
    readonly pick?: Pick;
  };
}

export async function happen(site: Site, { is, pick = 0, during }: Event): Promise<unknown> {
  const { world, stack } = site;
  const hosts = active(stack.config);
  const { settings } = stack.config;
  const host = choose(hosts, pick);
  const machine = world.at(host);
  const count = (role: string) => hosts.filter((one) => one.role === role).length;
  // spec/hosts: a host that was built must stay in each role, and a profile has at most six members.
  const mayLeave =
    host.role === "worker" ||
    hosts.some(
      (one) =>
        one !== host && one.role === host.role && namesIn(stack.state.outputs.hosts).includes(one.name),
    );
  const interruption = during && interruptionOf(site, during);
  const command = (work: (process: Process) => Promise<void>) => {
    const process = new Process(world, `ha ${is}`, interruption);
    return process.start(() => work(process));
  };
  world.log.push(`* ${is} (${host.name})`);
  switch (is) {
    case "add worker":
      return site.add("worker");
    case "add control plane node":
      return count("master") < 6 && site.add("master");
    case "add member":
      return count(world.etcdRole) < 6 && site.add(world.etcdRole);
    case "remove":
      return mayLeave && (host.role === "worker" || count(host.role) > 2) && site.drop(host.name);
    case "replace":
      if (mayLeave) site.drop(host.name);
      return mayLeave && site.add(host.role);
    case "mark lost":
      return site.canSpare(host) && site.giveUp(host.name);
    case "replace dead":
    case "replace dead in place":
      if (!site.canSpare(host)) return;
      world.stop(machine);
      machine.beyondRepair = true;
      site.giveUp(host.name);
      return site.add(host.role, is === "replace dead" ? undefined : host.address);
    case "drop lost":
      // docs/operations/dead-host.md: only after an `up` has ended with it.
      for (const { name, lost } of stack.config.hosts)
        if (lost && !namesIn(stack.state.outputs.hosts).includes(name)) site.drop(name);
      return;
    case "take back":
      return (stack.config = usable(site, stack.state.outputs.hosts) ? stack.state.outputs : stack.config);
    case "add again": {
      const absent = [...site.entries.values()].filter(
        ({ name }) => !namesIn(hosts).includes(name) && usable(site, [site.entries.get(name)!]),
      );
      return absent.length > 0 && site.putBack(choose(absent, pick).name);
    }
    case "upgrade":
      return site.setVersion(site.versionAfter(settings.kubernetes));
    case "upgrade etcd":
      return site.setVersion(site.versionAfter(settings.etcd));
    case "maxPods":
      return site.set({ maxPods: settings.maxPods - 1 });
    case "API flag":
      return site.set({ apiFlag: settings.apiFlag + 1 });
    case "etcd quota":
      return site.set({ quota: settings.quota + 1 });
    case "dies":
    case "dies for good":
      machine.beyondRepair = is === "dies for good" && site.canSpare(host);
      return world.stop(machine);
    case "returns":
      for (const one of world.machines.values()) if (!one.on) world.boot(one);
      return;
    case "is reinstalled":
      return site.canSpare(host) && site.edit(host.name, { ssh: world.install(host.address) });
    case "bare pod":
      site.deleteBarePod();
      return world.objects.pods.push({ app: "bare", name: "bare", node: world.node(host.name)?.name });
    case "strict budget":
      return (world.objects.minAvailable = 2);
    case "older state":
    case "older state and config": {
      const older = copyOfStack(choose(site.history, pick));
      if (!usable(site, older.config.hosts)) return;
      site.newest ??= stack;
      return (site.stack = is === "older state" ? { ...older, config: stack.config } : older);
    }
    case "colleague":
      return colleague(site, pick);
    case "up":
      return runUp(site, interruption);
    case "up and advice":
      return follow(site, (await runUp(site, interruption)) ?? "");
    case "up --target":
    case "up --exclude":
      return runUp(site, interruption, {
        flag: is === "up --target" ? "target" : "exclude",
        name: host.name,
      });
    case "restore":
      // `ha` can't know hosts that neither its config nor its state has.
      site.getNewestState();
      return command((process) => restore(process, site.stack, choose(world.snapshots, pick)));
    case "reboot":
      return command((process) => reboot(process, stack, hosts.indexOf(host)));
  }
}

/** @returns the text of its error; undefined after a success */
export async function runUp(site: Site, interruption?: Interruption, selection?: Selection) {
  const { stack, world } = site;
  site.remember();
  site.forked ||= site.newest !== undefined;
  const process = new Process(world, "pulumi up", interruption);
  const error = await process.start(() => up(process, stack, selection));
  if (process.changes > 0 && site.newest)
    Object.assign(site, { overtaken: [site.newest, ...site.overtaken], newest: undefined });
  for (const kind of refusalsIn(error ?? "")) world.count(`refusal: ${kind}`);
  return error;
}

/** Someone changes the hosts with a copy of config and state, and passes on neither. */
async function colleague(site: Site, pick: Pick) {
  const own = site.stack;
  const latest = site.newest ?? own;
  site.stack = copyOfStack(latest);
  // It stays the newest if the colleague's run is refused.
  site.newest = latest;
  const { forked } = site;
  const is = choose(["add worker", "add member", "remove", "replace", "upgrade"] as const, Number(pick));
  await happen(site, { is, pick });
  await runUp(site);
  const newest = (site.newest as Site["newest"]) ?? site.stack;
  Object.assign(site, { stack: own, newest: newest === own ? undefined : newest, forked });
}

function interruptionOf(site: Site, { is, after, pick = 0 }: NonNullable<Event["during"]>): Interruption {
  const { world } = site;
  const act = async (first: Process) => {
    world.count(`interruption: ${is}`);
    world.log.push(`  * ${is}`);
    if (is === "killed") return first.kill();
    if (is === "host dies") return void (await happen(site, { is: "dies", pick }));
    const second = new Process(world, "ha reboot by a second operator");
    const hosts = await hostsOfHa(world, site.stack);
    await second.start(async () => {
      second.lock(hosts, is === "second operator" ? hosts : [choose(hosts, pick)]);
      second.forbid(first.holdsLock(), "two runs hold the lock");
      world.count("lock: taken by a second operator");
      await reboot(second, site.stack, Number(pick));
    });
  };
  return { after, happen: act };
}

/** Nobody writes an entry again whose machine has gone to another host. */
function usable({ entries }: Site, hosts: readonly Entry[]) {
  const all = [...entries.values()];
  return hosts.every(
    (host) => host.lost ?? all.findLast(({ address }) => address === host.address)?.name === host.name,
  );
}

function choose<T>(list: readonly T[], pick: Pick) {
  if (typeof pick === "number") return list[pick % list.length]!;
  return list.find((one) => (one as Partial<Entry>).name === pick) ?? list[0]!;
}
