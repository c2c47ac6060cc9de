/** Changes of hosts that differ only in what the planner decides. The lab shows each kind of step once. */
import assert from "node:assert/strict";
import { killAtEachChange, Story } from "./story";

for (const [layout, m] of [
  ["stacked", "m"],
  ["external", "e"],
] as const)
  describe(`a simulated change of hosts, with ${layout} etcd`, () => {
    const members = ({ site }: Story) => site.world.members.map(({ name }) => name).join(" ");

    it("prints nothing while the hosts are the same", async () => {
      assert.doesNotMatch(await new Story({ layout }).converges(), /\|/);
    });

    it("removes a member without a replacement, but not while another one is down", async () => {
      const story = new Story({ layout });
      await story.tell("dies", `${m}3`);
      await story.tell("remove", `${m}1`);
      await story.isRefused(
        new RegExp(`quorum without ${m}1, .* down: ${m}3. Safe order: first start ${m}3`),
      );
      await story.tell("returns");
      assert.match(await story.converges(), new RegExp(`wipe ${m}1`));
      assert.equal(members(story), `${m}2 ${m}3`);
    });

    it("removes that member once the one that is down is marked as lost", async () => {
      const story = new Story({ layout });
      await story.tell("dies for good", `${m}3`);
      await story.tell("mark lost", `${m}3`);
      story.site.drop(`${m}1`);
      assert.match(
        await story.converges(),
        /Votes in etcd: 2 of 3, .*: 2 of 2, 2 needed; .*: 1 of 1, 1 needed/,
      );
      assert.equal(members(story), `${m}2`);
    });

    it("adds a control plane node while none leaves, and removes the first one while none joins", async () => {
      const story = new Story({ layout });
      await story.tell("add control plane node");
      assert.doesNotMatch(await story.converges(), /leaves/);
      await story.tell("remove", "m1");
      assert.match(await story.converges(), /Hosts: m1 leaves\n[^]*wipe m1/);
    });

    it("removes a dead control plane node before a new one joins at its address", async () => {
      const story = new Story({ layout });
      await story.tell("replace dead in place", "m2");
      assert.match(await story.converges(), /\n {2}delete node m2\n[^]*\n {2}kubeadm join m/);
    });

    it("takes out a dead control plane node whose entry is deleted, and wipes it when it is back", async () => {
      const story = new Story({ layout });
      await story.tell("add control plane node");
      await story.converges();
      await story.tell("dies", "m3");
      await story.tell("remove", "m3");
      assert.match(await story.tell("up"), /m3 left the cluster, but can't be wiped.*lost: true/);
      await story.tell("returns");
      assert.doesNotMatch(story.hosts, /m3/);
      assert.match(await story.converges(), /wipe m3/);
    });

    for (const dead of ["m2", "w1"])
      it(`replaces the dead ${dead} by one more \`up\`, wherever the first is killed`, () =>
        killAtEachChange(
          async () => {
            const story = new Story({ layout, apps: ["web"] });
            await story.tell("replace dead", dead);
            return story;
          },
          ({ hosts }, logs) => assert(!hosts.includes(dead), logs),
        ));

    it("reboots a worker after its drain, and no member while another one is down", async () => {
      const story = new Story({ layout, apps: ["web"] });
      assert.match(
        await story.tell("reboot", "w1"),
        /cordon w1\n.*evict.*\n.*reboot w1\n[^]*reopen w1\n.*ok$/,
      );
      await story.tell("dies", `${m}2`);
      assert.match(
        await story.tell("reboot", `${m}1`),
        /^ha reboot\n {2}=> refused: .* needs 2 other members/m,
      );
    });
  });

describe("a simulated host of external etcd", () => {
  it("leaves if its entry is deleted although it is dead, and joins again only after `lost: true`", async () => {
    const story = new Story({ layout: "external" });
    await story.tell("dies", "e3");
    await story.tell("remove", "e3");
    assert.match(await story.tell("up"), /e3 left the cluster, but can't be wiped.*lost: true/);
    assert.doesNotMatch(story.hosts, /e3/);
    await story.tell("returns");
    await story.tell("add again", "e3");
    await story.isRefused(/e3 is in the config, but its removal has begun/);
    story.site.giveUp("e3");
    await story.converges();
    await story.tell("drop lost");
    await story.tell("add again", "e3");
    await story.converges();
    assert.match(story.hosts, /e3/);
  });
});

describe("a simulated worker", () => {
  it("stays in service while it has a pod without a controller", async () => {
    const story = new Story();
    await story.tell("bare pod", "w2");
    await story.tell("remove", "w2");
    await story.isRefused(/they have no controller: apps\/bare \(on w2\)/);
    story.site.deleteBarePod();
    await story.converges();
  });

  it("leaves dead without a replacement, and without a command on it", async () => {
    const story = new Story();
    await story.tell("dies for good", "w2");
    await story.tell("mark lost", "w2");
    assert.doesNotMatch(await story.converges(), /(stage|drain|wipe) w2/);
    assert.equal(story.hosts, "m1 m2 m3 w1");
  });

  it("leaves if its entry is deleted although it is dead, and is forgotten by `lost: true`", async () => {
    const story = new Story();
    await story.tell("dies for good", "w2");
    await story.tell("remove", "w2");
    assert.match(
      await story.tell("up"),
      /w2 left the cluster, but can't be wiped.*put its entry back.*lost: true/,
    );
    assert.equal(story.hosts, "m1 m2 m3 w1");
    story.site.giveUp("w2");
    await story.converges();
    await story.tell("drop lost");
    await story.converges();
    assert.equal(story.site.stack.state.hosts["w2"], undefined);
  });

  it("returns by the error's advice if `lost: true` is taken back after a killed removal", async () => {
    const story = new Story();
    await story.tell("dies", "w2");
    await story.tell("mark lost", "w2");
    await story.tell("up", 0, { is: "killed", after: "delete node w2" });
    await story.tell("returns");
    await story.tell("take back");
    await story.isRefused(/w2 is in the config, but its removal has begun.*delete its entry/);
    await story.tell("remove", "w2");
    await story.converges();
    await story.tell("add again", "w2");
    // The state last knew it as lost, so it was not wiped.
    assert.match(await story.converges(), /reset w2[^]*kubeadm join w2/);
    assert.equal(story.hosts, "m1 m2 m3 w1 w2");
  });

  it("that a colleague has added stops an older state, until the config has its entry", async () => {
    const story = new Story({ layout: "compact", workers: 0 });
    await story.tell("colleague", 0);
    await story.tell("maxPods");
    await story.isRefused(/the cluster has w1, .* older than the cluster/);
    story.site.putBack("w1");
    assert.doesNotMatch(await story.converges(), /(reset|kubeadm join) w1/);
  });
});
