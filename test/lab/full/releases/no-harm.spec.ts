import { strict as assert } from "node:assert";
import { RELEASE } from "../../../../components/release";
import { COMPACT_WITH_WORKER, removeAll, withNewHosts } from "../../support/cluster";
import { assertNothingBroken, ha } from "../../support/ha";
import { assertUpChangesNothing, saveKubeconfig, up } from "../../support/lab";
import { itRepairsExpiredKubelets } from "../../support/noHarm/expiredKubelets";
import { keepsTheLastReplica } from "../../support/noHarm/lastReplica";
import { ignoresRemovalLease } from "../../support/noHarm/removalLease";
import { routerAdminPortIsClosed } from "../../support/noHarm/routerAdminPort";
import { keepsShards } from "../../support/noHarm/shards";
import { catchesUpWithStaleState } from "../../support/noHarm/staleState";
import { upWithRelease } from "../../support/releases";

describe("a compact cluster with a worker that 0.5.0 has built", function () {
  this.bail(true);
  withNewHosts(COMPACT_WITH_WORKER);
  after(removeAll);

  describe("with the next `up`", () => {
    it("is carried on by this release, which `ha health` tells", async () => {
      await upWithRelease(5);
      await saveKubeconfig();
      assert.match((await ha("health")).stdout, /last changed by ha-kubernetes 0\.5\.0/);
      await up();
      const { stdout } = await ha("health");
      assert(stdout.includes(`last changed by ha-kubernetes ${RELEASE}.`), stdout);
      assert.match(stdout, /versions\.kubeRouter 2\.1\.0/);
    });

    it("is not changed by a second `up`", assertUpChangesNothing);
  });

  describe("with kube-router 2.1.0", routerAdminPortIsClosed);
  ignoresRemovalLease();
  keepsShards();
  catchesUpWithStaleState();
  keepsTheLastReplica();
  describe("whose certificates have expired", itRepairsExpiredKubelets);

  describe("after all that", () => {
    it("has nothing broken, and `up` changes nothing", async () => {
      await assertNothingBroken();
      await assertUpChangesNothing();
    });
  });
});
