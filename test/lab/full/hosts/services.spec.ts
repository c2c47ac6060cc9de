import { strict as assert } from "node:assert";
import * as hosts from "../../../../lab/hosts/hosts";
import { DEFAULT_SHAPE, WITH_SPARES, type Shape } from "../../../../lab/labHosts";
import { ApiProbe, textOf } from "../../../../lab/probes/apiProbe";
import { closeSample, openSample, sampleUrl } from "../../../../lab/probes/sample";
import { inSample, WORKER } from "../../support/clients";
import { withCluster } from "../../support/cluster";
import { health } from "../../support/ha";
import { addHost, deleteLines, setLost } from "../../support/hostLines";
import { lab, progress, up } from "../../support/lab";
import { labels, targetsUp } from "../../support/prometheus";
import { eventually, sleep } from "../../support/timeouts";

/** Monitoring and the samples. Logs and backups are left out, as two processors can't run them too without slow answers of the samples. */
const SHAPE: Shape = { ...DEFAULT_SHAPE, without: ["logs", "backup"] };

/** Warnings that the lab itself causes: it has no remote store for backups, and with full processors the probes of pods time out. */
const LAB_WARNINGS =
  /^warn (backup .*|alerts firing: NodeHighCPU \(\d+\)|events again and again:( Unhealthy of [^,]+,?)+)$/;

/** Runs `up` while a client calls the sample, and fails if a request does. */
async function upWithoutLostRequests(): Promise<void> {
  const client = await ApiProbe.start(lab, sampleUrl(WORKER));
  const answers = await up()
    .then(() => client.stop())
    .finally(() => client.kill());
  progress.say(`web-app: ${textOf(answers)}`);
  assert.deepEqual(answers.failures, []);
}

describe("an exchange of hosts in a cluster with monitoring and samples", () => {
  withCluster(SHAPE);
  before(() => openSample(lab));
  after(() => closeSample(lab));

  it("takes out one of three workers when it is dead, and warns of the replicas that lack a worker", async () => {
    await hosts.kill(lab, "w3");
    await setLost("w3");
    // Requests to the dead pod fail until Kubernetes has noticed the death, and kube-proxy has followed.
    const ready = "jsonpath={.items[*].endpoints[?(@.conditions.ready==true)].nodeName}";
    await eventually(120, async () =>
      assert.doesNotMatch(await inSample("get", "endpointslices", "-o", ready), /w3/),
    );
    await sleep(5000);
    await upWithoutLostRequests();
    const pods = (await health()).findings.find(({ check }) => check === "system-pods");
    assert.match(JSON.stringify(pods), /warn.*too few workers .*alertmanager.*web-app/);
  });

  it("loses no request to a sample, and leaves no scrape target behind", async () => {
    await addHost("e4", WITH_SPARES);
    await deleteLines("e1");
    await addHost("w4", WITH_SPARES);
    await upWithoutLostRequests();
    await eventually(180, async () => {
      const addresses = labels(await targetsUp(), "instance").map((instance) => instance.replace(/:.*/, ""));
      assert(addresses.includes("192.168.10.204"), "Prometheus does not know e4");
      for (const gone of ["192.168.10.201", "192.168.10.113"])
        assert(!addresses.includes(gone), `Prometheus still asks ${gone}`);
    });
    await eventually(300, async () => {
      const problems = (await health()).findings.filter(({ verdict }) => verdict !== "ok");
      assert.deepEqual(
        problems.filter(({ check, verdict, seen }) => !LAB_WARNINGS.test(`${verdict} ${check} ${seen}`)),
        [],
      );
    });
  });
});
