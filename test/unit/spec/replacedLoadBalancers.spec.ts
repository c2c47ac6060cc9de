import { deepEqual } from "node:assert/strict";
import { builtWith } from "../../../components/spec/record/builtWith";
import { parseCluster } from "../../../components/spec/parse";
import { goodConfig, problemsOf, rawHost, without } from "./configs";

const before = builtWith(parseCluster(goodConfig()));

/** The good config without these hosts, with new load balancers before or after all other hosts. */
function replaced(names: readonly string[], numbers: readonly number[], at: "first" | "last" = "last") {
  const config = without(names);
  const added = numbers.map((n) => rawHost("loadbalancer", n));
  config.hosts = at === "first" ? [...added, ...config.hosts] : [...config.hosts, ...added];
  return config;
}

const namesOf = (config: unknown, built = before) =>
  parseCluster(config, { builtWith: built }).hosts.loadBalancers.map(({ name }) => name);

describe("load balancers of a living cluster", () => {
  for (const at of ["first", "last"] as const)
    it(`prefer the one that stays, with the new one's lines ${at}`, () => {
      const config = replaced(["lb-1"], [3], at);
      deepEqual(namesOf(config), ["lb-2", "lb-3"]);
      const after = builtWith(parseCluster(config, { builtWith: before }), before);
      deepEqual(namesOf(config, after), ["lb-2", "lb-3"]);
    });

  it("can't be replaced all at once", () => {
    deepEqual(problemsOf(replaced(["lb-1", "lb-2"], [3, 4]), { builtWith: before }), [
      "hosts (load balancers): lb-3 192.168.10.13, lb-4 192.168.10.14 " +
        "has none of the hosts that the cluster runs on",
      "fix: keep lb-2 for now, and replace it with the next pulumi up",
    ]);
  });

  it("can be replaced all at once if they are all lost", () => {
    const config = replaced([], [3, 4]);
    for (const host of config.hosts)
      if (host["name"] === "lb-1" || host["name"] === "lb-2") host["lost"] = true;
    deepEqual(namesOf(config), ["lb-3", "lb-4"]);
  });

  it("can't all be deleted", () => {
    deepEqual(problemsOf(without(["lb-1", "lb-2"]), { builtWith: before }), [
      "hosts: 0 load balancers would leave the API without its address",
      "fix: keep one until `pulumi up` has built another one",
    ]);
  });
});
