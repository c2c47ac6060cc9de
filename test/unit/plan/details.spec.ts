import assert from "node:assert/strict";
import { detailsFor } from "../../../components/plan/plan";
import { config, running } from "./clusters";

describe("what a plan asks of the cluster besides members, nodes and notes", () => {
  for (const [title, after, topics] of [
    ["nothing for the same hosts", "m1 w1 lb1 lb2", []],
    ["the load balancers if one leaves", "m1 w1 lb2", ["balancers"]],
    ["volumes and pods if a node leaves", "m1 lb1 lb2", ["storage", "workloads"]],
  ] as const)
    it(`is ${title}`, () =>
      assert.deepEqual(detailsFor(config("m1 w1 lb1 lb2", after), running("m1 w1")), topics));
});
