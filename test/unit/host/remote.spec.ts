import { strict as assert } from "node:assert";
import { createPrivateKey } from "node:crypto";
import { Readable, Writable } from "node:stream";
import { compactKey } from "../../../components/host/privateKey";
import type { SshEndpoint } from "../../../components/spec/types";
import { seenIn } from "../../../components/host/advisedError";
import { Remote, RemoteError, UnreachableError } from "../../../components/host/remote";
import { freePort, startSshd, type Sshd } from "../../plugins/support/sshd";
import { need } from "../support/programs";

describe("Remote", () => {
  let sshd: Sshd;
  let remotes: Remote[] = [];
  before(async function () {
    need(this, "sshd");
    sshd = await startSshd();
  });
  after(() => (sshd as Sshd | undefined)?.stop());
  afterEach(() => {
    for (const remote of remotes) remote.close();
    remotes = [];
  });

  const remote = (change: Partial<SshEndpoint> & { jump?: SshEndpoint } = {}, key = sshd.privateKey) => {
    const ssh = { address: "127.0.0.1", port: sshd.port, user: sshd.user, hostKey: sshd.hostKey, ...change };
    const made = new Remote({ name: "e1", role: "etcd", address: "127.0.0.1", ssh }, key);
    remotes.push(made);
    return made;
  };

  it("runs commands with quotes in them over one connection, and returns their output", async () => {
    const one = remote();
    const before = sshd.logins();
    const outputs = ["a", "b", "c"].map((word) => one.run(`printf '%s\\n' "it's ${word}" | tee /dev/null`));
    assert.deepEqual(await Promise.all(outputs), ["it's a", "it's b", "it's c"]);
    assert.equal(sshd.logins() - before, 1);
  });

  it("runs commands without the proxy of the host's environment", async () => {
    const proxied = await startSshd(["Match all", "SetEnv SHLVL=2 https_proxy=http://127.0.0.1:9 SITE=corp"]);
    try {
      const { port, hostKey, privateKey } = proxied;
      const seen = await remote({ port, hostKey }, privateKey).run('echo "$SITE ${https_proxy:-direct}"');
      assert.equal(seen, "corp direct");
    } finally {
      for (const one of remotes) one.close();
      await proxied.stop();
    }
  });

  it("passes on standard input, and streams large output", async () => {
    assert.equal(await remote().run("cat", { input: "secret" }), "secret");
    const size = 20 << 20;
    let got = 0;
    // Slower than the network, like a busy disk.
    const output = new Writable({
      write(chunk: Buffer, _, next) {
        got += chunk.length;
        setImmediate(next);
      },
    });
    const input = Readable.from(Array.from({ length: 20 }, () => Buffer.alloc(1 << 20, 7)));
    assert.equal(await remote().run("cat", { input, output }), "");
    assert.equal(got, size);
  });

  it("rejects with the exit code and the last lines of standard error", async () => {
    const lines: string[] = [];
    const run = remote().run("echo no space >&2; exit 4", { onLine: (line) => lines.push(line) });
    await assert.rejects(run, (error: unknown) => {
      assert.ok(error instanceof RemoteError);
      assert.equal(error.code, 4);
      assert.equal(error.message, "e1: exit code 4: no space");
      return true;
    });
    assert.deepEqual(lines, ["no space"]);
  });

  it("connects through a jump host, with a key in the compact form of the stack's outputs", async () => {
    const { port, user, hostKey, privateKey } = sshd;
    const short = compactKey(privateKey);
    assert.equal(createPrivateKey(short).asymmetricKeyType, "ed25519");
    const jump = { address: "127.0.0.1", port, user, hostKey };
    assert.equal(await remote({ jump }, short).run("echo here"), "here");
  });

  it("sends nothing to a host with another host key, and tells that a host does not answer", async () => {
    const other = `ssh-ed25519 ${Buffer.from("another key").toString("base64")}`;
    const before = sshd.logins();
    await assert.rejects(remote({ hostKey: other }).run("true"), UnreachableError);
    assert.equal(sshd.logins(), before);
    const silent = remote({ port: await freePort() }).run("true");
    await assert.rejects(silent, /e1: no ssh connection to 127\.0\.0\.1: .*ECONNREFUSED.* Next: ssh -p/);
    assert.match(await silent.catch(seenIn), /ECONNREFUSED [\d.:]+$/);
  });

  it("rejects when the connection is cut while a command runs", async () => {
    const one = remote();
    const run = one.run("kill -9 $PPID; sleep 20");
    await assert.rejects(run, /e1: the connection or the command was cut off/);
  });
});
