/** Faults that the simulator has found in what follows a run that did not end. */
import assert from "node:assert/strict";
import { Story } from "./story";

describe("after a killed join of a control plane node", () => {
  it("does not reset it while it has the last API server", async () => {
    const story = new Story({ layout: "external" });
    await story.tell("is reinstalled", "m2");
    await story.tell("up", 0, { is: "killed", after: "kubeadm join m2" });
    await story.tell("dies", "m1");

    const log = await story.tell("up");
    assert.match(log, /m2 .* only ready API server.*first start m1/);
    assert.doesNotMatch(log, /reset m2$/m);

    await story.tell("returns");
    assert.match(await story.converges(), /reset m2$/m);
  });

  for (const after of ["promote m4", "kubeadm join m4"])
    it(`does not reset it while etcd needs its vote: killed after ${after}`, async () => {
      const story = new Story({ layout: "compact" });
      await story.tell("replace dead in place", "m1");
      await story.tell("up", 0, { is: "killed", after });
      await story.tell("dies", "m3");

      assert.match(await story.tell("up"), /m4 .* etcd would lose its quorum.*first start m3/);

      await story.tell("returns");
      await story.converges();
    });
});

describe("after a restore that did not end", () => {
  it("gives a joining worker the config's settings, not the snapshot's", async () => {
    const story = new Story();
    await story.tell("maxPods");
    await story.converges();
    await story.tell("add worker");
    await story.tell("restore", 0, { is: "killed", after: "bootstrap" });

    const restarted = [...(await story.converges()).matchAll(/change_node (\w+): start/g)];
    assert.deepEqual(
      restarted.map(([, name]) => name),
      ["w3"],
    );
  });
});

describe("with a state that lacks a control plane node of an unfinished run", () => {
  it("refuses an upgrade, which would leave that node behind", async () => {
    const story = new Story({ layout: "external" });
    await story.tell("add control plane node");
    await story.tell("up", 0, { is: "killed", after: "m3 is built" });
    await story.tell("older state and config");
    await story.tell("upgrade");

    await story.isRefused(/the cluster has m3, which neither this config/);

    await story.tell("take back");
    assert.match(await story.tell("up"), /=> ok$/);
  });
});

describe("a lost control plane node whose member works", () => {
  it("has to stay while a reinstalled node's member is down", async () => {
    const story = new Story();
    await story.tell("is reinstalled", "m1");
    story.site.giveUp("m2");

    await story.isRefused(/put the entry of m2 back/);
  });
});
