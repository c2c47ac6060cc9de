import { strict as assert } from "node:assert";
import { running } from "../../../../lab/hosts/hosts";
import { PARTS } from "../../../../lab/labHosts";
import { MASTERS, removeAll, STACKED, withNewHosts } from "../../support/cluster";
import { assertWiped } from "../../support/hostAssertions";
import { deleteLines, restoreLines } from "../../support/hostLines";
import { kubectl } from "../../support/kubectl";
import {
  assertUpChangesNothing,
  editConfig,
  failingUp,
  lab,
  progress,
  runOn,
  saveKubeconfig,
  up,
} from "../../support/lab";
import { startOwnBalancer } from "../../support/ownBalancer";
import { eventually } from "../../support/timeouts";
import { processesOn } from "../../support/upgrade";
import { vipOwners } from "../../support/vip";

const [VIP, NAME] = ["192.168.10.100", "new.example.com"];
const OURS = ["lb1", "lb2"];

const set = (sections: object) => editConfig((cluster) => Object.assign(cluster, sections));
const apiAnswers = () => eventually(90, () => kubectl("--request-timeout=2s", "get", "--raw", "/readyz"));

describe("the names and the load balancer of a running cluster", () => {
  withNewHosts({ ...STACKED, without: PARTS, loadBalancers: 3 });
  after(removeAll);

  before(async () => {
    await deleteLines("lb3");
    await startOwnBalancer("lb3");
    await set({ controlPlane: { extraSans: [NAME] } });
    await up();
  });

  it("gives the kubeconfig a new name, and creates and deletes nothing for it", async () => {
    await set({ name: "renamed" });
    assert.deepEqual(Object.keys((await up()).changes).toSorted(), ["same", "update"]);
    await saveKubeconfig();
    assert.equal(await kubectl("config", "current-context"), "renamed");
  });

  it("takes a new DNS name, and drops the old one", async () => {
    await set({ controlPlane: {}, endpoint: { address: VIP, dnsName: NAME } });
    await up();
    await kubectl("--tls-server-name", NAME, "get", "nodes");
    await assert.rejects(kubectl("--tls-server-name", "k8s-api.example.com", "get", "nodes"), /x509/);
  });

  it("keeps our load balancers while one has the VIP", async () => {
    await set({ loadBalancer: { mode: "external" } });
    for (const name of OURS) await deleteLines(name);
    assert.match(await failingUp(), /lb1 still has the VIP.*disable --now keepalived/);
    for (const name of OURS) await runOn(name, "systemctl is-active keepalived");
  });

  it("changes to an external load balancer", async () => {
    await Promise.all(OURS.map((name) => runOn(name, "systemctl disable --now keepalived")));
    await runOn("lb3", `ip address add ${VIP}/32 dev host0`);
    // In place of the gratuitous ARP of a real one.
    for (const { name } of await running(lab)) await runOn(name, `ip neighbour flush to ${VIP}`);
    await apiAnswers();
    const before = await processesOn(...MASTERS);
    await up();
    for (const name of OURS) await assertWiped(name);
    assert.deepEqual(await processesOn(...MASTERS), before);
  });

  it("changes back, and takes the address only when it is free", async () => {
    await set({ loadBalancer: {} });
    for (const name of OURS) await restoreLines(name);
    await up();
    assert.deepEqual(await vipOwners(), ["lb3"]);
    await runOn("lb3", `ip address delete ${VIP}/32 dev host0`);
    await progress.stage("the VIP moves", apiAnswers);
    await eventually(60, async () => assert.deepEqual(await vipOwners(), ["lb1"]));
    await assertUpChangesNothing();
  });
});
