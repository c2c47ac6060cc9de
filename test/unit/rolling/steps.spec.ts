import assert from "node:assert/strict";
import { RemoteError } from "../../../components/host/remote";
import type { Facts } from "../../../components/rolling/facts";
import { batchesOf, workersAtOnce } from "../../../components/rolling/change";
import { rollOut } from "../../../components/rolling/steps";
import type { Survey } from "../../../components/rolling/survey";
import { allHosts } from "../../../components/spec/hosts/roles";
import { parseCluster } from "../../../components/spec/parse";
import { goodConfig, rawHost } from "../spec/configs";
import { FakeCluster } from "./fakeCluster";

const [OLD, NEW] = ["1.35.8", "1.36.4"];

type Stand = Partial<Omit<Survey, "remote">>;

/** Hosts m1 to m3 with stacked etcd, of which m1 leads, and w1 to w3. */
function setUp(config: object = {}, run: object = {}) {
  const hosts = [1, 2, 3].flatMap((n) => [
    rawHost("master", n, { name: `m${n}` }),
    rawHost("worker", n, { name: `w${n}` }),
  ]);
  const cluster = parseCluster(
    goodConfig({
      topology: "stacked",
      hosts: [...hosts, rawHost("loadbalancer", 1), rawHost("loadbalancer", 2)],
      ...config,
    }),
  );
  const fake = new FakeCluster({ topology: "stacked", hosts: allHosts(cluster) });
  /** Runs the steps on hosts that stand as given, and gives the changes without the names of the hosts that only pass them on. */
  const roll = async (stand: (name: string) => Stand, facts: Facts = {}): Promise<string[]> => {
    const surveys = fake.hosts.nodes.map((remote): Survey => {
      return {
        remote,
        parts: [],
        unfinished: [],
        programs: [],
        roomChanges: false,
        usesOwnApi: remote.host.role === "master",
        versions: {},
        ...stand(remote.host.name),
      };
    });
    await rollOut({
      ...fake.run,
      ...run,
      cluster,
      surveys,
      warn: () => undefined,
      readFacts: () => Promise.resolve(facts),
    });
    return changes();
  };
  const changes = (): string[] =>
    fake.changes.map((change) =>
      change.replace(/^m\d: (drain|uncordon|take|publish)/, "$1").replace("change_", ""),
    );
  return { fake, roll, changes };
}

/** A node with these versions, for a config with `wanted`. */
function at(name: string, api: string, kubelet: string, wanted = NEW): Stand {
  const master = name.startsWith("m");
  return {
    parts: [
      ...(master && api !== wanted ? ["control-plane" as const] : []),
      ...(kubelet === wanted ? [] : ["node" as const]),
    ],
    versions: { ...(master && { api, etcd: "3.6.14" }), kubelet },
  };
}

const drained = (names: string): string[] => [
  `drain ${names}`,
  ...names.split(",").map((name) => `${name}: node`),
  `uncordon ${names}`,
];
const node = (name: string, more: object = {}) => ({
  name,
  kubelet: OLD,
  cordoned: false,
  problems: [],
  ...more,
});

