import { strict as assert } from "node:assert";
import { join } from "node:path";
import { parse } from "yaml";
import { setFaults, upstreamRequests } from "../../../../lab/site/upstream";
import type { Fault } from "../../../../lab/site/upstreamHosts";
import type { Config } from "../../../../lab/stackConfig";
import { assertChecksPassed } from "../../support/checks";
import { COMPACT, MASTERS, removeAll, withNewHosts } from "../../support/cluster";
import { destroy } from "../../support/destroy";
import { assertNothingBroken, ha } from "../../support/ha";
import { assertUpChangesNothing, failingUp, lab, runOn, up } from "../../support/lab";
import { OWN_THINGS, OWN_VRRP } from "../../support/ownThings";
import { useConfig } from "../../support/siteConfig";
import { differences, siteFiles } from "../../support/siteFiles";

const BAD_DAY: Fault[] = [
  { url: "github.com/containerd", answer: 502, seconds: 60 },
  { url: "cdn.dl.k8s.io", answer: "cut", seconds: 2 },
  { url: "github.com/etcd-io", answer: 429, seconds: 5 },
  { url: "registry.k8s.io/v2/kube-apiserver", answer: 502, seconds: 60 },
  { url: "registry-1.docker.io/v2/cloudnativelabs", answer: 429, seconds: 20 },
];

describe("a first cluster, on three hosts that have files of their own and download from upstream, as by default", () => {
  let filesBefore: Set<string>;

  withNewHosts({ ...COMPACT, source: "upstream" });
  after(removeAll);

  it("gets its config from `ha init`", async () => {
    const addresses = [101, 102, 103].map((last) => `192.168.10.${last}`);
    const key = join(lab.dir, "ssh", "id_ed25519");
    const { code, stdout, output } = await ha(
      ...["init", "--dry-run", "--yes", "--identity", key, "--vip", "192.168.10.100", ...addresses],
    );
    assert.equal(code, 0, output);
    const written = parse(stdout) as { config: Record<string, Config> };
    const config = written.config["ha-kubernetes:cluster"]!;
    // The lab has Calico's images only if they are brought to it; build/calico.spec.ts builds that.
    await useConfig({ ...config, network: { ...(config["network"] as object), cni: "kube-router" } });
  });

  it("is not built while a file is missing: `up` names it", async () => {
    await runOn("m1", Object.values(OWN_THINGS).join("\n"));
    await runOn("m2", `echo '${OWN_VRRP}' >/etc/keepalived/keepalived.conf`);
    filesBefore = await siteFiles(MASTERS);
    await setFaults(lab, [{ url: "github.com/containerd", answer: 404, seconds: 600 }]);
    assert.match(await failingUp(), /https:\/\/github\.com\/containerd\/\S+ can't be fetched .*404/);
  });

  it("is built by one `up` in spite of rate limits, outages of a minute and a cut download", async () => {
    await setFaults(lab, BAD_DAY);
    assertChecksPassed(await up());
    const requests = await upstreamRequests(lab);
    for (const { answer, url } of BAD_DAY)
      assert(
        requests.some((request) => request.startsWith(`${answer} ${url}`)),
        `no request met ${answer} at ${url}`,
      );
  });

  it("is not changed by a further `up`", () => assertUpChangesNothing());

  it("has nothing broken, according to `ha health`", () => assertNothingBroken());

  it("gives the hosts, which have several roles, their own files back with `destroy`", async () => {
    await destroy();
    assert.deepEqual(differences(filesBefore, await siteFiles(MASTERS)), []);
  });
});
