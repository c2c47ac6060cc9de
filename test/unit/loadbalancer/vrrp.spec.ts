import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { need, pend } from "../support/programs";
import { VrrpNetwork, type VrrpHost } from "./vrrpHost";

describe("the VIP, with Keepalived on hosts of a network of their own", function () {
  let network: VrrpNetwork;
  let [lb1, lb2, lb3]: VrrpHost[] = [];

  before(async function () {
    need(this, "keepalived", "haproxy", "openssl", "socat", "unshare", "nsenter", "ip");
    const { status } = spawnSync("unshare", ["--net", "--mount", "--pid", "--fork", "true"]);
    if (status !== 0) pend(this, "this user may not make namespaces");
    network = await VrrpNetwork.create();
    lb1 = await network.host("lb1", "192.168.10.11");
    lb2 = await network.host("lb2", "192.168.10.12");
    lb3 = await network.host("lb3", "192.168.10.13");
  });
  // Undefined if the suite is pending.
  after(() => (network as VrrpNetwork | undefined)?.end());

  /** Waits until this host has the VIP, for 15 s at most, then `seconds` longer, in which the VIP must stay there. */
  async function staysOn(name: string, seconds: number): Promise<void> {
    const limit = Date.now() + 15_000;
    while (network.owners().join() !== name) {
      assert.ok(
        Date.now() < limit,
        `${network.owners().join(" and ") || "no host"} has the VIP, not ${name}`,
      );
      await sleep(50);
    }
    for (const end = Date.now() + 1000 * seconds; Date.now() < end; await sleep(50))
      assert.deepEqual(network.owners(), [name]);
  }

  it("moves once and without a gap when its host is replaced", async () => {
    lb1!.configure(100, [lb2!]);
    lb2!.configure(90, [lb1!]);
    await staysOn("lb1", 1);
    lb3!.configure(90, [lb2!]);
    await staysOn("lb1", 4);
    lb2!.configure(100, [lb1!, lb3!]);
    await staysOn("lb1", 2);
    lb1!.configure(1, [lb2!]);
    while (network.owners().join() !== "lb2") assert.notDeepEqual(network.owners(), []);
    lb1!.stop();
    await staysOn("lb2", 2);
  });

  it("is not taken by a removed host that starts again", async () => {
    lb2!.configure(100, [lb3!]);
    lb1!.start();
    await staysOn("lb2", 4);
  });

  it("is not taken by that host either in the moment in which its owner fails", async () => {
    // Without a peer that takes the VIP, the moment is long enough to be hit each time.
    lb3!.stop();
    lb2!.stop();
    for (const end = Date.now() + 5000; Date.now() < end; await sleep(50))
      assert.deepEqual(network.owners(), []);
    lb2!.start();
    await staysOn("lb2", 1);
    lb3!.start();
  });

  it("moves to the new host when its peer fails, and back when the peer returns", async () => {
    lb2!.stop();
    await staysOn("lb3", 1);
    lb2!.start();
    await staysOn("lb2", 2);
  });

  it("closes its connections on the host that it leaves, so that clients need not wait for their timeouts", async () => {
    const client = network.watch();
    const ended = once(client, "exit");
    await sleep(1300);
    assert.equal(client.exitCode, null);
    lb2!.configure(1, [lb3!]);
    await staysOn("lb3", 0);
    assert.equal(await Promise.race([ended.then(() => "closed"), sleep(2000, "open")]), "closed");
  });

  it("comes back to a host that starts with another name of its interface", async () => {
    lb2!.stop();
    lb3!.stop();
    lb3!.rename("eth0", "ens3");
    lb3!.start();
    await staysOn("lb3", 1);
  });

  it("comes back to a host whose interface is renamed while Keepalived runs, and still fails over", async () => {
    lb2!.configure(80, [lb3!]);
    await sleep(3000);
    lb3!.rename("ens3", "enp1s0");
    await staysOn("lb2", 0);
    await staysOn("lb3", 2);
    lb3!.stop();
    await staysOn("lb2", 1);
  });
});
