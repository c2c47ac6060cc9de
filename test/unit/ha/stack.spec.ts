import { rejects } from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROTATED_FORMAT } from "../../../components/spec/record/record";
import { readConfig, readOutputs, writeSecret } from "../../../ha/shared/stack";

describe("errors of the stack's outputs and config", () => {
  const path = process.env["PATH"];
  let folder: string;

  before(() => {
    folder = mkdtempSync(join(tmpdir(), "ha-kubernetes-stack-"));
    process.env["PATH"] = `${folder}:${path}`;
  });
  after(() => {
    process.env["PATH"] = path;
    rmSync(folder, { recursive: true });
  });

  it("refuse the stack of a later release", async () => {
    const outputs = JSON.stringify({ builtWith: { format: String(ROTATED_FORMAT + 1) } });
    writeFileSync(join(folder, "pulumi"), `#!/bin/sh\necho '${outputs}'\n`, { mode: 0o755 });
    await rejects(readOutputs({}), /written by a later release/);
  });

  // The messages of Pulumi 3.274.
  for (const [problem, message] of [
    [
      "missing",
      "passphrase must be set with PULUMI_CONFIG_PASSPHRASE or PULUMI_CONFIG_PASSPHRASE_FILE environment variables",
    ],
    ["wrong", "incorrect passphrase"],
  ])
    it(`name the command that sets the passphrase, if it is ${problem}`, async () => {
      writeFileSync(join(folder, "pulumi"), `#!/bin/sh\necho "error: ${message}" >&2\nexit 1\n`, {
        mode: 0o755,
      });
      const cure = /Next: read -rs PULUMI_CONFIG_PASSPHRASE; export PULUMI_CONFIG_PASSPHRASE/;
      await rejects(readOutputs({}), cure);
      await rejects(readConfig({}), cure);
      await rejects(writeSecret("name", "value", {}), cure);
    });
});
