import * as hosts from "../../../../lab/hosts/hosts";
import { hostsOf, WITH_SPARES } from "../../../../lab/labHosts";
import { withSampleCluster } from "../../support/clients";
import { EXTERNAL } from "../../support/cluster";
import { disturbExchange, disturbRepair, WIDE_ROUNDS } from "../../support/disturbedChange";
import { assertHosts, assertWiped } from "../../support/hostAssertions";
import { removeAllAfterSuccess } from "../../support/hostChanges";
import { addHost, deleteLines, setLost } from "../../support/hostLines";
import { SEED } from "../../support/killPoints";
import { lab } from "../../support/lab";
import { reinstall } from "../../support/reinstall";

/** Pairs of hosts that take turns in the config. The hosts e2 and w1 always stay, as assertHosts and the clients ask them. */
const PAIRS = [
  ["e1", "e4"],
  ["w2", "w4"],
  ["lb2", "lb3"],
] as const;

// compact-4-masters disturbs the exchange of a host with the other three roles.
describe(`a change of hosts with external etcd, disturbed at random times (HA_LAB_SEED=${SEED})`, () => {
  withSampleCluster(EXTERNAL);
  const inConfig = new Set(hostsOf(EXTERNAL).map(({ name }) => name));

  it("is finished by another `up`: e3 is reinstalled", async () => {
    await reinstall(["e3"], EXTERNAL);
    await disturbRepair("e3");
    await assertHosts(inConfig);
  });

  if (WIDE_ROUNDS === 0) return;
  removeAllAfterSuccess();

  /** Adds the absent host of a pair to the config; returns the one that is to leave, and that one. */
  async function addOther([first, second]: readonly [string, string]): Promise<[string, string]> {
    const [leaves, joins] = inConfig.has(first) ? [first, second] : [second, first];
    await addHost(joins, WITH_SPARES);
    inConfig.add(joins).delete(leaves);
    return [leaves, joins];
  }

  for (let round = 0; round < WIDE_ROUNDS; round++)
    for (const pair of PAIRS)
      it(`is finished by another \`up\`: exchange ${round + 1} of ${pair.join(" and ")}`, async () => {
        const [leaves, joins] = await addOther(pair);
        await deleteLines(leaves);
        await disturbExchange(leaves, joins, round);
        await assertHosts(inConfig);
        await assertWiped(leaves);
      });

  // A dead node leaves by the plan's steps, which the simulator interrupts at each point.
  for (const pair of [PAIRS[0], PAIRS[2]])
    it(`is finished by another \`up\`: one of ${pair.join(" and ")} replaces the other, which is dead`, async () => {
      const [dead, joins] = await addOther(pair);
      await hosts.kill(lab, dead);
      await setLost(dead);
      await disturbRepair(dead, joins);
      await assertHosts(inConfig);
    });
});
