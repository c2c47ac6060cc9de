import { hostsOf, WITH_SPARES } from "../../../../lab/labHosts";
import { withSampleCluster } from "../../support/clients";
import { EXTERNAL, STACKED } from "../../support/cluster";
import { disturbAndFinish, joinOf } from "../../support/disturbedChange";
import { assertHosts, assertWiped } from "../../support/hostAssertions";
import { addHost, deleteLines, restoreLines } from "../../support/hostLines";
import { random, SEED } from "../../support/killPoints";
import { progress } from "../../support/lab";

/** How often each pair is exchanged; every exchange is disturbed three times. HA_LAB_EXCHANGES sets another number. */
const ROUNDS = Number(process.env["HA_LAB_EXCHANGES"] ?? 1);

/**
 * Pairs of hosts that take turns in the config, each role in the topology in which it has the most steps. The hosts e2 and m1 always stay, as
 * assertHosts asks them.
 */
const TOPOLOGIES = [
  {
    shape: EXTERNAL,
    pairs: [
      ["e1", "e4"],
      ["w1", "w4"],
      ["lb2", "lb3"],
    ],
  },
  {
    shape: STACKED,
    pairs: [["m2", "m4"]],
  },
] as const;

/** Spreads the disturbances over the join and the removal, however fast the machine is. */
function timing(joins: string, seed: string) {
  const { stage, seconds } = joinOf(joins);
  const removal = "lab-removal-master-remove";
  return { steps: [stage, random(seed) < 0.5 ? stage : removal, removal] as const, seconds };
}

for (const { shape, pairs } of TOPOLOGIES)
  describe(`an exchange of hosts with ${shape.topology} etcd, disturbed at random times (HA_LAB_SEED=${SEED})`, () => {
    withSampleCluster(shape);
    const inConfig = new Set(hostsOf(shape).map(({ name }) => name));
    let total = 0;

    before(async () => {
      for (const [, spare] of pairs) {
        await addHost(spare, WITH_SPARES);
        await deleteLines(spare);
      }
    });

    after(() => progress.say(`${total} disturbances with the seed ${SEED}`));

    for (let i = 0; i < ROUNDS * pairs.length; i++) {
      const pair = pairs[i % pairs.length] ?? pairs[0];
      it(`is finished by another \`up\`: exchange ${i + 1}, ${pair.join(" and ")}`, async () => {
        const [leaves, joins] = inConfig.has(pair[0]) ? pair : [pair[1], pair[0]];
        inConfig.delete(leaves);
        inConfig.add(joins);
        await deleteLines(leaves);
        await restoreLines(joins);
        const changing = [leaves, joins];
        const seed = `${SEED}/${shape.topology}/${i}`;
        total += await disturbAndFinish({ seed, changing, victims: changing, ...timing(joins, seed) });
        await assertHosts(inConfig);
        await assertWiped(leaves);
      });
    }
  });
