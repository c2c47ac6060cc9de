import { strict as assert } from "node:assert";
import * as hosts from "../../../../lab/hosts/hosts";
import { DEFAULT_SHAPE, type Shape } from "../../../../lab/labHosts";
import { ApiProbe, textOf } from "../../../../lab/probes/apiProbe";
import { withCluster } from "../../support/cluster";
import { health } from "../../support/ha";
import { addHost, deleteLines, setLost } from "../../support/hostLines";
import { kubectl } from "../../support/kubectl";
import { lab, progress, up } from "../../support/lab";
import { labels, targetsUp } from "../../support/prometheus";
import { eventually, sleep } from "../../support/timeouts";

/** Monitoring and the samples. Logs and backups are left out, as two processors can't run them too without slow answers of the samples. */
const SHAPE: Shape = { ...DEFAULT_SHAPE, without: ["logs", "backup"] };

/** Opens a port of all nodes for the sample web-app; returns its URL at w1. */
async function openSample(): Promise<string> {
  const sample = ["-n", "web-app"];
  const service = ["--name=outside", "--type=NodePort", "--port=80", "--target-port=http"];
  await kubectl(...sample, "expose", "deployment/web-app", ...service);
  const port = await kubectl(...sample, "get", "service/outside", "-o", "jsonpath={.spec.ports[0].nodePort}");
  return `http://192.168.10.111:${port}/`;
}

describe("an exchange of hosts in a cluster with monitoring and samples", () => {
  withCluster(SHAPE);
  after(() => kubectl("-n", "web-app", "delete", "service/outside", "--ignore-not-found"));

  it("loses no request to a sample, and leaves no scrape target behind", async () => {
    const url = await openSample();
    const more = { ...SHAPE, etcd: 4, workers: 4 };
    await addHost("e4", more);
    await deleteLines("e1");
    await addHost("w4", more);
    await hosts.kill(lab, "w3");
    await setLost("w3");
    // Until the Services have left out the pods of the dead worker.
    await sleep(60_000);
    const client = await ApiProbe.start(lab, url);
    const answers = await up()
      .then(() => client.stop())
      .finally(() => client.kill());
    progress.say(`web-app: ${textOf(answers)}`);
    assert.deepEqual(answers.failures, []);
    await eventually(180, async () => {
      const addresses = labels(await targetsUp(), "instance").map((instance) => instance.replace(/:.*/, ""));
      assert(addresses.includes("192.168.10.204"), "Prometheus does not know e4");
      for (const gone of ["192.168.10.201", "192.168.10.113"])
        assert(!addresses.includes(gone), `Prometheus still asks ${gone}`);
    });
    await eventually(300, async () => {
      const problems = (await health()).findings.filter(({ verdict }) => verdict !== "ok");
      // The lab has no remote store for backups.
      assert.deepEqual(
        problems.filter(({ check, verdict }) => check !== "backup" || verdict !== "warn"),
        [],
      );
    });
  });
});
