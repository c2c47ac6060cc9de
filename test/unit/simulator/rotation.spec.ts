import assert, { AssertionError } from "node:assert/strict";
import fc from "fast-check";
import { KeyState, planRotation, type KeyGoal } from "../../../components/plan/rotation";
import { namesIn } from "../../../components/plan/wanted";
import { KEYS, type Key } from "../../../components/spec/rotation";
import type { Topology } from "../../../components/spec/types";
import { rotate } from "../../../components/steps/rotation";
import { idOf, KeyModel, Killed } from "./keyModel";

const SEED = Number(process.env["SIMULATOR_SEED"] ?? 1);
const SEQUENCES = Number(process.env["SIMULATOR_SEQUENCES"] ?? 40);

type Event =
  | { is: "raise" | "lower"; keys: Key[] }
  /** `after`: the number of changes after which the run is killed, or a host dies. */
  | { is: "up"; after?: number; dies?: number | undefined }
  | { is: "die" | "restore"; pick: number }
  | { is: "return" | "snapshot" | "restart pod" | "new token" };

/** A stack, its cluster, and an operator who reads its errors. */
class Site {
  readonly model: KeyModel;
  counters = Object.fromEntries(KEYS.map((key) => [key, 0])) as Record<Key, number>;
  private recorded = this.counters;
  said = "";

  constructor(topology: Topology) {
    this.model = new KeyModel(topology);
  }

  get goal(): KeyGoal {
    const { topology, machines } = this.model;
    return {
      topology,
      hosts: machines.map(({ host }) => host),
      generations: this.counters,
      ids: Object.fromEntries(KEYS.map((key) => [key, idOf(key, this.counters[key])])),
      raised: KEYS.filter((key) => this.counters[key] > this.recorded[key]),
      ignoreNamespaces: [],
      changing: [],
    };
  }

  /** False if it has failed. A counter below the record is left to the planner, as with an older copy of the state. */
  async up(): Promise<boolean> {
    const { model, goal } = this;
    let now = 0;
    const run = {
      cluster: model,
      command: "pulumi up",
      gateSeconds: 1,
      progress: { say: () => undefined, stage: <T>(_: string, work: () => Promise<T>) => work() },
      warn: (line: string) => (this.said += line),
      clock: { now: () => now, sleep: async (ms: number) => void (now += ms) },
    };
    [this.said, model.sent] = ["", goal.ids ?? {}];
    try {
      await rotate(run, goal, "change");
      if (model.machines.some(({ dead }) => dead)) throw new Error("a host's own resources fail");
      await rotate(run, goal, "finish");
      this.recorded = this.counters;
      return true;
    } catch (error) {
      if (error instanceof AssertionError) throw error;
      this.said = String(error);
      model.log.push(this.said);
      return false;
    }
  }

  async happens(event: Event): Promise<void> {
    const { model } = this;
    const alive = model.machines.every(({ dead }) => !dead);
    const die = (pick: number): void => {
      const machine = model.machines[pick % model.machines.length];
      if (alive && machine) machine.dead = true;
    };
    model.log.push(JSON.stringify(event));
    if (event.is === "raise" || event.is === "lower")
      for (const key of event.keys)
        this.counters = {
          ...this.counters,
          [key]: Math.max(0, this.counters[key] + (event.is === "raise" ? 1 : -1)),
        };
    else if (event.is === "die") die(event.pick);
    else if (event.is === "return")
      for (const machine of model.machines.filter(({ dead }) => dead)) {
        machine.dead = false;
        model.start(machine);
      }
    else if (event.is === "snapshot") model.snapshots.push(structuredClone(model.data));
    else if (event.is === "restore") {
      const snapshot = model.snapshots[event.pick % model.snapshots.length];
      if (snapshot && alive) model.restore(snapshot);
    } else if (event.is === "restart pod") model.restartPod("user");
    else if (event.is === "up") {
      let left = event.after ?? Infinity;
      model.afterChange = () => {
        if (left-- !== 0) return;
        if (event.dies === undefined) throw new Killed();
        die(event.dies);
      };
      await this.up();
      model.afterChange = () => undefined;
    } else model.data.token = model.running("master")[0]?.files.serviceAccountKey.own;
    model.check();
  }

