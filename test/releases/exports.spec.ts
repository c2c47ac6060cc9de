import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { FORMATS, ROOT } from "./support/releases";

describe("programs that use the exports of a release", () => {
  let printed: string[];
  let status: number | null;
  before(() => {
    const tsc = join(ROOT, "node_modules", "typescript-native", "bin", "tsc");
    const args = ["-p", "test/releases/tsconfig.frozen.json", "--listFiles", "--pretty", "false"];
    const result = spawnSync(tsc, args, { cwd: ROOT, encoding: "utf8" });
    assert.ifError(result.error);
    printed = (result.stdout + result.stderr).split("\n");
    status = result.status;
  });

  it("are frozen for each format, without a gap", () => {
    assert.ok(FORMATS.length >= 2);
    for (let format = 1; format <= FORMATS.length; format++)
      assert.ok(printed.includes(join(__dirname, String(format), "exports.ts")), `format ${format}`);
  });

  it("compile against today's package", () => {
    assert.equal(status, 0, printed.filter((line) => !line.startsWith("/")).join("\n"));
  });
});
