import assert from "node:assert/strict";
import type { Held, KeysInCluster } from "../../../components/observe/keyFacts";
import { KeyState, planRotation, type KeyGoal } from "../../../components/plan/rotation";
import { describeRotation, keyRefusals } from "../../../components/plan/rotationRefusals";
import { host, words } from "./clusters";

const BEFORE: Held = { trusted: ["old"], uses: ["old"], generation: 0 };
const IN_USE: Held = { trusted: ["new", "old"], uses: ["new"], generation: 1, stage: "done" };

const CLUSTER: KeysInCluster = {
  admins: ["0"],
  secrets: [],
  joinCas: ["new"],
  announced: "new",
  delegated: { clusterCa: ["old", "new"], frontProxyCa: [] },
  addOns: { clusterCa: ["new"], serviceAccountKey: [] },
  oldPods: ["shop/cart"],
  tokens: [],
};

/** The plan in words and its refusals, for a config with `clusterCa: 1`. */
function planned(held: Held, goal: Partial<KeyGoal> = {}): { lines: string; refusals: string } {
  const names = words("m1 m2 m3 w1");
  const state = new KeyState(
    {
      topology: "stacked",
      hosts: [...names, "m4"].map(host),
      generations: { clusterCa: 1 },
      ids: { clusterCa: "new" },
      raised: [],
      ignoreNamespaces: [],
      changing: [],
      ...goal,
    },
    { hosts: names.map((name) => ({ name, keys: { clusterCa: held } })), cluster: CLUSTER },
  );
  const plan = planRotation(state);
  const refusals = keyRefusals(state, plan).map(({ text }) => text);
  return { lines: describeRotation(plan).join("\n"), refusals: refusals.join("\n") };
}

describe("the plan of a rotation", () => {
  it("lists the stages with their restarts, also in a preview that does not know the new key", () => {
    const { lines, refusals } = planned(BEFORE, { ids: undefined, ignoreNamespaces: ["shop"] });
    assert.match(
      lines,
      /1\. trust .*control plane, kubelet on m1, m2, m3; kubelet on w1\n[^]*use the new[^]*drop the old/,
    );
    assert.equal(refusals, "");
  });

  it("keeps the old CA for older pods, unless their namespace is ignored", () => {
    assert.match(planned(IN_USE).lines, /^the old cluster CA stays trusted.*shop\/cart/);
    assert.match(planned(IN_USE, { ignoreNamespaces: ["shop"] }).lines, /1\. drop the old cluster CA/);
  });

  for (const [title, held, goal, expected] of [
    ["a join before the new key is in use", BEFORE, { changing: [host("w2")] }, /w2 can't join or leave/],
    [
      "a control plane node that older pods could not verify",
      IN_USE,
      { changing: [host("m4")] },
      /m4 would join/,
    ],
    ["another state's key under the same counter", IN_USE, { ids: { clusterCa: "other" } }, /another copy/],
    ["the counter of an older state", IN_USE, { generations: { clusterCa: 0 } }, /Write 1/],
    ["a third key", IN_USE, { generations: { clusterCa: 2 }, ids: { clusterCa: "third" } }, /is unfinished/],
    ["an old CA that may not sign the new one", { ...BEFORE, limited: true }, {}, /pathlen:0/],
  ] satisfies [string, Held, Partial<KeyGoal>, RegExp][])
    it(`refuses ${title}`, () => assert.match(planned(held, goal).refusals, expected));

  it("lets a worker join while the old CA waits", () => {
    assert.equal(planned(IN_USE, { changing: [host("w2")] }).refusals, "");
  });
});