describe("the steps of a rolling change", () => {
  const whole = (name: string): string[] => [`drain ${name}`, `${name}: whole_node`, `uncordon ${name}`];
  const READ = { nodes: [] };

  it("upgrade in order: snapshot, each control plane node once with etcd's leader last, workers in batches, add-ons", async () => {
    const { roll } = setUp({ upgrade: { workersAtOnce: 2 } });
    assert.deepEqual(await roll((name) => at(name, OLD, OLD), READ), [
      "take",
      ...["m2", "m3"].flatMap(whole),
      ...["drain m1", "m1: move-leader 2", "m1: whole_node", "uncordon m1"],
      ...["w1", "w2,w3"].flatMap(drained),
      "publish",
    ]);
  });

  it("repeat the turn of a control plane node that was left with a new kubelet, before the others'", async () => {
    const stand = (name: string): Stand =>
      name === "m3"
        ? { ...at(name, NEW, NEW), parts: ["control-plane", "node"], unfinished: ["node"] }
        : at(name, OLD, OLD);
    const changes = await setUp().roll(stand, { nodes: [node("m3", { cordoned: true })] });
    assert.deepEqual(changes.slice(0, 6), ["m3", "m2"].flatMap(whole));
  });

  it("restart the control planes by themselves for a patch release, whose kubelet leaves them running", async () => {
    const changes = await setUp().roll((name) => at(name, "1.36.3", "1.36.3"), READ);
    assert.deepEqual(changes.slice(1, 5), [
      ...["m2", "m3", "m1"].map((name) => `${name}: control_plane`),
      "m2: node",
    ]);
  });

  it("upgrade all control planes first if the kubelet of one uses the load balancer", async () => {
    const stand = (name: string): Stand => ({ ...at(name, OLD, OLD), usesOwnApi: name !== "m3" });
    assert.deepEqual(await setUp({ upgrade: { workersAtOnce: 2 } }).roll(stand, READ), [
      "take",
      ...["m2", "m3", "m1"].map((name) => `${name}: control_plane`),
      ...["m2", "m3"].flatMap(drained),
      // The new kubelet restarts etcd.
      ...["drain m1", "m1: move-leader 2", "m1: node", "uncordon m1"],
      ...["w1", "w2,w3"].flatMap(drained),
      "publish",
    ]);
  });

  it("drain no node for a patch release, but one whose pods may no longer fit", async () => {
    const changes = await setUp().roll((name) => ({
      ...at(name, NEW, "1.36.3"),
      roomChanges: name === "w2",
    }));
    assert.deepEqual(changes, [
      "m2: node",
      "m3: node",
      "m1: node",
      "w1: node",
      ...drained("w2"),
      "w3: node",
      "publish",
    ]);
  });

  it("move etcd's leadership once, before its leader restarts", async () => {
    const changes = await setUp().roll((name) =>
      name.startsWith("m") ? { parts: ["etcd"], versions: { etcd: "3.6.13" } } : {},
    );
    assert.deepEqual(changes, ["take", "m2: etcd", "m3: etcd", "m1: move-leader 2", "m1: etcd", "publish"]);
  });

  it("go on where an interrupted run stopped, and first uncordon a node that is through", async () => {
    const nodes = [node("w1", { cordoned: true }), node("w3", { cordoned: true })];
    const changes = await setUp().roll((name) => at(name, NEW, /w[23]/.test(name) ? OLD : NEW), { nodes });
    assert.deepEqual(changes, ["uncordon w1", ...drained("w3"), ...drained("w2"), "publish"]);
  });

  it("begin with a host that was left in the middle, although it is down and leads", async () => {
    const { fake, roll } = setUp();
    fake.down.push("m1");
    fake.onChange = () => fake.down.pop();
    const stand = (name: string): Stand =>
      name === "m1"
        ? { ...at(name, NEW, NEW), parts: ["control-plane"], unfinished: ["control-plane"] }
        : at(name, OLD, NEW);
    const changes = await roll(stand, { nodes: [node("m1", { problems: ["is not Ready"] })] });
    assert.deepEqual(changes, [...["m1", "m2", "m3"].map((name) => `${name}: control_plane`), "publish"]);
  });

  it("take a half-done upgrade back with the kubelets first, also on a node that it has broken", async () => {
    const stand = (name: string): Stand => at(name, NEW, name === "m2" ? NEW : OLD, OLD);
    const changes = await setUp({ kubernetesVersion: OLD }).roll(stand, {
      published: OLD,
      nodes: [node("m2", { problems: ["is not Ready"] })],
    });
    assert.deepEqual(changes, [
      ...drained("m2"),
      ...["m2", "m3", "m1"].map((name) => `${name}: control_plane`),
      "publish",
    ]);
  });

  it("stop at the first host that fails, and put it into service again", async () => {
    const { fake, roll, changes } = setUp();
    fake.onChange = (change) => {
      if (change === "m2: change_node") throw new RemoteError("m2", 70, "m2: the kubelet exits");
    };
    await assert.rejects(
      roll((name) => at(name, NEW, OLD)),
      /the kubelet exits/,
    );
    assert.deepEqual(changes(), drained("m2"));
  });

  it("put it into service again also if its pods are shown as ready only a moment later", async () => {
    const { fake, roll, changes } = setUp({}, { gateSeconds: 5 });
    fake.onChange = (change) => {
      if (change !== "m2: change_node") return;
      fake.down.push("m2");
      setTimeout(() => fake.down.pop(), 100);
      throw new RemoteError("m2", 70, "m2: the kubelet exits");
    };
    await assert.rejects(roll((name) => at(name, NEW, OLD)));
    assert.deepEqual(changes(), drained("m2"));
  });

  it("go no further if the node before is no longer Ready", async () => {
    const { fake, roll, changes } = setUp();
    fake.onChange = (change) => change.endsWith("uncordon w1") && fake.down.push("w1");
    await assert.rejects(
      roll((name) => at(name, NEW, name.startsWith("w") ? OLD : NEW), { nodes: [node("w1")] }),
      /w1: it does not work/,
    );
    assert.deepEqual(changes(), drained("w1"));
  });

  it("restart no member of etcd while another one is down", async () => {
    const { fake, roll } = setUp();
    fake.down.push("m3");
    await assert.rejects(
      roll((name) => (name === "m2" ? { parts: ["etcd"] } : {})),
      /etcd needs 2 other members/,
    );
    assert.deepEqual(fake.changes, []);
  });

  const removed = { group: "x.k8s.io", version: "v1beta1", resource: "things", removed_release: "1.36" };
  const REFUSED: [title: string, version: string, facts: Facts, reason: RegExp][] = [
    ["a skipped minor version", "1.34.2", {}, /skips a minor version/],
    ["the way back from a complete upgrade", "1.37.2", { published: "1.37.2" }, /1.37.2 is complete/],
    [
      "a dead worker",
      OLD,
      { nodes: [node("w2", { problems: ["is not Ready"] })] },
      /w2 is not Ready.*lost: true/,
    ],
    [
      "an unhealthy member",
      OLD,
      { voters: [{ name: "m3", healthy: false }] },
      /m3 has no healthy etcd member/,
    ],
    [
      "an API server that is down",
      OLD,
      { apiServers: { down: ["192.168.10.102"], versions: [], deprecated: [] } },
      /m2 has no ready API server/,
    ],
    [
      "a kubelet that would be too old",
      OLD,
      { nodes: [node("own", { kubelet: "1.32.1" })] },
      /own has kubelet 1.32.1/,
    ],
    [
      "a removed API",
      OLD,
      { apiServers: { down: [], versions: [], deprecated: [removed] } },
      /no longer serves things.v1beta1.x.k8s.io/,
    ],
    [
      "a pod without a controller",
      OLD,
      { workloads: { pods: {}, lone: [{ pod: "a/b", node: "w1" }], budgets: [] } },
      /no controller: a\/b/,
    ],
    ["a cluster that can't be read", OLD, { problem: "timeout" }, /can't be read: timeout/],
  ];
  for (const [title, version, facts, reason] of REFUSED)
    it(`refuse ${title} before anything changes`, async () => {
      const { fake, roll } = setUp();
      await assert.rejects(
        roll((name) => at(name, version, version), facts),
        reason,
      );
      assert.deepEqual(fake.changes, []);
    });

  it("let containerd go back a minor version only until the last node has it", async () => {
    const withRuntime = (later: (name: string) => boolean) =>
      setUp().roll((name) => ({ versions: { containerd: later(name) ? "2.4.0" : "2.3.4" } }));
    await withRuntime((name) => name === "m1");
    await assert.rejects(
      withRuntime(() => true),
      /containerd 2\.4\.0, which can't go back/,
    );
  });

  it("let etcd go back a minor version only until the cluster's version has risen, whatever a member has installed", async () => {
    const withCluster = (etcdCluster: string) =>
      setUp().roll((name) => {
        if (name === "m1") return { versions: { etcd: "3.6.14" } };
        return name.startsWith("m") ? { parts: ["etcd"], versions: { etcd: "3.7.1" }, etcdCluster } : {};
      });
    await withCluster("3.6.0");
    await assert.rejects(withCluster("3.7.0"), /write 3\.7\.1 again/);
  });

  it("pass a removed API that the config names, and one that goes later", async () => {
    const deprecated = [
      removed,
      { ...removed, resource: "others", removed_release: "1.37" },
      { ...removed, resource: "kept", removed_release: "" },
    ];
    const { roll } = setUp({ upgrade: { ignoreRemovedApis: ["things.v1beta1.x.k8s.io"] } });
    assert.equal(
      (await roll((name) => at(name, OLD, OLD), { apiServers: { down: [], versions: [], deprecated } })).at(
        -1,
      ),
      "publish",
    );
  });

  it("take a tenth of the workers at a time, after one alone", () => {
    const atOnce = (length: number): number =>
      workersAtOnce({ hosts: { workers: Array(length) } } as unknown as Parameters<typeof workersAtOnce>[0]);
    assert.deepEqual([3, 19, 50, 500].map(atOnce), [1, 1, 5, 50]);
    assert.deepEqual(batchesOf([1, 2, 3, 4], 2), [[1], [2, 3], [4]]);
    assert.deepEqual(batchesOf([], 2), []);
  });
});
