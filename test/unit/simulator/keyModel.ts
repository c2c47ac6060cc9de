/** A model of a cluster's keys, for the real planner and runner of rotations. It follows the scripts named rotation.sh and admin.sh. */
import assert from "node:assert/strict";
import type { HostStage, KeysSeen } from "../../../components/observe/keyFacts";
import type { Observation, Provider, Service } from "../../../components/observe/observation";
import { takesPart } from "../../../components/plan/rotation";
import type { Host } from "../../../components/plan/wanted";
import { KEYS, type Key } from "../../../components/spec/rotation";
import type { Topology } from "../../../components/spec/types";
import type { Operation } from "../../../components/steps/cluster";
import type { KeyCluster } from "../../../components/steps/rotation";
import { host as hostNamed, words } from "../plan/clusters";

/** The run ends here, and cleans nothing up. */
export class Killed extends Error {}

/** Id of a key; that of the admin is its generation. */
export const idOf = (key: Key, generation: number): string => (key === "admin" ? "" : `${key}-`) + generation;

interface Files {
  trusted: string[];
  /** Signer of the control plane's or etcd's own credentials; for Secrets the key that writes. */
  own: string;
  generation: number;
  stage?: HostStage | "done";
}

interface Machine {
  readonly host: Host;
  dead: boolean;
  files: Record<Key, Files>;
  /** The trust with which its programs have started; undefined while they are stopped. */
  loaded: Record<Key, Files> | undefined;
  /** Signers of its kubelet's certificates and its pods' tokens. */
  uses: Partial<Record<Key, string>>;
  /** The old CA that has signed the one which its API server uses. */
  crossSigner?: string | undefined;
}

/** What etcd holds, and a restore rewinds. */
interface Data {
  admins: string[];
  secrets: string[];
  joinCas: string[];
  announced?: string | undefined;
  delegated: Record<"clusterCa" | "frontProxyCa", string[]>;
  addOnMark: string;
  /** Signer of the token in a user's Secret. */
  token?: string | undefined;
}

export class KeyModel implements KeyCluster {
  readonly machines: Machine[];
  data: Data;
  readonly snapshots: Data[] = [];
  /** The CAs that the pods of an add-on and of a user have read, and whether they started before the announcement. */
  readonly pods = { addOn: { cas: ["clusterCa-0"], old: true }, user: { cas: ["clusterCa-0"], old: true } };
  /** The ids that the running `up` sends. */
  sent: Partial<Record<Key, string>> = {};
  /** Called after each change; it may throw {@link Killed}, or let a host die. */
  afterChange: () => void = () => undefined;
  readonly log: string[] = [];

  constructor(readonly topology: Topology) {
    const files = (): Record<Key, Files> =>
      Object.fromEntries(
        KEYS.map((key) => [key, { trusted: [idOf(key, 0)], own: idOf(key, 0), generation: 0 }]),
      ) as Record<Key, Files>;
    this.machines = words(`m1 m2 m3 w1 w2 ${topology === "external" ? "e1 e2 e3" : ""}`).map((name) => ({
      host: hostNamed(name),
      dead: false,
      files: files(),
      loaded: files(),
      uses: name.startsWith("e")
        ? {}
        : { clusterCa: "clusterCa-0", serviceAccountKey: "serviceAccountKey-0" },
    }));
    this.data = {
      admins: ["0"],
      secrets: ["encryptionKey-0", "encryptionKey-0"],
      joinCas: ["clusterCa-0"],
      delegated: { clusterCa: ["clusterCa-0"], frontProxyCa: ["frontProxyCa-0"] },
      addOnMark: "",
      token: "serviceAccountKey-0",
    };
  }

  /** The hosts of these roles whose programs run. */
  running(...roles: Host["role"][]): Machine[] {
    return this.machines.filter(({ host, dead, loaded }) => roles.includes(host.role) && !dead && loaded);
  }

  get works(): boolean {
    return this.running("master").length > 0 && this.running(this.memberRole).length >= 2;
  }

  private get memberRole(): Host["role"] {
    return this.topology === "stacked" ? "master" : "etcd";
  }

