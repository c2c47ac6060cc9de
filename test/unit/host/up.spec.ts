import assert from "node:assert/strict";
import { once } from "node:events";
import { readdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { peerDependencies } from "../../../package.json";
import { OLDEST_SDK, requireSdk } from "../../../components/host/prerequisites";
import { Remote } from "../../../components/host/remote";
import type { HostSpec } from "../../../components/spec/types";
import { startSshd, type Sshd } from "../../plugins/support/sshd";
import { testFolder } from "../support/folder";
import { need, pend } from "../support/programs";
import { runWithEngine, type EngineOptions, type EngineRun } from "./testEngine";

describe("a program with an engine", () => {
  const home = testFolder();
  let sshd: Sshd;
  let remote: Remote;
  let said: string[];

  before(function () {
    need(this, "sshd");
    if (process.getuid?.() !== 0) pend(this, "needs root, or the logins would use sudo");
  });
  beforeEach(async () => {
    said = [];
    sshd = await startSshd([`ForceCommand cd ${home()} && eval "$SSH_ORIGINAL_COMMAND"`]);
    const ssh = { address: "127.0.0.1", port: sshd.port, user: sshd.user, hostKey: sshd.hostKey };
    const host: HostSpec = { name: "m2", role: "master", address: "127.0.0.1", ssh };
    remote = new Remote(host, sshd.privateKey);
  });
  afterEach(async () => {
    remote.close();
    await sshd.stop();
  });

  /** Runs the program that uses a component directly, unless `env` has no HOST. */
  const run = (options: Partial<EngineOptions> = {}): Promise<EngineRun> =>
    runWithEngine({
      directory: sshd.folder,
      onCommand: async (line) => said.push(await remote.run(line)),
      ...options,
      env: { HOST: JSON.stringify(remote.host), KEY: sshd.privateKey, ...options.env },
    });
  const assertRefused = ({ failed, resources, errors }: EngineRun, reason: RegExp): void => {
    assert.deepEqual({ failed, resources }, { failed: true, resources: [] });
    assert.equal(errors.length, 1, errors.join("\n"));
    assert.match(errors.join(), reason);
  };

  it("copies a script that the state takes for copied, as on a machine's clone, and one that is damaged", async () => {
    assert.deepEqual((await run()).errors, []);
    assert.deepEqual(readdirSync(home()), [".ha-kubernetes-removal.sh"]);
    writeFileSync(join(home(), ".ha-kubernetes-removal.sh"), "#!/usr/bin/env bash\n");
    const logins = sshd.logins();
    assert.equal((await run()).failed, false);
    assert.deepEqual(said, ["checked", "own", "checked", "own"]);
    assert.equal(sshd.logins() - logins, 1, "one look for all phases of the host");
  });

  it("changes no host by a component if the CLI knows no hooks, and names the version", async () => {
    assertRefused(await run({ old: "cli" }), /older than 3\.182\.0/);
  });

  it("is refused in a preview too, and if only the language host is old", async () => {
    assertRefused(await run({ old: "language host", preview: true }), /older than 3\.182\.0/);
  });

  it("is refused for that by clusterFromConfig, before any resource", async () => {
    assertRefused(await run({ old: "language host", env: { HOST: undefined } }), /older than 3\.182\.0/);
  });

  it("is refused while nothing listens at SSH_AUTH_SOCK, even with a private key; a preview warns", async () => {
    const env = { SSH_AUTH_SOCK: join(sshd.folder, "agent") };
    assertRefused(await run({ env }), /ENOENT.*unset SSH_AUTH_SOCK/);
    const { failed, warnings } = await run({ env, preview: true });
    assert.equal(failed, false);
    assert.match(warnings.join(), /unset SSH_AUTH_SOCK/);

    const agent = createServer();
    await once(agent.listen(env.SSH_AUTH_SOCK), "listening");
    const result = await run({ env }).finally(() => agent.close());
    assert.deepEqual([result.failed, result.warnings], [false, []]);
  });
});

describe("Pulumi's SDK", () => {
  it("is refused below the version of the peer dependency", () => {
    assert.equal(peerDependencies["@pulumi/pulumi"], `^${OLDEST_SDK}`);
    for (const version of ["3.67.1", "3.203.9"])
      assert.throws(() => requireSdk(version), /3\.204\.0 or later/);
    for (const version of ["3.204.0", "3.1000.0", "4.0.0"]) requireSdk(version);
  });
});
