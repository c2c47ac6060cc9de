import { strict as assert } from "node:assert";
import type { types } from "@pulumi/kubernetes";
import { siteCa } from "../../../../lab/site/certificates";
import { serveOidcIssuer, type OidcIssuer } from "../../../../lab/site/oidcIssuer";
import { serveRouter, type Router } from "../../../../lab/site/router";
import type { Config } from "../../../../lab/stackConfig";
import { assertChecksPassed } from "../../support/checks";
import { COMPACT_WITH_WORKER, MASTERS, removeAll, withNewHosts } from "../../support/cluster";
import { health } from "../../support/ha";
import { kubectl, kubectlOnM1 } from "../../support/kubectl";
import { editConfig, failingUp, lab, runOn, saveKubeconfig, up } from "../../support/lab";
import { eventually } from "../../support/timeouts";

const NODES_ASN = 64_600;
const ROLE = "node-role.kubernetes.io/gpu";

function setHost(cluster: Config, name: string, keys: object): void {
  Object.assign(cluster.hosts.find((host) => host.name === name) ?? {}, keys);
}

/** A node's labels and taints that are not those of Kubernetes, in kubectl's form. */
async function marksOf(name: string): Promise<string[]> {
  const { metadata, spec } = JSON.parse(
    await kubectl("get", "node", name, "-o", "json"),
  ) as types.output.core.v1.Node;
  const taints = (spec.taints as typeof spec.taints | undefined) ?? [];
  return [
    ...Object.entries(metadata.labels).map(([key, value]) => `${key}=${value}`),
    ...taints.map(({ key, value, effect }) => `${key}=${value}:${effect}`),
  ]
    .filter((mark) => mark.startsWith("example.com/") || mark.startsWith(ROLE))
    .sort();
}

/** Who the API takes the bearer of a token for. */
function whoIs(token: string): Promise<string> {
  // Without the administrator's certificate, which would count first.
  const server = [
    "--server=https://192.168.10.100:6443",
    "--certificate-authority=/etc/kubernetes/pki/ca.crt",
  ];
  const who = "auth whoami -o jsonpath='{.status.userInfo.username} {.status.userInfo.groups}'";
  return runOn("m1", `kubectl --kubeconfig /dev/null ${server.join(" ")} --token ${token} ${who}`);
}

