import { strict as assert } from "node:assert";
import { hostsOf } from "../../../../lab/labHosts";
import { assertChecksPassed } from "../../support/checks";
import { removeAll, COMPACT_WITH_SERVICES, MASTERS, withNewHosts } from "../../support/cluster";
import { assertOneCluster } from "../../support/clusterAssertions";
import { ha } from "../../support/ha";
import { assertHosts } from "../../support/hostAssertions";
import { killedUp } from "../../support/killedUp";
import { random, SEED } from "../../support/killPoints";
import { kubectl, nodeNames } from "../../support/kubectl";
import { assertUpChangesNothing, runOn, up } from "../../support/lab";
import { assertTargets } from "../../support/prometheus";
import { eventually } from "../../support/timeouts";

async function succeeds(...words: string[]): Promise<void> {
  const { code, output } = await ha(...words);
  assert.equal(code, 0, output);
}

describe("three hosts with Debian 13, all roles and all add-ons, which pull all images from upstream's registries", () => {
  before(() => {
    process.env["LAB_SUITE"] = "trixie";
  });
  withNewHosts({ ...COMPACT_WITH_SERVICES, source: "upstream" });

  after(async () => {
    delete process.env["LAB_SUITE"];
    await removeAll();
  });

  it("have booted Debian 13", async () => {
    for (const { name } of hostsOf(COMPACT_WITH_SERVICES))
      assert.equal(await runOn(name, ". /etc/os-release; echo $VERSION_CODENAME"), "trixie", name);
  });

  it(`become a cluster that passes its checks, although the first \`up\` is killed in the add-ons (HA_LAB_SEED=${SEED})`, async () => {
    // The add-ons follow this step, and take 40 s even on a fast machine.
    const step = "lab-cni-master-network";
    await killedUp(step, 40 * random(`${SEED}/${step}`));
    assertChecksPassed(await up());
    await assertOneCluster();
  });

  it("have no scrape target that is down", () => eventually(120, assertTargets));

  it("are not changed by a further `up`", () => assertUpChangesNothing());

  it("each run the agent that backs up volumes", async () => {
    const ready = "jsonpath={.status.numberReady}";
    await eventually(60, async () =>
      assert.equal(await kubectl("-n", "velero", "get", "daemonset", "node-agent", "-o", ready), "3"),
    );
  });

  it("reboot the one with the VIP by `ha reboot`", async () => {
    const boot = () => runOn("m1", "cut -d ' ' -f 22 /proc/1/stat");
    const before = await boot();
    await succeeds("reboot", "m1");
    assert.notEqual(await boot(), before);
    await assertHosts(new Set(MASTERS));
  });

  it("restore etcd, and a node that the snapshot lacks is a worker again", async () => {
    await kubectl("delete", "node", "m3");
    await succeeds("backup", "now");
    await kubectl("-n", "default", "create", "configmap", "newer");
    await succeeds("restore", "--yes");
    const found = await eventually(60, () => kubectl("-n", "default", "get", "configmaps", "-o", "name"));
    assert(!found.includes("configmap/newer"), found);
    assert.deepEqual(await nodeNames("node-role.kubernetes.io/worker"), MASTERS);
    const taints = await kubectl("get", "nodes", "-o", "jsonpath={.items[*].spec.taints[*].key}");
    assert.doesNotMatch(taints, /control-plane/);
  });
});
