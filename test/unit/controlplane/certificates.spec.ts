import assert from "node:assert/strict";
import { TestHost } from "../host/testHost";

const DAY_MS = 86_400_000;

describe("kubeadm's certificates on a master", () => {
  let host: TestHost;
  TestHost.each((made) => {
    host = made;
    // The file /var/days has the days until the certificates end, and /var/days-FILE those of one that differs.
    host.fake(
      "openssl",
      `while [ "$1" != -checkend ]; do shift; done; days=$(cat "/var/days-\${4##*/}" || cat /var/days); [ $((days * 86400)) -gt "$2" ]`,
    );
    host.fake("kubeadm", "echo 1095 >/var/days; rm -f /var/days-*");
    host.fake("systemctl");
  });

  /** Runs a part of the master's script; the certificates end after so many days, and those of Pulumi after three years. */
  const run = async (phase: string, days: number, etcd = "https://192.0.2.21:2379") => {
    host.write("/var/days", String(days));
    const { status, stderr } = await host.run(
      {
        // Replaces the functions that other tests cover, and those that would change this machine's programs.
        phase: `
          for name in differs api_changed; do eval "$name() { false; }"; done
          for name in node_is_built node_stage master_answers cluster_objects install_binary api_files api_take_etcd_servers api_started give \\
            node_pull fetch_artifact restore_packages host_firewall_packages host_backup_packages; do eval "$name() { :; }"; done
          end_static_pods() { echo "end $*" >>/var/restarts; }
          static_pods_start() { echo start >>/var/restarts; \${killed:-:}; }
          # Phase \`apply\`, and the node's turn.
          up() { master_update; phase_change_control_plane; [ -z "$trial" ] || trial_end 0; at_end=(); }
          ${phase}`,
        shell: [
          "resources/pki/scripts/rotation.sh",
          "resources/controlplane/scripts/rotation.sh",
          "resources/controlplane/scripts/keys.sh",
          "resources/controlplane/scripts/change.sh",
          "resources/controlplane/scripts/api.sh",
          "resources/controlplane/scripts/renew-certificates.sh",
          "resources/controlplane/scripts/master.sh",
        ],
        variables: { ETCD_ENDPOINTS: etcd },
      },
      ["first=false", `certificates_until=${new Date(Date.now() + 1095 * DAY_MS).toISOString()}`],
    );
    return { status, stderr };
  };
  const restarts = () => host.inside(["cat", "/var/restarts"]).then(({ stdout }) => stdout);
  const RESTART = "end 10 kube-apiserver kube-controller-manager kube-scheduler\nstart\n";

  for (const [title, days, renewals] of [
    ["stay in a new cluster", 1095, 0],
    ["stay in a young cluster that a new stack has taken over", 1070, 0],
    ["are renewed when Pulumi has renewed its own", 179, 1],
    ["are renewed on a control plane node that joined a year after the others", 540, 1],
  ] as const)
    it(title, async () => {
      const { status, stderr } = await run("up; up", days);
      assert.equal(status, 0, stderr);
      assert.equal(host.calls("kubeadm").length, renewals);
      assert.equal(await restarts(), RESTART.repeat(renewals));
    });

  for (const file of ["apiserver-kubelet-client.crt", "front-proxy-client.crt", "peer.crt"])
    it(`are renewed if ${file} is due, although a rotation or another name has renewed the API server's`, async () => {
      host.write(`/var/days-${file}`, "179");
      const { status, stderr } = await run("up; up", 1095, "");
      assert.equal(status, 0, stderr);
      assert.equal(host.calls("kubeadm").length, 1);
    });

  it("are renewed again if the run was killed before the restart had ended", async () => {
    assert.notEqual((await run("killed='kill -9 '$$; up", 179)).status, 0);
    const { status, stderr } = await run("up; up", 1095);
    assert.equal(status, 0, stderr);
    assert.equal(host.calls("kubeadm").length, 2);
    assert.equal(await restarts(), RESTART.repeat(2));
  });

  it("are renewed in phase `stage` if they have expired, and the control plane restarts in its turn", async () => {
    const staged = await run("phase_stage", -1);
    assert.equal(staged.status, 0, staged.stderr);
    assert.equal(host.calls("kubeadm").length, 1);
    assert.deepEqual(host.calls("systemctl"), ["restart kubelet-serving-approver", "restart kubelet"]);
    assert.equal(await restarts(), "");
    const { status, stderr } = await run("phase_stage; up", 1095);
    assert.equal(status, 0, stderr);
    assert.equal(await restarts(), RESTART);
  });

  it("stay in phase `stage` until they expire", async () => {
    const { status, stderr } = await run("phase_stage", 1);
    assert.equal(status, 0, stderr);
    assert.deepEqual(host.calls("kubeadm"), []);
  });
});
