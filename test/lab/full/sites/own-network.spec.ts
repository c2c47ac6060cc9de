import { strict as assert } from "node:assert";
import { join } from "node:path";
import { Engine } from "../../../../lab/engine";
import type { EventFollower } from "../../../../lab/events";
import * as hosts from "../../../../lab/hosts/hosts";
import { operate, pulumiUp, readState } from "../../../../lab/up";
import { assertChecksPassed } from "../../support/checks";
import { COMPACT_WITH_WORKER, MASTERS, removeAll, withNewHosts } from "../../support/cluster";
import { ha, health } from "../../support/ha";
import { assertWiped } from "../../support/hostAssertions";
import { nodeNames, readyNodes } from "../../support/kubectl";
import { editConfig, lab, progress, runOn, saveKubeconfig } from "../../support/lab";
import { startOwnBalancer } from "../../support/ownBalancer";
import { IMPORT_NETWORK_IMAGE } from "../../support/ownNetwork/image";
import { useSite } from "../../support/siteConfig";

const NODES = [...MASTERS, "w1"];

describe("the site own-network.yaml, behind an external load balancer, whose program installs its own pod network", () => {
  let engine: Engine;
  const up = (): Promise<EventFollower> => pulumiUp(lab, engine, progress);

  withNewHosts({ ...COMPACT_WITH_WORKER, loadBalancers: 1 });
  after(removeAll);

  before(async () => {
    const root = join(lab.root, "test/lab/support/ownNetwork");
    engine = new Engine({ ...lab, root }, (await readState(lab))?.tools.pulumi ?? "");
    await startOwnBalancer("lb1");
    await Promise.all(NODES.map((node) => runOn(node, IMPORT_NETWORK_IMAGE)));
    await runOn("lb1", "ip address add 192.168.10.100/32 dev host0");
    await useSite("own-network.yaml");
  });

  it("is built by one `up`, whose checks wait for that network", async () => {
    assert(assertChecksPassed(await up()).includes("pod-network"));
    await saveKubeconfig();
    assert.equal(await readyNodes(), 4);
    assert.equal(await runOn("w1", "ls /etc/cni/net.d"), "20-own.conflist");
  });

  it("is healthy, and not changed by a further `up`", async () => {
    assert.deepEqual(
      (await health()).findings.filter(({ verdict }) => verdict === "fail"),
      [],
    );
    assert.deepEqual(Object.keys((await up()).changes), ["same"]);
  });

  it("reboots a worker", async () => {
    const { code, output } = await ha("reboot", "node1");
    assert.equal(code, 0, output);
  });

  it("removes a dead worker", async () => {
    await hosts.kill(lab, "w1");
    await editConfig((cluster) => {
      Object.assign(cluster.hosts.find(({ name }) => name === "node1") ?? {}, { lost: true });
    });
    assertChecksPassed(await up());
    assert.deepEqual(await nodeNames(), ["cp1", "cp2", "cp3"]);
  });

  it("leaves nothing of that network on the hosts after `destroy`", async () => {
    await operate(lab, engine, progress, ["destroy", "--yes", "--skip-preview", "--parallel", "48"]);
    await Promise.all(MASTERS.map((node) => assertWiped(node)));
  });
});
