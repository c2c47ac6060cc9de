import assert from "node:assert/strict";
import type { Observation } from "../../../components/observe/observation";
import { votesOf } from "../../../components/plan/hostRefusals";
import { plan, stepsOf } from "../../../components/plan/plan";
import type { Wanted } from "../../../components/plan/wanted";
import { hostsOfRemoval } from "../../../components/resources/change/storedState";
import { config, host, listed, pod, running, SIX, withNodes, words } from "./clusters";

const steps = (wanted: Wanted, seen: Observation): string => listed(stepsOf(plan(wanted, seen)));
const refusals = (wanted: Wanted, seen: Observation): string =>
  plan(wanted, seen)
    .refusals.hosts.map(({ text }) => text)
    .join("\n");
const notes = (nodes: string, barred = ""): Observation => ({
  notes: { nodes: words(nodes), barred: words(barred) },
});

describe("the plan for a change of hosts", () => {
  const leaves = (name: string, member = "") =>
    `cordon ${name}; deleteClaims; drain ${name}; bar ${name}; ${member}deleteNode ${name}`;

  const PLANS: [title: string, wanted: Wanted, seen: Observation, steps: string][] = [
    ["is empty for the same hosts in any order", config(SIX, "w3 m2 w1 m3 m1 w2"), running(), ""],
    [
      "is empty if a lost host is gone already",
      config("m1 w1", "m1 !w1"),
      running("m1", notes("m1", "w1")),
      "",
    ],
    ["is empty for a lost load balancer", config("m1 lb1 lb2", "m1 lb1 !lb2"), running("m1"), ""],
    [
      "removes a worker, and no node that others have added",
      config("m1 w1", "m1"),
      running("m1 w1 w9", notes("m1 w1")),
      `${leaves("w1")}; note; reach w1`,
    ],
    [
      "removes a node that a restored snapshot has not noted like any other",
      config("m1 m2 m3 m4", "m1 m2 m3"),
      running("m1 m2 m3 m4", notes("m1 m2 m3")),
      `${leaves("m4", "removeMember m4; ")}; reach m4`,
    ],
    [
      "waits for a new node before it drains another",
      config("m1 w1", "m1 w2"),
      running("m1 w1"),
      `join w2; await w2; ${leaves("w1")}; note; reach w1`,
    ],
    [
      "empties all nodes before it deletes one",
      config("m1 w1 w2", "m1"),
      running("m1 w1 w2"),
      "cordon w1,w2; deleteClaims; drain w1; drain w2; bar w1; deleteNode w1; bar w2; deleteNode w2; note; reach w1,w2",
    ],
    [
      "removes the dead member of a host that leaves before another member joins",
      config("m1 m2 m3", "m1 m2 m4"),
      running("m1 m2 !m3"),
      `removeMember m3; join m4; await m4; ${leaves("m3")}; note; reach m3`,
    ],
    [
      "removes a lost control plane node before its replacement joins",
      config("m1 m2 m3", "m1 m2 !m3 m4"),
      running("m1 m2 !m3"),
      "release m3; bar m3; removeMember m3; deleteNode m3; join m4; note",
    ],
    [
      "removes a lost node that died before it was noted",
      config("m1", "m1 !w1"),
      running("m1 !w1", notes("m1")),
      "release w1; bar w1; deleteNode w1",
    ],
    [
      "does not drain a control plane node again whose API server has ended",
      config("m1 m2 m3 m4", "m1 m2 m3"),
      running("m1 m2 m3 m4", notes("m1 m2 m3 m4", "m4")),
      "bar m4; removeMember m4; deleteNode m4; note; reach m4",
    ],
    [
      "asks for a dead worker also after a run that was killed",
      config("m1 w1", "m1"),
      running("m1 !w1", notes("m1 w1", "w1")),
      `${leaves("w1")}; note; reach w1`,
    ],
    [
      "puts a node into service whose `lost: true` was taken back in time",
      config(),
      withNodes(running(), "w1", { outOfService: true }),
      "reopen w1",
    ],
    [
      "lets no host join again that has joined in a failed run",
      config("m1", "m1 w1"),
      running("m1 w1", notes("m1")),
      "note",
    ],
    ["registers a built node that the cluster lacks", config("m1 w1"), running("m1"), "register w1; note"],
    [
      "after a restore admits the config's nodes, and deletes the snapshot's others without a bar",
      config("m1 w1", "m1 w1", { restored: true }),
      running("m1 !w2", notes("m1 w2", "w1")),
      "release w2; deleteNode w2; bootstrap; admit w1; register w1; note",
    ],
  ];
  for (const [title, wanted, seen, expected] of PLANS)
    it(title, () => assert.deepEqual([steps(wanted, seen), refusals(wanted, seen)], [expected, ""]));

  it("is refused for a pod that nothing would start elsewhere, unless its node is dead", () => {
    const workloads = { pods: [pod("shell", "w1", { owner: undefined })], budgets: [] };
    assert.match(
      refusals(config("m1 w1", "m1"), running("m1 w1", { workloads })),
      /no controller: web\/shell \(on w1\)/,
    );
    assert.equal(refusals(config("m1 w1", "m1"), running("m1 !w1", { workloads })), "");
  });

  it("is refused with the safe order if the API would lose its last load balancer", () => {
    const wanted = config("m1 lb1 lb2", "m1 lb2 lb3");
    assert.match(
      refusals(wanted, running("m1", { balancers: ["lb1"] })),
      /last load balancer, as lb2 is down\. Safe order: first start lb2/,
    );
    assert.equal(refusals(wanted, running("m1", { balancers: ["lb2"] })), "");
  });

  for (const [after, now, reason] of [
    [
      "m2 m3",
      "m1 m2 !m3",
      /lose its quorum without m1, .* down: m3\. Safe order: first start m3.*lost: true/,
    ],
    ["m2 m3 m4", "m1 m2 !m3", /m4 can't join etcd while a member is down: m3\. Safe order/],
    ["m2 m3 m4", "m1 !m2 !m3", /etcd has no quorum.* down: m2, m3\. Safe order: .* restore/],
  ] as const)
    it(`is refused with the safe order from ${now} to ${after}`, () =>
      assert.match(refusals(config("m1 m2 m3", after), running(now)), reason));
});

describe("a change of etcd's members", () => {
  /** Each digit is a host; "!" marks a dead one before, and a lost one after. Then the members that join (+) and leave (-). */
  const CASES: [title: string, before: string, after: string, steps: string][] = [
    ["a fourth joins", "123", "1234", "+4"],
    ["the fourth leaves", "1234", "123", "-4"],
    ["the leader is replaced", "123", "234", "+4 -1"],
    ["two are replaced", "123", "345", "+4 +5 -1 -2"],
    ["a lost one leaves", "12!3", "12!3", "-3"],
    ["a lost one is replaced", "12!3", "12!34", "-3 +4"],
    ["two lost ones of five are replaced", "123!4!5", "123!4!567", "-4 -5 +6 +7"],
    ["a dead one is replaced", "12!3", "124", "-3 +4"],
    ["a lost one leaves with a running one", "12!3", "1!3", "-3 -2"],
    ["a dead one leaves with a running one", "1234!5", "123", "-5 -4"],
    ["a dead one leaves with a running one that the quorum needs", "12!3", "1", "-3 -2"],
    ["one joins while another is down", "1!23", "1234", "stop"],
    ["one leaves while another is down", "1!23", "12", "stop"],
    ["one of five leaves while another is down", "1!2345", "1234", "-5"],
    ["a second one of five leaves while two are down", "1!234!5", "12!5", "-5 -3 stop"],
    ["two lost ones of three leave", "1!2!3", "1!2!3", "stop"],
  ];
  for (const [topology, letter] of [
    ["stacked", "m"],
    ["external", "e"],
  ])
    for (const [title, before, after, expected] of CASES)
      it(`${topology}: ${title}`, () => {
        const names = (digits: string): string => digits.replaceAll(/(!?)(\d)/g, `$1${letter}$2 `);
        const made = plan(config(names(before), names(after)), running(names(before)));
        const { steps: votes, refused } = votesOf(made.basis)!;
        const predicted = votes.map(({ name, joins }) => `${joins ? "+" : "-"}${name[1]}`);
        assert.equal([...predicted, ...(refused ? ["stop"] : [])].join(" "), expected);
        const removed = stepsOf(made).flatMap((step) =>
          step.do === "removeMember" ? `-${step.member.id[1]}` : [],
        );
        if (!refused) assert.deepEqual(removed, expected.match(/-\d/g) ?? []);
      });
});

describe("a state that is older than its cluster", () => {
  const withMember = (name: string | undefined, address: string): Observation =>
    running(SIX, {
      members: [
        ...running().members!,
        { id: "9", name, address, learner: false, healthy: true, leads: false },
      ],
    });

  it("is refused for each node and member that it never knew, with the way to catch up, and removes none", () => {
    const seen = running(`${SIX} w9 m9`);
    assert.match(refusals(config(), seen), /has w9, m9, which .* add the entries/);
    assert.doesNotMatch(steps(config(), seen), /9/);
    assert.match(refusals(config(), withMember(undefined, "192.0.2.99")), /has 192\.0\.2\.99, /);
  });

  it("is refused for a member that has replaced an earlier host at its address", () => {
    assert.match(refusals(config(`${SIX} m9`, SIX), withMember("m8", host("m9").address)), /has m8, /);
  });

  it("is not mistaken for an edit that removes hosts of which only the last removal's command knows", () => {
    const known = hostsOfRemoval(
      `bash .ha-kubernetes-removal.sh remove host=m1 nodes=m1,m9 members=${host("m9").address} lost='' edit=a`,
    );
    const [wanted, seen] = [config(SIX, SIX, { known }), running(`${SIX} m9`)];
    assert.equal(refusals(wanted, seen), "");
    assert.match(steps(wanted, seen), /drain m9; bar m9; removeMember m9; deleteNode m9/);
  });

  it("is refused for a host that the cluster has removed, unless it is new in the config or reinstalled", () => {
    const seen = running("m1", notes("m1", "w1 gone"));
    assert.match(refusals(config("m1 w1"), seen), /^w1 is in the config, but its removal has begun/);
    assert.equal(refusals(config("m1", "m1 w1"), seen), "");
    assert.equal(refusals(config("m1 w1", "m1 w1", { unbuilt: ["w1"] }), seen), "");
  });

  it("is refused for a built host whose member has left etcd", () => {
    assert.match(refusals(config("m1 e1 e2 e3"), running("m1 e1 e2")), /^e3 is in the config/);
  });
});
