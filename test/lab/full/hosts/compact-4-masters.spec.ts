import { strict as assert } from "node:assert";
import { withClients, withSampleCluster, WORKER } from "../../support/clients";
import { disturbExchange, WIDE_ROUNDS } from "../../support/disturbedChange";
import { upBehindLock } from "../../support/heldLock";
import { assertHosts, assertNoLogins, assertWiped } from "../../support/hostAssertions";
import {
  assertBackends,
  assertReboots,
  backupMinutes,
  COMPACT_WITH_TWO_WORKERS,
  removeAllAfterSuccess,
  verifyHours,
} from "../../support/hostChanges";
import { addHost, deleteLines, restoreLines } from "../../support/hostLines";
import { SEED } from "../../support/killPoints";
import { runOn, up } from "../../support/lab";

const WORKERS = ["w1", "w2"];

describe("a running control plane node, with stacked etcd", () => {
  withSampleCluster(COMPACT_WITH_TWO_WORKERS);
  removeAllAfterSuccess();

  it("reboots after another one by `ha reboot`", () => assertReboots(["m1", "m2"], { node: WORKER }));

  it("joins as a fourth member after another run has ended, and its snapshots lie between those of the others", async () => {
    await addHost("m4", { ...COMPACT_WITH_TWO_WORKERS, masters: 4 });
    const notBegun = async () => void (await runOn("m4", "test ! -e /var/log/ha-kubernetes/apply.log"));
    await assertNoLogins(WORKERS, () => withClients(() => upBehindLock("m3", notBegun), WORKER));
    assert.deepEqual(await backupMinutes("m1", "m4", "m2", "m3"), [0, 10, 20, 40]);
    assert.deepEqual(await verifyHours("m1", "m4", "m2", "m3"), [0, 4, 8, 16]);
  });

  it("leaves although it is the first of the list, and the new one takes its turn", async () => {
    await deleteLines("m1");
    await assertNoLogins(WORKERS, () => withClients(up, WORKER));
    await assertBackends(["m2", "m3", "m4"]);
    await assertWiped("m1");
    assert.deepEqual(await backupMinutes("m4", "m2", "m3"), [0, 20, 40]);
  });

  for (let round = 0; round <= WIDE_ROUNDS; round++) {
    const [leaves, joins] = round % 2 === 0 ? (["m2", "m1"] as const) : (["m1", "m2"] as const);
    it(`is exchanged by an \`up\` after three disturbed ones (HA_LAB_SEED=${SEED}): ${joins} for ${leaves}, round ${round}`, async () => {
      await deleteLines(leaves);
      await restoreLines(joins);
      await disturbExchange(leaves, joins, round);
      await assertHosts(new Set([joins, "m3", "m4", ...WORKERS]));
      await assertWiped(leaves);
      if (round === 0) assert.deepEqual(await backupMinutes("m1", "m4", "m3"), [0, 20, 40]);
    });
  }
});
