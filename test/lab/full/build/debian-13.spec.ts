import { strict as assert } from "node:assert";
import { hostsOf } from "../../../../lab/labHosts";
import { assertChecksPassed } from "../../support/checks";
import { removeAll, COMPACT_WITH_SERVICES, withNewHosts } from "../../support/cluster";
import { assertOneCluster } from "../../support/clusterAssertions";
import { assertUpChangesNothing, runOn, up } from "../../support/lab";

describe("hosts with Debian 13, which pull all images from upstream's registries", () => {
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

  it("become a cluster that passes its checks", async () => {
    assertChecksPassed(await up());
    await assertOneCluster();
  });

  it("are not changed by a further `up`", async () => {
    await assertUpChangesNothing();
  });
});
