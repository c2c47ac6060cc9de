import assert from "node:assert/strict";
import { nodeFirewallFiles } from "../../../components/host/firewall";
import { parseCluster } from "../../../components/spec/parse";
import { render, TestHost } from "../host/testHost";
import { goodConfig } from "../spec/configs";
import { need } from "../support/programs";

const [NODE, SERVICE] = ["192.168.10.111", "10.96.0.7"];

const filesOf = (kubeRouter: string, cni = "kube-router") =>
  nodeFirewallFiles(parseCluster(goodConfig({ network: { cni }, versions: { kubeRouter } })));

/** In a network namespace of its own: a node that also has a Service's address, as with IPVS, and a pod behind a veth pair. */
const NETWORK = `set -e
  ip link set lo up
  ip netns add pod
  ip link add node type veth peer name eth0 netns pod
  ip address add ${NODE}/24 dev node
  ip address add ${SERVICE}/32 dev lo
  ip link set node up
  ip -n pod address add 192.168.10.5/24 dev eth0
  ip -n pod link set eth0 up
  ip -n pod route add default via ${NODE}
  # Nothing listens, so the kernel refuses each connection that passes the firewall.
  probe() {
    "\${@:2}" timeout 2 bash -c ": </dev/tcp/$1/50051" 2>&1 | grep -q refused && echo open || echo closed
  }
  state() {
    echo "pod $(probe ${NODE} ip netns exec pod), Service $(probe ${SERVICE} ip netns exec pod), node $(probe ${NODE})"
  }
  apply() {
    bash "/var/$1.sh" test host=w1 address=${NODE} >&2
    nft -f /var/firewall/rules.nft 2>/dev/null || true
  }`;

describe("the admin port of kube-router", () => {
  it("needs no firewall with a kube-router that can close it, or with another pod network", () => {
    assert.deepEqual([filesOf("2.6.0"), filesOf("2.11.1"), filesOf("2.1.0", "calico")], [{}, {}, {}]);
  });

  describe("before 2.6.0", () => {
    let host: TestHost;
    TestHost.each((made) => (host = made));
    before(function () {
      need(this, "ip");
      need(this, "nft");
    });

    it("is closed to pods by a unit that starts at boot, until the cluster has a later kube-router", async () => {
      host.fake("systemctl");
      const variables = { FIREWALL_RULES: "/var/firewall/rules.nft" };
      for (const version of ["2.5.0", "2.11.1"]) {
        const parts = { phase: "host_firewall", shell: ["host/scripts/firewall.sh"], variables };
        host.write(`/var/${version}.sh`, render({ ...parts, files: filesOf(version) }));
      }
      host.write("/var/firewall/other", "kept");
      const steps = `${NETWORK}\napply 2.5.0; state; apply 2.11.1; state; ls /var/firewall /etc/systemd/system`;
      const { status, stdout, stderr } = await host.inside(["unshare", "--net", "bash", "-c", steps]);
      assert.equal(status, 0, stderr);
      assert.deepEqual(stdout.split("\n").slice(0, 2), [
        "pod closed, Service open, node open",
        "pod open, Service open, node open",
      ]);
      assert.doesNotMatch(stdout, /rules.nft|firewall.service/);
      assert.equal(host.read("/var/firewall/other"), "kept");
      assert.match(host.calls("systemctl").join("\n"), /^enable .*ha-kubernetes-firewall.service/m);
    });
  });
});
