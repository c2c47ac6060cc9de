import { strict as assert } from "node:assert";
import { mkdir, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { clearStaleLock, lockFiles } from "../../../../lab/lock";
import { engineOf } from "../../../../lab/up";
import { destroyAndCheck } from "../../support/destroy";
import { killedUp } from "../../support/killedUp";
import { random, SEED } from "../../support/killPoints";
import { upEndedByCtrlC, type Moment } from "../../support/ctrlC";
import { caInState, finishByRerun } from "../../support/clusterAssertions";
import { COMPACT_WITH_WORKER, withNewHosts } from "../../support/cluster";
import { assertUpChangesNothing, lab, progress, runOn } from "../../support/lab";

describe(`a first build whose \`up\` is killed and ended by Ctrl-C several times (HA_LAB_SEED=${SEED})`, () => {
  const seen = new Set<string>();

  async function assertOneCa(): Promise<void> {
    const ca = await caInState();
    if (ca) seen.add(ca);
    assert(seen.size <= 1, "a second CA was made");
  }

  /** Kills an `up` at a random time after the start of a step. @param seconds what this part takes even on a fast machine */
  function kill(step: string, seconds: number): void {
    it(`keeps its CA if \`up\` is killed within ${seconds} s after the start of ${step}`, async () => {
      await killedUp(step, seconds * random(`${SEED}/${step}`));
      await assertOneCa();
    });
  }

  /** Interrupts `npm run lab` in a terminal. */
  function interrupt(when: Moment, presses: 1 | 2): void {
    it(`ends when Ctrl-C is pressed ${presses === 1 ? "once" : "twice"} in ${when}`, async () => {
      const output = await upEndedByCtrlC(when, presses);
      if (when.startsWith("lab-")) assert.match(output, /interrupted: pulumi up ends in order/);
      if (presses === 1) assert.deepEqual(await lockFiles(lab), [], "the stack is still locked");
      await assertOneCa();
    });
  }

  withNewHosts(COMPACT_WITH_WORKER);

  it("ignores a half-written lock of a killed pulumi process", async () => {
    const folder = join(lab.dir, "state", ".pulumi", "locks", "organization", "ha-kubernetes", "lab");
    await mkdir(folder, { recursive: true });
    await writeFile(join(folder, "1.json.2.tmp"), "");
    await clearStaleLock(lab, await engineOf(lab), progress);
    assert.deepEqual(await readdir(folder).catch(() => []), []);
  });

  // Each `up` continues the interrupted ones before it.
  interrupt("the command's first second", 1);
  interrupt("Pulumi's first second", 1);
  interrupt("Pulumi's first second", 2);

  it("keeps its CA if `up` is killed while it starts", async () => {
    await killedUp(0.7);
    await assertOneCa();
  });

  kill("lab-pki-ca", 3);
  kill("lab-master-m1-stage", 15);
  kill("lab-master-m1-apply", 12);
  interrupt("lab-master-m1-apply", 1);
  interrupt("lab-master-m2-apply", 2);
  kill("lab-master-m3-apply", 12);
  kill("lab-worker-w1-apply", 3);

  it("is completed by another `up`, as one cluster with the same CA and three voting members of etcd", async () => {
    await finishByRerun();
    assert.deepEqual([...seen], [await caInState()]);
  });

  it("has no attribute files in its state, which a killed pulumi could leave half-written", async () => {
    const files = await readdir(join(lab.dir, "state"), { recursive: true });
    assert(files.some((file) => file.endsWith("lab.json")));
    assert.deepEqual(
      files.filter((file) => file.endsWith(".attrs")),
      [],
    );
  });

  it("is not changed by a further `up`", async () => {
    await assertUpChangesNothing();
  });

  it("can be destroyed without its API, and leaves the hosts like new", async () => {
    await Promise.all(
      ["m1", "m2", "m3"].map((host) =>
        runOn(host, "systemctl stop kubelet; kill -9 $(pgrep -x kube-apiserver)"),
      ),
    );
    await destroyAndCheck();
  });
});
