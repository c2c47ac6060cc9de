import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { RELEASE } from "../../../components/release";
import { healthReport } from "../../../ha/health/health";
import { readOutputs } from "../../../ha/shared/stack";
import { frozen, ROOT } from "../../releases/support/releases";
import type { State } from "../../releases/support/state";
import { testFolder } from "../support/folder";

describe("the package's release", () => {
  const folder = testFolder();
  const path = process.env["PATH"];
  afterEach(() => (process.env["PATH"] = path));

  async function releaseOf(outputs: object): Promise<string | undefined> {
    writeFileSync(join(folder(), "outputs"), JSON.stringify(outputs));
    writeFileSync(join(folder(), "pulumi"), `#!/bin/sh\ncat ${folder()}/outputs\n`, { mode: 0o755 });
    process.env["PATH"] = `${folder()}:${path}`;
    return (await readOutputs({})).access.release;
  }
  const recordOf = (format: number): State["builtWith"] =>
    (frozen(String(format), "state.json") as Record<string, State>)["Pulumi.dev.yaml"]!.builtWith;

  it("is printed by ha --version, from any directory", () => {
    const args = ["--require", require.resolve("tsx/cjs"), join(ROOT, "ha", "main.ts"), "--version"];
    assert.equal(execFileSync(process.execPath, args, { cwd: folder(), encoding: "utf8" }), `${RELEASE}\n`);
  });

  it("is the first one in the changelog", () => {
    assert.equal(/^## (\d\S+)/m.exec(readFileSync(join(ROOT, "CHANGELOG.md"), "utf8"))?.[1], RELEASE);
  });

  for (const format of [1, 2, 3, 4, 5])
    it(`is 0.${format}.0 for a stack of format ${format} that does not name it`, async () => {
      assert.equal(await releaseOf({ access: { hosts: [] }, builtWith: recordOf(format) }), `0.${format}.0`);
    });

  it("is the one in a stack's output access, and unknown without that and a record", async () => {
    assert.equal(
      await releaseOf({ access: { hosts: [], release: "0.6.1" }, builtWith: recordOf(5) }),
      "0.6.1",
    );
    assert.equal(await releaseOf({ access: { hosts: [] } }), undefined);
  });

  it("of the last up is told by ha health, with ha's own if they differ", () => {
    assert.match(healthReport([], "0.4.0"), new RegExp(`0\\.4\\.0.*${RELEASE}`));
    assert.match(healthReport([], undefined), /unknown release/);
    assert.equal((JSON.parse(healthReport([], "0.4.0", true)) as { release: string }).release, "0.4.0");
  });
});
