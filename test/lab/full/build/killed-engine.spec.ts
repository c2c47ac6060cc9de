import { strict as assert } from "node:assert";
import { mkdir, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { clearStaleLock } from "../../../../lab/lock";
import { engineOf } from "../../../../lab/up";
import { destroyAndCheck } from "../../support/destroy";
import { killedUp } from "../../support/killedUp";
import { assertCaOnMasters, assertMembersOnce, caInState } from "../../support/clusterAssertions";
import { COMPACT_WITH_WORKER, withNewHosts } from "../../support/cluster";
import { assertUpChangesNothing, lab, progress, runOn, saveKubeconfig, up } from "../../support/lab";

describe("a cluster with stacked etcd whose `up` is killed several times", () => {
  const seen = new Set<string>();

  withNewHosts(COMPACT_WITH_WORKER);

  it("ignores a half-written lock of a killed pulumi process", async () => {
    const folder = join(lab.dir, "state", ".pulumi", "locks", "organization", "ha-kubernetes", "lab");
    await mkdir(folder, { recursive: true });
    await writeFile(join(folder, "1.json.2.tmp"), "");
    await clearStaleLock(lab, await engineOf(lab), progress);
    assert.deepEqual(await readdir(folder).catch(() => []), []);
  });

  for (const when of [0.7, 4, "lab-master-m1-apply", "lab-master-m2-apply", "lab-worker-w1-apply"]) {
    it(`keeps its CA if \`up\` is killed ${typeof when === "number" ? `after ${when} s` : `in ${when}`}`, async () => {
      await killedUp(when);
      const ca = await caInState();
      if (ca) seen.add(ca);
      assert(seen.size <= 1, "a second CA was made");
    });
  }

  it("is completed by another `up`, with the same CA", async () => {
    await up();
    await saveKubeconfig();
    const ca = await caInState();
    assert(ca);
    assert.deepEqual([...seen], [ca]);
    await assertCaOnMasters();
  });

  it("has no attribute files in its state, which a killed pulumi could leave half-written", async () => {
    const files = await readdir(join(lab.dir, "state"), { recursive: true });
    assert(files.some((file) => file.endsWith("lab.json")));
    assert.deepEqual(
      files.filter((file) => file.endsWith(".attrs")),
      [],
    );
  });

  it("has three etcd members, each once, and no learner", () => assertMembersOnce());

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
