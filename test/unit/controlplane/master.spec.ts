import assert from "node:assert/strict";
import { TestHost } from "../host/testHost";

const EXTERNAL = "https://192.0.2.21:2379";
const STACKED = "";

describe("the first master, before it begins a cluster", () => {
  let host: TestHost;
  TestHost.each((made) => {
    host = made;
    // An empty etcd answers without a count.
    host.fake("curl", "echo '{}'");
  });

  /** What bash prints and its exit code for a port that is open, closed or out of reach; `timeout` ends the last one. */
  const ANSWERS = {
    open: "exit 0",
    refused: "echo 'bash: connect: Connection refused' >&2; exit 1",
    "no route": "echo 'bash: connect: No route to host' >&2; exit 1",
    silent: "exit 124",
  };

  /** Runs the check; the ports of the other master answer like this. */
  const check = (etcdEndpoints: string, ports: Record<number, keyof typeof ANSWERS>) => {
    const answers = Object.entries(ports).map(([port, answer]) => `*/${port}) ${ANSWERS[answer]} ;;`);
    host.fake("timeout", `case "$*" in\n${answers.join("\n")}\nesac`);
    return host.run(
      {
        phase: "no_other_cluster",
        shell: ["resources/controlplane/scripts/kubeadm.sh", "resources/controlplane/scripts/master.sh"],
        variables: { ENDPOINT: "192.0.2.100:6443", ETCD_ENDPOINTS: etcdEndpoints },
      },
      ["others=192.0.2.2"],
    );
  };

  /** Begins a cluster. /var/before has the calls of kubectl from before it counts as complete. */
  const init = (proxyMode: string) =>
    host.run({
      phase: `cluster_objects() { cp /var/kubectl.calls /var/before; }; PROXY_MODE=${proxyMode}; rm() { :; }; master_init`,
      shell: [
        "resources/node/scripts/node.sh",
        "resources/node/scripts/kubeadm-run.sh",
        "resources/controlplane/scripts/kubeadm.sh",
        "resources/controlplane/scripts/master.sh",
        "resources/controlplane/scripts/rotation.sh",
        "resources/controlplane/scripts/admin.sh",
        "resources/controlplane/scripts/proxy-mode.sh",
      ],
    });

  it("lets its node register during `kubeadm init`, although restored data names it as removed", async () => {
    host.fake("kubectl");
    // kubeadm waits for the node, which the API refuses while the Lease exists.
    host.fake(
      "kubeadm",
      "timeout 5 sh -c 'until grep -qs \"delete lease removed-h1\" /var/kubectl.calls; do sleep 0.1; done'",
    );
    const { status, stderr } = await init("iptables");
    assert.equal(status, 0, stderr);
  });

  /** The calls of kubectl with which a cluster of that mode is made complete. */
  const callsFor = async (proxyMode: string) => {
    for (const name of ["kubectl", "kubeadm"]) host.fake(name);
    const { status, stderr } = await init(proxyMode);
    assert.equal(status, 0, stderr);
    return host.read("/var/before");
  };

  it("gives kube-proxy a CPU request before the cluster is complete", async () => {
    assert.match(await callsFor("iptables"), /patch daemonset kube-proxy .*"requests":\{"cpu"/);
  });

  it("patches no kube-proxy in mode none", async () => {
    assert.doesNotMatch(await callsFor("none"), /patch daemonset kube-proxy/);
  });

  it("accepts a master whose firewall drops etcd's port, with external etcd", async () => {
    const { status, stderr } = await check(EXTERNAL, { 6443: "refused", 2379: "silent" });
    assert.equal(status, 0, stderr);
  });

  it("refuses a master that does not answer on etcd's port, with stacked etcd", async () => {
    const { status, stderr } = await check(STACKED, { 6443: "refused", 2379: "silent" });
    assert.equal(status, 70);
    assert.match(stderr, /^h1: the control plane node 192\.0\.2\.2 does not answer on port 2379, yet /);
  });

  it("refuses a master that is cut off, as it may still run", async () => {
    const { status, stderr } = await check(EXTERNAL, { 6443: "no route", 2379: "no route" });
    assert.equal(status, 70);
    assert.match(stderr, /^h1: the control plane node 192\.0\.2\.2 does not answer on port 6443, yet /);
  });

  for (const [whose, code] of [
    ["this cluster", 0],
    ["another cluster", 70],
  ] as const)
    it(`${code === 0 ? "goes on with" : "refuses"} the objects of ${whose} in external etcd`, async () => {
      host.fake("curl", `echo '{"count":"431"}'`);
      host.fake("timeout", ANSWERS.refused);
      const { status, stderr } = await host.run(
        {
          phase: `etcd_is_ours() { [ ${code} = 0 ]; }; no_other_cluster`,
          shell: ["resources/controlplane/scripts/kubeadm.sh", "resources/controlplane/scripts/master.sh"],
          variables: { ENDPOINT: "192.0.2.100:6443", ETCD_ENDPOINTS: EXTERNAL },
        },
        ["others=192.0.2.2"],
      );
      assert.equal(status, code, stderr);
      if (code !== 0) assert.match(stderr, /^h1: etcd holds 431 objects of another cluster/);
    });

  for (const [title, etcdEndpoints] of [
    ["external", EXTERNAL],
    ["stacked", STACKED],
  ] as const) {
    it(`refuses a control plane node on which an API server listens, with ${title} etcd`, async () => {
      const { status, stderr } = await check(etcdEndpoints, { 6443: "open", 2379: "refused" });
      assert.equal(status, 70);
      assert.match(stderr, /^h1: the control plane node 192\.0\.2\.2 listens on port 6443, yet/);
    });
  }
});

describe("a master that holds etcd", () => {
  let host: TestHost;
  TestHost.each((made) => {
    host = made;
    host.fake("ss");
  });

  const run = (phase: string, etcdEndpoints = STACKED) =>
    host.run({
      // Replaces the functions that other tests cover, and those that would change this machine's programs.
      phase: `
        node_preflight() { :; }
        node_is_built() { false; }
        node_stage() { :; }; node_pull() { :; }
        fetch_artifact() { :; }
        host_backup_packages() { :; }
        node_may_go() { :; }
        member_may_go() { :; }
        node_wipe() { "\${1:-true}"; }
        install_tar() { :; }
        restore_packages() { :; }
        host_backup_off() { :; }
        ${phase}`,
      shell: [
        "host/scripts/firewall.sh",
        "resources/node/scripts/preflight.sh",
        "resources/controlplane/scripts/api.sh",
        "resources/controlplane/scripts/labels-service.sh",
        "resources/controlplane/scripts/renew-certificates.sh",
        "resources/controlplane/scripts/stacked.sh",
        "resources/controlplane/scripts/kubeadm.sh",
        "resources/controlplane/scripts/master.sh",
      ],
      variables: { ETCD_ENDPOINTS: etcdEndpoints, ETCD_FSYNC_P99_MS: "60000" },
    });

  it("accepts a separate disk for it, with the folder that ext4 creates", async () => {
    host.write("/var/lib/etcd/lost+found/file", "");
    const { status, stderr } = await run("master_preflight");
    assert.equal(status, 0, stderr);
  });

  it("is refused with the data of an earlier member", async () => {
    host.write("/var/lib/etcd/member/wal", "");
    const { status, stderr } = await run("master_preflight");
    assert.equal(status, 70);
    assert.match(
      stderr,
      /^h1: \/var\/lib\/etcd\/member exists already\. .* Next: .*rm -rf \/var\/lib\/etcd\/member/,
    );
  });

  it("lets only root read its member's data, on a separate disk too", async () => {
    host.write("/var/lib/etcd/lost+found/file", "");
    const { status, stderr } = await run("phase_stage; stat -c %a /var/lib/etcd >/var/mode");
    assert.equal(status, 0, stderr);
    assert.equal(host.read("/var/mode"), "700\n");
  });

  it("lets the API server of an unfinished build answer its open requests before its member leaves etcd", async () => {
    // The fake API server has ended at the second call of pgrep.
    host.fake("pgrep", "[ $(wc -l </var/pgrep.calls) -lt 2 ]");
    const server = "--ns 1 --nslist net -f ^(kube-apiserver)( |$)";
    for (const name of ["systemctl", "pkill", "kubeadm"]) host.fake(name);
    const { status, stderr } = await run(`
      write_secrets() { :; }
      master_files() { :; }
      master_admin() { :; }
      stacked_make_room() { cat /var/systemctl.calls /var/pkill.calls /var/pgrep.calls >/var/before; }
      master_reset`);
    assert.equal(status, 0, stderr);
    assert.equal(host.read("/var/before"), `stop kubelet\n${server}\n${server}\n${server}\n${server}\n`);
  });

  it("deletes its member's data in the wipe", async () => {
    host.write("/var/lib/etcd/member/wal", "");
    const { status, stderr } = await run("phase_wipe; [ ! -e /var/lib/etcd/member ]");
    assert.equal(status, 0, stderr);
  });
});

describe("a master that joins", () => {
  let host: TestHost;
  TestHost.each((made) => (host = made));

  for (const [pods, restarts] of [
    ["knows all its static pods", 0],
    ["lacks one of them", 1],
  ] as const)
    it(`${restarts === 0 ? "keeps" : "restarts"} its kubelet if the API ${pods}`, async () => {
      for (const name of ["curl", "kubeadm", "systemctl"]) host.fake(name);
      host.fake("kubectl", `exit ${restarts}`);
      const { status, stderr } = await host.run({
        phase: "kubeadm_join() { :; }; master_join",
        shell: [
          "resources/node/scripts/kubeadm-run.sh",
          "resources/controlplane/scripts/kubeadm.sh",
          "resources/controlplane/scripts/master.sh",
        ],
        variables: { ENDPOINT: "192.0.2.100:6443", ETCD_ENDPOINTS: EXTERNAL },
      });
      assert.equal(status, 0, stderr);
      assert.deepEqual(
        host.calls("systemctl"),
        Array.from({ length: restarts }, () => "restart kubelet"),
      );
    });
});
