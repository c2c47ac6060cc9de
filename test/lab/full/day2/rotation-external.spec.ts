import { strict as assert } from "node:assert";
import { MEMBERS } from "../../../../lab/hostCommands";
import { engineOf } from "../../../../lab/up";
import { withClients, withSampleCluster, WORKER } from "../../support/clients";
import { EXTERNAL, removeAll } from "../../support/cluster";
import { assertNothingBroken, ha } from "../../support/ha";
import { assertUpChangesNothing, lab, runOn, up } from "../../support/lab";
import { assertIssued, configureOwnCas } from "../../support/ownCas";
import { refusedPreview } from "../../support/preview";
import { assertEtcdRefusesOldCa, keepOldCredentials, setCounters } from "../../support/rotation";

describe("the CAs of a cluster with external etcd", function () {
  this.bail(true);
  after(removeAll);

  describe("which the site's own replace", () => {
    withSampleCluster(EXTERNAL);

    it("stay if a new one does not match its key", async () => {
      const engine = await engineOf(lab);
      const keys = await configureOwnCas(engine, ["etcdCa", "frontProxyCa"]);
      await setCounters({ etcdCa: 1, frontProxyCa: 1 });
      await engine.pulumi(["config", "set", "--secret", "etcdCaKey"], { input: keys.frontProxyCa });
      assert.match(await refusedPreview(), /etcdCaCert does not match the key in etcdCaKey/);
      await engine.pulumi(["config", "set", "--secret", "etcdCaKey"], { input: keys.etcdCa });
    });

    it("are replaced by one `up`, after which etcd refuses the old certificates", async () => {
      await keepOldCredentials();
      await withClients(up, WORKER);
      const addresses = await Promise.all(MEMBERS.map((host) => runOn(host, "hostname -I | cut -d' ' -f1")));
      await assertEtcdRefusesOldCa(addresses.map((address) => address.trim()));
      for (const address of addresses) await assertIssued("etcdCa", `${address.trim()}:2379`);
      assert.equal((await ha("backup", "now")).code, 0);
      await assertNothingBroken();
      await assertUpChangesNothing();
    });
  });
});
