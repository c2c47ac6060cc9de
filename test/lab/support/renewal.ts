import { strict as assert } from "node:assert";
import { assertApiServersStartedInTurn, uptime } from "./apiServers";
import { upWithPackage } from "./changedPackage";
import { withClients } from "./clients";
import { MASTERS } from "./cluster";
import { endCertificates } from "./expiredCertificates";
import { runOn } from "./lab";
import { eventually } from "./timeouts";

/** Makes `up` renew the certificates of Pulumi although they are new. */
export const RENEW_EARLY = {
  file: "components/resources/pki/validity.ts",
  from: "earlyRenewalHours: 180 * 24",
  to: "earlyRenewalHours: 3 * 365 * 24",
};

/** Shell for the address of a master's API server. Beside HAProxy it listens there only. */
const OWN_API = "$(hostname -I | cut -d' ' -f1):6443";

/** The certificates that the masters' API servers serve: serial number and end of each. */
export function served(): Promise<string[]> {
  const read = `openssl s_client -connect ${OWN_API} </dev/null 2>/dev/null | openssl x509 -noout -serial -enddate`;
  return Promise.all(MASTERS.map((master) => runOn(master, read)));
}

/** Fails unless each master serves a new certificate, which ends in about three years. */
export async function assertRenewed(before: readonly string[]): Promise<void> {
  for (const [i, now] of (await served()).entries()) {
    assert.notEqual(now, before[i]);
    const days = (Date.parse(/notAfter=(.*)/.exec(now)?.[1] ?? "") - Date.now()) / 86_400_000;
    assert(days > 1090, `${MASTERS[i]}: ${now}`);
  }
}

/** Fails unless `up` renews certificates that are about to end, on one master after the other, and no request fails. */
export async function assertRenewsInTime(): Promise<void> {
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
}
