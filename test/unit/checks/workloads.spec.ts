import assert from "node:assert/strict";
import { ago, FakeCluster, itFinds, notOk, object, pod } from "./fakeCluster";

describe("the checks of what others run on the cluster", () => {
  const HEALTH = { fast: "yes", workloads: "yes", certificates: "no", etcd: "10.0.0.1" };
  const [METRICS, ALERTS] = [{ metrics: "yes" }, { namespaces: "kube-system,monitoring" }];
  const phased = (id: string, phase: string) => object(id, { status: { phase } });
  const claims =
    (...phases: string[]) =>
    (cluster: FakeCluster) =>
      cluster.add("persistentvolumeclaims", ...phases.map((phase, i) => phased(`shop/c${i}`, phase)));
  const event = (reason: string, count: number, age: number) =>
    object(reason, {
      reason,
      count,
      lastTimestamp: ago(age),
      involvedObject: { namespace: "shop", name: "db" },
    });
  const usage = (cpu: string, memory: string) => (cluster: FakeCluster) =>
    (cluster.answers["metrics.k8s.io"] = {
      status: 200,
      body: JSON.stringify({ items: [object("w1", { usage: { cpu, memory } })] }),
    });
  const budget = (disruptionsAllowed: number) => (cluster: FakeCluster) =>
    cluster.add(
      "poddisruptionbudgets",
      object("shop/db", {
        status: { expectedPods: 1, currentHealthy: 1, desiredHealthy: 1, disruptionsAllowed },
      }),
    );
  const conversion = { webhook: { clientConfig: { service: { namespace: "shop", name: "hook" } } } };

  it("find nothing on a healthy cluster, and are left out by `up`", async () => {
    const cluster = new FakeCluster();
    assert.deepEqual(notOk(await cluster.findings(HEALTH)), []);
    assert.ok(!(await cluster.findings()).some(({ check }) => check === "pods"));
  });

  itFinds(HEALTH, [
    [
      "fail if the DNS does not answer",
      "fail dns: no server answers at 10.96.0.10",
      (c) => (c.outputs["/dev/tcp/"] = ""),
    ],
    [
      "fail if it lacks a name",
      "fail dns: 10.96.0.10 does not know",
      (c) => (c.outputs["/dev/tcp/"] = " 131"),
    ],
    [
      "fail without its Service",
      "fail dns: no server answers at the Service",
      (c) => c.remove("services", "kube-dns"),
    ],
    [
      "warn of pods that are not ready, except for new ones and the cluster's own",
      "warn pods: shop/cart is CrashLoopBackOff, shop/pay is Running with 0/1 ready -> kubectl -n shop describe pod cart",
      (c) =>
        c.add(
          "pods",
          pod("shop/web"),
          pod("shop/cart", "CrashLoopBackOff"),
          pod("shop/new", "Pending", { metadata: { creationTimestamp: ago(20) } }),
          pod("coredns", "Running"),
          pod("shop/pay", "Running"),
        ),
    ],
    [
      "count released volumes",
      "ok volumes: 1 claims are bound; 1 released",
      (c) => claims("Bound")(c).add("persistentvolumes", phased("v", "Released")),
    ],
    [
      "warn of a claim that waits",
      "warn volumes: claims without a volume: shop/c1 ->",
      claims("Bound", "Pending"),
    ],
    ["warn of a lost volume first", "warn volumes: shop/c1 is Lost ->", claims("Pending", "Lost")],
    ["warn of a budget that allows no eviction", /^warn budgets: .*shop\/db \(1 of 1/, budget(0)],
    ["accept one that does", "ok budgets", budget(1)],
    [
      "warn of a conversion webhook without endpoints",
      /^warn webhooks: conversion webhook of carts: .*shop\/hook.*kubectl -n shop /,
      (c) => c.add("customresourcedefinitions", object("carts", { spec: { conversion } })),
    ],
    [
      "accept old and single events",
      "ok events: 1 warnings",
      (c) => c.add("events", event("Unhealthy", 3, 60), event("BackOff", 500, 7200)),
    ],
    [
      "accept that a pod had no node until a host was added",
      "ok events",
      (c) => c.add("events", event("FailedScheduling", 20, 60)),
    ],
    [
      "warn of repeated ones",
      "warn events: again and again: FailedMount of shop/db (40 times)",
      (c) => c.add("events", event("FailedMount", 40, 60)),
    ],
    [
      "warn of what can't be read",
      "warn events: can't be read: forbidden",
      (c) => (c.answers["/events"] = { status: 403, body: "forbidden" }),
    ],
    [
      "warn of a full disk",
      "warn resources: w1 DiskPressure",
      (c) =>
        c.add("nodes", object("w1", { status: { conditions: [{ type: "DiskPressure", status: "True" }] } })),
    ],
    ["warn of busy CPUs", "warn resources: w1 uses 95% of its CPUs ->", usage("1900m", "1Gi"), METRICS],
    [
      "tell the usage",
      "ok resources: the busiest node uses 10 % of its CPUs, the fullest 25 %",
      usage("200000001n", "1048576Ki"),
      METRICS,
    ],
    [
      "name the alerts that fire",
      "warn alerts: firing: NodeDown (2) ",
      (c) => (c.outputs["promtool"] = 'ALERTS{alertname="NodeDown"} => 1\n'.repeat(2)),
      ALERTS,
    ],
    ["accept none", "ok alerts: none fires", () => undefined, ALERTS],
  ]);
});
