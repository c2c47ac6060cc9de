import { strict as assert } from "node:assert";
import { withFakeCluster, healthy } from "./fakeCluster";

describe("checks.sh, of the network", () => {
  const { run, seen, noted } = withFakeCluster();

  it("names a pair of nodes without a connection", () => {
    assert.equal(
      seen("pod-network", { refused: ["m2 10.244.2.2"] }),
      "fail m2 can't reach w1: dial tcp 10.244.2.2: i/o timeout",
    );
  });
  it("repeats only failed connections, as on busy hosts others fail each time", () => {
    const change = { refused: ["m2 10.244.2.2"], refusedLater: ["w1 10.96.7.7"] };
    const { findings, stderr } = run(change, "deadline=30");
    assert.deepEqual(
      findings.filter(({ verdict }) => verdict === "fail"),
      [],
    );
    assert.equal(noted("asked"), "m2 10.244.2.2\n");
    assert.match(stderr, /^checks\.sh: after \d+ s: pod-network\tm2 can't reach w1: .*\n$/);
  });
  it("gives up on nodes that stay cut off before the deadline, and ends the other checks too", () => {
    const change = { refused: ["m2 10.244.2.2"], refusedLater: ["m2 10.244.2.2"] };
    const { findings, stderr } = run(change, "deadline=40", "cut=0", "nodes=missing");
    const failed = findings.filter(({ verdict }) => verdict === "fail").map(({ check }) => check);
    assert.deepEqual(failed, ["nodes", "pod-network"]);
    assert.doesNotMatch(stderr, /pod-network|after [23]\d s/);
  });
  it("starts no further `kubectl proxy` after all connections have worked", () => {
    run({ exec: "" }, "deadline=4");
    assert.equal(noted("proxied").match(/\n/g)?.length, 1);
  });
  it("distinguishes a Service that fails on one node from a broken network", () => {
    const { findings } = run({ refused: ["w1 10.96.7.7"] });
    const bad = findings.filter(({ verdict }) => verdict === "fail");
    assert.deepEqual(
      bad.map((finding) => `${finding.check} ${finding.seen}`),
      ["service w1 can't reach 10.96.7.7: dial tcp 10.96.7.7: i/o timeout"],
    );
  });
  it("names the node on which DNS does not answer", () => {
    assert.equal(
      seen("dns", { refused: ["w1 kubernetes.default"] }),
      "fail w1 can't reach kubernetes.default: dial tcp kubernetes.default: i/o timeout",
    );
  });
  it("fails if a denied connection works", () => {
    assert.equal(seen("network-policy", { exec: "" }), "fail a connection that a policy denies goes through");
  });
  it("only warns if the operator's own network enforces no policy", () => {
    assert.match(seen("network-policy", { exec: "" }, "policies=optional") ?? "", /^warn/);
  });
  it("fails if an allowed connection does not work", () => {
    assert.equal(
      seen("network-policy", { refused: ["m2 10.244.2.9"] }),
      "fail m2 can't reach guarded: dial tcp 10.244.2.9: i/o timeout",
    );
  });
  it("fails if the API server does not reach a kubelet, with its error", () => {
    const logs = [...healthy().logs.slice(0, 2), "error: remote error: tls: internal error"];
    assert.equal(
      seen("kubelets", { logs }),
      "fail no kubectl logs from w1: error: remote error: tls: internal error",
    );
    const exec = "error: unable to upgrade connection: Forbidden";
    assert.equal(seen("kubelets", { exec }), `fail kubectl exec on m1: ${exec}`);
  });
  it("deletes the namespaces of killed runs, but no other one that has got their label", () => {
    run({ leftovers: ["ha-kubernetes-checks-12345678", "shop"] });
    assert.match(noted("deleted"), /delete namespace ha-kubernetes-checks-12345678 --wait/);
    assert.doesNotMatch(noted("deleted"), /shop/);
  });
  it("reports why a check pod does not run", () => {
    const pods = [...healthy().pods.slice(0, -1), "pod/peer-w1|w1||ImagePullBackOff no such image"];
    assert.equal(
      seen("pod-network", { pods }),
      "fail pods don't run: peer-w1 on w1: ImagePullBackOff no such image",
    );
  });
});
