import assert from "node:assert/strict";
import { verdictLine } from "../../../components/resources/checks/runChecks";
import { FakeCluster, FAST, notOk, pod } from "./fakeCluster";

describe("the final checks", () => {
  it("report no problem of a healthy cluster, without a pause, and delete their pods", async () => {
    const cluster = new FakeCluster();
    const findings = await cluster.findings({
      nodes: "m1,m2,w1",
      version: "1.36.4",
      etcd: "10.0.0.1,10.0.0.2,10.0.0.3",
    });
    assert.deepEqual(notOk(findings), ["warn certificates"]);
    assert.equal(
      findings.map(({ check }) => check).join(" "),
      "api nodes versions system-pods leases bootstrap-tokens etcd etcd-leader certificates kubelets pod-network service dns network-policy",
    );
    assert.equal(verdictLine(findings), "passed\n");
    assert.equal(cluster.seconds, 0);
    assert.match(cluster.requests.at(-1)!, /^DELETE \/api\/v1\/namespaces\/ha-kubernetes-checks-\d{8} /);
  });

  it("change nothing and read the nodes once when they look only once", async () => {
    const cluster = new FakeCluster();
    await cluster.findings({ ...FAST, workloads: "yes" });
    assert.deepEqual(
      cluster.requests.filter((request) => !request.startsWith("GET") || request.includes("/nodes")),
      ['GET /api/v1/nodes ""'],
    );
  });

  it("are repeated until a failure has passed", async () => {
    const cluster = new FakeCluster().add("pods", pod("x", "Pending"));
    cluster.sleep = () => Promise.resolve(void cluster.add("pods", pod("x")));
    assert.equal(verdictLine(await cluster.findings()), "passed\n");
  });

  for (const [answer, registries, seconds] of [
    ["502 Bad Gateway", "yes", 600],
    ["a/b:0: not found", "yes", 45],
    ["502 Bad Gateway", "no", 45],
  ] as const) {
    it(`wait ${seconds} s for an image after "${answer}", with registries: ${registries}`, async () => {
      const cluster = new FakeCluster().add("pods", pod("x", `ImagePullBackOff: ${answer}`));
      assert.match(
        verdictLine(await cluster.findings({ deadline: "600", registries })),
        new RegExp(`system-pods: .*${answer}`),
      );
      assert.ok(cluster.seconds >= seconds && cluster.seconds < seconds + 10, `${cluster.seconds}`);
    });
  }

  it("judge the objects without the endpoint, and name only the API if no server answers", async () => {
    const cluster = new FakeCluster();
    const found = async () =>
      notOk(await cluster.findings({ ...FAST, masters: "10.0.0.1", etcd: "10.0.0.1", certificates: "no" }));
    cluster.outputs["readyz 10.0.0.100"] = new Error("refused");
    assert.deepEqual(await found(), ["fail api"]);
    cluster.answers["/"] = { status: 401, body: "Unauthorized" };
    assert.deepEqual(await found(), ["fail api", "fail cluster"]);
    cluster.outputs["readyz"] = new Error("refused");
    assert.deepEqual(await found(), ["fail api", "fail api-servers"]);
  });
});
