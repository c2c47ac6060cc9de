import { strict as assert } from "node:assert";
import * as hosts from "../../../../lab/hosts/hosts";
import { withClients, withClientsDuringFaults, withSampleCluster, WORKER } from "../../support/clients";
import { EXTERNAL, STACKED } from "../../support/cluster";
import { upBehindLock } from "../../support/heldLock";
import { assertNoLogins, assertWiped } from "../../support/hostAssertions";
import { addHost, deleteLines, restoreLines, setLost } from "../../support/hostLines";
import { nodeNames } from "../../support/kubectl";
import { lab, runOn, up } from "../../support/lab";
import { reinstall } from "../../support/reinstall";
import { eventually } from "../../support/timeouts";

/** Prints the API servers that the running HAProxy knows. */
const BACKENDS =
  "echo 'show servers state apiservers' | socat - /run/ha-kubernetes/haproxy.sock | awk '$2 == \"apiservers\" { print $4 }' | sort | xargs";

/** Prints the API servers in HAProxy's config file, which count after its next start. */
const CONFIGURED = "awk '$1 == \"server\" { print $2 }' /etc/haproxy/ha-kubernetes.cfg | sort | xargs";

/** Fails unless these masters are the nodes of the control plane, and the backends of both load balancers. */
async function assertMasters(...names: string[]): Promise<void> {
  assert.deepEqual(await nodeNames("node-role.kubernetes.io/control-plane"), names);
  for (const host of ["lb1", "lb2"]) {
    assert.equal(await runOn(host, CONFIGURED), names.join(" "), `config of ${host}`);
    // HAProxy keeps a server that has left for a minute, without new connections (lb_server_leaves in haproxy.sh).
    await eventually(60, async () => assert.equal(await runOn(host, BACKENDS), names.join(" "), host));
  }
}

// The core tests replace a dead one in a single `up`.
describe("a control plane node, with stacked etcd", () => {
  withSampleCluster(STACKED);

  it("is exchanged after another run has ended, although it is the first of the list", async () => {
    await addHost("m4", { ...STACKED, masters: 4 });
    await deleteLines("m1");
    const notBegun = async () => void (await runOn("m4", "test ! -e /var/log/ha-kubernetes/apply.log"));
    await assertNoLogins(["w1", "w2"], () => withClients(() => upBehindLock("m3", notBegun), WORKER));
    await assertMasters("m2", "m3", "m4");
    await assertWiped("m1");
  });

  it("comes back reinstalled, with its new host key", async () => {
    await reinstall(["m4"], { ...STACKED, masters: 4 });
    await withClientsDuringFaults(up, WORKER);
    await assertMasters("m2", "m3", "m4");
    await runOn("m4", "ls /etc/kubernetes/manifests/kube-apiserver.yaml");
  });

  it("leaves dead, by `lost: true`, although it is the first of the list", async () => {
    await hosts.kill(lab, "m2");
    await setLost("m2");
    await withClientsDuringFaults(up, WORKER);
    await assertMasters("m3", "m4");
  });

  it("is exchanged for two that join again, one wiped and one with its old disk", async () => {
    await restoreLines("m1");
    await hosts.start(lab, "m2");
    await setLost("m2", false);
    await deleteLines("m4");
    await withClients(up, WORKER);
    await assertMasters("m1", "m2", "m3");
    await assertWiped("m4");
  });
});

// Without a member of etcd a node joins and leaves by a subset of the same steps.
describe("a control plane node, with external etcd", () => {
  withSampleCluster(EXTERNAL);

  it("is exchanged, although it is the first of the list", async () => {
    await addHost("m4", { ...EXTERNAL, masters: 4 });
    await deleteLines("m1");
    await withClients(up, WORKER);
    await assertMasters("m2", "m3", "m4");
    await assertWiped("m1");
  });
});
