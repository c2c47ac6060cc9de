/** A sequence of events that is told step by step, for cases that name the outcome of each command. */
import assert from "node:assert/strict";
import { stepsOf } from "../../../components/plan/plan";
import { wait } from "./controllers";
import { differences } from "./differences";
import { happen, type Event } from "./events";
import { Site, type Shape } from "./site";
import { preview } from "./up";

export class Story {
  readonly site: Site;

  constructor(shape: Partial<Shape> = {}) {
    this.site = new Site({ layout: "stacked", members: 3, workers: 2, apps: [], ...shape }, () => undefined);
  }

  /** @returns what the event has logged */
  async tell(is: Event["is"], pick?: Event["pick"], during?: Event["during"]): Promise<string> {
    const { log } = this.site.world;
    const before = log.length;
    await happen(this.site, { is, ...(pick !== undefined && { pick }), ...(during && { during }) });
    wait(this.site.world);
    return log.slice(before).join("\n");
  }

  /** Fails unless one `up` brings the cluster to the config, and leaves nothing to do. @returns its log */
  async converges(): Promise<string> {
    const { site } = this;
    const log = await this.tell("up");
    assert.match(log, /=> ok$/);
    assert.deepEqual(differences(site), [], log);
    const { plan, refusals } = await preview(site.world, site.stack);
    assert.deepEqual([...stepsOf(plan), ...refusals], [], log);
    return log;
  }

  /** Fails unless the preview refuses for this reason, and `up` does so before its first change. */
  async isRefused(reason: RegExp): Promise<void> {
    const { refusals } = await preview(this.site.world, this.site.stack);
    assert.match(refusals.map(({ text }) => text).join("\n"), reason);
    const log = await this.tell("up");
    assert.match(log, reason);
    assert.doesNotMatch(log, /^ {2}begin$/m);
  }

  /** Names of the nodes and of etcd's members, each once. */
  get hosts(): string {
    const { objects, members } = this.site.world;
    const names = [...objects.nodes, ...members].map(({ name = "" }) => name);
    return [...new Set(names)].toSorted().join(" ");
  }
}

/**
 * Kills `up` after each of its changes in turn, each time on a new cluster, and fails unless one more `up` ends the work.
 *
 * @param begin makes the cluster and its edit
 * @param check gets the logs of the killed run and of the rerun
 */
export async function killAtEachChange(
  begin: () => Promise<Story>,
  check: (story: Story, logs: string) => void,
): Promise<void> {
  for (let after = 0; ; after++) {
    const story = await begin();
    const killed = await story.tell("up", 0, { is: "killed", after });
    if (!killed.endsWith("=> killed")) return assert(after > 3 && killed.endsWith("=> ok"), killed);
    check(story, `${killed}\n${await story.converges()}`);
  }
}