describe("a cluster with a site's own settings", () => {
  let issuer: OidcIssuer;
  let router: Router;
  const oidc = (more: object = {}): object => ({
    issuerUrl: issuer.url,
    clientId: "kubernetes",
    groupsClaim: "groups",
    ...more,
  });
  const controlPlane = (more: object = {}): object => ({
    oidc: oidc(),
    apiServerArgs: { "event-ttl": "4h", "audit-log-maxage": 7 },
    controllerManagerArgs: { "terminated-pod-gc-threshold": 100 },
    schedulerArgs: { "kube-api-qps": 60 },
    ...more,
  });
  const jane = (more: object = {}): string =>
    issuer.token({ aud: "kubernetes", sub: "jane", groups: ["admins"], ...more });

  withNewHosts(COMPACT_WITH_WORKER);
  after(removeAll);

  before(async () => {
    [issuer, router] = [await serveOidcIssuer(lab), await serveRouter(lab, NODES_ASN)];
    const { pem } = await siteCa(lab);
    await editConfig((cluster) => {
      cluster["trustedCas"] = [pem];
      cluster["controlPlane"] = controlPlane({ schedulerArgs: { "kube-api-pqs": 60 } });
      cluster["kubelet"] = { systemReserved: { cpu: "500m", memory: "1Gi" }, containerLogMaxSize: "50Mi" };
      Object.assign(cluster["network"] as object, {
        mtu: 1400,
        bgp: { asn: NODES_ASN, peers: [router.peer] },
      });
      setHost(cluster, "m2", { labels: { "example.com/disk": "nvme" } });
      setHost(cluster, "w1", {
        labels: { "example.com/gpu": "true", [ROLE]: "" },
        taints: ["example.com/gpu=true:NoSchedule"],
      });
    });
  });

  it("is not built with a flag that the program lacks, which `up` names", async () => {
    assert.match(
      await failingUp(),
      /kube-scheduler refuses a flag: unknown flag: --kube-api-pqs.*schedulerArgs/,
    );
  });

  it("passes its checks", async () => {
    await editConfig((cluster) => void (cluster["controlPlane"] = controlPlane()));
    assert(assertChecksPassed(await up()).includes("node-labels"));
    await saveKubeconfig();
  });

  it("has the flags on every control plane node", async () => {
    for (const master of MASTERS) {
      const commands = await runOn(master, "ps -ww -eo args");
      assert.match(commands, /kube-apiserver .*--event-ttl=4h/);
      assert.deepEqual(commands.match(/--audit-log-maxage=\d+/g), ["--audit-log-maxage=7"]);
      assert.match(commands, /kube-controller-manager .*--terminated-pod-gc-threshold=100/);
      assert.match(commands, /kube-scheduler .*--kube-api-qps=60/);
    }
  });

  it("has kubelets with the settings, and the default for the other reservation", async () => {
    for (const node of ["m3", "w1"]) {
      const text = await kubectl("get", "--raw", `/api/v1/nodes/${node}/proxy/configz`);
      const { kubeletconfig } = JSON.parse(text) as { kubeletconfig: Record<string, unknown> };
      assert.deepEqual(kubeletconfig["systemReserved"], { cpu: "500m", memory: "1Gi" });
      assert.deepEqual(kubeletconfig["kubeReserved"], { cpu: "50m", memory: "256Mi" });
      assert.equal(kubeletconfig["containerLogMaxSize"], "50Mi");
    }
  });

  it("takes the issuer's tokens, but none for another client", async () => {
    assert.equal(
      await eventually(20, () => whoIs(jane())),
      'oidc:jane ["oidc:admins","system:authenticated"]',
    );
    await assert.rejects(whoIs(jane({ aud: "other" })), /Unauthorized/);
  });

  it("gives pods the MTU, and the router a route to each node's pods", async () => {
    const mtus = await Promise.all(MASTERS.map((host) => runOn(host, "ip -o link show master kube-bridge")));
    assert.deepEqual(new Set(mtus.join("").match(/mtu \d+/g)), new Set(["mtu 1400"]));
    const networks = (await kubectl("get", "nodes", "-o", "jsonpath={.items[*].spec.podCIDR}")).split(" ");
    await eventually(30, async () => assert.deepEqual((await router.routes()).sort(), networks.sort()));
  });

  it("has the labels and taints, also those that a kubelet may not set", async () => {
    assert.deepEqual(await marksOf("m2"), ["example.com/disk=nvme"]);
    assert.deepEqual(await marksOf("w1"), [
      "example.com/gpu=true",
      "example.com/gpu=true:NoSchedule",
      `${ROLE}=`,
    ]);
    assert.deepEqual(
      (await health()).findings.filter(({ verdict }) => verdict === "fail"),
      [],
    );
  });

  it("changes and removes them without a kubelet's restart, and keeps those of others", async () => {
    const started = (): Promise<string> => runOn("w1", "systemctl show -p MainPID kubelet");
    const before = await started();
    await kubectl("label", "node", "w1", "example.com/other=1");
    await kubectl("taint", "node", "w1", "example.com/other=1:PreferNoSchedule");
    await editConfig((cluster) => {
      setHost(cluster, "m2", { labels: {} });
      setHost(cluster, "w1", { labels: { [ROLE]: "" }, taints: ["example.com/gpu=a100:NoExecute"] });
    });
    assertChecksPassed(await up());
    assert.deepEqual(await marksOf("m2"), []);
    assert.deepEqual(await marksOf("w1"), [
      "example.com/gpu=a100:NoExecute",
      "example.com/other=1",
      "example.com/other=1:PreferNoSchedule",
      `${ROLE}=`,
    ]);
    assert.equal(await started(), before);
  });

  it("registers a node anew with its taints from the first moment, and gives it its labels back", async () => {
    const watchers = (verb: string): Promise<string[]> =>
      Promise.all(MASTERS.map((master) => runOn(master, `systemctl ${verb} ha-kubernetes-node-labels`)));
    await watchers("stop");
    await kubectlOnM1("delete", "node", "w1");
    await runOn("w1", "systemctl restart kubelet");
    assert.deepEqual(await eventually(30, () => marksOf("w1")), ["example.com/gpu=a100:NoExecute"]);
    await watchers("start");
    await eventually(20, async () => assert((await marksOf("w1")).includes(`${ROLE}=`)));
    await kubectl("label", "node", "w1", `${ROLE}-`);
    await eventually(20, async () => assert((await marksOf("w1")).includes(`${ROLE}=`)));
  });

  it("takes other OIDC settings by `up`, and without a prefix no group of Kubernetes' own", async () => {
    await editConfig(
      (cluster) => void (cluster["controlPlane"] = controlPlane({ oidc: oidc({ groupsPrefix: "" }) })),
    );
    await up();
    assert.equal(await eventually(20, () => whoIs(jane())), 'oidc:jane ["admins","system:authenticated"]');
    await assert.rejects(whoIs(jane({ groups: ["system:masters"] })), /Unauthorized/);
  });
});
