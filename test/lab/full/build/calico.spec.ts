import { strict as assert } from "node:assert";
import { ADVISED_CALICO, DEFAULT_VERSIONS } from "../../../../components/spec/programVersions";
import * as hosts from "../../../../lab/hosts/hosts";
import { SERVICES } from "../../../../lab/labHosts";
import { openSample } from "../../../../lab/probes/sample";
import { prepare } from "../../../../lab/up";
import { pend } from "../../../unit/support/programs";
import { assertChecksPassed } from "../../support/checks";
import { createClients, execInClient } from "../../support/client";
import { inSample, withClients } from "../../support/clients";
import { COMPACT_WITH_SERVICES, withNewHosts } from "../../support/cluster";
import { destroyAndCheck } from "../../support/destroy";
import { assertNothingBroken, ha } from "../../support/ha";
import { assertWiped } from "../../support/hostAssertions";
import { addHost, deleteLines, setLost } from "../../support/hostLines";
import { kubectl, nodeNames, waitFor } from "../../support/kubectl";
import {
  assertUpChangesNothing,
  editConfig,
  lab,
  progress,
  runOn,
  saveKubeconfig,
  up,
} from "../../support/lab";
import { targetsUp } from "../../support/prometheus";
import { eventually } from "../../support/timeouts";
import { assertProxyRequestsCpu, assertVersion, configureVersion } from "../../support/upgrade";

const { LAB_IMAGES: images = "", LAB_CHARTS: charts = "" } = process.env;
const SHAPE = {
  ...COMPACT_WITH_SERVICES,
  workers: 1,
  cni: "calico",
  calico: ADVISED_CALICO,
  images,
  charts,
} as const;

/** By default Calico tunnels only between subnets, and the lab has one. */
const alwaysTunnel = () =>
  editConfig((cluster) => (cluster["network"] = { cni: "calico", encapsulation: "VXLAN" }));

/** The nodes that own a block of addresses. */
const blockOwners = () => kubectl("get", "ipamblocks", "-o", "jsonpath={.items[*].spec.affinity}");

/** Fails unless Calico's two API servers run on different nodes. */
const assertServersApart = () =>
  eventually(60, async () => {
    const nodes = "jsonpath={.items[*].spec.nodeName}";
    const seen = await kubectl("get", "pods", "-A", "-l", "k8s-app=calico-apiserver", "-o", nodes);
    assert.match(seen, /^(\w+) (?!\1$)\w+$/);
  });

describe("a cluster with Calico", () => {
  before(function () {
    if (!images || !charts)
      pend(
        this,
        "needs the image archives of both versions of Calico in LAB_IMAGES, and their charts in LAB_CHARTS",
      );
  });
  withNewHosts(SHAPE);

  it("is built with all add-ons by one `up`, and Calico's API server serves", async () => {
    // With all add-ons, a fourth node is too much for a machine with 2 CPUs. The second cluster has the worker.
    await deleteLines("w1");
    assertChecksPassed(await up());
    await saveKubeconfig();
    await waitFor(0, "--for=condition=Available", "apiservice/v3.projectcalico.org");
    await assertServersApart();
  });

  it("has no scrape target down, and nothing broken", async () => {
    await eventually(120, async () =>
      assert.equal((await targetsUp()).filter(({ metric }) => metric["job"] === "calico").length, 3),
    );
    await assertNothingBroken();
  });

  it("is not changed by a further `up`", () => assertUpChangesNothing());

  it("leaves the hosts like new when it is destroyed", () => destroyAndCheck());

  it("is built again on these hosts, with the default version, and tunnels between all nodes", async () => {
    const without = ["storage", ...SERVICES.filter((part) => part !== "samples")] as const;
    await prepare(lab, { without, onlyWebApp: true, calico: DEFAULT_VERSIONS.calico }, progress);
    await alwaysTunnel();
    assertChecksPassed(await up());
    await saveKubeconfig();
    await assertServersApart();
    await openSample(lab);
  });

  it("sends the traffic between pods through VXLAN", async () => {
    const remove = await createClients(["client"]);
    const node = await kubectl("-n", "clients", "get", "pod", "client", "-o", "jsonpath={.spec.nodeName}");
    const pod = await inSample(
      "get",
      "pods",
      `--field-selector=spec.nodeName!=${node}`,
      "-o",
      "jsonpath={.items[0].status.podIP}",
    );
    const received = async () =>
      Number(await runOn(node, "cat /sys/class/net/vxlan.calico/statistics/rx_packets"));
    const before = await received();
    await execInClient("client", `wget -qO- http://${pod}:8080/`);
    assert.match(await runOn(node, `ip route get ${pod}`), /dev vxlan\.calico/);
    assert((await received()) > before);
    await remove();
  });

  it("loses no request while Calico is upgraded", async () => {
    await prepare(lab, { onlyWebApp: true, calico: ADVISED_CALICO }, progress);
    await alwaysTunnel();
    await withClients(async () => assertChecksPassed(await up()));
    const running = await kubectl(
      "get",
      "pods",
      "-A",
      "-l",
      "k8s-app=calico-node",
      "-o",
      "jsonpath={.items[*].spec.containers[0].image}",
    );
    assert.deepEqual([...new Set(running.split(" "))], [`quay.io/calico/node:v${ADVISED_CALICO}`]);
  });

  it("loses no request while a node reboots", async () => {
    await withClients(async () => assert.equal((await ha("reboot", "m2")).code, 0));
  });

  it("replaces a dead worker, and frees its addresses", async () => {
    assert.match(await blockOwners(), /host:w1/);
    await hosts.kill(lab, "w1");
    await setLost("w1");
    await addHost("w2", { ...SHAPE, workers: 2 });
    assertChecksPassed(await up());
    await eventually(120, async () => assert.doesNotMatch(await blockOwners(), /host:w1/));
  });

  it("refuses the removed worker when it boots again", async () => {
    await hosts.start(lab, "w1");
    await eventually(60, () =>
      runOn("w1", "journalctl -b -u kubelet | grep 'this host was removed from the cluster'"),
    );
    assert(!(await nodeNames()).includes("w1"));
  });

  it("takes that worker back, and wipes one whose entry is deleted", async () => {
    await setLost("w1", false);
    await deleteLines("w2");
    assertChecksPassed(await up());
    assert.deepEqual(
      (await nodeNames()).filter((name) => name.startsWith("w")),
      ["w1"],
    );
    await assertWiped("w2");
  });

  it("loses no request while Kubernetes is upgraded", async () => {
    await configureVersion("1.37.2");
    await alwaysTunnel();
    await withClients(async () => assertChecksPassed(await up()));
    await assertVersion("1.37.2");
    await assertProxyRequestsCpu();
  });
});
