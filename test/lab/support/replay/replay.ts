/** The simulator's model and the lab's compact cluster, side by side. Each event happens to the model first, and the lab follows it. */
import { strict as assert } from "node:assert";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { namesIn } from "../../../../components/plan/wanted";
import { DEFAULT_KUBERNETES_VERSION } from "../../../../components/spec/versions";
import * as hosts from "../../../../lab/hosts/hosts";
import { inLabNetwork } from "../../../../lab/lab";
import { COMPACT_SHAPE, hostsOf, PARTS, type Shape } from "../../../../lab/labHosts";
import { run } from "../../../../lab/run";
import { wait } from "../../../unit/simulator/controllers";
import { differences } from "../../../unit/simulator/differences";
import { happen, type Event } from "../../../unit/simulator/events";
import { ModelObserver } from "../../../unit/simulator/observer";
import { Site } from "../../../unit/simulator/site";
import { active, type Config } from "../../../unit/simulator/world";
import { PROGRAM } from "../etcdBackup";
import { ha } from "../ha";
import { addHost, deleteLines, setLost } from "../hostLines";
import { afterSaying, disturbedUp } from "../killedUp";
import { editConfig, lab, progress, runOn, up } from "../lab";
import { eventually } from "../timeouts";
import type { Question } from "./look";
import { viewOf, type Look } from "./view";

/** The cluster with which the model begins. */
export const SHAPE: Shape = { ...COMPACT_SHAPE, without: PARTS };

/** All hosts that a sequence may add. */
const SPARES: Shape = { ...SHAPE, masters: 6, workers: 3 };

/** The edits and faults that the lab can follow. */
const CAUSES: readonly Event["is"][] = ["add worker", "remove", "replace dead", "API flag"];

export class Replay {
  private readonly site = new Site({ layout: "compact", members: 3, workers: 0, apps: [] }, () => undefined);
  /** The model's config, as far as the lab has it. */
  private config: Config = this.site.stack.config;
  private readonly dead = new Set<string>();
  /** Names of the lab's snapshots, in the order of the model's. */
  private readonly snapshots: string[] = [];

  /** To be called when the lab's cluster is built. */
  async begin(): Promise<void> {
    await this.takeSnapshots();
    await this.compare();
  }

  /** Fails unless the lab agrees with the model after each event, and after the `up` that ends a sequence. */
  async play(events: readonly Event[]): Promise<void> {
    for (const event of [...events, { is: "up" } as const])
      await progress.stage(`event "${event.is}"`, () => this.step(event));
    assert.deepEqual(differences(this.site), []);
  }

  private async step(event: Event): Promise<void> {
    const { world } = this.site;
    const before = world.log.length;
    const outcome = await happen(this.site, event);
    wait(world);
    const story = world.log.slice(before);
    for (const line of story) progress.say(`model: ${line}`);
    await this.takeSnapshots();
    if (CAUSES.includes(event.is)) await this.followEdit();
    else if (event.is === "up" && outcome === "killed") await killUpAs(story);
    else if (event.is === "up" && outcome === undefined) await upAs(story);
    else if (event.is === "restore" && outcome === undefined) await this.restore(Number(event.pick));
    else assert.fail(`the lab can't follow this:\n${story.join("\n")}`);
    await this.compare();
  }

  private async followEdit(): Promise<void> {
    const [before, now] = [this.config, this.site.stack.config];
    for (const { name } of before.hosts) if (!namesIn(now.hosts).includes(name)) await deleteLines(name);
    for (const host of now.hosts) {
      if (!namesIn(before.hosts).includes(host.name)) await addHost(host.name, SPARES);
      if (host.lost) await setLost(host.name);
      if (this.site.world.at(host).on || this.dead.has(host.name)) continue;
      await hosts.kill(lab, host.name);
      this.dead.add(host.name);
    }
    const { apiFlag } = now.settings;
    if (apiFlag !== before.settings.apiFlag)
      await editConfig((cluster) => {
        cluster["controlPlane"] = { apiServerArgs: { "event-ttl": `${apiFlag + 1}h` } };
      });
    this.config = now;
  }

