import assert from "node:assert/strict";
import type { Selector } from "../../../components/observe/objects";
import type { Observation } from "../../../components/observe/observation";
import type { Edit } from "../../../components/plan/expected";
import { forecast } from "../../../components/plan/forecast";
import { editOf, wantedAfter } from "../../../components/plan/fromConfig";
import { closedBudgets, isUnmanaged, podsToMove } from "../../../components/plan/pods";
import type { Wanted } from "../../../components/plan/wanted";
import { allHosts } from "../../../components/spec/hosts/roles";
import { parseCluster } from "../../../components/spec/parse";
import { builtWith, readRecord } from "../../../components/spec/record/builtWith";
import { LOCAL_PATH_NAMESPACE } from "../../../components/spec/wellKnown";
import { goodConfig, keyed } from "../spec/configs";
import { hostKeyOf } from "../spec/hostKeys";
import { config, host, OLD, pod, running, SIX } from "./clusters";
import { CONSENT, db } from "./storage";

const NO_EDIT: Edit = {
  changes: [],
  programs: [],
  roomChanges: false,
  pauseChanges: false,
  running: config().versions,
};
const shown = (wanted: Wanted, read?: Observation): readonly string[] =>
  forecast(wanted, NO_EDIT, read).lines;
const budget = (name: string, selector: Selector, disruptionsAllowed = 0) => ({
  metadata: { namespace: "web", name },
  spec: { selector },
  status: { disruptionsAllowed },
});

describe("the preview of a change of hosts", () => {
  it("is empty for the same hosts, whether or not the cluster answers", () => {
    assert.deepEqual([shown(config()), shown(config(), running())], [[], []]);
  });

  it("names the hosts, the votes at each step, pods that move and budgets that keep them", () => {
    const workloads = { pods: [pod("front", "w2"), pod("back", "w2")], budgets: [budget("front", {})] };
    const lines = shown(config(SIX, "m2 !m3 m4 w1 w3"), running("m1 m2 !m3 w1 w2 w3", { workloads }));
    assert.deepEqual(lines.slice(0, 3), [
      "Hosts: m4 joins; m1, w2 leave; m3 is lost",
      "Votes in etcd: 2 of 3, 2 needed (down: m3); without m3: 2 of 2, 2 needed; with m4: 3 of 3, 2 needed; without m1: 2 of 2, 2 needed",
      "Disruption budgets that allow no eviction now: web/front (on w2)",
    ]);
    assert.match(lines.join("\n"), /member m3[^]*join m4[^]*drain w2, 2 pods[^]*member m1/);
  });

  it("says what only the cluster can tell, and refuses nothing for that", () => {
    const { notChecked, refusals } = forecast(config(`${SIX} lb1 lb2`, "m2 m3 w1 w3 lb2"), NO_EDIT, {
      problem: "no route",
    });
    assert.deepEqual(notChecked, [
      "votes in etcd",
      "load balancer lb2",
      "pods and budgets on m1, w2",
      "volumes on m1, w2",
    ]);
    assert.deepEqual(refusals, []);
  });

  it("lists every claim that goes or stays behind", () => {
    const claims = (word: string, seen: Observation) =>
      shown(config("m1 w1", "m1 !w1"), running("m1 !w1", seen))
        .find((line) => line.includes(word))
        ?.match(/db\/data/g)?.length;
    const places = Array.from({ length: 12 }, () => "w1");
    assert.deepEqual(
      [claims("are deleted", db(places, "", CONSENT)), claims("stay bound", db(places, ""))],
      [12, 12],
    );
  });

  it("cuts off long lists of hosts, and has no votes if only workers join", () => {
    const more = Array.from({ length: 20 }, (_, i) => `w${i + 10}`);
    const lines = shown(config(SIX, [SIX, ...more].join(" ")));
    assert.deepEqual(lines.slice(0, 2), [
      `Hosts: ${more.slice(0, 10).join(", ")} and 10 more join`,
      "Steps:",
    ]);
  });

  it("says that a new host is a machine that leaves under another name, and which data that costs", () => {
    const withKey = (name: string, hostKey: string) => ({ ...host(name), ssh: { hostKey } });
    const text = (key: string): string =>
      shown(
        config("m1 w1", "m1 w2", {
          known: [host("m1"), withKey("w1", "a")],
          hosts: [host("m1"), withKey("w2", key)],
        }),
        running("m1 !w1", db(["m1", "w1"], "m1", CONSENT)),
      ).join("\n");
    assert.match(text("a"), /w2 has the host key of w1, so it is the same machine.*: db\/data-db-1/);
    assert.doesNotMatch(text("b"), /same machine/);
  });

  it("takes a host with another host key for one that has to join", () => {
    const before = allHosts(parseCluster(goodConfig()));
    assert.deepEqual(wantedAfter(parseCluster(keyed(hostKeyOf("another"))), before).unbuilt, ["master-1"]);
  });
});

