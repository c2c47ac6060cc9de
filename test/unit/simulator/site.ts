/** A cluster with its operator's stack, and the edits of its config. */
import type { Role } from "../../../components/spec/types";
import { reconcile } from "./controllers";
import { builtState, copyOfStack, type Stack } from "./state";
import { active, differing, minor, World, type App, type Entry, type Settings } from "./world";

const VERSIONS = ["1.35.8", "1.36.4", "1.36.5", "1.37.2", "3.6.11", "3.6.12", "3.7.1"];

const FIRST: Settings = { kubernetes: "1.35.8", etcd: "3.6.11", quota: 2, apiFlag: 0, maxPods: 110 };

/** The cluster with which a sequence begins. */
export interface Shape {
  /** `compact` is stacked, with pods on the control plane nodes. */
  readonly layout: "compact" | "stacked" | "external";
  readonly members: number;
  readonly workers: number;
  readonly apps: readonly App[];
}

export class Site {
  readonly world: World;
  stack: Stack;
  /** Config and state before each `up`. */
  readonly history: Stack[] = [];
  /** The latest entry of each host that has ever been in a config. */
  readonly entries = new Map<string, Entry>();
  /** The copy of the stack that has run `up` last, if it is not the operator's. */
  newest: Stack | undefined;
  /** Copies that were the newest until an `up` ran with an older one; the last first. */
  overtaken: Stack[] = [];
  /** Whether an `up` has run with a state that lacked another one's changes. */
  forked = false;

  constructor({ layout, members, workers, apps }: Shape, count: (kind: string) => void) {
    const pods = apps.flatMap((app) => [0, 1].map((i) => ({ app, name: `${app}-${i}` })));
    const objects = { nodes: [], pods, volumes: [], minAvailable: 1, noted: [], barred: [] };
    const world = (this.world = new World(
      layout === "external" ? "external" : "stacked",
      layout === "compact",
      { ...objects, published: FIRST, addOns: FIRST.kubernetes, upgrading: false },
      count,
    ));
    const many = (length: number, role: Role) => Array.from({ length }, () => this.newHost(role));
    const hosts = [
      ...many(members, world.etcdRole),
      ...many(layout === "external" ? 2 : 0, "master"),
      ...many(workers, "worker"),
    ];
    for (const host of hosts) this.build(host);
    world.objects.noted = world.objects.nodes.map(({ name }) => name);
    reconcile(world);
    const config = { hosts, settings: FIRST };
    this.stack = { config, state: builtState(world, config) };
    this.remember();
  }

  /** Keeps a copy of the stack, and a snapshot of etcd. */
  remember() {
    this.history.push(copyOfStack(this.stack));
    this.world.saveSnapshot();
  }

  getNewestState() {
    this.stack = this.newest ?? this.stack;
    this.newest = undefined;
  }

  /** Takes the copy that was the newest before the operator ran `up` with an older one. */
  getOtherState() {
    const copies = [this.newest, ...this.overtaken].filter((copy) => copy !== undefined);
    const knowsControlPlane = ({ state }: Stack) =>
      state.outputs.hosts.some(({ name, role }) => role === "master" && this.world.node(name));
    this.stack = copies.find(knowsControlPlane) ?? copies[0] ?? this.stack;
    this.newest = undefined;
    this.overtaken = [];
  }

  entry(name: string) {
    return this.stack.config.hosts.find((host) => host.name === name);
  }

  /** @param address that of a lost host, whose machine is replaced; by default a new one */
  add(role: Role, address?: string) {
    this.setHosts([...this.stack.config.hosts, this.newHost(role, address)]);
  }

  drop(name: string) {
    this.setHosts(this.stack.config.hosts.filter((host) => host.name !== name));
  }

  edit(name: string, fields: Partial<Entry>) {
    this.setHosts(
      this.stack.config.hosts.map((host) => (host.name === name ? { ...host, ...fields } : host)),
    );
    this.entries.set(name, { ...this.entries.get(name)!, ...fields, lost: undefined });
  }

  putBack(name: string, isLost = false) {
    // The config's rules allow an address only once, apart from lost hosts.
    for (const other of isLost ? [] : active(this.stack.config))
      if (other.name !== name && other.address === this.entries.get(name)?.address)
        this.edit(other.name, { lost: true });
    if (this.entry(name)) this.edit(name, { lost: undefined });
    else this.setHosts([...this.stack.config.hosts, this.entries.get(name)!]);
  }

  giveUp(name: string) {
    this.putBack(name, true);
    this.edit(name, { lost: true });
  }

  set(settings: Partial<Settings>) {
    const { config } = this.stack;
    this.stack.config = { ...config, settings: { ...config.settings, ...settings } };
  }

  setVersion(version: string) {
    this.set(version.startsWith("3") ? { etcd: version } : { kubernetes: version });
  }

  /** The first later version of the same program that fits; this one if there is none. */
  versionAfter(version: string, fits: (later: string) => boolean = () => true) {
    return VERSIONS.find((one) => one[0] === version[0] && one > version && fits(one)) ?? version;
  }

  deleteBarePod() {
    const { objects } = this.world;
    objects.pods = objects.pods.filter(({ app }) => app !== "bare");
  }

  /** Whether the cluster outlives the loss of this host for good, besides those that are lost already. Otherwise it is a disaster, not modelled. */
  canSpare(host: Entry) {
    const { world } = this;
    const stays = (other: { readonly address: string }) =>
      other.address !== host.address &&
      active(this.stack.config).some(({ address }) => address === other.address) &&
      world.at(other).built === true &&
      !world.at(other).left &&
      !world.at(other).beyondRepair;
    const voters = world.voters();
    const keepsData = voters.filter((one) => stays(one) && world.at(one).memberId === one.id);
    const recorded = this.stack.state.outputs.hosts.filter(({ role }) => role === "master");
    const hasApi = recorded.some((one) => stays(one) && !world.isBarred(one.name));
    return keepsData.length * 2 > voters.length && hasApi;
  }

  /** The parts of a host that lack the config. A preview sees only the versions of Kubernetes, so other changes by another state stay. */
  oldParts(host: Entry) {
    const machine = this.world.at(host);
    const { settings } = this.stack.config;
    return differing(machine, settings).filter(
      (part) => !this.forked || (part !== "etcd" && machine.parts[part]?.kubernetes !== settings.kubernetes),
    );
  }

  private setHosts(hosts: readonly Entry[]) {
    this.stack.config = { ...this.stack.config, hosts };
  }

  private newHost(role: Role, address = `10.0.0.${this.entries.size + 1}`) {
    const number = [...this.entries.values()].filter((host) => host.role === role).length + 1;
    const host = { name: `${role[0]}${number}`, address, role, ssh: this.world.install(address) };
    this.entries.set(host.name, host);
    return host;
  }

  private build({ name, address, role }: Entry) {
    const { world } = this;
    const machine = Object.assign(world.at({ address }), { name, built: true, staged: FIRST });
    if (role === world.etcdRole) {
      machine.parts.etcd = FIRST;
      machine.memberId = `${world.next()}`;
      world.members.push({ id: machine.memberId, name, address, learner: false });
      world.etcdMinor = minor(FIRST.etcd);
    }
    if (role === "master") machine.parts["control-plane"] = FIRST;
    if (role === "etcd") return;
    machine.parts.node = FIRST;
    world.objects.nodes.push({ name, address, kubelet: FIRST.kubernetes, controlPlane: role === "master" });
  }
}