  /** The model takes one before each `up`. */
  private async takeSnapshots(): Promise<void> {
    while (this.snapshots.length < this.site.world.snapshots.length)
      this.snapshots.push(await runOn("m1", `${PROGRAM} take`));
  }

  private async restore(pick: number): Promise<void> {
    const { code, output } = await ha("restore", "--yes", this.snapshots[pick % this.snapshots.length]!);
    assert.equal(code, 0, output);
  }

  /** The model has no time, so the lab gets as long as Kubernetes needs to notice a dead host. */
  private async compare(): Promise<void> {
    const { world, entries } = this.site;
    const known = [...entries.values()].filter((host) => world.at(host).built);
    const surveyed = namesIn(active(this.config).filter((host) => world.at(host).built));
    const model = await viewOf(new ModelObserver(world, known), [...entries.values()], surveyed);
    // Another version than the default would take the lab minutes to compile.
    const { kubernetes } = this.config.settings;
    const expected: unknown = JSON.parse(
      JSON.stringify(model.view).replaceAll(kubernetes, DEFAULT_KUBERNETES_VERSION),
    );
    const { leader } = await eventually(60, async () => {
      const real = await lookAtLab(namesIn(known), surveyed);
      assert.deepEqual(real.view, expected);
      return real;
    });
    // Which member wins an election is chance, and decides the order of restarts.
    world.leader = world.members.find(({ name }) => name === leader);
  }
}

/** Runs `up`, and fails unless it prints the steps that the model's has printed. */
async function upAs(story: readonly string[]): Promise<void> {
  const stepsIn = (text: string): string[] =>
    [...text.matchAll(/^[ |]+\d+\. (.*)$/gm)].map(([, step = ""]) => step.replace(/, \d+ pods? to move/, ""));
  await up();
  const [, printed = ""] = (await readFile(join(lab.dir, "up.log"), "utf8")).split("\nDiagnostics:");
  assert.deepEqual(stepsIn(printed), stepsIn(story.join("\n")));
}

/** Kills `up` after the same change as the model's. Only a cordon is followed by a step that is slow enough for that. */
async function killUpAs(story: readonly string[]): Promise<void> {
  const change = story[story.indexOf("  * killed") - 1]!.trim();
  assert.match(change, /^cordon /, "the lab can't kill a run there");
  const killed = await disturbedUp(
    (started) => afterSaying(started, new RegExp(`✓ ${change}`)),
    // The whole session: a program that outlives its engine takes the cordon back, and the model's run cleans nothing up.
    ({ child }) => run("pkill", ["-KILL", "--session", String(child.pid)]),
  );
  assert(killed, `up ended before "${change}"`);
}

async function lookAtLab(names: readonly string[], surveyed: readonly string[]): Promise<Look> {
  const everyHost = hostsOf(SPARES);
  const keys = await hosts.keys(lab, names);
  const reach: Question["reach"] = {
    topology: SHAPE.topology,
    sshPrivateKey: await readFile(join(lab.dir, "ssh", "id_ed25519"), "utf8"),
    hosts: everyHost
      .filter(({ name }) => names.includes(name))
      .map(({ name, address, role }) => ({
        name,
        address,
        role: role === "worker" ? role : "master",
        ssh: { address, port: 22, user: "root", hostKey: keys[name]!.split(" ").slice(0, 2).join(" ") },
      })),
  };
  const program = inLabNetwork(lab, process.execPath, "--import", "tsx", join(__dirname, "look.ts"));
  const input = JSON.stringify({ reach, everyHost, surveyed } satisfies Question);
  return JSON.parse(await run("nsenter", program, { cwd: lab.root, input })) as Look;
}
