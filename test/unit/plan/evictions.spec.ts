import assert from "node:assert/strict";
import type { Pod } from "../../../components/observe/observation";
import { lastReadyPods, singleReplicas } from "../../../components/plan/evictions";

const pod = (node: string, more: Partial<Pod> = {}, hash = "abc"): Pod => ({
  namespace: "shop",
  name: `web-${hash}-${node}`,
  node,
  labels: { "pod-template-hash": hash },
  owner: { kind: "ReplicaSet", name: `web-${hash}` },
  ready: true,
  ...more,
});

describe("a workload in the drain of w1", () => {
  const cases: [title: string, pods: Pod[], hasLast: boolean, isSingle: boolean][] = [
    ["one pod", [pod("w1")], true, true],
    ["one pod on another node", [pod("w2")], false, false],
    ["a ready pod elsewhere", [pod("w1"), pod("w2")], false, false],
    ["a ready pod of another revision", [pod("w1"), pod("w2", {}, "def")], false, false],
    ["an unready pod elsewhere", [pod("w1"), pod("w2", { ready: false })], true, false],
    ["an ending pod elsewhere", [pod("w1"), pod("w2", { ending: true })], true, true],
    ["a namesake in another namespace", [pod("w1"), pod("w2", { namespace: "test" })], true, true],
    ["no ready pod", [pod("w1", { ready: false }), pod("w2", { ready: false })], false, false],
    ["the pod of a Job", [pod("w1", { owner: { kind: "Job", name: "web" } })], false, false],
  ];
  for (const [title, pods, hasLast, isSingle] of cases)
    it(`has ${hasLast ? "a" : "no"} last ready pod there with ${title}`, () => {
      const here = pods.filter(({ node }) => node === "w1");
      assert.deepEqual(
        lastReadyPods(here, pods).map((last) => last.pod),
        hasLast ? here : [],
      );
      assert.deepEqual(singleReplicas(pods, ["w1"]), isSingle ? ["Deployment shop/web (on w1)"] : []);
    });
});
