/** How connections are made: keys, host keys, jump hosts, retries and their error texts, against a real ssh server. */
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { join } from "node:path";
import { compactKey } from "../../components/host/privateKey";
import { remoteCommand } from "../../tools/offline-plugins/command/command";
import type { Props } from "../../tools/offline-plugins/protocol/values";
import { call, checked, created, failure, open } from "./support/calls";
import { connectionTo, QUIET } from "./support/connection";
import { ended, freePort, makeKey, startSshd, type Sshd } from "./support/sshd";

const OTHER_KEY = `ssh-ed25519 ${Buffer.from("another key").toString("base64")}`;

describe("plugins: connections", function () {
  let sshd: Sshd;
  before(async () => {
    sshd = await startSshd(["MaxAuthTries 20"]);
  });
  after(() => sshd.stop());

  const connection = (more: Props = {}): Props => connectionTo(sshd, more);
  const withoutKey = (more: Props = {}): Props =>
    Object.fromEntries(Object.entries(connection(more)).filter(([name]) => name !== "privateKey"));
  const command = (props: Props): Props => ({ ...QUIET, connection: props, create: "echo hello" });
  const say = async (props: Props): Promise<string> =>
    String(open(await created(remoteCommand, command(props)))["stdout"]);
  const refused = (props: Props): Promise<string> => failure(created(remoteCommand, command(props)));

  it("refuse another host key than the given one, and count the limit", async () => {
    const before = sshd.logins();
    assert.equal(
      await refused(connection({ hostKey: OTHER_KEY, dialErrorLimit: 1 })),
      "after 1 failed attempts: ssh: handshake failed: ssh: host key mismatch",
    );
    assert.equal(sshd.logins(), before);
  });

  describe("keys", () => {
    const kinds: [string, string[]][] = [
      ["rsa", ["-t", "rsa", "-b", "2048"]],
      ["rsa in PEM", ["-t", "rsa", "-b", "2048", "-m", "PEM"]],
      ["ecdsa", ["-t", "ecdsa", "-b", "256"]],
      ["ecdsa in PKCS #8", ["-t", "ecdsa", "-b", "521", "-m", "PKCS8"]],
    ];
    for (const [name, args] of kinds) {
      it(`log in with ${name}`, async () => {
        const path = join(sshd.folder, name.replace(/\W/g, "-"));
        const privateKey = makeKey(path, args);
        sshd.allow(execFileSync("ssh-keygen", ["-y", "-f", path], { encoding: "utf8" }));
        assert.equal(await say(connection({ privateKey })), "hello");
      });
    }

    it("log in with ed25519 in PKCS #8, as the package passes it", async () => {
      assert.equal(await say(connection({ privateKey: compactKey(sshd.privateKey) })), "hello");
    });

    it("that can't be read fail before any attempt", async () => {
      const port = await freePort();
      const encrypted = makeKey(join(sshd.folder, "encrypted"), ["-t", "ed25519"], "sesame");
      assert.match(await refused(connection({ port, privateKey: encrypted })), /is encrypted/);
      assert.match(await refused(connection({ port, privateKey: "nonsense" })), /^Failed to parse/);
    });

    it("that the server does not know are told with the methods tried", async () => {
      const privateKey = makeKey(join(sshd.folder, "stranger"), ["-t", "ed25519"]);
      assert.equal(
        await refused(connection({ privateKey })),
        "after 0 failed attempts: ssh: handshake failed: ssh: unable to authenticate, attempted methods [none publickey], no supported methods remain",
      );
    });
  });

  it("use the agent of SSH_AUTH_SOCK where no key is given, and need its socket with a key too", async () => {
    const socket = join(sshd.folder, "agent");
    const agent = spawn("ssh-agent", ["-D", "-a", socket], { stdio: "ignore" });
    const before = process.env["SSH_AUTH_SOCK"];
    process.env["SSH_AUTH_SOCK"] = socket;
    try {
      const add = `until [ -S "$SSH_AUTH_SOCK" ]; do sleep 0.02; done; ssh-add -q "$0"`;
      execFileSync("bash", ["-c", add, join(sshd.folder, "user")]);
      assert.equal(await say(withoutKey()), "hello");
      process.env["SSH_AUTH_SOCK"] = `${socket}.gone`;
      assert.equal(
        await refused(connection()),
        `dial unix ${socket}.gone: connect: no such file or directory`,
      );
      delete process.env["SSH_AUTH_SOCK"];
      assert.match(await refused(withoutKey()), /attempted methods \[none\]/);
    } finally {
      if (before === undefined) delete process.env["SSH_AUTH_SOCK"];
      else process.env["SSH_AUTH_SOCK"] = before;
      await ended(agent);
    }
  });

  describe("retries", () => {
    it("try once more than the limit, with growing pauses", async () => {
      const port = await freePort();
      const start = Date.now();
      assert.equal(
        await refused(connection({ port, dialErrorLimit: 3 })),
        `after 3 failed attempts: dial tcp 127.0.0.1:${port}: connect: connection refused`,
      );
      // 100 + 150 + 225 ms
      assert.ok(Date.now() - start >= 470);
    });

    it("get through when the server comes up meanwhile, without a limit", async () => {
      const port = await freePort();
      const relay = createServer((inner) => {
        const outer = connect(sshd.port, "127.0.0.1");
        for (const end of [inner, outer]) end.on("error", () => undefined);
        inner.pipe(outer).pipe(inner);
      });
      setTimeout(() => relay.listen(port, "127.0.0.1"), 300);
      try {
        assert.equal(await say(connection({ port, dialErrorLimit: -1 })), "hello");
      } finally {
        relay.close();
      }
    });

    it("give up on a TCP connection that is not answered after perDialTimeout", async () => {
      const silent = await fullListener();
      try {
        const text = await refused(connection({ port: silent.port, perDialTimeout: 1 }));
        assert.equal(text, `after 0 failed attempts: dial tcp 127.0.0.1:${silent.port}: i/o timeout`);
      } finally {
        await silent.stop();
      }
    });

    it("end at Cancel", async () => {
      const inputs = checked(
        remoteCommand,
        command(connection({ port: await freePort(), dialErrorLimit: -1 })),
      );
      const cancel = new AbortController();
      setTimeout(() => cancel.abort(new Error("context canceled")), 50);
      assert.equal(
        await failure(remoteCommand.create(inputs, call({ signal: cancel.signal }))),
        "context canceled",
      );
    });

    it("take a server that hangs up for a failed handshake", async () => {
      const rude = createServer((socket) => socket.destroy());
      await new Promise<void>((resolve) => rude.listen(0, "127.0.0.1", () => resolve()));
      const { port } = rude.address() as AddressInfo;
      assert.match(await refused(connection({ port })), /^after 0 failed attempts: ssh: handshake failed: /);
      rude.close();
    });
  });

  describe("jump hosts", () => {
    it("are logged in to before the host", async () => {
      const before = sshd.logins();
      assert.equal(await say(connection({ proxy: connection() })), "hello");
      assert.equal(sshd.logins(), before + 2);
    });

    it("have a host key of their own, as the host behind them", async () => {
      const mismatch = "proxy: after 0 failed attempts: ssh: handshake failed: ssh: host key mismatch";
      assert.equal(await refused(connection({ proxy: connection({ hostKey: OTHER_KEY }) })), mismatch);
      assert.equal(await refused(connection({ hostKey: OTHER_KEY, proxy: connection() })), mismatch);
      const port = await freePort();
      assert.match(
        await refused(connection({ port, proxy: connection() })),
        /^proxy: after 0 failed attempts: .*Connection refused/,
      );
    });
  });
});

/** A port whose queue of waiting connections is full, so that the kernel answers no more. */
async function fullListener(): Promise<{ port: number; stop(): Promise<void> }> {
  const script =
    'socket(S, PF_INET, SOCK_STREAM, 0); bind(S, sockaddr_in(0, inet_aton("127.0.0.1"))); listen(S, 0);' +
    '($p) = sockaddr_in(getsockname(S)); $| = 1; print "$p\\n"; sleep 30';
  const listener = spawn("perl", ["-MSocket", "-e", script], { stdio: ["ignore", "pipe", "inherit"] });
  const port = await new Promise<number>((resolve) =>
    listener.stdout.once("data", (line) => resolve(Number(line))),
  );
  const fillers: Socket[] = [];
  for (let i = 0; i < 3; i++) fillers.push(connect(port, "127.0.0.1").on("error", () => undefined));
  await new Promise((resolve) => setTimeout(resolve, 100));
  return {
    port,
    async stop() {
      for (const filler of fillers) filler.destroy();
      await ended(listener);
    },
  };
}
