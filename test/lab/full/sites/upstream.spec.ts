import { strict as assert } from "node:assert";
import { setFaults, upstreamRequests } from "../../../../lab/site/upstream";
import type { Fault } from "../../../../lab/site/upstreamHosts";
import { assertChecksPassed } from "../../support/checks";
import { COMPACT, removeAll, withNewHosts } from "../../support/cluster";
import { assertUpChangesNothing, failingUp, lab, up } from "../../support/lab";

const BAD_DAY: Fault[] = [
  { url: "github.com/containerd", answer: 502, seconds: 60 },
  { url: "cdn.dl.k8s.io", answer: "cut", seconds: 2 },
  { url: "github.com/etcd-io", answer: 429, seconds: 5 },
  { url: "registry.k8s.io/v2/kube-apiserver", answer: 502, seconds: 60 },
  { url: "registry-1.docker.io/v2/cloudnativelabs", answer: 429, seconds: 20 },
];

describe("a cluster whose hosts download and pull from upstream, as by default", () => {
  withNewHosts({ ...COMPACT, source: "upstream" });
  after(removeAll);

  it("is not built while a file is missing: `up` names it", async () => {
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
});
