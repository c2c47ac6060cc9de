import { deepEqual, match } from "node:assert/strict";
import { unreachableHosts } from "../../../components/stack/unreachableHosts";
import { parseCluster } from "../../../components/spec/parse";
import type { HostSpec } from "../../../components/spec/types";
import { freePort, startSshd } from "../../plugins/support/sshd";
import { goodConfig, without } from "../spec/configs";
import { need } from "../support/programs";

let port = 0;

/** The hosts, with an address for ssh that refuses every connection. */
const refusing = (hosts: readonly HostSpec[]) =>
  hosts.map((host) => ({ ...host, ssh: { ...host.ssh, address: "127.0.0.1", port } }));

describe("unreachableHosts", () => {
  before(async () => (port = await freePort()));

  it("names the way out for the oldest master if it is dead, and for dead hosts that leave", async () => {
    const before = refusing(Object.values(parseCluster(goodConfig()).hosts).flat());
    const cluster = parseCluster(without(["master-1", "worker-3"]), { builtWith: {} });
    const hosts = { ...cluster.hosts, masters: refusing(cluster.hosts.masters) };
    const silent = (name: string): string =>
      `it does not answer by ssh (${name}: no ssh connection to 127.0.0.1: connect ECONNREFUSED 127.0.0.1:${port})`;
    const end = "otherwise start it. Then run pulumi up again";
    deepEqual(await unreachableHosts({ ...cluster, hosts }, before, undefined), [
      `master-2 is the oldest control plane node, where \`pulumi up\` runs the checks, but ${silent("master-2")}. ` +
        `If it is permanently lost, add \`lost: true\` to its entry; ${end}`,
      ...["master-1", "worker-3"].map(
        (name) =>
          `${name} has left the config, and has to be wiped, but ${silent(name)}. ` +
          `If it is permanently lost, put its entry back, with \`lost: true\`; ${end}. ` +
          "The wipe uses the ssh settings of the last pulumi up: if you have changed them, let the earlier ones work on this host",
      ),
    ]);
  });

  it("tries a host that leaves with the key of the last run, which its wipe will use", async function () {
    need(this, "sshd");
    const [sshd, other] = [await startSshd(), await startSshd()];
    try {
      const cluster = parseCluster(goodConfig());
      const ssh = { address: "127.0.0.1", port: sshd.port, user: sshd.user, hostKey: sshd.hostKey };
      const leaving: HostSpec = { name: "w9", role: "worker", address: "192.0.2.99", ssh };
      const hosts = { ...cluster.hosts, masters: [] };
      const warnings = (now: string, sshPrivateKey: string) =>
        unreachableHosts({ ...cluster, hosts }, [leaving], now, { sshPrivateKey });
      deepEqual(await warnings(other.privateKey, sshd.privateKey), []);
      match(
        (await warnings(sshd.privateKey, other.privateKey)).join(),
        /^w9 .*settings of the last pulumi up/,
      );
    } finally {
      await Promise.all([sshd.stop(), other.stop()]);
    }
  });

  it("says nothing of lost hosts that don't answer", async () => {
    const cluster = parseCluster(goodConfig());
    const [host] = refusing(cluster.hosts.workers);
    const lostHosts = host ? [{ ...host, address: "192.0.2.99" }] : [];
    const hosts = { ...cluster.hosts, masters: [] };
    deepEqual(await unreachableHosts({ ...cluster, hosts, lostHosts }, [], undefined), []);
  });
});
