import assert from "node:assert/strict";
import { verdictLine } from "../../../components/resources/checks/runChecks";
import { LOCAL_PATH_NAMESPACE } from "../../../components/spec/wellKnown";
import { ago, FakeCluster, itFinds, node, notOk, object, pod } from "./fakeCluster";

describe("the checks of the pod network", () => {
  const refused = (dial: string) => (cluster: FakeCluster) => (cluster.refused = [[dial]]);
  const exec = (output: string) => (cluster: FakeCluster) => (cluster.outputs["/agnhost connect"] = output);
  const failures = async (cluster: FakeCluster, parameters = {}) =>
    notOk(await cluster.findings({ certificates: "no", etcd: "10.0.0.1", ...parameters }));

  itFinds({}, [
    [
      "name a pair without a connection",
      "fail pod-network: m2 can't reach w1: dial tcp: i/o timeout ->",
      refused("m2 at-w1"),
    ],
    ["name a node without the Service", "fail service: w1 can't reach 10.96.7.7", refused("w1 10.96.7.7")],
    ["don't blame the network for that", "ok pod-network: 6 pairs of 3 nodes", refused("w1 10.96.7.7")],
    [
      "name a node without DNS",
      "fail dns: w1 can't reach kubernetes.default",
      refused("w1 kubernetes.default"),
    ],
    [
      "fail if a denied connection works",
      "fail network-policy: a connection that a policy denies",
      exec("CONNECTED"),
    ],
    [
      "only warn of that with the operator's own network",
      "warn network-policy",
      exec("CONNECTED"),
      { policies: "optional" },
    ],
    [
      "fail if an allowed connection does not work",
      "fail network-policy: m2 can't reach guarded",
      refused("m2 at-guarded"),
    ],
    [
      "fail without a kubelet's logs",
      "fail kubelets: no kubectl logs from m2, w1: tls: internal error",
      (c) => (c.outputs[" logs "] = "tls: internal error\n[pod/peer-m1/agnhost] x"),
    ],
    ["fail without exec", "fail kubelets: kubectl exec on m1: error: Forbidden", exec("error: Forbidden")],
    [
      "say why a pod does not run",
      "fail pod-network: pods don't run: peer-w1 on w1: ImagePullBackOff no such image",
      (c) => (c.probes["peer-w1"] = "ImagePullBackOff: no such image"),
    ],
    [
      "say why the pods are refused",
      "fail pod-network: the check pods can't be made: denied",
      (c) => (c.answers["networkpolicies"] = { status: 403, body: "denied" }),
    ],
    [
      "take ten nodes of a large cluster",
      "ok pod-network: 90 pairs",
      (c) => c.add("nodes", ...Array.from({ length: 24 }, (_, i) => node(`x${i}`))),
    ],
    [
      "go on without a node that stays down",
      "ok pod-network: 2 pairs",
      (c) => c.add("nodes", node("w1", "Unknown")),
    ],
    ["mount a volume", "ok volume: a claim of class ceph", () => undefined, { class: "ceph" }],
    [
      "give the provisioner's own words for a claim that is not bound",
      /^fail volume: .*Pending.*no such pool/,
      (c) => {
        c.probes["volume"] = "Pending";
        const items = [{ type: "Warning", reason: "ProvisioningFailed", message: "no such pool" }];
        c.answers["/events"] = { status: 200, body: JSON.stringify({ items, metadata: {} }) };
      },
      { class: "ceph" },
    ],
    [
      "say why the helper pod of local volumes does not run",
      /^fail volume: .*: Pending; [^;]*helper-pod-create-pvc-own: ImagePullBackOff no busybox ->/,
      (c) => {
        c.probes["volume"] = "Pending";
        const claim = object("volume", { metadata: { uid: "own" } });
        c.answers["persistentvolumeclaims/volume"] = { status: 200, body: JSON.stringify(claim) };
        const helper = (uid: string, state: string) =>
          pod(`${LOCAL_PATH_NAMESPACE}/helper-pod-create-pvc-${uid}`, state);
        c.add("pods", helper("other", "Running"), helper("own", "ImagePullBackOff: no busybox"));
      },
      { class: "local-path" },
    ],
  ]);

  it("blame only the volume if its pod does not run, and connect only once meanwhile", async () => {
    const cluster = new FakeCluster();
    cluster.probes["volume"] = "Pending";
    assert.deepEqual(await failures(cluster, { class: "ceph" }), ["fail volume"]);
    assert.equal(cluster.dialled.length, 1);
  });

  it("shorten a long warning about the volume", async () => {
    const cluster = new FakeCluster();
    cluster.probes["volume"] = "Pending";
    const items = [{ type: "Warning", message: `no such\npool ${"x".repeat(2000)} in ceph` }];
    cluster.answers["/events"] = { status: 200, body: JSON.stringify({ items, metadata: {} }) };
    const volume = (await cluster.findings({ class: "ceph" })).find(({ check }) => check === "volume");
    assert.match(volume?.seen ?? "", /no such pool x{50,200} \.\.\. x{50,200} in ceph$/);
  });

  it("keep the registry's answer, which ends a long message about the helper pod", async () => {
    const cluster = new FakeCluster();
    cluster.probes["volume"] = "Pending";
    const claim = object("volume", { metadata: { uid: "own" } });
    cluster.answers["persistentvolumeclaims/volume"] = { status: 200, body: JSON.stringify(claim) };
    const state = `ImagePullBackOff: ${"failed to pull busybox, ".repeat(20)}not found`;
    cluster.add("pods", pod(`${LOCAL_PATH_NAMESPACE}/helper-pod-create-pvc-own`, state));
    const volume = (await cluster.findings({ class: "local-path" })).find(({ check }) => check === "volume");
    assert.match(volume?.seen ?? "", /helper-pod-create-pvc-own: ImagePullBackOff .* not found$/);
  });

  it("ask for the cause only if the volume is late", async () => {
    const cluster = new FakeCluster();
    cluster.probes["volume"] = "Pending";
    await cluster.findings({ class: "ceph", deadline: "60", pull: "45" });
    const count = (pattern: RegExp) => cluster.requests.filter((request) => pattern.test(request)).length;
    const [tries, causes] = [
      count(/^GET \S+check\S+\/pods(\?|$| )/),
      count(/^GET \S+persistentvolumeclaims\/volume/),
    ];
    assert(causes > 0 && causes < 0.6 * tries, `${causes} of ${tries} tries`);
  });

  it("let the volume be deleted with its claim, if its class retains volumes", async () => {
    for (const retains of ["yes", "no"]) {
      const cluster = new FakeCluster();
      await cluster.findings({ class: "ceph", retains });
      assert.equal(
        cluster.requests.some((request) => /^PATCH \S+\/pvc-1 .*"Delete"/.test(request)),
        retains === "yes",
      );
    }
  });

  it("repeat only failed connections, as on busy hosts others fail each time", async () => {
    const cluster = new FakeCluster();
    cluster.refused = [["m2 at-w1"], ["w1 10.96.7.7"]];
    assert.deepEqual(await failures(cluster), []);
    assert.deepEqual(cluster.dialled.slice(1), [["m2 at-w1"]]);
  });

  it("give up after three minutes on nodes that are cut off, and name that before other failures", async () => {
    const cluster = new FakeCluster();
    cluster.refused = [["m2 at-w1"]];
    const findings = await cluster.findings({ deadline: "600", nodes: "missing" });
    assert.match(
      verdictLine(findings),
      /2 checks fail, among them pod-network: m2 can't reach w1.*\topen the ports/,
    );
    assert.ok(cluster.seconds >= 180 && cluster.seconds < 190, `${cluster.seconds}`);
  });

  it("delete the namespaces of killed runs, but not that of a running one, nor another one with their label", async () => {
    const running = object("ha-kubernetes-checks-2", { metadata: { creationTimestamp: ago(60) } });
    const cluster = new FakeCluster().add(
      "namespaces",
      object("ha-kubernetes-checks-1"),
      running,
      object("shop"),
    );
    await cluster.findings();
    const deleted = cluster.requests.flatMap((request) => /^DELETE \S+\/(\S+)/.exec(request)?.[1] ?? []);
    assert.match(deleted.join(), /^ha-kubernetes-checks-1,ha-kubernetes-checks-\d{8}$/);
  });
});
