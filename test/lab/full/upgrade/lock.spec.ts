import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { Engine } from "../../../../lab/engine";
import { inLabNetwork } from "../../../../lab/lab";
import { readState } from "../../../../lab/up";
import { COMPACT, removeAll, withNewHosts } from "../../support/cluster";
import { lab, runOn } from "../../support/lab";
import { scaled } from "../../support/timeouts";

describe("the lock of an `up` that fails", function () {
  this.timeout(scaled(45) * 1000);
  withNewHosts(COMPACT);
  after(removeAll);
  const root = join(lab.root, "test/lab/support/lockProgram");
  const engine = async () => new Engine({ ...lab, root }, (await readState(lab))!.tools.pulumi);
  const assertHeldAndFreed = async (name: string) =>
    assert.equal(await runOn("m1", `flock -w 10 /run/ha-kubernetes-rolling.lock cat /root/${name}`), "held");

  it("lets `--continue-on-error` end", async () => {
    await assert.rejects((await engine()).pulumi(["up", "--yes", "--skip-preview", "--continue-on-error"]));
    await assertHeldAndFreed("cli");
  });

  it("is held by an inline program, and freed although its process goes on", async () => {
    const { env, configFile } = await engine();
    const inline = [join(root, "inline.ts"), configFile, join(lab.dir, "ssh", "id_ed25519")];
    const child = spawn("nsenter", inLabNetwork(lab, process.execPath, "--import", "tsx", ...inline), {
      env,
      stdio: ["pipe", "pipe", "inherit"],
    });
    try {
      await once(child.stdout, "data");
      await assertHeldAndFreed("inline");
    } finally {
      child.kill();
    }
  });
});
