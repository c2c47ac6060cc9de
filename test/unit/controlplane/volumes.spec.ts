import assert from "node:assert/strict";
import { TestCluster } from "./testCluster";

describe("volumes on the disks of nodes that leave, with a real API server", () => {
  let cluster: TestCluster;
  TestCluster.each((made) => (cluster = made));

  /** Makes a StatefulSet with this number of ready pods, and the claims of its first pods with volumes on the disks of these nodes. */
  const localVolumes = (ready: number, ...disks: string[]) => {
    const labels = { app: "db" };
    const common = { accessModes: ["ReadWriteOnce"], storageClassName: "local" };
    const claim = (name: string, volumeName: string) => ({
      metadata: { name },
      spec: { ...common, volumeName, resources: { requests: { storage: "1Gi" } } },
    });
    const set = {
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata: { name: "db" },
      spec: {
        selector: { matchLabels: labels },
        serviceName: "db",
        template: { metadata: { labels }, spec: { containers: [{ name: "db", image: "db" }] } },
        volumeClaimTemplates: [claim("data", "")],
      },
    };
    const volumes = disks.flatMap((node, i) => [
      { apiVersion: "v1", kind: "PersistentVolumeClaim", ...claim(`data-db-${i}`, `disk-${i}`) },
      {
        apiVersion: "v1",
        kind: "PersistentVolume",
        metadata: { name: `disk-${i}` },
        spec: {
          ...common,
          capacity: { storage: "1Gi" },
          claimRef: { namespace: "default", name: `data-db-${i}` },
          local: { path: "/disk" },
          nodeAffinity: {
            required: {
              nodeSelectorTerms: [
                { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [node] }] },
              ],
            },
          },
        },
      },
    ]);
    cluster.api.asAdmin(
      ["apply", "-f", "-"],
      [set, ...volumes].map((object) => JSON.stringify(object)).join("\n---\n"),
    );
    for (const i of disks.keys()) cluster.setStatus(`pv/disk-${i}`, { phase: "Bound" });
    cluster.setStatus("statefulset/db", { replicas: ready, readyReplicas: ready });
  };

  it("keeps a node whose disk has the only copy of a volume's data, and lets new pods start on it again", async () => {
    for (const name of ["m1", "w1"]) cluster.add(name);
    await cluster.remove("m1,w1");
    localVolumes(1, "w1");
    const { status, stderr } = await cluster.remove("m1");
    assert.equal(status, 70);
    assert.match(
      stderr,
      /w1 can't be removed, as the volume of the claim default\/data-db-0 .* delete pvc data-db-0/,
    );
    assert.equal(cluster.api.asAdmin(["get", "node", "w1", "-o", "jsonpath={.spec.unschedulable}"]), "");
  });

  it("keeps a node that is not Ready, but lives, with the only copy of a volume's data", async () => {
    cluster.add("m1");
    cluster.add("w1", "False");
    await cluster.remove("m1,w1");
    localVolumes(1, "w1");
    assert.match((await cluster.remove("m1")).stderr, /w1 can't be removed, as the volume of the claim/);
    assert.equal(cluster.nodes(), "m1 w1");
  });

  it("does not keep a node for the volume of a claim that is being deleted", async () => {
    for (const name of ["m1", "w1"]) cluster.add(name);
    await cluster.remove("m1,w1");
    localVolumes(1, "w1");
    cluster.api.asAdmin(["patch", "pvc", "data-db-0", "-p", '{"metadata": {"finalizers": ["test/keep"]}}']);
    cluster.api.asAdmin(["delete", "pvc", "data-db-0", "--wait=false"]);
    const { status, stderr } = await cluster.remove("m1");
    cluster.api.asAdmin([
      "patch",
      "pvc",
      "data-db-0",
      "--type=merge",
      "-p",
      '{"metadata": {"finalizers": null}}',
    ]);
    assert.equal(status, 0, stderr);
    assert.equal(cluster.nodes(), "m1");
  });

  it("keeps two nodes that have the only two replicas of a volume's data", async () => {
    for (const name of ["m1", "w1", "w2"]) cluster.add(name);
    await cluster.remove("m1,w1,w2");
    localVolumes(2, "w1", "w2");
    const { status, stderr } = await cluster.remove("m1");
    assert.equal(status, 70);
    assert.match(stderr, /w1 w2 can't be removed, .* replace workers with its replicas one after the other/);
    assert.equal(cluster.nodes(), "m1 w1 w2");
    cluster.api.asAdmin(["delete", "statefulset,pvc,pv", "--all", "--wait=false"]);
  });

  it("removes a dead node that had one of two replicas", async () => {
    for (const name of ["m1", "w2"]) cluster.add(name);
    cluster.add("w1", "Unknown");
    await cluster.remove("m1,w1,w2");
    localVolumes(1, "w1", "w2");
    const { stderr } = await cluster.remove("m1,w2");
    cluster.api.asAdmin(["delete", "statefulset,pvc,pv", "--all", "--wait=false"]);
    assert.match(stderr, /w1 left the cluster, but can't be wiped/);
    assert.equal(cluster.nodes(), "m1 w2");
  });

  it("deletes the claim of a replica whose data others have too, so that it gets a new volume", async () => {
    for (const name of ["m1", "w1"]) cluster.add(name);
    await cluster.remove("m1,w1");
    localVolumes(2, "w1");
    const { status, stderr } = await cluster.remove("m1");
    assert.equal(status, 0, stderr);
    assert.equal(cluster.nodes(), "m1");
    const claim = cluster.api.asAdmin([
      "get",
      "pvc",
      "-o",
      "jsonpath={.items[*].metadata.deletionTimestamp}",
    ]);
    assert.notEqual(claim, "");
  });
});
