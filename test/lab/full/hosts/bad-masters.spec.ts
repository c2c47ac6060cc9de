import { strict as assert } from "node:assert";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import * as hosts from "../../../../lab/hosts/hosts";
import { hostsOf, WITH_SPARES } from "../../../../lab/labHosts";
import { failingUpWithClients, withClients, withSampleCluster, WORKER } from "../../support/clients";
import { removeAll, STACKED } from "../../support/cluster";
import { secondsToMessage } from "../../support/eventLog";
import { assertHosts, assertWiped } from "../../support/hostAssertions";
import { addHost, deleteLines, setLost } from "../../support/hostLines";
import { kubectl } from "../../support/kubectl";
import { editConfig, lab, up } from "../../support/lab";
import { sleep } from "../../support/timeouts";

/** Cuts a master's power, and gives its address to a new one. */
async function replaceAtAddress(dead: string, joins: string, address: string): Promise<void> {
  await hosts.wipe(lab, dead);
  // An earlier spec may have left this host with another address.
  await hosts.wipe(lab, joins);
  await setLost(dead);
  await addHost(joins, WITH_SPARES, address);
  // Until the load balancers have left out the dead one.
  await sleep(10_000);
}

/** Runs `up` under clients, and fails unless the dead master has left before the new one begins to join. */
async function assertLeavesFirst(dead: string, joins: string): Promise<void> {
  const { steps } = (await withClients(up, WORKER)).result;
  const [removal, joining] = ["-remove_lost", `-${joins}-apply`].map((end) =>
    steps.find(({ name }) => name.endsWith(end)),
  );
  assert(removal && joining && removal.to <= joining.from, `${joins} joined first`);
  const events = await readFile(join(lab.dir, "up-events.jsonl"), "utf8");
  const deletion = events.split("\n").find((line) => line.includes(`✓ delete the node ${dead} (`));
  assert(deletion, `${dead} was not deleted`);
  assert(events.indexOf(deletion) < events.indexOf(`-${joins}-apply"`), `${dead} was left to the last step`);
}

// With external etcd a node joins and leaves by a subset of the same steps.
describe("awkward changes of control plane nodes", () => {
  withSampleCluster(STACKED);
  const others = hostsOf(STACKED).flatMap(({ name, role }) => (role === "master" ? [] : [name]));
  const assertMasters = (...masters: string[]) => assertHosts(new Set([...masters, ...others]));

  it("replaces a dead master at its address by a new one that is the first of the list", async () => {
    await replaceAtAddress("m2", "m4", "192.168.10.102");
    await editConfig((cluster) => cluster.hosts.unshift(...cluster.hosts.splice(-1)));
    await assertLeavesFirst("m2", "m4");
    await assertMasters("m1", "m3", "m4");
    // Needs the new kubelet's certificate.
    await kubectl("-n", "kube-system", "logs", "--tail=1", "kube-apiserver-m4");
  });

  it("takes out a dead master whose lines are deleted, and names the way out within a minute", async () => {
    await hosts.kill(lab, "m4");
    await deleteLines("m4");
    assert.match(await failingUpWithClients(WORKER), /m4 left the cluster, but can't be wiped.*lost: true/);
    assert((await secondsToMessage(/m4 .*put its entry back.*lost: true/)) < 60);
    await assertMasters("m1", "m3");
  });

  it("keeps that master out when it boots before its wipe, and wipes it by the plain rerun", async () => {
    await hosts.start(lab, "m4");
    await sleep(20_000);
    await withClients(up, WORKER);
    await assertMasters("m1", "m3");
    await assertWiped("m4");
  });

  // Other specs need m2 at its address. After a failure the hosts stay for the report.
  after(async function () {
    if (this.test?.parent?.tests.every((test) => test.isPassed())) await removeAll();
  });
});
