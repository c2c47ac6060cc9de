import { strict as assert } from "node:assert";
import type { Access } from "../../../components/access";
import { Hosts } from "../../../ha/shared/hosts";
import { Progress } from "../../../ha/shared/progress";
import { named } from "../../../ha/reboot/reboot";
import { rebootHost } from "../../../ha/reboot/rebootHost";
import { RemoteError, type Remote } from "../../../components/host/remote";
import { HOSTS } from "./exampleHosts";

/** A cluster whose hosts only note the commands that change them. The first member of etcd leads. */
class FakeCluster {
  readonly changes: string[] = [];
  readonly hosts: Hosts;
  private readonly boots = new Map<string, number>();
  private readonly marked = new Set<string>();

  /** @param down hosts whose services don't work */
  constructor(
    topology: Access["topology"],
    readonly down: string[] = [],
    hosts = topology === "stacked" ? HOSTS.filter(({ role }) => role !== "etcd") : HOSTS,
  ) {
    this.hosts = new Hosts({ topology, hosts } as unknown as Access);
    for (const remote of this.hosts.all) remote.run = (command) => this.answer(remote, command);
  }

  async reboot(name: string): Promise<string[]> {
    const progress = new Progress();
    progress.say = () => undefined;
    const [remote] = named([name], this.hosts);
    assert(remote);
    await rebootHost(remote, this.hosts, progress).finally(() => progress.stop());
    return this.changes;
  }

  private async answer({ host: { name } }: Remote, command: string): Promise<string> {
    if (/endpoint health$|sh ready /.test(command) && this.down.includes(name))
      throw new RemoteError(name, 70, `${name}: it does not work. Next: look`);
    if (/^(touch|rm) /.test(command)) {
      this.marked[command.startsWith("touch") ? "add" : "delete"](name);
      return "";
    }
    if (command.startsWith("find ")) return this.marked.has(name) ? "/run/mark" : "";
    if (command.includes("boot_id")) return `boot ${this.boots.get(name) ?? 0}`;
    if (command.includes("endpoint status")) {
      const id = this.hosts.members.findIndex((member) => member.host.name === name) + 1;
      return JSON.stringify([
        { Status: { header: { member_id: id }, leader: 1, version: "3.6.14", dbSize: 1 } },
      ]);
    }
    const [change] = /(drain|uncordon) .*node=\S+|move-leader \w+|hand_over|reboot/.exec(command) ?? [];
    if (change === undefined) return "";
    this.changes.push(`${name}: ${change.replace(/ host=.* node=/, " ").replaceAll("'", "")}`);
    if (change !== "reboot") return "";
    this.marked.delete(name);
    this.boots.set(name, (this.boots.get(name) ?? 0) + 1);
    throw new RemoteError(name, undefined, "");
  }
}

describe("ha reboot", () => {
  const reboot = (name: string, topology: Access["topology"] = "external", ...down: string[]) =>
    new FakeCluster(topology, down).reboot(name);

  it("drains a node through another master, and uncordons it afterwards", async () => {
    assert.deepEqual(await reboot("w1"), ["m1: drain w1", "w1: reboot", "m1: uncordon w1"]);
    assert.deepEqual(await reboot("m1"), ["m2: drain m1", "m1: reboot", "m2: uncordon m1"]);
  });

  describe("of a host with all roles", () => {
    const masters = HOSTS.filter(({ role }) => role === "master");
    const hosts = masters.map((host) => ({
      ...host,
      otherRoles: ["worker" as const, "loadbalancer" as const],
    }));

    it("hands the VIP over before the reboot", async () => {
      const changes = await new FakeCluster("stacked", [], hosts).reboot("m2");
      assert.deepEqual(changes, ["m1: drain m2", "m2: hand_over", "m2: reboot", "m1: uncordon m2"]);
    });

    it("is refused if no other load balancer works, although etcd would keep its quorum", async () => {
      const all = [...hosts.slice(0, 1), ...masters.slice(1), ...HOSTS.filter(({ name }) => name === "lb1")];
      await assert.rejects(new FakeCluster("stacked", ["lb1"], all).reboot("m1"), /refused: .* loadbalancer/);
    });
  });

  it("transfers the leadership of etcd to a member that works", async () => {
    assert.deepEqual(await reboot("e1"), ["e1: move-leader 2", "e1: reboot"]);
    assert.deepEqual(await reboot("e2"), ["e2: reboot"]);
    const stacked = ["m2: drain m1", "m1: move-leader 2", "m1: reboot", "m2: uncordon m1"];
    assert.deepEqual(await reboot("m1", "stacked"), stacked);
  });

  it("refuses to stop the last host that does a work, and names the reason", async () => {
    const refused =
      /^Error: refused: while \w+ reboots, .* these do: .*: it does not work\. Next: ha health$/;
    await assert.rejects(reboot("lb1", "external", "lb2"), refused);
    await assert.rejects(reboot("m1", "external", "m2", "m3"), refused);
    await assert.rejects(reboot("e1", "external", "e3"), refused);
    await assert.rejects(reboot("m1", "stacked", "m3"), refused);
  });

  it("reboots a master through one that works, while another one is down", async () => {
    assert.deepEqual(await reboot("m1", "external", "m2"), ["m3: drain m1", "m1: reboot", "m3: uncordon m1"]);
  });

  it("puts a drained master into service again if another one fails meanwhile", async () => {
    const cluster = new FakeCluster("stacked");
    const [, second] = cluster.hosts.masters;
    assert(second);
    const run = second.run.bind(second);
    second.run = async (command) => {
      const answer = await run(command);
      if (command.includes("drain")) cluster.down.push("m3");
      return answer;
    };
    await assert.rejects(cluster.reboot("m1"), /refused/);
    assert.deepEqual(cluster.changes, ["m2: drain m1", "m2: uncordon m1"]);
  });

  it("lets at most one of two runs at the same time stop a host that the other one needs", async () => {
    for (const [topology, ...names] of [
      ["external", "e1", "e2"],
      ["external", "lb1", "lb2"],
      ["stacked", "m1", "m2"],
    ] as const) {
      const cluster = new FakeCluster(topology);
      const ends = await Promise.allSettled(names.map((name) => cluster.reboot(name)));
      const refused = ends.filter(({ status }) => status === "rejected").length;
      assert.equal(cluster.changes.filter((change) => change.endsWith(": reboot")).length, 2 - refused);
      assert.notEqual(refused, 0);
      // What was refused can be run again.
      for (const name of names) await cluster.reboot(name);
    }
  });

  it("takes a host once that is named twice, and refuses an unknown name", () => {
    const { hosts } = new FakeCluster("external");
    assert.deepEqual(
      named(["w2", "w1", "w2"], hosts).map(({ host }) => host.name),
      ["w2", "w1"],
    );
    assert.throws(() => named(["w1", "w9"], hosts), /no host w9; nothing was rebooted\. Its hosts: e1, /);
  });
});
