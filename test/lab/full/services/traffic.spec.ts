import { strict as assert } from "node:assert";
import { writeFile } from "node:fs/promises";
import { loadavg } from "node:os";
import { join } from "node:path";
import { CHECK_IMAGE } from "../../../../components/spec/artifacts";
import { Engine } from "../../../../lab/engine";
import type { EventFollower } from "../../../../lab/events";
import * as hosts from "../../../../lab/hosts/hosts";
import { BUNDLE_SERVER, inLabNetwork } from "../../../../lab/lab";
import { COMPACT_SHAPE } from "../../../../lab/labHosts";
import { ApiProbe, textOf } from "../../../../lab/probes/apiProbe";
import { run } from "../../../../lab/run";
import { pulumiUp, readState } from "../../../../lab/up";
import { assertChecksPassed } from "../../support/checks";
import { beforeWithoutTimeout, MASTERS, newHosts, removeAll } from "../../support/cluster";
import { gatewayExample } from "../../support/gatewayExample";
import { apply, createNamespace, kubectl, waitFor, waitForNodes } from "../../support/kubectl";
import { editConfig, lab, progress, runOn, saveKubeconfig } from "../../support/lab";
import { IMPORT_NETWORK_IMAGE } from "../../support/ownNetwork/image";
import { labels, query, targetsUp } from "../../support/prometheus";
import { eventually, sleep } from "../../support/timeouts";

const [GATEWAY, FIRST, SECOND] = ["192.168.10.240", "192.168.10.248", "192.168.10.249"];
const HOSTNAME = "shop.example.com";

/** A pod on every node, so that each may announce the address, and forwards to no pod of a dead node. */
const ECHO = `
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: echo, namespace: echo}
spec:
  selector: {matchLabels: {app: echo}}
  template:
    metadata: {labels: {app: echo}}
    spec:
      containers: [{name: echo, image: "${CHECK_IMAGE}", args: [serve-hostname]}]
      terminationGracePeriodSeconds: 0`;

function exposeEcho(name: string, externalTrafficPolicy: string): Promise<string> {
  const ports = [{ port: 80, targetPort: 9376 }];
  const spec = { type: "LoadBalancer", externalTrafficPolicy, selector: { app: "echo" }, ports };
  return apply(
    JSON.stringify({ apiVersion: "v1", kind: "Service", metadata: { name, namespace: "echo" }, spec }),
  );
}

/** Stands in for Docker Hub: hosts take only the package's own images from a bundle. */
const IMPORT_TRAEFIK = `bundle=http://${BUNDLE_SERVER.address}:${BUNDLE_SERVER.port}
  curl -fsS "$bundle/$(curl -fsS $bundle/manifest.txt | awk '/traefik/ { print $2 }')" | /usr/local/bin/ctr -n k8s.io images import --local -`;

const images = (): Promise<string> => run("bash", [join(lab.root, "lab/images/traffic.sh")]);

/** A client in the hosts' subnet, which is no node and has no route to the cluster's networks. */
const curl = (...args: string[]): Promise<string> =>
  run("nsenter", inLabNetwork(lab, "curl", "-fsS", "--noproxy", "*", "--max-time", "5", ...args));

const addressOf = (service: string): Promise<string> =>
  kubectl("-n", "echo", "get", "service", service, "-o", "jsonpath={.status.loadBalancer.ingress[*].ip}");

const answersAt = (address: string): Promise<void> =>
  eventually(60, async () => assert.match(await curl(`http://${address}/`), /^echo-/));

/** Runs the program that installs its own pod network. */
async function up(): Promise<EventFollower> {
  const root = join(lab.root, "test/lab/support/ownNetwork");
  return pulumiUp(lab, new Engine({ ...lab, root }, (await readState(lab))?.tools.pulumi ?? ""), progress);
}

/** Returns the names of the checks that have run. */
async function upWith(sections: object): Promise<string[]> {
  await editConfig((cluster) => Object.assign(cluster, sections));
  return assertChecksPassed(await up());
}

