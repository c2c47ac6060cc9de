import { strict as assert } from "node:assert";
import { assertApiServersStartedInTurn, uptime } from "../../support/apiServers";
import { upWithPackage } from "../../support/changedPackage";
import { withClients, withSampleCluster } from "../../support/clients";
import { MASTERS } from "../../support/cluster";
import { endCertificates, expireCertificates } from "../../support/expiredCertificates";
import { COMPACT_WITH_TWO_WORKERS } from "../../support/hostChanges";
import { waitForNodes } from "../../support/kubectl";
import { runOn, up } from "../../support/lab";
import { eventually } from "../../support/timeouts";

/** Makes `up` renew the certificates of Pulumi although they are new. */
const RENEW_EARLY = {
  file: "components/resources/pki/validity.ts",
  from: "earlyRenewalHours: 180 * 24",
  to: "earlyRenewalHours: 3 * 365 * 24",
};

/** Shell for the address of a master's API server. Beside HAProxy it listens there only. */
const OWN_API = "$(hostname -I | cut -d' ' -f1):6443";

/** The certificates that the masters' API servers serve: serial number and end of each. */
function served(): Promise<string[]> {
  const read = `openssl s_client -connect ${OWN_API} </dev/null 2>/dev/null | openssl x509 -noout -serial -enddate`;
  return Promise.all(MASTERS.map((master) => runOn(master, read)));
}

/** Fails unless each master serves a new certificate, which ends in about three years. */
async function assertRenewed(before: readonly string[]): Promise<void> {
  for (const [i, now] of (await served()).entries()) {
    assert.notEqual(now, before[i]);
    const days = (Date.parse(/notAfter=(.*)/.exec(now)?.[1] ?? "") - Date.now()) / 86_400_000;
    assert(days > 1090, `${MASTERS[i]}: ${now}`);
  }
}

// With external etcd, day2/recovery has kubeadm renew its certificates, and day2/rotation-external gives the members new ones.
describe("kubeadm's certificates", () => {
  withSampleCluster(COMPACT_WITH_TWO_WORKERS);

  it("are renewed by `up` before they end, on one master after the other, and no request fails", async () => {
    for (const master of MASTERS) {
      await endCertificates(master, "10 days");
      await eventually(120, () => runOn(master, `curl -fsSk https://${OWN_API}/readyz`));
    }
    const before = await served();
    const since = await uptime();
    const { api, writes } = (await withClients(() => upWithPackage([RENEW_EARLY]))).experience;
    await assertRenewed(before);
    await assertApiServersStartedInTurn(since);
    // A write that crosses the GOAWAY of a stopping API server gets 503 with Retry-After, which the clients of Kubernetes follow.
    assert.deepEqual(
      writes.failures.filter((failure) => !failure.startsWith("503 ")),
      [],
    );
    assert(writes.failed <= 2 * MASTERS.length, `${writes.failed} answers with status 503`);
    // By status 500 of /readyz an API server asks the load balancers to leave it out. It answers all other requests for another 4 s.
    assert.deepEqual(
      api.failures.filter((failure) => !failure.startsWith("500 ")),
      [],
    );
    // They do so within 0.75 s, in which there are 4 requests.
    assert(api.failed <= 4 * MASTERS.length, `${api.failed} answers with status 500`);
  });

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
