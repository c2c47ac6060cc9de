import { strict as assert } from "node:assert";
import * as hosts from "../../../../lab/hosts/hosts";
import { pend } from "../../../unit/support/programs";
import { assertChecksPassed } from "../../support/checks";
import { COMPACT, removeAll, withNewHosts } from "../../support/cluster";
import { destroyAndCheck } from "../../support/destroy";
import { assertWiped } from "../../support/hostAssertions";
import { deleteLines, setLost } from "../../support/hostLines";
import { nodeNames, waitFor } from "../../support/kubectl";
import { assertUpChangesNothing, lab, runOn, saveKubeconfig, up } from "../../support/lab";
import { eventually } from "../../support/timeouts";

const { LAB_IMAGES: images = "", LAB_CHARTS: charts = "" } = process.env;

describe("a cluster with Calico", () => {
  before(function () {
    if (!images || !charts)
      pend(this, "needs Calico's image archives in LAB_IMAGES and its chart in LAB_CHARTS");
  });
  withNewHosts({ ...COMPACT, workers: 2, cni: "calico", images, charts });
  after(() => (images && charts ? removeAll() : undefined));

  it("is built by one `up`, and Calico's API server serves", async () => {
    assertChecksPassed(await up());
    await saveKubeconfig();
    await waitFor(0, "--for=condition=Available", "apiservice/v3.projectcalico.org");
  });

  it("is not changed by a further `up`", () => assertUpChangesNothing());

  it("refuses a removed worker that boots again", async () => {
    await hosts.kill(lab, "w2");
    await setLost("w2");
    await up();
    await hosts.start(lab, "w2");
    await eventually(60, () =>
      runOn("w2", "journalctl -b -u kubelet | grep 'this host was removed from the cluster'"),
    );
    assert(!(await nodeNames()).includes("w2"));
  });

  it("takes that worker back, and wipes one whose lines are deleted", async () => {
    await setLost("w2", false);
    await deleteLines("w1");
    assertChecksPassed(await up());
    assert.deepEqual(
      (await nodeNames()).filter((name) => name.startsWith("w")),
      ["w2"],
    );
    await assertWiped("w1");
  });

  it("leaves the hosts like new when it is destroyed", () => destroyAndCheck());
});
