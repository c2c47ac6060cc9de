import assert from "node:assert/strict";
import { quotaRefusals } from "../../../components/plan/quota";

describe("a lower quota of etcd", () => {
  it("passes with room to spare", () => assert.deepEqual(quotaRefusals(2, 2 ** 30), []));

  for (const gib of [1.7, 3])
    it(`of 2 GiB is refused for a database of ${gib} GiB`, () =>
      assert.match(quotaRefusals(2, gib * 2 ** 30).join(), /would fill (85|150) %.*ha etcd defrag/));
});
