import assert from "node:assert/strict";
import { REPLACEABLE_VOLUMES as CONSENT } from "../../../components/objects/statefulSet";
import { TestCluster } from "./testCluster";

const among = (values: string[], key = "kubernetes.io/hostname") => ({
  matchExpressions: [{ key, operator: "In", values }],
});

describe("volumes on the disks of nodes that leave, with a real API server", () => {
  let cluster: TestCluster;
  TestCluster.each((made) => (cluster = made));
  const admin = (...args: string[]) => cluster.api.asAdmin(args);
  const apply = (...objects: object[]) =>
    cluster.api.asAdmin(
      ["apply", "-f", "-"],
      objects.map((object) => JSON.stringify(object)).join("\n---\n"),
    );

  afterEach(() => {
    admin("delete", "statefulset,pvc,pv", "--all", "--wait=false");
    // No controller runs that would take them off.
    const left = admin("get", "pvc,pv", "-o", "name").split("\n").filter(Boolean);
    if (left.length > 0) admin("patch", ...left, "--type=merge", "-p", '{"metadata": {"finalizers": null}}');
  });

  /** Adds m1, the dead nodes and the running ones, and notes them all. */
  const nodes = async (running: string[], dead: string[] = []) => {
    for (const name of ["m1", ...running]) cluster.add(name);
    for (const name of dead) cluster.add(name, "Unknown");
    cluster.host.fake("systemctl");
    await cluster.remove(["m1", ...running, ...dead].join(","));
  };

  const accessModes = ["ReadWriteOnce"];
  const claimOf = (name: string, metadata: object = {}) => ({
    metadata: { name, ...metadata },
    spec: { accessModes, resources: { requests: { storage: "1Gi" } } },
  });

  /** Makes a claim, and a volume of the same name that is bound to it. @param terms its node affinity, or the name of its node */
  const volume = (name: string, terms: string | object[], { metadata = {}, policy = "Delete" } = {}) => {
    const nodeSelectorTerms = typeof terms === "string" ? [among([terms])] : terms;
    apply(
      { apiVersion: "v1", kind: "PersistentVolumeClaim", ...claimOf(name, metadata) },
      {
        apiVersion: "v1",
        kind: "PersistentVolume",
        metadata: { name },
        spec: {
          accessModes,
          capacity: { storage: "1Gi" },
          claimRef: { namespace: "default", name },
          csi: { driver: "disks.example.com", volumeHandle: name },
          persistentVolumeReclaimPolicy: policy,
          nodeAffinity: { required: { nodeSelectorTerms } },
        },
      },
    );
    cluster.setStatus(`pv/${name}`, { phase: "Bound" });
  };

  /** Makes the StatefulSet db with this number of ready pods, and the volumes of its first pods. */
  const db = (ready: number, disks: (string | object[])[], annotations: object = {}, ofPods: object = {}) => {
    const labels = { app: "db" };
    apply({
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata: { name: "db", annotations },
      spec: {
        replicas: disks.length,
        selector: { matchLabels: labels },
        serviceName: "db",
        template: {
          metadata: { labels, annotations: ofPods },
          spec: { containers: [{ name: "db", image: "db" }] },
        },
        volumeClaimTemplates: [claimOf("data")],
      },
    });
    for (const [i, terms] of disks.entries()) volume(`data-db-${i}`, terms);
    cluster.setStatus("statefulset/db", { replicas: ready, readyReplicas: ready });
  };

  /** Claims and volumes that nobody has deleted. */
  const kept = () => {
    const { items } = JSON.parse(admin("get", "pvc,pv", "-o", "json")) as {
      items: { metadata: { name: string; deletionTimestamp?: string } }[];
    };
    return items.filter(({ metadata }) => !metadata.deletionTimestamp).map(({ metadata }) => metadata.name);
  };
  const both = (...names: string[]) => [...names, ...names];

  const refused = async (staying: string) => {
    const before = [cluster.nodes(), kept()];
    const { status, stderr } = await cluster.remove(staying);
    assert.equal(status, 70, stderr);
    assert.deepEqual([cluster.nodes(), kept()], before);
    assert.equal(admin("get", "nodes", "-o", "jsonpath={.items[*].spec.unschedulable}"), "");
    return stderr;
  };
  const removed = async (staying: string, lost = "") => {
    const { status, stderr } = await cluster.remove(staying, lost);
    assert.equal(status, 0, stderr);
    assert.equal(cluster.nodes(), staying.replaceAll(",", " "));
  };

  /** Runs the commands of an error that begin like this. */
  const follow = (error: string, ...commands: RegExp[]) => {
    for (const command of commands) admin(...(command.exec(error)?.[1] ?? assert.fail(error)).split(" "));
  };

  it("keeps the nodes of shards, however many other pods are ready, and names each claim", async () => {
    await nodes(["w1", "w2"]);
    db(4, ["m1", "w1", "w1", "w2"]);
    const error = await refused("m1,w2");
    assert.deepEqual(error.match(/default\/data-db-\d on \w+/g), [
      "default/data-db-1 on w1",
      "default/data-db-2 on w1",
    ]);
  });

  it("deletes a replica's claim after the owner has agreed by the error's command", async () => {
    await nodes(["w1"]);
    db(2, ["m1", "w1"]);
    follow(await refused("m1"), /kubectl (-n default annotate .*=true)/);
    await removed("m1");
    assert.deepEqual(kept(), both("data-db-0"));
  });

  it("takes the add-ons of earlier releases as replaceable, unless their annotation says otherwise", async () => {
    await nodes(["w1"]);
    const [key = ""] = Object.keys(CONSENT);
    db(2, ["m1", "w1"], { [key]: "false" }, { "ha-kubernetes/config": "0123" });
    await refused("m1");
    admin("annotate", "statefulset", "db", `${key}-`);
    await removed("m1");
  });

  it("keeps a node with the only ready replica, also if the node is not Ready", async () => {
    cluster.add("w1", "False");
    cluster.add("m1");
    await cluster.remove("m1,w1");
    db(1, ["w1"], CONSENT);
    assert.match(await refused("m1"), /default\/data-db-0 on w1: .* only one replica/);
  });

  it("keeps two nodes that have the only two replicas", async () => {
    await nodes(["w1", "w2"]);
    db(2, ["w1", "w2"], CONSENT);
    assert.match(await refused("m1"), /one after the other/);
  });

  it("removes a dead node that had one of two replicas", async () => {
    await nodes(["w2"], ["w1"]);
    db(1, ["w1", "w2"], CONSENT);
    assert.match((await cluster.remove("m1,w2")).stderr, /w1 left the cluster, but can't be wiped/);
    assert.equal(cluster.nodes(), "m1 w2");
  });

  it("keeps a node with a claim of no StatefulSet, until the error's command has deleted it", async () => {
    await nodes(["w1"]);
    volume("files", "w1");
    follow(await refused("m1"), /kubectl (-n default delete pvc \S+ --wait=false)/);
    await removed("m1");
  });

  it("keeps a node with a retained volume whose claim is gone, but not for a pod's ephemeral volume", async () => {
    await nodes(["w1"]);
    const ownerReferences = [{ apiVersion: "v1", kind: "Pod", name: "job", uid: "1", controller: true }];
    volume("scratch", "w1", { metadata: { ownerReferences } });
    volume("archive", "w1", { policy: "Retain" });
    admin("delete", "pvc", "archive", "--wait=false");
    cluster.setStatus("pv/archive", { phase: "Released" });
    const error = await refused("m1");
    assert.doesNotMatch(error, /scratch/);
    follow(error, /kubectl (delete pv \S+ --wait=false)/);
    await removed("m1");
  });

  it("keeps the claims of shards on a lost node", async () => {
    await nodes([], ["w1"]);
    db(1, ["m1", "w1"]);
    await removed("m1", "w1");
    assert.deepEqual(kept(), both("data-db-0", "data-db-1"));
  });

  it("deletes a replaceable claim of a lost host whose Node an operator has deleted", async () => {
    await nodes([], ["w1"]);
    db(1, ["m1", "w1"], CONSENT);
    admin("delete", "node", "w1");
    await removed("m1", "w1");
    assert.deepEqual(kept(), both("data-db-0"));
  });

  it("deletes only those volumes of a lost node that no other node can use", async () => {
    await nodes(["w2"], ["w1"]);
    const linstor = "linbit.com/hostname";
    db(
      1,
      [
        [among(["w1", "w2"])],
        [among(["w1"], linstor), among(["w2"], linstor)],
        [among(["w1"]), among(["ssd"], "example.com/disk")],
        [among(["w1"], "topology.kubernetes.io/zone")],
        [{ matchExpressions: [{ key: "kubernetes.io/hostname", operator: "NotIn", values: ["w1"] }] }],
        [among(["w1"], "topology.topolvm.io/node")],
        [{ matchFields: [{ key: "metadata.name", operator: "In", values: ["w1"] }] }],
      ],
      CONSENT,
    );
    await removed("m1,w2", "w1");
    assert.deepEqual(kept(), both(...[0, 1, 2, 3, 4].map((i) => `data-db-${i}`)));
  });

  it("lets a replicated volume lose one of its nodes, but not the last one", async () => {
    await nodes(["w1", "w2"]);
    db(2, [[among(["w1", "w2"])]], CONSENT);
    await refused("m1");
    await removed("m1,w2");
    assert.match(await refused("m1"), /default\/data-db-0 on w2/);
  });

  it("tells the preview which claims go, and which stay", async () => {
    await nodes(["w1"], ["w2"]);
    db(2, ["m1", "w1", "w2"], CONSENT);
    volume("files", "w2");
    const { stdout, stderr } = await cluster.run("volume_fates w1 w2 >&3");
    assert.equal(stderr, "");
    const { volumes, refusedVolumes } = JSON.parse(stdout) as {
      volumes: { claim: string; fate: string }[];
      refusedVolumes: string[];
    };
    assert.deepEqual(refusedVolumes, []);
    assert.deepEqual(
      volumes.map(({ claim, fate }) => `${claim} ${fate}`),
      ["default/data-db-1 deleted", "default/data-db-2 deleted", "default/files kept"],
    );
  });
});
