import { strict as assert } from "node:assert";
import * as hosts from "../../../../lab/hosts/hosts";
import { DEFAULT_SHAPE, WITH_SPARES, type Shape } from "../../../../lab/labHosts";
import { ApiProbe, textOf } from "../../../../lab/probes/apiProbe";
import { closeSample, openSample, sampleUrl } from "../../../../lab/probes/sample";
import { inSample } from "../../support/clients";
import { withCluster } from "../../support/cluster";
import { health } from "../../support/ha";
import { addHost, deleteLines, setLost } from "../../support/hostLines";
import { kubectl } from "../../support/kubectl";
import { lab, progress, up } from "../../support/lab";
import { setPrimary } from "../../support/mysql";
import { labels, targetsUp } from "../../support/prometheus";
import { eventually, sleep } from "../../support/timeouts";

/** Monitoring and the samples. Logs and backups are left out, as two processors can't run them too without slow answers of the samples. */
const SHAPE: Shape = { ...DEFAULT_SHAPE, without: ["logs", "backup"] };

/** Warnings that the lab itself causes: it has no remote store for backups, and with full processors the probes of pods time out. */
const LAB_WARNINGS =
  /^warn (backup .*|advisories .*|alerts firing: NodeHighCPU( \(\d+\))?|events again and again:( Unhealthy of [^,]+,?)+)$/;

/** A field of the pod that is mysql's primary in a new cluster. */
const ofPrimary = (field: string) =>
  kubectl("-n", "mysql", "get", "pod", "mysql-0", "-o", `jsonpath={.${field}}`);

/** Runs `up` while a client calls the sample, and fails if a request does. */
async function upWithoutLostRequests(): Promise<void> {
  const client = await ApiProbe.start(lab, sampleUrl());
  const answers = await up()
    .then(() => client.stop())
    .finally(() => client.kill());
  progress.say(`web-app: ${textOf(answers)}`);
  assert.deepEqual(answers.failures, []);
}

describe("an exchange of hosts in a cluster with monitoring and samples", () => {
  let deadAddress = "";
  withCluster(SHAPE);
  before(() => openSample(lab));
  after(() => closeSample(lab));

  it("takes out the dead worker of mysql's primary, and warns of the replicas that lack a worker", async () => {
    const dead = await ofPrimary("spec.nodeName");
    deadAddress = await ofPrimary("status.hostIP");
    await hosts.kill(lab, dead);
    await setLost(dead);
    await setPrimary("mysql-1");
    // Requests to the dead pod fail until Kubernetes has noticed the death, and kube-proxy has followed.
    const ready = "jsonpath={.items[*].endpoints[?(@.conditions.ready==true)].nodeName}";
    await eventually(120, async () =>
      assert.doesNotMatch(await inSample("get", "endpointslices", "-o", ready), new RegExp(dead)),
    );
    await sleep(5000);
    await upWithoutLostRequests();
    const pods = (await health()).findings.find(({ check }) => check === "system-pods");
    assert.match(JSON.stringify(pods), /warn.*too few workers .*web-app.*alertmanager/);
  });

  it("loses no request to a sample, and leaves no scrape target behind", async () => {
    await addHost("e4", WITH_SPARES);
    await deleteLines("e1");
    await addHost("w4", WITH_SPARES);
    await upWithoutLostRequests();
    await eventually(180, async () => {
      const addresses = labels(await targetsUp(), "instance").map((instance) => instance.replace(/:.*/, ""));
      assert(addresses.includes("192.168.10.204"), "Prometheus does not know e4");
      for (const gone of ["192.168.10.201", deadAddress])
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
