import { strict as assert } from "node:assert";
import type { Pod } from "../../../../components/observe/observation";
import type { HostSpec } from "../../../../components/spec/types";
import { exhaustedBudget, FAULTS, observerOf, type Fault, type Situation } from "../../../../ha/drill/faults";
import { marksOf } from "../../../../ha/drill/marks";
import { expectationsOf, timeLimitOf } from "../../../../ha/drill/outage";
import { HOSTS } from "../exampleHosts";

const SETTINGS = {
  "controlPlane.nodeMonitorGraceSeconds": "50 s",
  "controlPlane.podEvictionSeconds": "60 s",
};
const MARKS = marksOf(SETTINGS, 1);

const pod = (node: string, more: Partial<Pod> = {}): Pod => ({
  namespace: "shop",
  name: "web",
  node,
  ready: true,
  labels: { app: "web" },
  ...more,
});

const members = (hosts: readonly HostSpec[], leader: string) =>
  hosts.map(({ name, address }) => ({
    id: name,
    address,
    learner: false,
    healthy: true,
    leads: name === leader,
  }));

const EXTERNAL: Situation = {
  hosts: HOSTS,
  members: members(HOSTS.slice(0, 3), "e1"),
  vip: ["lb2"],
  leases: { "controller-manager": "m2", scheduler: "m3" },
  schedulable: ["w1", "w2", "w3", "foreign"],
  workloads: { pods: [pod("w1"), pod("w1"), pod("w2"), pod("w3"), pod("w3")], budgets: [] },
  defaultClass: "local-path",
};

const masters = HOSTS.slice(3, 6).map((host): HostSpec => ({
  ...host,
  otherRoles: ["worker", "loadbalancer"],
}));
const COMPACT: Situation = {
  ...EXTERNAL,
  hosts: masters,
  members: members(masters, "m1"),
  vip: ["m1"],
  leases: { "controller-manager": "m2", scheduler: "m2" },
  schedulable: ["m1", "m2", "m3"],
};

const faults = (name: string, seen: Situation) => FAULTS[name]!.map((planner) => planner(seen, MARKS));
const first = (name: string, seen: Situation) => faults(name, seen)[0] as Fault;

describe("the fault of a drill", () => {
  const cases: [drill: string, external: string[], compact: string[]][] = [
    ["load-balancer", ["lb2 from w3"], ["m1 from m3"]],
    ["control-plane", ["m2,e1 from w3"], ["m2 from m3"]],
    ["partition", ["e2 from w3", "lb2 from w3"], ["m2 from m3", "m1 from m3"]],
    ["worker", ["w2 from w3"], ["m3 from m2"]],
    ["storage", ["w2 from w3"], ["m3 from m2"]],
  ];
  for (const [name, ...expected] of cases)
    it(`${name} hits the hosts that have its role, and is observed from another one`, () => {
      const hit = (seen: Situation) =>
        (faults(name, seen) as Fault[]).map(
          (one) => `${one.hosts.join()} from ${observerOf(one, seen)?.name}`,
        );
      assert.deepEqual([hit(EXTERNAL), hit(COMPACT)], expected);
    });

  it("is skipped where the cluster lacks its part", () => {
    const skipped = (seen: Situation) =>
      Object.keys(FAULTS).filter((name) => faults(name, seen).some((one) => typeof one === "string"));
    assert.deepEqual(skipped({ ...EXTERNAL, vip: [] }), ["load-balancer", "partition"]);
    assert.deepEqual(skipped({ ...EXTERNAL, defaultClass: undefined }), ["storage"]);
    assert.deepEqual(skipped({ ...EXTERNAL, schedulable: ["w1", "foreign"] }), ["worker", "storage"]);
  });

  it("expects only those leases to move that its host holds", () => {
    const moving = (seen: Situation) => first("control-plane", seen).expected.map(({ of }) => of);
    assert.deepEqual(moving(EXTERNAL), ["etcd leader", "controller-manager"]);
    assert.deepEqual(moving(COMPACT), ["etcd leader", "controller-manager", "scheduler"]);
  });

  it("waits for an alert only if the cluster has Prometheus", () => {
    const fault = first("load-balancer", EXTERNAL);
    const prometheus = pod("w1", {
      namespace: "monitoring",
      owner: { kind: "StatefulSet", name: "prometheus" },
    });
    const monitored = { ...EXTERNAL, workloads: { pods: [prometheus], budgets: [] } };
    assert.equal(expectationsOf(fault, monitored, MARKS).at(-1)?.of, "LoadBalancerDown");
    assert(timeLimitOf(fault, EXTERNAL, MARKS) <= 30 && timeLimitOf(fault, monitored, MARKS) > 60);
  });

  it("has marks that follow the profile and the tolerance", () => {
    const large = marksOf({ ...SETTINGS, "controlPlane.podEvictionSeconds": "300 s" }, 1);
    assert.equal(large.replaced - MARKS.replaced, 240);
    assert.deepEqual(marksOf({}, 1), large);
    assert.equal(marksOf(SETTINGS, 2).vip, 2 * MARKS.vip);
  });

  it("is refused if a disruption budget can't spare the pods of its host", () => {
    const refusing = (host: string, disruptionsAllowed: number, namespace = "shop") =>
      exhaustedBudget([host], {
        pods: EXTERNAL.workloads.pods,
        budgets: [
          {
            metadata: { namespace, name: "web" },
            spec: { selector: { matchLabels: { app: "web" } } },
            status: { disruptionsAllowed },
          },
        ],
      });
    assert.deepEqual([refusing("w1", 1), refusing("w2", 0)], ["shop/web", "shop/web"]);
    assert(!refusing("w2", 1) && !refusing("m1", 0) && !refusing("w1", 0, "other"));
  });
});
