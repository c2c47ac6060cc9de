import assert from "node:assert/strict";
import type { Kube } from "../../../components/observe/kube";
import { cordon, reopen } from "../../../components/steps/nodes";
import type { Controllers } from "../node/controllers";
import { BUDGETS, drainSuite, HOSTNAME, PODS, soon } from "./drainSuite";

describe("applications in a drain, with a real control plane", () => {
  let cluster: Controllers;
  let kube: Kube;
  const { metadata, places, start, run, refused } = drainSuite(
    (made) => ([cluster, kube] = [made, made.api.kube]),
  );

  const addBudget = (name: string, app: string, minAvailable: number) =>
    kube.create(BUDGETS, {
      metadata: metadata(name),
      spec: { minAvailable, selector: { matchLabels: { app } } },
    });
  /** Drains n1, and calls `meanwhile` when the drain says that it waits for this reason. */
  async function whileWaiting(reason: RegExp, meanwhile: () => Promise<unknown>): Promise<void> {
    let called: Promise<unknown> | undefined;
    await run("n1", { say: (line) => void (reason.test(line) && (called ??= meanwhile())) });
    assert(called, "the drain did not wait");
    await called;
  }

  for (const kind of ["deployments", "statefulsets"])
    it(`keep their last ready pod until a successor is ready, without a budget: ${kind}`, async () => {
      await start("web", ["n1", "n2"], {}, kind);
      cluster.broken = ["n1", "n2", "n3"];
      await cordon(kube, "n1");
      await run("n2");
      await reopen(kube, "n2");
      await soon(async () => assert.equal((await cluster.pods()).length, 2));
      await refused("n1", /is the last ready pod of \w+ kube-system\/web\./);
      await whileWaiting(/last ready pod/, async () => (cluster.broken = []));
      assert.match(await places(), /^n[23]/);
    });

  it("keep one pod in a batch of nodes that has all, until their owner accepts the outage", async () => {
    await start("web", ["n1", "n2"]);
    cluster.broken = ["n3"];
    await cordon(kube, "n2");
    const nodes = ["n1", "n2"];
    const error = await run("n1", { nodes, seconds: 2 }).then(() => "", String);
    assert.match(await places(), /^n[12]$/);
    cluster.api.asAdmin((/To accept the outage: kubectl (.*)\./.exec(error)?.[1] ?? "").split(" "));
    await run("n1", { nodes });
    assert.equal(await places(), "");
  });

  it("stay if the replicas of another workload fit no other node", async () => {
    const bound = { nodeSelector: { [HOSTNAME]: "n1" } };
    await start("web", ["n1", "n1"], bound);
    await start("other", ["n1"], bound);
    await assert.rejects(run("n1", { seconds: 2 }), /last ready pod/);
    assert.deepEqual([await places("web"), await places("other")], ["n1", "n1"]);
  });

  it("stop it without a wait if two budgets select one pod", async () => {
    await start("web", ["n1"]);
    await start("other", ["n1"]);
    for (const name of ["one", "two"]) await addBudget(name, "web", 0);
    await assert.rejects(
      run("n1", { say: (line) => assert.fail(line) }),
      /budgets kube-system\/one, kube-system\/two/,
    );
    assert.equal(await places(), "n1,n1");
  });

  it("stay while a budget keeps another pod, and go when it is lifted", async () => {
    await start("primary", ["n1"]);
    await start("bound", ["n1"], { nodeSelector: { [HOSTNAME]: "n1" } });
    await addBudget("primary", "primary", 1);
    await refused("n1", /allow no eviction: kube-system\/primary/);
    await whileWaiting(/allow no eviction/, () => kube.delete(`${BUDGETS}/primary`));
    assert.doesNotMatch(await places(), /n1/);
  });

  it("are waited for until their pods are deleted, also after those have ended", async () => {
    await start("web", ["n1"], {}, "statefulsets");
    const pod = `${PODS}/web-0`;
    const free = () => kube.patch(pod, { metadata: { finalizers: null } });
    await kube.patch(pod, { metadata: { finalizers: ["example.com/hold"] } });
    try {
      await kube.delete(pod, { gracePeriodSeconds: 0 });
      await kube.patch(`${pod}/status`, { status: { phase: "Succeeded" } });
      await refused("n1", /finalizers example\.com\/hold/);
      await whileWaiting(/finalizers/, free);
    } finally {
      await free();
    }
  });

  describe("with an attached volume", () => {
    const ATTACHMENTS = "/apis/storage.k8s.io/v1/volumeattachments";
    const detach = () => kube.delete(`${ATTACHMENTS}/data`);
    const addPodOf = (kind: string) =>
      kube.create(PODS, {
        metadata: {
          ...metadata("data"),
          ownerReferences: [{ apiVersion: "v1", kind, name: "n1", uid: "1", controller: true }],
        },
        spec: {
          nodeName: "n1",
          containers: [{ name: "pod", image: "pod" }],
          volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }],
        },
      });
    beforeEach(async () => {
      await kube.apply("/api/v1/persistentvolumes", {
        metadata: metadata("data"),
        spec: {
          accessModes: ["ReadWriteOnce"],
          capacity: { storage: "1Gi" },
          csi: { driver: "example.com", volumeHandle: "data" },
          claimRef: { namespace: "kube-system", name: "data" },
        },
      });
      await kube.create(ATTACHMENTS, {
        metadata: metadata("data"),
        spec: { attacher: "example.com", nodeName: "n1", source: { persistentVolumeName: "data" } },
      });
    });
    afterEach(detach);

    it("are waited for until it is detached, but only for a limited time", async () => {
      const warnings: string[] = [];
      await run("n1", { seconds: 0, warn: (line) => warnings.push(line) });
      assert.match(warnings.join(), /kube-system\/data are still attached/);
      await addPodOf("Database");
      await whileWaiting(/still attached/, detach);
    });

    it("are not waited for if their pod belongs to the node", async () => {
      await addPodOf("Node");
      await run("n1", { say: (line) => assert.fail(line) });
    });

    it("go although a budget keeps another pod, which may wait for just that", async () => {
      await start("storage", ["n1"]);
      await addBudget("storage", "storage", 1);
      await addPodOf("Database");
      await whileWaiting(/allow no eviction/, async () => {
        await soon(async () => assert.equal(await kube.get(`${PODS}/data`), undefined));
        await detach();
        await kube.delete(`${BUDGETS}/storage`);
      });
    });
  });
});
