import { strict as assert } from "node:assert";
import * as hosts from "../../../../lab/hosts/hosts";
import { COMPACT_SHAPE, hostsOf, type Shape } from "../../../../lab/labHosts";
import { ApiProbe, textOf } from "../../../../lab/probes/apiProbe";
import { closeSample, openSample, sampleUrl } from "../../../../lab/probes/sample";
import { inSample } from "../../support/clients";
import { withCluster } from "../../support/cluster";
import { health } from "../../support/ha";
import { removeAllAfterSuccess } from "../../support/hostChanges";
import { addHost, setLost } from "../../support/hostLines";
import { kubectl } from "../../support/kubectl";
import { lab, progress, up } from "../../support/lab";
import { setPrimary } from "../../support/mysql";
import { labels, targetsUp } from "../../support/prometheus";
import { eventually, sleep } from "../../support/timeouts";

/** Monitoring and the samples. Logs and backups are left out, as two processors can't run them too without slow answers of the samples. */
const SHAPE: Shape = { ...COMPACT_SHAPE, without: ["logs", "backup"] };

/** Alerts that are right here: the processors are full, two hosts have no room for the requests of three, and the dead one may have had the VIP. */
const LAB_ALERTS = /^warn alerts firing:( (NodeHighCPU|VIPMoved|WorkersOvercommitted)( \(\d+\))?,?)+$/;

/** Warnings that the lab itself causes: it has no remote store for backups, and with full processors the probes of pods time out. */
const LAB_WARNINGS = /^warn (backup .*|advisories .*|events again and again:( Unhealthy of [^,]+,?)+)$/;

/** A field of the pod that is mysql's primary in a new cluster. */
const ofPrimary = (field: string) =>
  kubectl("-n", "mysql", "get", "pod", "mysql-0", "-o", `jsonpath={.${field}}`);

/** Runs `up` while a client calls the sample at a living host, and fails if a request does. */
async function upWithoutLostRequests(deadAddress: string): Promise<void> {
  const living = hostsOf(SHAPE).find(({ address }) => address !== deadAddress);
  const client = await ApiProbe.start(lab, sampleUrl(living?.address));
  const answers = await up()
    .then(() => client.stop())
    .finally(() => client.kill());
  progress.say(`web-app: ${textOf(answers)}`);
  assert.deepEqual(answers.failures, []);
}

async function assertOnlyLabWarnings(): Promise<void> {
  const problems = (await health()).findings.filter(({ verdict }) => verdict !== "ok");
  assert.deepEqual(
    problems
      .map(({ check, verdict, seen }) => `${verdict} ${check} ${seen}`)
      .filter((line) => !LAB_ALERTS.test(line) && !LAB_WARNINGS.test(line)),
    [],
  );
}

describe("an exchange of hosts in a cluster with monitoring and samples", () => {
  let dead = "";
  let deadAddress = "";
  withCluster(SHAPE);
  before(() => openSample(lab));
  after(() => closeSample(lab));
  removeAllAfterSuccess();

  it("takes out the dead host of mysql's primary, and warns of the replicas that lack a worker", async () => {
    dead = await ofPrimary("spec.nodeName");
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
    await upWithoutLostRequests(deadAddress);
    const pods = (await health()).findings.find(({ check }) => check === "system-pods");
    assert.match(JSON.stringify(pods), /warn.*too few workers .*web-app.*alertmanager/);
  });

  it("loses no request to a sample, and leaves no scrape target behind", async () => {
    await addHost("m4", { ...SHAPE, masters: 4 });
    await upWithoutLostRequests(deadAddress);
    await eventually(180, async () => {
      const targets = await targetsUp();
      // Prometheus finds stacked members as nodes. The load balancers are listed in its config, as are hosts of external etcd.
      const ofM4 = targets.filter(({ metric }) => metric["node"] === "m4");
      for (const job of ["etcd", "haproxy"])
        assert(labels(ofM4, "job").includes(job), `Prometheus does not know ${job} on m4`);
      const addresses = labels(targets, "instance").map((instance) => instance.replace(/:.*/, ""));
      for (const gone of [dead, deadAddress])
        assert(!addresses.includes(gone), `Prometheus still asks ${gone}`);
    });
    // Run without a pause, `ha health` would fill the processors, and so raise the alerts whose end it waits for.
    await eventually(300, assertOnlyLabWarnings, 20_000);
  });
});
