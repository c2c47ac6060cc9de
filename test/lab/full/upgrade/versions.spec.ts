import { strict as assert } from "node:assert";
import { withWebApp } from "../../../../lab/labHosts";
import { closeSample, openSample } from "../../../../lab/probes/sample";
import { inSample, withClientsDuringFaults } from "../../support/clients";
import { COMPACT_WITH_WORKER, MASTERS, withCluster } from "../../support/cluster";
import { kubectl } from "../../support/kubectl";
import { lab, up } from "../../support/lab";
import { preview } from "../../support/preview";
import {
  assertProxyRequestsCpu,
  assertVersion,
  configureVersion,
  cordoned,
  stagesOf,
} from "../../support/upgrade";

// The only cluster with the oldest minor version. versions-stopped.spec.ts goes on with it.
describe("a compact cluster with a worker, from Kubernetes 1.35.8 to 1.36.4", () => {
  withCluster(withWebApp({ ...COMPACT_WITH_WORKER, kubernetes: "1.35.8" }));

  it("is upgraded without a failed request to the sample, and keeps the operator's cordon", async () => {
    await configureVersion("1.36.4");
    // The two versions have different pause images.
    assert.match(await preview(), /w1: kubelet, containerd; drained/);
    await kubectl("cordon", "w1");
    await openSample(lab);
    const { experience } = await withClientsDuringFaults(up);
    await closeSample(lab);
    assert.deepEqual(experience.service.failures, []);
    await assertVersion("1.36.4");
    await assertProxyRequestsCpu();
    const turns = (await stagesOf("up")).flatMap((stage) => /^(\w+): /.exec(stage)?.[1] ?? []);
    assert.deepEqual(turns.toSorted(), [...MASTERS, "w1"]);
    assert.equal(await cordoned(), "w1");
    await kubectl("uncordon", "w1");
    const dns = await kubectl(
      "-n",
      "kube-system",
      "get",
      "deployment",
      "coredns",
      "-o",
      "jsonpath={.spec.template.spec}",
    );
    assert.match(dns, /coredns:v1\.14\.2.*preStop.*DoNotSchedule/);
    await inSample("rollout", "status", "deployment", "--timeout=120s");
  });
});