describe("the pods of a drain", () => {
  const labels = { app: "front", tier: "web" };
  const pods = [
    pod("front", "w1", { labels }),
    pod("agent", "w1", { owner: { kind: "DaemonSet", name: "agent" } }),
    pod("static", "w1", { owner: { kind: "Node", name: "w1" } }),
    pod("other", "w2"),
    pod("shell", "w3", { owner: undefined }),
    pod("helper", "w3", { owner: undefined, namespace: LOCAL_PATH_NAMESPACE }),
  ];

  it("are those that don't belong to their node; only a user's pod without a controller stops it", () => {
    const moving = podsToMove({ pods }, ["w1", "w3"]);
    assert.deepEqual(
      moving.map(({ name }) => name),
      ["front", "shell", "helper"],
    );
    assert.deepEqual(
      moving.filter(isUnmanaged).map(({ name }) => name),
      ["shell"],
    );
  });

  it("are kept by the closed budgets that select them", () => {
    const by = (key: string, operator: string, ...values: string[]) => ({
      matchExpressions: [{ key, operator, values }],
    });
    const budgets = [
      budget("by-label", { matchLabels: { app: "front" } }),
      budget("by-labels", { matchLabels: { app: "front", tier: "db" } }),
      budget("in", by("app", "In", "front", "back")),
      budget("in-others", by("app", "In", "other", "agent")),
      budget("not-in", by("app", "NotIn", "front")),
      budget("exists", by("tier", "Exists")),
      budget("missing", by("tier", "DoesNotExist")),
      budget("all", {}),
      budget("open", {}, 1),
    ];
    const names = (node: string) =>
      closedBudgets({ pods, budgets }, [node])
        .map((text) => /\/(\S+)/.exec(text)?.[1])
        .join(" ");
    assert.deepEqual([names("w1"), names("w3")], ["by-label in exists all", "not-in missing all"]);
  });
});

describe("the preview of a rolling change", () => {
  type Keys = Record<string, unknown>;
  const ahead = (from: Keys, to: Keys, read?: Observation) => {
    const first = parseCluster(goodConfig(from));
    const cluster = parseCluster(goodConfig(to), { builtWith: builtWith(first) });
    return forecast(
      wantedAfter(cluster, allHosts(first)),
      editOf(cluster, readRecord(builtWith(first))),
      read,
    );
  };
  const text = (...args: Parameters<typeof ahead>): string => ahead(...args).lines.join("\n");
  const checksums = Object.fromEntries(
    ["kubeadm", "kubelet", "kubectl"].map((name) => [`${name}@1.37.2`, "ab".repeat(32)]),
  );
  const [from, to] = [
    { kubernetesVersion: "1.36.4" },
    { kubernetesVersion: "1.37.2", artifacts: { checksums } },
  ];

  it("is empty for the same config", () =>
    assert.equal(text({ kubelet: { maxPods: 50 } }, { kubelet: { maxPods: 50 } }), ""));

  it("names for an upgrade each host's restarts, its pods and the closed budgets", () => {
    const all = text(from, to, {
      workloads: { pods: [pod("front", "worker-2")], budgets: [budget("front", {})] },
    });
    assert.match(
      all,
      /master-3: kube-apiserver, kube-controller-manager, kube-scheduler, kubelet; drained, 0 pods/,
    );
    assert.match(all, /no eviction now: web\/front[^]*worker-2: kubelet; drained, 1 pod /);
    assert.doesNotMatch(all, /etcd-1/);
  });

  for (const [keys, line] of [
    [{ controlPlane: { schedulerArgs: { v: "2" } } }, /master-3: kube-scheduler$/m],
    [{ etcd: { quotaGiB: 2 } }, /etcd-3: etcd$/m],
    [
      { controlPlane: { fastFailover: true } },
      /fastFailover[^]*etcd-3: etcd[^]*manager[^]*worker-1.*kubelet/,
    ],
    [{ kubelet: { podPidsLimit: 200 } }, /worker-3: kubelet$/m],
    [{ kubelet: { maxPods: 50 } }, /worker-3: kubelet; drained$/m],
    [{ kubelet: { kubeReserved: { cpu: "1" } } }, /worker-3: kubelet; drained$/m],
  ] as const)
    it(`names for ${JSON.stringify(keys)} only its program, and a drain only if fewer pods may fit`, () =>
      assert.match(text({}, keys), line));

  it("says what it could not check, and refuses nothing for that", () => {
    const { notChecked, refusals } = ahead(from, to, { problem: "no route" });
    assert.match(notChecked.join("; "), /^health; removed APIs; pods and budgets/);
    assert.deepEqual(refusals, []);
  });

  it("goes by the versions that the nodes have, whatever the record says", () => {
    assert.match(
      shown(config(), running(SIX, {}, OLD)).join("\n"),
      /snapshot[^]*restart on w3: kubelet; drained/,
    );
  });
});
