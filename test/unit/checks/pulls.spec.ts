import { strict as assert } from "node:assert";
import { withFakeCluster, healthy, pod } from "./fakeCluster";

describe("the checks, with images from registries", () => {
  const { seen } = withFakeCluster();

  it("wait for another pull after a registry's passing fault, but not after its refusal", () => {
    const seconds = (answer: string): number => {
      const failing = [
        `pull|||ImagePullBackOff: "${answer}"`,
        pod("x", "False", "Pending", "ImagePullBackOff a/b:0 "),
      ];
      const from = Date.now();
      const words = ["pull=0", "registries=yes", `deadline=${answer.includes("502") ? 3 : 60}`];
      assert.ok(seen("system-pods", { facts: [...healthy().facts, ...failing] }, ...words)?.includes(answer));
      return (Date.now() - from) / 1000;
    };
    assert.ok(seconds("502 Bad Gateway") >= 2);
    assert.ok(seconds("a/b:0: not found") < 40);
  });
});
