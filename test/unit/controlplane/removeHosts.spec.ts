import assert from "node:assert/strict";
import { TestCluster } from "./testCluster";

const NO_RETRY = 'retry() { shift 2; "$@"; }';

describe("remove-hosts.sh, with a real API server", () => {
  let cluster: TestCluster;
  TestCluster.each((made) => (cluster = made));

  /** Makes the object by which a kubelet shows a static pod. */
  const addStaticPod = (node: string) =>
    cluster.api.addPod(`static-${node}`, node, {
      annotations: { "kubernetes.io/config.mirror": "file" },
      ownerReferences: [{ apiVersion: "v1", kind: "Node", name: node, uid: node, controller: true }],
    });

  it("removes nodes that have left the config, and none that others have added", async () => {
    for (const name of ["m1", "w1", "w2", "theirs"]) cluster.add(name);
    assert.equal((await cluster.remove("m1,w1,w2")).status, 0);
    addStaticPod("w2");
    const { status, stderr } = await cluster.remove("m1,w1");
    assert.equal(status, 0, stderr);
    assert.equal(cluster.nodes(), "m1 theirs w1");
    assert.equal(cluster.api.asAdmin(["get", "pods", "-o", "name"]), "");
  });

  it("removes no node if one of them has a pod that nothing would start elsewhere", async () => {
    for (const name of ["m1", "w2", "w3"]) cluster.add(name);
    await cluster.remove("m1,w2,w3");
    cluster.api.addPod("shell", "w3", {}, { automountServiceAccountToken: false });
    const { status, stderr } = await cluster.remove("m1");
    assert.equal(status, 70);
    assert.match(stderr, /w3 was not removed: nothing would start the pods default\/shell on another node/);
    assert.equal(cluster.nodes(), "m1 w2 w3");
  });

  it("does not take a node for gone when the API fails to read it", async () => {
    for (const name of ["m1", "w1"]) cluster.add(name);
    await cluster.remove("m1,w1");
    const failing = `api_kubectl() { [[ $* != "get node w1 "* ]] && ${cluster.api.kubectl("admin")} "$@"; }`;
    const { status, stderr } = await cluster.remove("m1", "", `${NO_RETRY}; ${failing}`);
    assert.equal(status, 70);
    assert.match(stderr, /the node w1 can't be read/);
  });

  it("drains no node while a new one is not Ready", async () => {
    for (const name of ["m1", "w1"]) cluster.add(name);
    await cluster.remove("m1,w1");
    cluster.add("w2", "False");
    const { status, stderr } = await cluster.remove("m1,w2", "", NO_RETRY);
    assert.equal(status, 70);
    assert.match(stderr, /the new node w2 is not Ready, so no other node was removed/);
    assert.equal(cluster.nodes(), "m1 w1 w2");
    assert.equal(cluster.api.asAdmin(["get", "node", "w1", "-o", "jsonpath={.spec.unschedulable}"]), "");
  });

  it("drains no node before Calico is ready on a new one", async () => {
    for (const name of ["m1", "w1"]) cluster.add(name);
    await cluster.remove("m1,w1");
    cluster.add("w2");
    cluster.api.addPod("calico-node-1", "w2", { labels: { "k8s-app": "calico-node" } });
    cluster.setStatus("pod/calico-node-1", { conditions: [{ type: "Ready", status: "False" }] });
    const pause = `sleep() {
      api_kubectl get node w1 -o 'jsonpath={.spec.unschedulable}' >>/var/drained
      api_kubectl patch pod calico-node-1 --subresource=status -p '{"status": {"conditions": [{"type": "Ready", "status": "True"}]}}'
      echo pause >>/var/drained
    }`;
    const { status, stderr } = await cluster.remove("m1,w2", "", pause);
    assert.equal(status, 0, stderr);
    assert.equal(cluster.host.read("/var/drained"), "pause\n");
    assert.equal(cluster.nodes(), "m1 w2");
  });

  it("marks a lost node as out of service, and keeps it until its volumes are detached", async () => {
    cluster.add("m1");
    cluster.add("w1", "Unknown");
    await cluster.remove("m1,w1");
    cluster.host.fake("systemctl");
    const attachment = {
      apiVersion: "storage.k8s.io/v1",
      kind: "VolumeAttachment",
      metadata: { name: "data" },
      spec: { attacher: "test", nodeName: "w1", source: { persistentVolumeName: "data" } },
    };
    cluster.api.asAdmin(["create", "-f", "-"], JSON.stringify(attachment));
    // Detaches the volume during the first pause, in place of the storage's driver.
    const detach = `sleep() {
      api_kubectl get node w1 -o 'jsonpath={.spec.taints[?(@.key=="node.kubernetes.io/out-of-service")].effect}' >>/var/effect
      api_kubectl delete volumeattachment data
    }`;
    const { status, stderr } = await cluster.remove("m1", "w1", detach);
    assert.equal(status, 0, stderr);
    assert.equal(cluster.host.read("/var/effect"), "NoExecute");
    assert.equal(cluster.nodes(), "m1");
  });

  describe("before new nodes join", () => {
    const BUILT = 'touch "$STATE_DIR/built"';
    beforeEach(async () => {
      for (const name of ["m1", "w2"]) cluster.add(name);
      cluster.add("w1", "Unknown");
      await cluster.remove("m1,w1,w2");
      cluster.host.fake("systemctl");
    });

    it("removes only lost nodes, and keeps the living ones noted for their removal", async () => {
      const { status, stderr } = await cluster.removeLost("w1", BUILT);
      assert.equal(status, 0, stderr);
      assert.equal(cluster.nodes(), "m1 w2");
      await cluster.remove("m1", "w1");
      assert.equal(cluster.nodes(), "m1");
    });

    it("removes a lost node that died before an `up` could note it", async () => {
      cluster.add("w3", "Unknown");
      await cluster.removeLost("lb1,w3", BUILT);
      assert.equal(cluster.nodes(), "m1 w1 w2");
    });

    it("leaves a node that keeps its pods to the later phase, which names it", async () => {
      cluster.api.addPod("stuck", "w1");
      const early = await cluster.removeLost("w1", `${BUILT}; ${NO_RETRY}`);
      const late = await cluster.remove("m1,w2", "w1", NO_RETRY);
      assert.equal(early.status, 0, early.stderr);
      assert.match(late.stderr, /the dead host w1 still has pods/);
      assert.equal(cluster.nodes(), "m1 w1 w2");
    });

    it("names a removed node whose `lost: true` was taken back, before another one leaves", async () => {
      await cluster.removeLost("w1", BUILT);
      const { stderr } = await cluster.remove("m1,w1", "", NO_RETRY);
      assert.match(stderr, /w1 is in the config, but its removal has begun/);
      assert.equal(cluster.nodes(), "m1 w2");
    });

    it("puts a node back in service whose `lost: true` was taken back in time, and keeps an operator's taint", async () => {
      const key = "node.kubernetes.io/out-of-service";
      cluster.api.asAdmin(["taint", "node", "w2", `${key}=nodeshutdown:NoExecute`]);
      cluster.api.addPod("stuck", "w1");
      await cluster.removeLost("w1", `${BUILT}; ${NO_RETRY}`);
      const { status, stderr } = await cluster.remove("m1,w1,w2");
      assert.equal(status, 0, stderr);
      const values = `jsonpath={.items[*].spec.taints[?(@.key=="${key}")].value}`;
      assert.equal(cluster.api.asAdmin(["get", "nodes", "-o", values]), "nodeshutdown");
    });

    it("lets `up` go on if the master has yet to join, or the API does not answer", async () => {
      for (const before of ["", `${BUILT}; ${NO_RETRY}; api_kubectl() { false; }`]) {
        const { status, stderr } = await cluster.removeLost("w1", before);
        assert.equal(status, 0, stderr);
        assert.equal(cluster.nodes(), "m1 w1 w2");
      }
    });
  });

  it("does not wait for the pods of a lost node that tolerate its end", async () => {
    cluster.add("m1");
    cluster.add("w1", "Unknown");
    await cluster.remove("m1,w1");
    cluster.host.fake("systemctl");
    cluster.api.addPod("operator", "w1", {}, { tolerations: [{ operator: "Exists", effect: "NoExecute" }] });
    const { status, stderr } = await cluster.remove("m1", "w1");
    assert.equal(status, 0, stderr);
    assert.equal(cluster.nodes(), "m1");
  });

  it("says how to go on without a worker that died a moment ago", async () => {
    cluster.add("m1");
    // No connection to a multicast address is possible.
    cluster.add("w1", "True", "224.0.0.1");
    await cluster.remove("m1,w1");
    const { status, stderr } = await cluster.remove("m1");
    assert.equal(status, 70);
    assert.match(stderr, /w1 left the cluster, but can't be wiped/);
    assert.equal(cluster.nodes(), "m1");
  });

  it("says how to go on without a dead worker, also if an earlier run was killed while it removed the node", async () => {
    cluster.add("m1");
    cluster.add("w1", "Unknown");
    await cluster.remove("m1,w1");
    const lease = { metadata: { name: "removed-w1" }, spec: { holderIdentity: "w1" } };
    cluster.api.asAdmin(
      ["-n", "ha-kubernetes", "create", "-f", "-"],
      JSON.stringify({ apiVersion: "coordination.k8s.io/v1", kind: "Lease", ...lease }),
    );
    const { status, stderr } = await cluster.remove("m1");
    assert.equal(status, 70);
    assert.match(stderr, /w1 left the cluster, but can't be wiped/);
  });
});
