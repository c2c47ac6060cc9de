import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { scriptOf } from "../../../components/rolling/askMaster";
import { CALICO_SHELL, calicoObstacles, type CalicoFacts } from "../../../components/rolling/calicoStep";
import { ApiServer } from "../node/apiServer";

const [OLD, NEW] = ["3.31.7", "3.32.1"];

describe("a change of Calico's version", () => {
  const adminPolicies = ["AdminNetworkPolicy/deny"];

  it("is refused from 3.31 to 3.32 while there are admin policies, also without a recorded version", () => {
    for (const recorded of [OLD, undefined])
      for (const version of [OLD, ""])
        assert.match(
          calicoObstacles(recorded, NEW, { version, adminPolicies }).join(),
          /no longer enforce AdminNetworkPolicy\/deny/,
        );
  });

  it("passes without them, within a minor version, and when the cluster is through with it", () => {
    assert.deepEqual(calicoObstacles(OLD, NEW, { version: OLD, adminPolicies: [] }), []);
    assert.deepEqual(calicoObstacles(OLD, "3.31.8", { version: OLD, adminPolicies }), []);
    assert.deepEqual(calicoObstacles(OLD, NEW, { version: NEW, adminPolicies }), []);
  });

  it("is refused in a cluster that can't be read only for that step", () => {
    assert.match(calicoObstacles(OLD, NEW, { problem: "timeout" }).join(), /can't be read.*timeout/);
    assert.deepEqual(calicoObstacles(OLD, OLD, { problem: "timeout" }), []);
    assert.deepEqual(calicoObstacles(NEW, NEW, { problem: "timeout" }), []);
  });

  it("can't be taken back after a rollout that the record does not know", () => {
    assert.match(
      calicoObstacles(OLD, OLD, { version: NEW, adminPolicies: [] }).join(),
      /write 3\.32\.1 again/,
    );
  });

  describe("with a real API server", () => {
    let api: ApiServer;
    ApiServer.forSuite((server) => (api = server));
    const read = (kubectl = api.kubectl("admin")) =>
      spawnSync("bash", {
        input: scriptOf(CALICO_SHELL, `api_kubectl() { ${kubectl} "$@"; }; calico`),
        encoding: "utf8",
      });
    const facts = (): CalicoFacts => JSON.parse(read().stdout) as CalicoFacts;
    function add(group: string, kind: string, plural: string, name: string, more: object = {}): void {
      const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
      const annotations = { "api-approved.kubernetes.io": "unapproved, a test" };
      const definition = {
        apiVersion: "apiextensions.k8s.io/v1",
        kind: "CustomResourceDefinition",
        metadata: { name: `${plural}.${group}`, annotations },
        spec: {
          group,
          scope: "Cluster",
          names: { kind, plural },
          versions: [{ name: "v1", served: true, storage: true, schema }],
        },
      };
      api.asAdmin(["create", "-f", "-"], JSON.stringify(definition));
      api.asAdmin(["wait", "--for=condition=Established", `crd/${plural}.${group}`]);
      api.asAdmin(
        ["create", "-f", "-"],
        JSON.stringify({ apiVersion: `${group}/v1`, kind, metadata: { name }, ...more }),
      );
    }

    it("knows the running version and both kinds of policies, whichever definitions exist", () => {
      assert.deepEqual(facts(), { version: "", adminPolicies: [] });
      add("operator.tigera.io", "Installation", "installations", "default", {
        status: { calicoVersion: `v${OLD}` },
      });
      assert.deepEqual(facts(), { version: OLD, adminPolicies: [] });
      add("policy.networking.k8s.io", "AdminNetworkPolicy", "adminnetworkpolicies", "deny");
      add(
        "policy.networking.k8s.io",
        "BaselineAdminNetworkPolicy",
        "baselineadminnetworkpolicies",
        "default",
      );
      assert.deepEqual(facts().adminPolicies, [
        "AdminNetworkPolicy/deny",
        "BaselineAdminNetworkPolicy/default",
      ]);
    });

    it("does not take a refused request for a cluster without policies", () => {
      assert.equal(read(api.kubectl("joiner")).stdout, "");
    });
  });
});
