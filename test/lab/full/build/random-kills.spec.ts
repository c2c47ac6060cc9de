import { strict as assert } from "node:assert";
import { newHosts, COMPACT_WITH_SERVICES, withNewHosts } from "../../support/cluster";
import { killedUp } from "../../support/killedUp";
import { progress } from "../../support/lab";
import { randomKillPoints, SEED, type KillPoint } from "../../support/killPoints";
import { finishByRerun } from "../../support/clusterAssertions";

const KILLS = 6;

describe(`\`up\` that is killed at random times of a complete build (HA_LAB_SEED=${SEED})`, () => {
  withNewHosts(COMPACT_WITH_SERVICES);

  let killPoints: KillPoint[] = [];

  it("succeeds without a kill, which gives the times for the kills", async () => {
    killPoints = randomKillPoints(await finishByRerun(), KILLS, SEED);
    for (const { step, after } of killPoints) progress.say(`will kill ${after.toFixed(1)} s into ${step}`);
  });

  for (let i = 0; i < KILLS; i++)
    it(`is completed by another \`up\`, as one cluster: kill ${i + 1} of ${KILLS}`, async () => {
      const killPoint = killPoints[i];
      assert(killPoint);
      await newHosts(COMPACT_WITH_SERVICES);
      await killedUp(killPoint.step, killPoint.after);
      await finishByRerun();
    });
});
