import assert from "node:assert/strict";
import type { Kube } from "../../../components/observe/kube";
import { reopen } from "../../../components/steps/nodes";
import type { Controllers } from "../node/controllers";
import {
  API_SERVICES,
  BUDGETS,
  containers,
  drainSuite,
  HOOKS,
  HOSTNAME,
  PODS,
  QUOTAS,
  soon,
} from "./drainSuite";

describe("a drain, with a real control plane", () => {
  let cluster: Controllers;
  let kube: Kube;
  const { metadata, admitsPods, addWebhook, breakCreation, places, start, run, refused } = drainSuite(
    (made) => ([cluster, kube] = [made, made.api.kube]),
  );

  it("stops before the last DNS pod if evicted ones can't be created again, and goes on when they can", async () => {
    await start("kube-dns", ["n1", "n2"]);
    await breakCreation();
    await run("n1");
    await reopen(kube, "n1");
    await refused(
      "n2",
      /n2 was not rebooted: kube-dns-\S+ is the last ready pod .*FailedCreate.*"dead\.example\.com".*ha reboot again/,
    );
    await kube.delete(`${HOOKS}/dead`);
    await run("n2");
    assert.match(await places(), /^n[13]/);
  });

  it("moves all replicas of a node, but keeps one until another is ready", async () => {
    await start("kube-dns", ["n1", "n1"]);
    cluster.broken = ["n2", "n3"];
    await assert.rejects(run("n1", { seconds: 2 }), /is the last ready pod/);
    assert.equal(await places(), "n1");
    cluster.broken = [];
    await run("n1");
    assert.match(await places(), /^n[23]/);
  });

  it("moves the single replica of a webhook's StatefulSet, and ends when it is ready again", async () => {
    await start("policy", ["n1"], {}, "statefulsets");
    await addWebhook("policy");
    await run("n1");
    assert.match(await places(), /^n[23]$/);
  });

  it("moves a single replica although its quota is full, but not if that is overdrawn", async () => {
    await start("kube-dns", ["n1"]);
    const setQuota = async (pods: string, error: RegExp): Promise<void> => {
      await kube.apply(QUOTAS, { metadata: metadata("quota"), spec: { hard: { pods } } });
      await soon(() => assert.rejects(admitsPods(), error));
    };
    await setQuota("0", /used: pods=1, limited: pods=0/);
    await refused("n1", /exceeded quota/);
    await setQuota("1", /limited: pods=1/);
    await run("n1");
  });

  it("keeps a critical single replica whose successor the API would refuse", async () => {
    await start("controllers", ["n1"], { priorityClassName: "system-cluster-critical" });
    await breakCreation();
    await refused("n1", /Deployment kube-system\/controllers.*refuse its successor: .*dead\.example\.com/);
  });

  it("keeps the single replica of an APIService that fits no other node, until its owner accepts the outage", async () => {
    await start("things", ["n1"], { nodeSelector: { [HOSTNAME]: "n1" } });
    const target = { service: { namespace: "kube-system", name: "things" }, insecureSkipTLSVerify: true };
    await kube.create(API_SERVICES, {
      metadata: { name: "v1.example.com", labels: { app: "things" } },
      spec: { group: "example.com", version: "v1", groupPriorityMinimum: 1, versionPriority: 1, ...target },
    });
    const error = await refused("n1", /APIService v1\.example\.com needs.*no other node fits/);
    cluster.api.asAdmin((/To accept the outage: kubectl (.*)\./.exec(error)?.[1] ?? "").split(" "));
    await run("n1");
  });

  it("fails if the successor of a single replica does not become ready", async () => {
    await start("kube-dns", ["n1"]);
    cluster.broken = ["n2", "n3"];
    await assert.rejects(run("n1", { seconds: 2 }), /has no ready successor/);
  });

  it("does not wait for a webhook that the cluster can do without", async () => {
    await start("optional", ["n1"]);
    await addWebhook("optional", { failurePolicy: "Ignore" });
    await breakCreation();
    await run("n1");
    assert.equal(await places(), "");
  });

  it("names a pod without a controller, before it ends any", async () => {
    await start("web", ["n1"]);
    await kube.create(PODS, { metadata: metadata("shell"), spec: { containers, nodeName: "n1" } });
    await refused(
      "n1",
      /n1 was not rebooted: nothing would start the pods kube-system\/shell .* ha reboot again/,
    );
  });

  it("names the budget that keeps a pod, but leaves the pods of a dead node as they are", async () => {
    await start("web", ["n3"]);
    await kube.create(BUDGETS, { metadata: metadata("web"), spec: { minAvailable: 1, selector: {} } });
    await refused(
      "n3",
      /still has the pods kube-system\/web-.*allow no eviction: kube-system\/web \(on n3\)/,
    );
    const report = (status: string) =>
      kube.patch("/api/v1/nodes/n3/status", { status: { conditions: [{ type: "Ready", status }] } });
    await report("Unknown");
    await run("n3", { seconds: 0 });
    await report("True");
  });
});
