/** Upgrades that differ only in what the planner decides. */
import assert from "node:assert/strict";
import { killAtEachChange, Story } from "./story";

async function upgrade(): Promise<Story> {
  const story = new Story({ layout: "compact", workers: 1, apps: ["web"] });
  await story.tell("upgrade");
  return story;
}

describe("a simulated upgrade", () => {
  it("does not begin while a node is down", async () => {
    const story = await upgrade();
    await story.tell("dies", "w1");
    await story.isRefused(/w1 is not Ready.*lost: true/);
    await story.tell("returns");
    await story.converges();
  });

  it("does not begin in the same edit as a host leaves", async () => {
    const story = await upgrade();
    await story.tell("remove", "w1");
    await story.isRefused(/in the same edit as the upgrade: w1/);
  });

  it("is finished by one more `up` that repeats no finished restart, wherever the first is killed", () =>
    killAtEachChange(upgrade, (_, logs) => {
      const finished = [...logs.matchAll(/change_\w+ (\w+): start/g)].map(([, host = ""]) => host);
      assert.deepEqual(finished.toSorted(), ["m1", "m2", "m3", "w1"], logs);
    }));
});
