import { strict as assert } from "node:assert";
import { withFakeCluster, type FakeCluster } from "./fakeCluster";

describe("checks.sh, of what others run on the cluster", () => {
  const { run, seen } = withFakeCluster();
  const look = (check: string, lists: FakeCluster["lists"], ...args: string[]) =>
    seen(check, { ...(lists && { lists }) }, "--fast", "workloads=yes", ...args);
  const ago = (seconds: number) => new Date(Date.now() - seconds * 1000).toISOString().replace(/\.\d+/, "");

  it("runs only with workloads=yes", () => {
    assert.equal(seen("pods", {}, "--fast"), undefined);
    const { findings } = run({}, "--fast", "workloads=yes");
    const ours = findings.filter(({ check }) =>
      ["pods", "volumes", "budgets", "webhooks", "events", "resources"].includes(check),
    );
    assert.deepEqual(
      ours.map(({ verdict }) => verdict),
      Array(6).fill("ok"),
    );
  });

  it("fails if the cluster's DNS does not answer", () => {
    assert.equal(look("dns", undefined), "fail no server answers at 255.255.255.255");
  });

  it("warns of pods that are not ready, except for new ones and the cluster's own", () => {
    const pod = (name: string, ready: string, state: string, age: string) =>
      `${name.replace("/", " ")} ${ready} ${state} 4 (3m ago) ${age} 10.244.1.2 w1 <none> <none>`;
    const pods = [
      pod("shop/web", "1/1", "Running", "3d"),
      pod("shop/cart", "0/1", "CrashLoopBackOff", "3d"),
      pod("shop/new", "0/1", "ContainerCreating", "20s"),
      pod("kube-system/coredns", "0/1", "Running", "3d"),
      pod("shop/pay", "1/2", "Running", "5m"),
    ];
    assert.equal(
      look("pods", { pods }),
      "warn shop/cart is CrashLoopBackOff, shop/pay is Running with 1/2 ready",
    );
  });

  it("warns of claims that wait for a volume, and of volumes that are lost", () => {
    const claim = (name: string, phase: string) => `PersistentVolumeClaim shop/${name} ${phase} ${ago(600)}`;
    const bound = claim("a", "Bound");
    const released = `PersistentVolume pvc-1 Released ${ago(600)}`;
    assert.equal(
      look("volumes", { volumes: [bound, released] }),
      "ok 1 claims are bound; 1 released volumes still keep their data",
    );
    assert.equal(
      look("volumes", { volumes: [bound, claim("b", "Pending")] }),
      "warn claims without a volume: shop/b",
    );
    assert.equal(
      look("volumes", { volumes: [claim("b", "Pending"), claim("c", "Lost")] }),
      "warn shop/c is Lost",
    );
  });

  it("warns of budgets that allow no eviction", () => {
    const budgets = ["shop/db (1 of 1 healthy, 1 must stay)"];
    assert.match(look("budgets", { budgets }) ?? "", /^warn no pod may be evicted.*: shop\/db \(1 of 1/);
  });

  it("warns of webhooks without endpoints, also of those that convert custom resources", () => {
    const clientConfig = { service: { namespace: "shop", name: "hook" } };
    const spec = { conversion: { webhook: { clientConfig } } };
    const webhooks = [
      JSON.stringify({ kind: "CustomResourceDefinition", metadata: { name: "carts.shop" }, spec }),
    ];
    assert.match(
      look("webhooks", { webhooks }) ?? "",
      /^warn conversion webhook of carts\.shop: .*shop\/hook/,
    );
  });

  it("warns of repeated events, but not of old or single ones", () => {
    const events = [`${ago(60)} 3 Unhealthy shop/web`, `${ago(7200)} 500 BackOff shop/old`];
    assert.equal(look("events", { events }), "ok 1 warnings in the last 15 minutes, none again and again");
    assert.equal(
      look("events", { events: [...events, `${ago(60)} 40 FailedMount shop/db`] }),
      "warn again and again: FailedMount of shop/db (40 times)",
    );
  });

  it("warns of full nodes", () => {
    assert.equal(look("resources", { pressure: ["w1 DiskPressure"] }), "warn w1 DiskPressure");
    const usage = ["m1 200m 10% 1000Mi 30%", "w1 1900m 95% 2000Mi 60%"];
    assert.equal(look("resources", { usage }, "metrics=yes"), "warn w1 uses 95% of its CPUs");
  });

  it("names the alerts that fire", () => {
    const alerts = [
      'ALERTS{alertname="NodeDown", instance="a"} => 1 @[1]',
      'ALERTS{alertname="NodeDown"} => 1 @[1]',
    ];
    assert.equal(
      look("alerts", { alerts }, "namespaces=kube-system,monitoring"),
      "warn firing: NodeDown (2)",
    );
    assert.equal(look("alerts", {}, "namespaces=kube-system,monitoring"), "ok none fires");
  });
});