  /** The rule: each client is trusted by each server that it needs, and each stored Secret is readable. */
  check(): void {
    const [masters, nodes] = [this.running("master"), this.running("master", "worker")];
    const trust = (servers: Machine[], key: Key, signers: (string | undefined)[]): void => {
      for (const { host, loaded } of servers)
        for (const signer of signers)
          if (signer !== undefined && !loaded?.[key].trusted.includes(signer))
            assert.fail(`${host.name} does not trust ${signer}`);
    };
    const own = (clients: Machine[], key: Key): string[] => clients.map(({ files }) => files[key].own);
    const used = (key: Key): (string | undefined)[] => nodes.map(({ uses }) => uses[key]);
    trust(this.running("master", "etcd"), "etcdCa", own(this.running("master", "etcd"), "etcdCa"));
    trust(nodes, "clusterCa", own(masters, "clusterCa"));
    trust(masters, "clusterCa", used("clusterCa"));
    trust(masters, "serviceAccountKey", [
      ...own(masters, "serviceAccountKey"),
      ...used("serviceAccountKey"),
      this.data.token,
    ]);
    trust(masters, "encryptionKey", [
      ...own(masters, "encryptionKey"),
      ...[this.data, ...this.snapshots].flatMap(({ secrets }) => secrets),
    ]);
    for (const { host, files, crossSigner } of masters) {
      assert(
        this.data.delegated.frontProxyCa.includes(files.frontProxyCa.own),
        `aggregated API servers refuse ${host.name}`,
      );
      for (const [name, { cas }] of Object.entries(this.pods))
        assert(
          cas.some((ca) => ca === files.clusterCa.own || ca === crossSigner),
          `the pod ${name} refuses ${host.name}`,
        );
    }
  }

  /** The programs of a host start with its files. An API server adds its CAs to those of aggregated API servers. */
  start(machine: Machine): void {
    machine.loaded = structuredClone(machine.files);
    if (machine.host.role !== "master") return;
    for (const key of ["clusterCa", "frontProxyCa"] as const)
      this.data.delegated[key] = [...new Set([...this.data.delegated[key], ...machine.files[key].trusted])];
  }

  restartPod(name: keyof KeyModel["pods"]): void {
    const [leader] = this.running("master");
    if (leader?.loaded) this.pods[name] = { cas: leader.loaded.clusterCa.trusted, old: false };
  }

  /** `ha restore`. Tokens that an old key has signed are refused, as they should be. */
  restore(snapshot: Data): void {
    this.data = { ...structuredClone(snapshot), token: this.data.token };
    for (const machine of this.machines) this.start(machine);
    const generations = this.running("master").map(({ files }) => files.admin.generation);
    if (Math.max(...generations) > 0) this.data.admins = [String(Math.max(...generations))];
  }

  async observeKeys(_: readonly Key[], names: readonly string[]): Promise<KeysSeen> {
    const hosts = this.machines
      .filter(({ host }) => names.includes(host.name))
      .map(({ host, dead, files, uses }) => {
        const held = KEYS.filter((key) => takesPart(host, key)).map((key) => {
          const { trusted, own, generation, stage } = files[key];
          const seen = {
            trusted:
              key === "admin" ? [own] : key === "serviceAccountKey" && host.role === "worker" ? [] : trusted,
            uses: host.role === "etcd" ? [own] : [uses[key] ?? []].flat(),
            generation,
            ...(stage && { stage }),
          };
          return [key, seen] as const;
        });
        return dead
          ? { name: host.name, keys: {}, problem: "no route" }
          : { name: host.name, keys: Object.fromEntries(held) };
      });
    const { addOnMark, token, ...data } = structuredClone(this.data);
    if (!this.works || !data.admins.includes(this.running("master")[0]?.files.admin.own ?? ""))
      return { hosts, problem: "the API does not answer" };
    const old = Object.entries(this.pods).filter(([, pod]) => pod.old);
    const several = this.machines.some(({ files }) => files.clusterCa.trusted.length > 1);
    const cluster = {
      ...data,
      addOns: { clusterCa: several ? [addOnMark] : [], serviceAccountKey: [] },
      oldPods: old.map(([name]) => `default/${name}`),
      tokens: token === undefined ? [] : [{ name: "default/robot", signer: token }],
    };
    return { hosts, cluster };
  }

