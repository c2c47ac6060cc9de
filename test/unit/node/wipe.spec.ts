import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { nodeFiles } from "../../../components/resources/node/files";
import { parseCluster } from "../../../components/spec/parse";
import type { Cni } from "../../../components/spec/types";
import { render, TestHost } from "../host/testHost";
import { goodConfig } from "../spec/configs";
import { need } from "../support/programs";

/** Routes of the operator, some by the protocols that pod networks use too. */
const FOREIGN_ROUTES = ["10.244.9.0/24 proto static", "172.16.1.0/24 proto bird", "172.16.2.0/24 proto 17"];

const CALICO_DIRECTORIES = ["/run/calico", "/var/lib/calico", "/var/log/calico"];

describe("the wipe of a node's pod network", () => {
  let host: TestHost;
  TestHost.each((made) => {
    host = made;
    host.fake("systemctl");
    for (const directory of CALICO_DIRECTORIES) host.write(`${directory}/file`, "");
    host.write("/var/cgroups/system.slice/tasks", "");
  });
  before(function () {
    need(this, "ip");
  });

  /** Wipes a host that has these routes, in a network namespace of its own; returns the routes and Calico's mounts that are left. */
  async function wipe(cni: Cni, routes: readonly string[], before = ""): Promise<string[]> {
    const script = render({
      phase: `
        ${[...routes, ...FOREIGN_ROUTES].map((route) => `ip route add blackhole ${route}`).join("\n")}
        ${before}
        # The rest of the wipe would end this machine's containers and delete its programs.
        wipe_processes() { :; }; wipe_mounts() { :; }; wipe_common() { :; }
        rm() { [[ $* = *" /etc/"* ]] || command rm "$@"; }
        node_wipe
        { ip route | cut -d' ' -f2-4; grep -o ' /run/calico[^ ]*' /proc/mounts || true; } >/var/left`,
      shell: ["resources/node/scripts/data-directories.sh", "resources/node/scripts/wipe.sh"],
      files: nodeFiles(parseCluster(goodConfig({ network: { cni } }))),
    });
    host.write("/var/wipe.sh", script);
    const { status, stderr } = await host.inside([
      "unshare",
      "--net",
      "bash",
      "-c",
      "ip link set lo up && bash /var/wipe.sh test host=h1",
    ]);
    assert.equal(status, 0, stderr);
    return host.read("/var/left").trimEnd().split("\n");
  }

  it("removes the routes of Felix and BIRD, and keeps the operator's", async () => {
    const routes = ["10.244.1.0/26 proto 80", "10.99.0.0/26 proto 80", "10.244.2.0/26 proto bird"];
    assert.deepEqual(await wipe("calico", routes), FOREIGN_ROUTES);
  });

  it("removes both of Felix's tables of nftables", async () => {
    host.fake("nft");
    await wipe("calico", []);
    for (const table of ["ip calico", "arp calico-arp"])
      assert(host.calls("nft").join("\n").includes(`delete table ${table}`), table);
  });

  it("removes Calico's mount, logs and state, and nothing of what is mounted", async () => {
    const mount = "mkdir -p /run/calico/cgroup; mount --bind /var/cgroups /run/calico/cgroup";
    assert.deepEqual(await wipe("calico", [], `${mount}; ${mount}`), FOREIGN_ROUTES);
    for (const directory of CALICO_DIRECTORIES) assert.ok(!existsSync(host.at(directory)), directory);
    assert.ok(existsSync(host.at("/var/cgroups/system.slice/tasks")));
  });

  it("removes the rules of kube-router that have no chain of its own, and keeps the operator's", async function () {
    need(this, "iptables");
    const rules = `
      iptables -t nat -A POSTROUTING -s 10.244.0.0/16 ! -d 10.244.0.0/16 -j MASQUERADE
      iptables -t nat -A POSTROUTING -s 10.8.0.0/24 -j MASQUERADE
      iptables -A FORWARD -i kube-bridge -m comment --comment "allow outbound traffic from pods" -j ACCEPT
      iptables -A FORWARD -o eth0 -m comment -j ACCEPT \\
        --comment "allow outbound node port traffic on node interface with which node ip is associated"
      trap 'iptables-save | grep ^-A >/var/rules' EXIT`;
    await wipe("kube-router", [], rules);
    assert.equal(host.read("/var/rules"), "-A POSTROUTING -s 10.8.0.0/24 -j MASQUERADE\n");
  });

  it("removes the rules of the operator's own kube-router with its bridge, but no NAT rule of the operator", async function () {
    need(this, "iptables");
    const nat = "-A POSTROUTING -s 10.244.0.0/16 ! -d 10.244.0.0/16 -j MASQUERADE";
    const rules = `
      iptables -t nat ${nat}
      iptables -A FORWARD -i kube-bridge -m comment --comment "allow outbound traffic from pods" -j ACCEPT
      trap 'iptables-save | grep ^-A >/var/rules' EXIT`;
    await wipe("none", [], rules);
    assert.equal(host.read("/var/rules"), `${nat}\n`);
  });

  it("removes the rules of kube-proxy for IPv6 too, in both of its modes", async function () {
    need(this, "iptables");
    need(this, "nft");
    const rules = `
      ip6tables -N KUBE-FIREWALL; ip6tables -A INPUT -j KUBE-FIREWALL; ip6tables -A INPUT -p tcp -j ACCEPT
      nft add table ip kube-proxy; nft add table ip6 kube-proxy
      trap '{ ip6tables-save; nft list tables; } | grep -iE "kube|^-A" >/var/rules' EXIT`;
    await wipe("kube-router", [], rules);
    assert.equal(host.read("/var/rules"), "-A INPUT -p tcp -j ACCEPT\n");
  });

  it("removes the routes of kube-router, and nothing of a Calico that the package did not install", async () => {
    const calico = "10.99.0.0/26 proto 80";
    assert.deepEqual(await wipe("kube-router", ["10.244.1.0/24 proto 17", calico]), [
      calico,
      ...FOREIGN_ROUTES,
    ]);
    for (const directory of CALICO_DIRECTORIES) assert.ok(existsSync(host.at(directory)), directory);
  });
});
