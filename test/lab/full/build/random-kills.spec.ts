import { strict as assert } from "node:assert";
import { storedResources } from "../../../../lab/checkpoint";
import { COMPACT_WITH_SERVICES, withNewHosts } from "../../support/cluster";
import { killedUp } from "../../support/killedUp";
import { lab } from "../../support/lab";
import { random, SEED } from "../../support/killPoints";
import { caInState, finishByRerun } from "../../support/clusterAssertions";
import { scaled } from "../../support/timeouts";

/** The parts of a build: the step with which each begins, and the seconds that it takes even on a fast machine. */
const PARTS = {
  "lab-pki-ca": 3,
  "lab-master-m1-stage": 15,
  "lab-master-m1-apply": 12,
  "lab-master-m3-apply": 25,
  "lab-cni-master-network": 40,
  "lab-sample-mysql-promote": 10,
};

describe(`\`up\` that is killed at a random time in each part of a complete build (HA_LAB_SEED=${SEED})`, () => {
  withNewHosts(COMPACT_WITH_SERVICES);

  it("is completed by another `up`, as one cluster", async function () {
    this.timeout(scaled(1200) * 1000);
    const cas = new Set<string | undefined>();
    for (const [step, seconds] of Object.entries(PARTS)) {
      // The kill before may have come late.
      if ((await storedResources(lab)).some(({ urn }) => urn.endsWith(`::${step}`))) continue;
      await killedUp(step, seconds * random(`${SEED}/${step}`));
      cas.add(await caInState());
    }
    await finishByRerun();
    cas.delete(undefined);
    assert.deepEqual([...cas], [await caInState()]);
  });
});