  async changeObjects(stage: Parameters<KeyCluster["changeObjects"]>[0]): Promise<void> {
    const { data, sent } = this;
    if (!this.works) throw new Error("the API does not answer");
    if (stage.do === "announce") {
      [data.announced, data.joinCas] = [sent.clusterCa, [sent.clusterCa ?? ""]];
      for (const pod of Object.values(this.pods)) pod.old = true;
    } else if (stage.do === "restartAddOns") {
      data.addOnMark = sent.clusterCa ?? "";
      this.restartPod("addOn");
    } else if (stage.do === "retract") for (const key of stage.keys) data.delegated[key] = [sent[key] ?? ""];
    else
      for (const i of data.secrets.keys()) {
        data.secrets[i] = this.running("master").at(-1)?.files.encryptionKey.own ?? "";
        this.changed(stage.do);
      }
    this.changed(stage.do);
  }

  async perform(operation: Operation): Promise<void> {
    if (operation.do !== "act" || operation.action.phase !== "rotate") return;
    const machine = this.machines.find(({ host }) => host.name === operation.host) ?? assert.fail();
    const { title, parameters = {} } = operation.action;
    const stage = parameters["stage"] as HostStage;
    const keys = (parameters["keys"] ?? "").split(",").map((pair) => pair.split("=") as [Key, string]);
    const { role } = machine.host;
    const line = (change: () => unknown): void => {
      if (machine.dead) throw new Error(`${operation.host}: no route`);
      change();
      this.changed(`${operation.host}: ${title}`);
    };
    const restarts = keys[0]?.[0] !== "admin" && stage !== "renew" && !(role === "etcd" && stage === "sign");
    const member =
      role === "etcd" || (this.topology === "stacked" && stage !== "sign" && title.includes("etcdCa"));
    // The model stops all programs of a host together, so it counts a stacked member as stopped only if its step says so.
    if (restarts && role !== "worker" && machine.loaded && !machine.dead) {
      assert(role === "etcd" || this.running("master").length > 1, "the last API server restarts");
      assert(!member || this.running(this.memberRole).length > 2, "etcd loses its quorum");
    }
    line(() => keys.forEach(([key]) => (machine.files[key].stage = stage)));
    if (stage === "sign" && role === "master")
      line(() => keys.forEach(([key, generation]) => (machine.files[key].generation = Number(generation))));
    if (restarts) line(() => (machine.loaded = undefined));
    for (const [key] of keys) line(() => this.changeFiles(machine, stage, key));
    if (restarts) line(() => this.start(machine));
    line(() => keys.forEach(([key]) => (machine.files[key].stage = "done")));
  }

  async providers(service: Service): Promise<Provider[]> {
    const role = service === "etcd" ? this.memberRole : "master";
    return this.machines
      .filter(({ host }) => host.role === role)
      .map((one) => ({
        name: one.host.name,
        ...(!this.running(role).includes(one) && { problem: "it is down" }),
      }));
  }

  async observe(): Promise<Observation> {
    return {};
  }

  async survey(): Promise<[]> {
    return [];
  }

  async unfinished(): Promise<[]> {
    return [];
  }

  async joinState() {
    return "done" as const;
  }

  private changeFiles(machine: Machine, stage: HostStage, key: Key): void {
    const [files, id] = [machine.files[key], this.sent[key] ?? assert.fail()];
    if (key === "admin") this.data.admins = stage === "drop" ? [id] : [...new Set([...this.data.admins, id])];
    if (stage === "trust") files.trusted = [...new Set([...files.trusted, id])];
    if (stage === "sign" && key === "clusterCa" && files.own !== id) machine.crossSigner ??= files.own;
    if (stage === "sign") [files.own, files.trusted] = [id, [...new Set([id, ...files.trusted])]];
    if (stage === "renew") machine.uses[key] = this.running("master").at(-1)?.files[key].own ?? assert.fail();
    if (stage === "drop") files.trusted = [id];
    if (stage === "drop" && key === "clusterCa") machine.crossSigner = undefined;
  }

  private changed(what: string): void {
    if (this.log.at(-1) !== what) this.log.push(what);
    this.check();
    this.afterChange();
  }
}
