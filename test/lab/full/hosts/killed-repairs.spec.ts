import * as hosts from "../../../../lab/hosts/hosts";
import { hostsOf, WITH_SPARES, type Shape } from "../../../../lab/labHosts";
import { withSampleCluster } from "../../support/clients";
import { EXTERNAL, STACKED } from "../../support/cluster";
import { disturbAndFinish, joinOf } from "../../support/disturbedChange";
import { assertHosts } from "../../support/hostAssertions";
import { addHost, setLost } from "../../support/hostLines";
import { SEED } from "../../support/killPoints";
import { lab, progress } from "../../support/lab";
import { reinstall } from "../../support/reinstall";

/**
 * Topologies, each with a host that is reinstalled, and with the replacements of hosts that die. A dead node leaves by the plan's steps, which the
 * simulator interrupts at each point, and its replacement joins as in random-kills.spec.ts.
 */
const TOPOLOGIES: { shape: Shape; reinstalled: string; replacements: Record<string, string> }[] = [
  { shape: EXTERNAL, reinstalled: "e3", replacements: { e1: "e4" } },
  { shape: STACKED, reinstalled: "m3", replacements: { lb2: "lb3" } },
];

for (const { shape, reinstalled, replacements } of TOPOLOGIES)
  describe(`a repair with ${shape.topology} etcd, disturbed at random times (HA_LAB_SEED=${SEED})`, () => {
    withSampleCluster(shape);
    const inConfig = new Set(hostsOf(shape).map(({ name }) => name));
    let total = 0;
    after(() => progress.say(`${total} disturbances with the seed ${SEED}`));

    async function repair(dead: string, joins: string): Promise<void> {
      const seed = `${SEED}/${dead}`;
      const { stage, apply, seconds } = joinOf(joins);
      const steps = [stage, apply, apply] as const;
      total += await disturbAndFinish({ seed, changing: [dead, joins], victims: [joins], steps, seconds });
      inConfig.delete(dead);
      await assertHosts(inConfig.add(joins));
    }

    it(`is finished by another \`up\`: ${reinstalled} is reinstalled`, async () => {
      await reinstall([reinstalled], shape);
      await repair(reinstalled, reinstalled);
    });

    for (const [dead, joins] of Object.entries(replacements))
      it(`is finished by another \`up\`: ${joins} replaces the dead ${dead}`, async () => {
        await hosts.kill(lab, dead);
        await setLost(dead);
        await addHost(joins, WITH_SPARES);
        await repair(dead, joins);
      });
  });
