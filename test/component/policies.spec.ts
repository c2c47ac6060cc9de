import assert from "node:assert/strict";
import { at, type Planned } from "../../policies/rule";
import { RULES } from "../../policies/rules";
import { parseCluster } from "../../components/spec/parse";
import type { Run } from "./support/engine";
import { build, exampleRun, STACKS, written, type Written } from "./support/stacks";
import { reveal } from "./support/wire";

const EXCEPTION = "policy.ha-kubernetes.io/";

const planOf = (run: Run): Planned[] =>
  run.all.map(({ type, name, inputs }) => ({ type, name, props: reveal(inputs) as Planned["props"] }));

const violations = (plan: readonly Planned[], rules: typeof RULES) =>
  rules.flatMap(({ name, judge }) =>
    plan.flatMap((resource) =>
      judge(resource, plan).map((violation) => `${name}: ${resource.name} ${violation}`),
    ),
  );

/** Enables everything that is optional. */
const everything = (config: Written) => {
  const s3 = { url: "https://s3.example.com", bucket: "backups", accessKeySecret: "k", secretKeySecret: "k" };
  const ceph = {
    clusterId: "b9127830-b0cc-4e34-aa47-9d1a2e9949a8",
    monitors: ["192.168.10.60:6789"],
    pool: "p",
    keySecret: "k",
  };
  config["network"] = { cni: "kube-router" };
  config["backup"] = { s3 };
  config["storage"] = { ceph, nfs: { server: "192.168.10.50", share: "/srv/nfs" } };
  config["samples"] = { webApp: true, distributedApp: true, nginxHa: true, mysql: { enabled: true } };
};

let built: Promise<Run> | undefined;
const runOfEverything = () =>
  (built ??= build(parseCluster(written("small", everything)), { secrets: { k: "value" } }));

describe("policies, for our own stacks", () => {
  const mandatory = RULES.filter(({ level }) => level === "mandatory");

  for (const stack of STACKS) {
    it(`have no mandatory violation in the ${stack} example`, async () => {
      assert.deepEqual(violations(planOf(await exampleRun(stack)), mandatory), []);
    });
  }

  it("have no mandatory violation with everything enabled", async () => {
    assert.deepEqual(violations(planOf(await runOfEverything()), mandatory), []);
  });

  it("have exceptions only for objects that would violate them", async () => {
    for (const run of [await exampleRun("large"), await runOfEverything()]) {
      const plan = planOf(run);
      for (const one of plan) {
        const annotations = Object.keys(at(one.props, "metadata", "annotations") ?? {});
        const metadata = { ...(one.props["metadata"] as object), annotations: {} };
        const bare = { ...one, props: { ...one.props, metadata } };
        for (const key of annotations.filter((name) => name.startsWith(EXCEPTION))) {
          const rule = RULES.find(({ name }) => `${EXCEPTION}${name}` === key);
          assert.ok(rule, `${one.name}: ${key}`);
          assert.notDeepEqual(rule.judge(bare, plan), [], `${one.name}: ${key}`);
        }
      }
    }
  });

  it("find these NetworkPolicies in our namespaces", async () => {
    const policies = planOf(await runOfEverything())
      .filter(({ type }) => type === "kubernetes:networking.k8s.io/v1:NetworkPolicy")
      .map(({ props }) => ({
        namespace: at(props, "metadata", "namespace"),
        spec: at(props, "spec"),
      }));
    const clients = { namespaceSelector: { matchLabels: { "ha-kubernetes/monitoring-client": "true" } } };
    const monitoring = {
      namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": "monitoring" } },
    };
    for (const [namespace, ingress] of [
      ["monitoring", [{ from: [{ podSelector: {} }, clients] }]],
      ["velero", [{ from: [monitoring, clients], ports: [{ protocol: "TCP", port: 8085 }] }]],
      ["local-path-storage", []],
    ] as const)
      assert.deepEqual(
        policies.filter((one) => one.namespace === namespace).map(({ spec }) => spec),
        // Egress stays open.
        [{ podSelector: {}, policyTypes: ["Ingress"], ingress }],
      );
  });

  it("get the racks and zones of masters and etcd members", async () => {
    const places: Record<string, object> = {
      "etcd-1": { rack: "r1", zone: "a" },
      "etcd-2": { rack: "r1", zone: "a" },
      "etcd-3": { rack: "r2", zone: "a" },
      "worker-1": { zone: "b" },
    };
    const run = await build(
      parseCluster(
        written("small", (config) => {
          for (const host of config.hosts) Object.assign(host, places[String(host["name"])]);
        }),
      ),
    );
    const quorum = RULES.filter(({ name }) => name.startsWith("quorum-over-"));
    assert.deepEqual(violations(planOf(run), quorum), [
      "quorum-over-racks: dev has 2 of 3 etcd members in rack r1: put them into three racks",
      "quorum-over-zones: dev has 3 of 3 etcd members in zone a: put them into three zones",
    ]);
  });
});
