import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { COMPACT_SHAPE, DEFAULT_SHAPE, hostsOf, type Shape } from "../../../lab/labHosts";
import { checkVms, ufwRules } from "../../../lab/vms";

const PAGE = readFileSync(join(__dirname, "../../../docs/hosts.md"), "utf8");

function opened(shape: Shape, name: string): string[] {
  const host = hostsOf(shape).find((candidate) => candidate.name === name)!;
  const rules = ufwRules(PAGE, shape, host).join("\n");
  return [...new Set(rules.match(/(?<=port |,)\d+|vrrp/g))].toSorted();
}

describe("the lab's virtual machines", () => {
  it("open the ports that the manual lists for their role and pod network", () => {
    assert.deepEqual(opened(DEFAULT_SHAPE, "lb1"), ["22", "6443", "8404", "9100", "vrrp"]);
    assert.deepEqual(opened(DEFAULT_SHAPE, "e1"), ["22", "2379", "2380", "2381", "9100"]);
    assert.deepEqual(opened(DEFAULT_SHAPE, "w1"), ["10249", "10250", "179", "22", "8080", "9100"]);
    assert(opened({ ...DEFAULT_SHAPE, cni: "calico" }, "w1").includes("4789"));
    assert(!opened(DEFAULT_SHAPE, "m1").includes("2379"));
    assert(opened(COMPACT_SHAPE, "m1").includes("2379"));
  });

  it("must be hosts of the lab, with a release of Debian that it has", () => {
    assert.throws(() => checkVms({ ...COMPACT_SHAPE, vm: ["w1"] }), /w1.*m1, m2, m3/);
    assert.throws(() => checkVms({ ...COMPACT_SHAPE, vm: ["m1:11"] }), /m1:13/);
  });
});
