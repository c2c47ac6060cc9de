/** Each fault that the simulator has found, as the shortest sequence that showed it. */
import assert from "node:assert/strict";
import type { Event } from "./events";
import { simulate } from "./simulate";
import type { Shape } from "./site";

const STACKED: Shape = { layout: "stacked", members: 3, workers: 2, apps: [] };
const EXTERNAL: Shape = { ...STACKED, layout: "external" };

/** @returns the kinds of refusals on the way */
async function refusalsOf(shape: Shape, ...events: Event[]) {
  const kinds = new Set<string>();
  await simulate(shape, events, (kind) => kinds.add(kind));
  return [...kinds].flatMap((kind) => /^refusal: (.*)/.exec(kind)?.[1] ?? []);
}

function killed(is: Event["is"], after: number | string): Event {
  return { is, during: { is: "killed", after } };
}

describe("faults that the simulator has found", () => {
  it("gives a control plane node its role back after a killed restore", async () => {
    await simulate(STACKED, [{ is: "add member" }, { is: "up" }, killed("restore", "restored")]);
  });

  it("adds a member in the run in which a reinstalled one joins again", async () => {
    assert.deepEqual(
      await refusalsOf(STACKED, { is: "add member" }, { is: "is reinstalled", pick: "m1" }),
      [],
    );
  });

  it("removes a member in the run in which a reinstalled one joins again", async () => {
    const events: Event[] = [
      { is: "is reinstalled", pick: "e2" },
      { is: "remove", pick: "e3" },
    ];
    assert.deepEqual(await refusalsOf(EXTERNAL, ...events), []);
  });

  it("names an order that works for two reinstalled members", async () => {
    const events = ["m1", "m2"].map((pick): Event => ({ is: "is reinstalled", pick }));
    assert.deepEqual(await refusalsOf({ ...STACKED, members: 5 }, ...events), [
      "reinstalled host joins later",
    ]);
  });

  it("names an order that works if a later host has the address of a lost member", async () => {
    const refusals = await refusalsOf(
      EXTERNAL,
      { is: "add member" },
      { is: "replace dead in place", pick: "e1" },
    );
    assert.deepEqual(refusals, ["new host joins later"]);
  });

  it("lets no old control plane join while a worker has the new kubelet", async () => {
    const events: Event[] = [
      { is: "upgrade" },
      killed("up", "reopen w1"),
      { is: "take back" },
      { is: "add member" },
    ];
    assert.ok((await refusalsOf(STACKED, ...events)).includes("control plane behind a kubelet"));
  });

  it("lets no reinstalled worker join with the new kubelet while old API servers run", async () => {
    const events: Event[] = [
      { is: "upgrade" },
      killed("up", "reopen m2"),
      { is: "is reinstalled", pick: "w1" },
    ];
    assert.deepEqual(await refusalsOf(STACKED, ...events), ["reinstalled host joins later"]);
  });

  it("notes a reinstalled node that another state had removed", async () => {
    await simulate(STACKED, [
      { is: "colleague", pick: 2 },
      { is: "is reinstalled", pick: "m3" },
    ]);
  });

  it("removes a lost member of external etcd before the other three restart", async () => {
    const events: Event[] = [
      { is: "dies for good", pick: "e4" },
      { is: "mark lost", pick: "e4" },
      { is: "etcd quota" },
    ];
    assert.deepEqual(await refusalsOf({ ...EXTERNAL, members: 4 }, ...events), []);
  });

  it("lists the restart of a host that has joined in a killed run", async () => {
    const story = await simulate(STACKED, [{ is: "add member" }, killed("up", "checked"), { is: "upgrade" }]);
    assert.match(story.join("\n"), /\| .*restart on m4/);
  });

  it("lets no reinstalled control plane node join with a kubelet that is newer than its API server", async () => {
    const events: Event[] = [
      { is: "upgrade" },
      killed("up", "reopen m3"),
      { is: "is reinstalled", pick: "m1" },
    ];
    assert.deepEqual(await refusalsOf(STACKED, ...events), ["downgrade"]);
  });

  it("takes no upgrade back while an upgraded worker leaves", async () => {
    const events: Event[] = [
      { is: "upgrade" },
      killed("up", "reopen w1"),
      { is: "take back" },
      { is: "remove", pick: "w1" },
    ];
    assert.deepEqual(await refusalsOf(STACKED, ...events), ["host is still needed"]);
  });

  it("goes on with restarts that no edit has caused, after a killed run has hidden their trace", async () => {
    const events: Event[] = [
      { is: "colleague", pick: 4 },
      { is: "up", pick: 0, during: { is: "killed", after: 14, pick: 0 } },
    ];
    await simulate({ ...STACKED, workers: 1, apps: ["web"] }, events);
  });

  it("uncordons a node that has joined in a killed run", async () => {
    await simulate(STACKED, [
      { is: "add worker" },
      killed("up", "checked"),
      { ...killed("reboot", "cordon w3"), pick: "w3" },
    ]);
  });

  it("names the way out for a host whose entry returns after a killed wipe", async () => {
    const events: Event[] = [
      { is: "replace", pick: "e3" },
      killed("up", "wipe e3"),
      { is: "take back" },
      { is: "restore", pick: 1 },
    ];
    assert.ok(
      (await refusalsOf({ ...EXTERNAL, members: 5 }, ...events)).includes("reinstalled host joins later"),
    );
  });

  it("names the way out if the node of a leaving host has a snapshot's API server", async () => {
    const refusals = await refusalsOf(
      { layout: "compact", members: 5, workers: 3, apps: [] },
      { is: "upgrade" },
      { is: "up" },
      { is: "restore", pick: 3 },
      { is: "replace", pick: "m2" },
      { is: "replace dead in place", pick: "m4" },
      { is: "restore", pick: 4 },
      { is: "older state", pick: 1 },
      { is: "dies for good", pick: "m1" },
      { is: "restore" },
    );
    assert.ok(refusals.includes("old node keeps the add-ons"));
  });

  it("catches up with a state that is two minor versions old", async () => {
    const kinds = ["upgrade", "up", "upgrade", "upgrade", "up", "older state"] as const;
    assert.deepEqual(await refusalsOf(STACKED, ...kinds.map((is) => ({ is }))), []);
  });

  it("removes a dead member that has left the config before the other three restart", async () => {
    const events: Event[] = [{ is: "dies", pick: "m4" }, { is: "remove", pick: "m4" }, { is: "etcd quota" }];
    assert.ok(!(await refusalsOf({ ...STACKED, members: 4 }, ...events)).includes("gate"));
  });

  it("lets a control plane node join after a restore, if the only other one has to restart", async () => {
    await simulate(EXTERNAL, [
      { is: "upgrade" },
      { is: "up", during: { is: "host dies", after: 4, pick: "e1" } },
      { is: "maxPods" },
      { is: "replace dead in place", pick: "m1" },
      { is: "restore" },
    ]);
  });

  it("lets no old control plane join while a worker's new kubelet has not reported", async () => {
    const events: Event[] = [
      { is: "upgrade" },
      killed("up", "change_node w1: install"),
      { is: "replace", pick: "m1" },
    ];
    assert.ok((await refusalsOf(EXTERNAL, ...events)).includes("control plane behind a kubelet"));
  });

  it("names the way out if another state has replaced all control plane nodes", async () => {
    const colleague: Event = { is: "colleague", pick: 3 };
    const refusals = await refusalsOf({ ...EXTERNAL, workers: 1 }, colleague, colleague);
    assert.ok(refusals.includes("control plane of another state"));
  });

  it("names the way out for a host that another state has wiped, and a restore has admitted", async () => {
    const refusals = await refusalsOf({ ...EXTERNAL, workers: 1 }, killed("restore", 0), {
      is: "colleague",
      pick: 3,
    });
    assert.ok(refusals.includes("wiped by another state"));
  });

  it("lets the operator find the colleague's state after two runs with older ones", async () => {
    const colleague: Event = { is: "colleague", pick: 3 };
    const later: Event[] = [{ is: "up --exclude" }, { is: "older state and config" }, { is: "upgrade" }];
    await simulate(EXTERNAL, [colleague, colleague, ...later]);
  });

  it("names the way out if etcd needs the vote of a host that is marked as lost", async () => {
    const refusals = await refusalsOf(
      { ...STACKED, layout: "compact" },
      { is: "is reinstalled" },
      { is: "up --target" },
      { is: "mark lost", pick: "m2" },
      { is: "restore" },
      { is: "replace" },
    );
    assert.ok(refusals.includes("host is still needed"));
  });

  it("names the way out of an upgrade for which every control plane node has to join again", async () => {
    const refusals = await refusalsOf(
      { ...EXTERNAL, workers: 1 },
      { is: "is reinstalled", pick: "m2" },
      { is: "up --exclude" },
      { is: "upgrade" },
      { is: "is reinstalled", pick: "m1" },
    );
    assert.ok(refusals.includes("downgrade"));
  });

  it("names the way out if an unfinished upgrade has one control plane node left, and a later edit", async () => {
    const refusals = await refusalsOf(
      { ...EXTERNAL, workers: 3 },
      { is: "upgrade" },
      { is: "up", during: { is: "host dies", after: 6, pick: "w2" } },
      { is: "maxPods" },
      { is: "dies for good", pick: "m1" },
      { is: "restore" },
    );
    assert.ok(refusals.includes("control plane behind a kubelet"));
  });

  it("lets a host join with this config's version after a colleague's run has staged another", async () => {
    await simulate({ ...STACKED, layout: "compact" }, [
      { is: "is reinstalled" },
      { is: "dies for good", pick: 11 },
      { is: "up and advice" },
      { is: "colleague", pick: 9 },
    ]);
  });
});
