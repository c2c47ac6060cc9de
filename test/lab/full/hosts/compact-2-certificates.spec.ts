import { strict as assert } from "node:assert";
import { upWithPackage } from "../../support/changedPackage";
import { withSampleCluster } from "../../support/clients";
import { MASTERS } from "../../support/cluster";
import { expireCertificates } from "../../support/expiredCertificates";
import { COMPACT_WITH_TWO_WORKERS } from "../../support/hostChanges";
import { waitForNodes } from "../../support/kubectl";
import { up } from "../../support/lab";
import { assertRenewed, assertRenewsInTime, RENEW_EARLY, served } from "../../support/renewal";

describe("kubeadm's certificates", () => {
  withSampleCluster(COMPACT_WITH_TWO_WORKERS);

  it(
    "are renewed by `up` before they end, on one master after the other, and no request fails",
    assertRenewsInTime,
  );

  it("are renewed by `up` after they have expired on all masters", async () => {
    const before = await served();
    await Promise.all(MASTERS.map(expireCertificates));
    await upWithPackage([RENEW_EARLY]);
    await assertRenewed(before);
    await waitForNodes(MASTERS.length + COMPACT_WITH_TWO_WORKERS.workers);
  });

  it("stay as they are in the next `up`", async () => {
    const before = await served();
    await up();
    assert.deepEqual(await served(), before);
  });
});