  /** Starts all hosts, repeats `pulumi up`, and does what it says. */
  async settle(): Promise<void> {
    await this.happens({ is: "return" });
    for (let runs = 0; !(await this.up()) || this.said !== ""; runs++) {
      assert(runs < 8, `pulumi up does not end: ${this.said}`);
      for (const [, key = "", value] of [
        ...this.said.matchAll(/rotation\.(\w+) is \d+, but .*? Write (\d+)/g),
        ...this.said.matchAll(/Write rotation\.(\w+): (\d+)/g),
      ])
        this.counters = { ...this.counters, [key]: Number(value) };
      if (this.said.includes("default/user")) await this.happens({ is: "restart pod" });
      if (this.said.includes("default/robot")) await this.happens({ is: "new token" });
    }
  }
}

const keys = fc.subarray([...KEYS], { minLength: 1 });
const events: fc.Arbitrary<Event> = fc.oneof(
  { weight: 3, arbitrary: fc.record({ is: fc.constant("raise" as const), keys }) },
  { weight: 1, arbitrary: fc.record({ is: fc.constant("lower" as const), keys }) },
  { weight: 2, arbitrary: fc.constant({ is: "up" as const }) },
  {
    weight: 6,
    arbitrary: fc.record({
      is: fc.constant("up" as const),
      after: fc.nat(90),
      dies: fc.option(fc.nat(7), { nil: undefined, freq: 2 }),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({ is: fc.constantFrom("die" as const, "restore" as const), pick: fc.nat(7) }),
  },
  {
    weight: 5,
    arbitrary: fc.record({
      is: fc.constantFrom(
        "return" as const,
        "snapshot" as const,
        "restart pod" as const,
        "new token" as const,
      ),
    }),
  },
);

describe("rotations in the simulator", () => {
  it("keep each client trusted and each Secret readable at every step, and end with only the config's keys", async function () {
    this.timeout(0);
    const topologies = fc.constantFrom<Topology>("stacked", "external");
    const property = fc.asyncProperty(
      topologies,
      fc.array(events, { maxLength: 14, size: "max" }),
      async (topology, sequence) => {
        const site = new Site(topology);
        const { model } = site;
        try {
          for (const event of [{ is: "snapshot" } as const, ...sequence]) await site.happens(event);
          await site.settle();
          const { ids = {}, hosts } = site.goal;
          const state = new KeyState(site.goal, await model.observeKeys(KEYS, namesIn(hosts)));
          assert.deepEqual(planRotation(state), { change: [], finish: [], waits: [] });
          assert.equal(
            model.running("master", "worker", "etcd").length,
            hosts.length,
            "a host is left stopped",
          );
          for (const { loaded } of model.running("master"))
            for (const key of ["serviceAccountKey", "clusterCa", "frontProxyCa", "etcdCa"] as const)
              assert.deepEqual(loaded?.[key].trusted, [ids[key]]);
          const { admins, secrets, delegated } = model.data;
          assert.deepEqual(
            [admins, [...new Set(secrets)], delegated.clusterCa, delegated.frontProxyCa],
            [[ids.admin], [ids.encryptionKey], [ids.clusterCa], [ids.frontProxyCa]],
          );
        } catch (error) {
          throw new Error([...model.log, String(error)].join("\n"), { cause: error });
        }
      },
    );
    await fc.assert(property, { seed: SEED, numRuns: SEQUENCES, includeErrorInReport: true });
  });

  it("change nothing while a host is dead", async () => {
    const site = new Site("stacked");
    for (const event of [
      { is: "die", pick: 3 },
      { is: "raise", keys: ["clusterCa"] },
    ] satisfies Event[])
      await site.happens(event);
    const before = structuredClone(site.model.machines);
    assert.equal(await site.up(), false);
    assert.match(site.said, /needs w1, which does not answer/);
    assert.deepEqual(site.model.machines, before);
  });

  it("lock a leaked kubeconfig out although a worker is dead", async () => {
    const site = new Site("stacked");
    for (const event of [
      { is: "die", pick: 3 },
      { is: "raise", keys: ["admin"] },
      { is: "up" },
    ] satisfies Event[])
      await site.happens(event);
    assert.deepEqual(site.model.data.admins, ["1"]);
  });
});
