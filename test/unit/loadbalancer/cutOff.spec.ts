import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { retry } from "../../../components/host/retry";
import { vrrpPriority } from "../../../components/resources/loadbalancer/keepalived";
import { need, pend } from "../support/programs";
import { VrrpNetwork, type VrrpHost } from "./vrrpHost";

/** Commands that cut a host off from an address. */
const CUTS = {
  "a filter": (address: string) =>
    `nft 'add table ip cut; add chain ip cut i { type filter hook input priority 0; }; add chain ip cut o { type filter hook output priority 0; }
      add rule ip cut i ip saddr ${address} drop; add rule ip cut o ip daddr ${address} drop'`,
  "a route": (address: string) => `ip route add blackhole ${address}`,
};

describe("the VIP, when a host is cut off from its peers but not from clients", function () {
  let network: VrrpNetwork | undefined;
  let hosts: VrrpHost[];
  const peersOf = (host: VrrpHost) => hosts.filter((other) => other !== host);
  // Shorter than the minute for which a slow API server counts as living.
  const servedBy = (names: RegExp, seconds = 50) =>
    retry(
      seconds,
      async () => {
        assert.match(network!.owners().join(), names);
        assert(network!.answers(), "no answer");
      },
      200,
    );

  before(function () {
    need(this, "keepalived", "haproxy", "openssl", "socat", "unshare", "nsenter", "ip", "nft", "curl");
    const { status } = spawnSync("unshare", ["--net", "--mount", "--pid", "--fork", "true"]);
    if (status !== 0) pend(this, "this user may not make namespaces");
  });
  beforeEach(async () => {
    network = await VrrpNetwork.create();
    hosts = await network.compact(["192.168.10.11", "192.168.10.12", "192.168.10.13"]);
    for (const [i, host] of hosts.entries()) host.configure(vrrpPriority(i), peersOf(host));
    await servedBy(/^m1$/, 180);
    // Until then a host does not take the VIP from another one.
    for (const { namespace } of hosts)
      await retry(90, async () => namespace.run("test ! -e /run/ha-kubernetes/keepalived-started"));
    await sleep(2000);
  });
  afterEach(() => network?.end());

  const cases = [
    ["its holder", 0, "a filter", /^m[23]$/],
    ["its holder", 0, "a route", /^m[23]$/],
    ["another host", 2, "a filter", /^m[12]$/],
  ] as const;
  for (const [title, index, cut, next] of cases)
    it(`leads to the majority if ${title} is cut off by ${cut}`, async () => {
      const host = hosts[index]!;
      host.namespace.run(
        [...peersOf(host).map(({ address }) => CUTS[cut](address)), "touch /run/no-quorum"].join("\n"),
      );
      await sleep(2000);
      await servedBy(next);
    });
});
