import assert from "node:assert/strict";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Access } from "../../../components/access";
import { LoginError, Remote } from "../../../components/host/remote";
import { Hosts } from "../../../components/observe/hosts";
import { inspecting } from "../../../components/observe/inspector";
import { RunningCluster } from "../../../components/observe/runningCluster";
import { askHost } from "../../../ha/health/hostFacts";
import { judgeHosts } from "../../../ha/health/judgeHosts";
import { startSshd, type Sshd } from "../../plugins/support/sshd";
import { need, pend } from "../support/programs";
import { hostAt } from "./support";

describe("a sick host, at a real ssh server", () => {
  let directory = "";
  let sshd: Sshd;
  let remote: Remote | undefined;
  /** Writes a program that the commands on the host find first. */
  const program = (name: string, code: string): void => {
    writeFileSync(join(directory, name), `#!/bin/sh\n${code}\n`);
    chmodSync(join(directory, name), 0o755);
  };
  const RUN = 'eval "$SSH_ORIGINAL_COMMAND"';
  before(async function () {
    need(this, "sshd");
    if (process.getuid?.() !== 0) pend(this, "needs root, as commands on a host do");
    directory = mkdtempSync(join(tmpdir(), "ha-kubernetes-test-"));
    sshd = await startSshd([`ForceCommand PATH=${directory}:$PATH login-shell`]);
  });
  beforeEach(() => program("login-shell", RUN));
  afterEach(() => remote?.end());
  after(async () => {
    await (sshd as Sshd | undefined)?.stop();
    if (directory !== "") rmSync(directory, { recursive: true, force: true });
  });
  const findingOf = async (one: Remote, seconds?: number) =>
    judgeHosts({} as Access, [await askHost(one, "192.0.2.1", seconds)])[0]!;

  it("is named if it takes the login but starts no command, and is not waited for a second time", async () => {
    program("login-shell", "sleep 5");
    remote = new Remote(hostAt("m1", "master", sshd), sshd.privateKey, 60_000, 500);
    const first = await remote.run("true").catch((error: unknown) => error);
    assert(first instanceof LoginError, String(first));
    assert.match(first.message, /^m1: .*starts no command/);
    await assert.rejects(remote.run("true"), (error) => error === first);
  });

  it("is not taken for one if its command only takes long", async () => {
    remote = new Remote(hostAt("m1", "master", sshd), sshd.privateKey, 60_000, 8000);
    assert.equal(await remote.run("sleep 9; echo done"), "done");
  });

  it("is named by ha health if a command starts and then hangs", async () => {
    program("login-shell", `${RUN}; sleep 5`);
    remote = new Remote(hostAt("m1", "master", sshd), sshd.privateKey, 60_000);
    assert.match((await findingOf(remote, 1)).seen, /running, but can't be read: m1 .* 1 s/);
  });

  it("gets the advice to verify its host key if that is new, not to switch it on", async () => {
    const hostKey = `${sshd.hostKey.split(" ")[0]} AAAA`;
    remote = new Remote(hostAt("m1", "master", { ...sshd, hostKey }), sshd.privateKey, 60_000);
    const { next } = await findingOf(remote);
    assert.match(next, /console.*ssh_host_/);
    assert.doesNotMatch(next, /switch the host on/);
  });

  it("is not asked about the cluster while another control plane node has a ready API server", async () => {
    // Both are at one server, which tells them apart by the connection that has asked for the address of m2.
    const hosts = [1, 2].map((n) => ({ ...hostAt(`m${n}`, "master", sshd), address: `192.0.2.${n}` }));
    const cluster = new RunningCluster(
      new Hosts({ topology: "stacked", hosts, sshPrivateKey: sshd.privateKey, connectSeconds: 60 }),
    );
    const ask = (command: string) => inspecting(cluster, (from) => from.run(command));
    program("curl", `case "$*" in *192.0.2.2:*) echo "$SSH_CLIENT" >${directory}/m2 ;; *) exit 28 ;; esac`);
    assert.equal(await ask(`grep -cxF "$SSH_CLIENT" ${directory}/m2`), "1");
    program("curl", "exit 28");
    assert.equal(await ask("echo all the same"), "all the same");
  });
});