// One cluster for both features, as each build takes minutes.
describe("traffic from outside, into a cluster whose own pod network replaces kube-proxy", () => {
  beforeWithoutTimeout(async () => {
    const without = ["metrics", "logs", "backup", "samples"] as const;
    await newHosts({ ...COMPACT_SHAPE, without, images: await images() });
    await Promise.all(MASTERS.map((node) => runOn(node, IMPORT_NETWORK_IMAGE)));
  });
  after(removeAll);

  it("passes the checks of Services without kubeadm's kube-proxy", async () => {
    const network = { cni: "none", proxyMode: "none" };
    const checks = await upWith({ network, monitoring: { enabled: false, metricsServer: false } });
    await saveKubeconfig();
    assert(checks.includes("service"), checks.join());
    assert.doesNotMatch(await kubectl("-n", "kube-system", "get", "daemonsets,configmaps"), /kube-proxy/);
  });

  it("reaches a Service of type LoadBalancer when a running cluster gets addresses", async () => {
    await upWith({ metallb: { addresses: [FIRST, `${GATEWAY}/32`] } });
    await createNamespace("echo", { "pod-security.kubernetes.io/enforce": "baseline" });
    await apply(ECHO);
    await exposeEcho("local", "Local");
    await answersAt(FIRST);
  });

  it("reaches the application of examples/gateway by HTTPS", async () => {
    await kubectl("apply", "--server-side", "-f", join(await images(), "gateway-api"));
    await Promise.all(MASTERS.map((node) => runOn(node, IMPORT_TRAEFIK)));
    const example = await gatewayExample(HOSTNAME, GATEWAY);
    await example.up();
    const certificate = join(lab.dir, "gateway/ca.crt");
    await writeFile(certificate, await example.engine.pulumi(["stack", "output", "caCertificate"]));
    const verified = ["--cacert", certificate, "--resolve", `${HOSTNAME}:443:${GATEWAY}`];
    await eventually(60, async () => assert.match(await curl(...verified, `https://${HOSTNAME}/`), /^shop-/));
    await waitFor(30, "-n", "traefik", "--for=condition=Programmed", "gateway/web");
  });

  for (const round of [1, 2, 3])
    it(`goes on within 15 s when the announcing node loses power, round ${round}`, async () => {
      const announcing = 'jsonpath={.items[?(@.status.serviceName=="local")].status.node}';
      const node = await eventually(60, async () => {
        const nodes = await kubectl("-n", "metallb-system", "get", "servicel2statuses", "-o", announcing);
        assert.match(nodes, /^m\d$/);
        return nodes;
      });
      const client = await ApiProbe.start(lab, `http://${FIRST}/`);
      await hosts.kill(lab, node);
      await sleep(15_000);
      const answers = await client.stop();
      progress.say(`${node} without power, load ${loadavg()[0]?.toFixed(1)}: ${textOf(answers)}`);
      await hosts.start(lab, node);
      assert(answers.failed > 0 && answers.gap < 15, textOf(answers));
      await waitForNodes(3, 120);
      // The address returns to that node, when its speaker and its pod run again.
      const pod = await kubectl(
        "-n",
        "echo",
        "get",
        "pods",
        `--field-selector=spec.nodeName=${node}`,
        "-o",
        "name",
      );
      await eventually(120, async () => assert.equal(`pod/${await curl(`http://${FIRST}/`)}`, pod));
    });

  it("follows a Service to another address when its own is removed", async () => {
    const monitoring = { enabled: true, metricsServer: false, grafana: false };
    await upWith({ metallb: { addresses: [SECOND, GATEWAY] }, monitoring });
    await answersAt(SECOND);
    assert.equal(await addressOf("local"), SECOND);
    await assert.rejects(curl(`http://${FIRST}/`));
  });

  it("is watched by Prometheus, which notices only the Service for which no address is left", async () => {
    await exposeEcho("waiting", "Cluster");
    await eventually(120, async () => {
      const jobs = (await targetsUp()).map(({ metric }) => metric["job"] ?? "");
      const count = (job: string): number => jobs.filter((one) => one === job).length;
      assert.deepEqual([count("metallb-controller"), count("metallb-speaker")], [1, 3]);
      assert.deepEqual(labels(await query("metallb_speaker_announced"), "ip"), [GATEWAY, SECOND]);
      const alerts = await query('ALERTS{alertname=~"Service.*|MetalLB.*"}');
      assert.deepEqual(
        alerts.map(({ metric }) => `${metric["alertname"]} ${metric["service"]}`),
        ["ServiceWithoutAddress waiting"],
      );
    });
  });

  it("reaches the waiting Service at the next free address", async () => {
    await kubectl("-n", "echo", "delete", "service", "local");
    await eventually(30, async () => assert.equal(await addressOf("waiting"), SECOND));
    await answersAt(SECOND);
  });

  it("is not changed by a further `up`", async () => {
    assert.deepEqual(Object.keys((await up()).changes), ["same"]);
  });

  it("ends when the section is deleted", async () => {
    await upWith({ metallb: undefined });
    assert.equal(await kubectl("get", "namespace", "metallb-system", "--ignore-not-found"), "");
    await run("nsenter", inLabNetwork(lab, "ip", "neighbour", "flush", "to", SECOND));
    await assert.rejects(curl(`http://${SECOND}/`));
  });
});
