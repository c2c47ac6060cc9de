import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";

describe("the start of ha", () => {
  it("does not load Pulumi's SDK, which would double its time", function () {
    this.timeout(120_000);
    const program = `
      process.on("exit", () => console.log(Object.keys(require.cache).filter((file) => file.includes("/@pulumi/")).length));
      require(${JSON.stringify(join(__dirname, "../../../ha/main.ts"))});`;
    const output = execFileSync(process.execPath, ["--import", "tsx", "-e", program, "--", "--help"]);
    assert.match(output.toString(), /^Usage: ha [^]*\n0\n$/);
  });
});
