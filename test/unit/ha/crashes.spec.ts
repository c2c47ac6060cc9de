import { equal, match } from "node:assert/strict";
import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { edit, inExampleProject, ROOT } from "./plan/project";

/** What `ulimit -v` does to ssh2. The limit itself would also hit the compiler that runs the tests. */
const NO_ADDRESS_SPACE = `
  const { instantiate } = WebAssembly;
  WebAssembly.instantiate = (...args) => new Error().stack.includes("ssh2")
    ? Promise.reject(new RangeError("WebAssembly.instantiate(): Out of memory: Cannot allocate Wasm memory for new instance"))
    : instantiate(...args);`;

const LATE_CRASH = `process.once("beforeExit", () => Promise.reject(new Error("late fault")));`;

function ha(fault: string, command: string): SpawnSyncReturns<string> {
  writeFileSync("fault.cjs", fault);
  const preload = ["--require", require.resolve("tsx/cjs"), "--require", "./fault.cjs"];
  return spawnSync(process.execPath, [...preload, join(ROOT, "ha/main.ts"), command], { encoding: "utf8" });
}

describe("a crash of ha", () => {
  inExampleProject();

  it("ends with 3, but keeps the 2 of a refusal", () => {
    const { status, stderr } = ha(LATE_CRASH, "plan");
    equal(status, 3);
    match(stderr, /^ha: .*late fault.*Likely cause: .*Next: /m);
    edit("Pulumi.prod.yaml", "profile: small", "profile: tiny");
    equal(ha(LATE_CRASH, "plan").status, 2);
  });

  it("for lack of address space names the limit, and spares ha plan, which needs no ssh", () => {
    const { status, stderr } = ha(NO_ADDRESS_SPACE, "health");
    equal(status, 3);
    match(stderr, /^ha: .*ulimit -v/m);
    edit("Pulumi.prod.yaml", "profile: small", "profile: tiny");
    const refused = ha(NO_ADDRESS_SPACE, "plan");
    equal(refused.status, 2);
    match(refused.stdout, /^prod +refused/m);
  });
});
