import { strict as assert } from "node:assert";
import * as hosts from "../../../../lab/hosts/hosts";
import { WITH_SPARES } from "../../../../lab/labHosts";
import { failingUpWithClients, withClients, withSampleCluster, WORKER } from "../../support/clients";
import { EXTERNAL } from "../../support/cluster";
import { secondsToMessage } from "../../support/eventLog";
import { assertWiped } from "../../support/hostAssertions";
import { assertBackends, removeAllAfterSuccess } from "../../support/hostChanges";
import { addHost, deleteLines, restoreLines, setLost } from "../../support/hostLines";
import { lab, runOn, up } from "../../support/lab";
import { reinstall } from "../../support/reinstall";
import { sleep } from "../../support/timeouts";
import { vipOwners, VipObserver } from "../../support/vip";

/** Seconds after `up` in which a preferred host that has returned takes the VIP: 2 checks, then 5 s of work without a failure. */
const RETURN_SECONDS = 15;

/** Runs `up` while clients call the cluster, and fails if the VIP had other owners than these, one after the other. */
async function upWithOwners(owners: readonly string[], secondsMore = 0): Promise<void> {
  const observer = new VipObserver();
  const { experience } = await withClients(async () => {
    await up();
    await sleep(1000 * secondsMore);
  }, WORKER);
  assert.deepEqual(await observer.stop(), owners);
  const { failed } = experience.api;
  // A move of the VIP cuts the request that is under way.
  assert(failed < owners.length, `${failed} requests failed`);
}

const configOf = (host: string) =>
  runOn(host, "cat /etc/keepalived/keepalived.conf /etc/haproxy/ha-kubernetes.cfg 2>/dev/null; true");

describe("a load balancer", () => {
  withSampleCluster(EXTERNAL);
  removeAllAfterSuccess();

  // Without a member of etcd a node joins and leaves by a subset of the steps in compact-4-masters.
  it("follows the exchange of the first control plane node of the list", async () => {
    await addHost("m4", WITH_SPARES);
    await deleteLines("m1");
    await withClients(up, WORKER);
    await assertBackends(["m2", "m3", "m4"], ["lb1", "lb2"]);
    await assertWiped("m1");
  });

  it("is replaced by one edit, although it has the VIP", async () => {
    assert.deepEqual(await vipOwners(), ["lb1"]);
    await addHost("lb3", WITH_SPARES);
    await deleteLines("lb1");
    await upWithOwners(["lb1", "lb2"]);
    assert.equal(await configOf("lb1"), "");
  });

  it("leaves dead, by `lost: true`, while another one joins", async () => {
    await hosts.kill(lab, "lb2");
    await restoreLines("lb1");
    await setLost("lb2");
    // Until the VIP has moved.
    await sleep(3000);
    await upWithOwners(["lb3"]);
    assert.doesNotMatch(await configOf("lb3"), /192\.168\.10\.12\b/);
    await deleteLines("lb2");
  });

  it("does not take the VIP when it boots after it was removed", async () => {
    await hosts.start(lab, "lb2");
    const observer = new VipObserver();
    await sleep(20_000);
    assert.deepEqual(await observer.stop(), ["lb3"]);
  });

  it("comes back reinstalled, with a new host key, and takes the VIP again", async () => {
    await reinstall(["lb3"], WITH_SPARES);
    await upWithOwners(["lb1", "lb3"], RETURN_SECONDS);
  });

  it("whose lines are deleted although it is dead is named within a minute, and wiped when it returns", async () => {
    await hosts.kill(lab, "lb1");
    await deleteLines("lb1");
    await failingUpWithClients(WORKER);
    assert((await secondsToMessage(/lb1 .*put its entry back.*lost: true/)) < 60);
    assert.deepEqual(await vipOwners(), ["lb3"]);
    await hosts.start(lab, "lb1");
    await upWithOwners(["lb3"]);
    assert.equal(await configOf("lb1"), "");
  });

  it("joins one that was alone, and leaves the VIP where it is", async () => {
    await restoreLines("lb1");
    await upWithOwners(["lb3"]);
    assert.match(await configOf("lb1"), /192\.168\.10\.13\b/);
  });
});
