import assert from "node:assert/strict";
import { mkdirSync, readdirSync, statSync } from "node:fs";
import { render, TestHost, type ScriptResult } from "./testHost";

const STATE = "/var/lib/ha-kubernetes";

describe("lib.sh", () => {
  let host: TestHost;
  TestHost.each((made) => (host = made));
  const run = (phase: string, args?: string[], stdin?: string) => host.run({ phase }, args, stdin);
  /** Runs a phase that must succeed. Returns its log. */
  const log = async (phase: string, args?: string[], stdin?: string) => {
    const { status, stderr } = await run(phase, args, stdin);
    assert.equal(status, 0, stderr);
    return host.read("/var/log/ha-kubernetes/test.log").replace(/^== .*\n/, "");
  };
  const mode = (path: string) => (statSync(host.at(path)).mode & 0o777).toString(8);

  describe("main", () => {
    it("writes a log that only root can read, and prints only the times of the steps", async () => {
      const { status, stdout, stderr } = await run('step "one thing" true\n step two sleep 0.2');
      assert.deepEqual([status, stderr], [0, ""]);
      assert.match(stdout, /^one_thing=\d+\.\d two=(0\.[2-9]|[1-9]\d*\.\d)\n$/);
      assert.equal(mode("/var/log/ha-kubernetes"), "700");
    });

    it("accepts parameters with blanks and equal signs", async () => {
      assert.equal(await log('echo "<${param[a]}> <${param[b]}>"', ["a=x y=z", "b="]), "<x y=z> <>\n");
    });

    it("lets the second of two runs wait for the first", async () => {
      const phase = 'echo "$BASHPID in" >>/var/order; sleep 0.5; echo "$BASHPID out" >>/var/order';
      host.write("/var/script.sh", render({ phase }));
      const inside = () => host.inside(["bash", "/var/script.sh", "test", "host=h1", "address=192.0.2.1"]);
      await Promise.all([inside(), inside()]);
      const order = host.read("/var/order").trimEnd().split("\n");
      assert.equal(order.length, 4);
      assert.equal(order[0]?.replace("in", "out"), order[1]);
      assert.equal(order[2]?.replace("in", "out"), order[3]);
    });

    it("is not blocked by the lock of a killed run", async () => {
      await run("kill -9 $$");
      assert.equal((await run("true")).status, 0);
    });

    it("ends with its own text if another script takes its place meanwhile", async () => {
      await log(`printf 'echo other >>/var/other\\n%.0s' {1..5000} >"$0"`);
      assert.throws(() => host.read("/var/other"), /ENOENT/);
    });

    it("lets a renamed node join again", async () => {
      host.write("/var/lib/ha-kubernetes/host", "h0\n");
      host.write("/var/lib/ha-kubernetes/built", "");
      await log("true");
      assert.deepEqual(readdirSync(host.at("/var/lib/ha-kubernetes")).sort(), ["host", "kubeadm-started"]);
    });

    it("refuses a user who may not use sudo, and names the cure", async () => {
      host.fake("sudo", "exit 1");
      const { status, stderr } = await host.inside([
        "setpriv",
        "--reuid=65534",
        "--clear-groups",
        "bash",
        "-c",
        `source <(sed '$d' "$0"); declare -A param=([host]=h1); become_root test`,
        scriptFile(host),
      ]);
      assert.equal(status, 77);
      assert.equal(
        stderr,
        "h1: the ssh user nobody is not root and may not use sudo without a password. " +
          "Next: add 'nobody ALL=(ALL) NOPASSWD: ALL' to sudoers, or set ssh.user to root.\n",
      );
    });
  });

  describe("die", () => {
    const explained = "h1: no disk. Likely cause: it is gone. Next: look.\n";
    const die = 'die "no disk" "it is gone" "look"';
    const cases: Record<string, string> = {
      "from a phase": die,
      "from within $(...)": `x=$(${die})\n echo "went on: $x"`,
      "from within a step": `part() { x=$(${die}); }\n step part part`,
      "at the end of a pipe": `true | ${die}`,
      "after a step that failed": `step part false || ${die}`,
    };
    for (const [title, phase] of Object.entries(cases)) {
      it(`ends with one sentence and exit code 70 ${title}`, async () => {
        const { status, stdout, stderr } = await run(phase);
        assert.deepEqual([status, stderr, stdout], [70, explained, ""]);
      });
    }
  });

  describe("a step that fails", () => {
    const fails = (said: ScriptResult, command: string, title: string, code: number) => {
      assert.equal(said.status, code);
      const head = `h1: '${command}' failed at '${title}' (exit code ${code}). Next: read /var/log/ha-kubernetes/test.log on the host. Its end:\n`;
      assert.ok(said.stderr.startsWith(head), said.stderr);
      return said.stderr.slice(head.length);
    };

    it("names the command, the step and the end of the log", async () => {
      const said = await run('part() { echo before; ls /nowhere; }\n step "look there" part');
      assert.match(
        fails(said, "ls /nowhere", "look there", 2),
        /-- look there\nbefore\nls: cannot access '\/nowhere'/,
      );
    });

    it("has the exit code of the part of a pipe that failed", async () => {
      fails(await run("part() { (exit 3) | cat; }\n step count part"), "cat", "count", 3);
    });

    it("shows six lines, each cut where it is too long", async () => {
      const said = await run(
        `part() { for i in {1..20}; do printf "%0400d\\n" $i; done; false; }\n step part part`,
      );
      const lines = fails(said, "false", "part", 1).trimEnd().split("\n");
      assert.deepEqual([lines.length, Math.max(...lines.map((line) => line.length))], [6, 300]);
    });
  });

  describe("put_file", () => {
    it("makes the folder and the file with its mode, and leaves nothing beside it", async () => {
      await log("echo hello | put_file /var/a/b/c 0640");
      assert.deepEqual([host.read("/var/a/b/c"), mode("/var/a/b/c")], ["hello\n", "640"]);
      assert.deepEqual(readdirSync(host.at("/var/a/b")), ["c"]);
    });

    it("keeps a file that is the same already, and leaves nothing beside it", async () => {
      host.write("/var/a/same", "hello\n", 0o644);
      const before = statSync(host.at("/var/a/same"));
      await log("echo hello | put_file /var/a/same 0644");
      const after = statSync(host.at("/var/a/same"));
      assert.deepEqual([after.ino, after.mtimeMs], [before.ino, before.mtimeMs]);
      assert.deepEqual(readdirSync(host.at("/var/a")), ["same"]);
    });

    it("changes the mode of a file with the same text", async () => {
      host.write("/var/same", "hello\n", 0o644);
      await log("echo hello | put_file /var/same 0600");
      assert.deepEqual([mode("/var/same"), host.read("/var/same")], ["600", "hello\n"]);
    });

    it("shows readers the old text until the new one is whole", async () => {
      host.write("/var/file", "old\n");
      await log("{ printf half; cp /var/file /var/seen; echo whole; } | put_file /var/file 0644");
      assert.deepEqual([host.read("/var/seen"), host.read("/var/file")], ["old\n", "halfwhole\n"]);
    });
  });

  describe("receive_secrets", () => {
    const pem = "-----BEGIN X-----\nabc=\n\n-----END X-----\n";

    it("writes each file as it was sent, for root only", async () => {
      await log("receive_secrets", [], `=== /run/k/ca.key\n${pem}=== /var/k/word\npass word\n`);
      assert.deepEqual([host.read("/run/k/ca.key"), host.read("/var/k/word")], [pem, "pass word\n"]);
      assert.deepEqual([mode("/run/k/ca.key"), mode("/var/k/word")], ["600", "600"]);
    });

    it("writes them again after a reset", async () => {
      await log("receive_secrets\n rm -r /run/k\n write_secrets", [], `=== /run/k/ca.key\n${pem}`);
      assert.equal(host.read("/run/k/ca.key"), pem);
    });

    it("does not log them", async () => {
      assert.equal(await log("receive_secrets", [], `=== /run/k/ca.key\n${pem}`), "");
    });
  });

  describe("retry", () => {
    it("tries until it succeeds", async () => {
      assert.equal(
        await log('n=0\n try() { echo "try $((++n))"; [ $n -ge 3 ]; }\n retry 5 0.05 try'),
        "try 1\ntry 2\ntry 3\n",
      );
    });

    it("takes longer by TIMEOUT_FACTOR", async () => {
      const late = "try() { SECONDS=$((SECONDS + 1000)); echo try; false; }\n retry 1500 0 try || true";
      assert.equal(await log(`TIMEOUT_FACTOR=3\n ${late}`), "try\n".repeat(5));
    });

    it("gives up when the time is over", async () => {
      assert.match(await log("retry 1 0.2 false || echo over"), /^over\n$/);
    });
  });

  describe("filled", () => {
    it("inserts any value unchanged", async () => {
      const value = String.raw`a&b \1 \\ $HOME @x@ 'q' "q" /`;
      const { status, stderr } = await host.run(
        { phase: "filled file | put_file /var/out 0644", files: { file: "v: @value@!\nh: @host@ @other@" } },
        [`value=${value}`],
      );
      assert.equal(status, 0, stderr);
      assert.equal(host.read("/var/out"), `v: ${value}!\nh: h1 @other@\n`);
    });
  });

  describe("start_unit", () => {
    const start = "echo 1 | put_file /var/conf 0644\n start_unit some.service /var/conf";
    const restarts = () => host.calls("systemctl").filter((call) => call === "restart some.service").length;

    it("restarts a unit only if its files have changed since its last start, or if it does not run", async () => {
      host.fake("systemctl");
      await log(start);
      await log(start);
      assert.equal(restarts(), 1);
      await log(start.replace("echo 1", "echo 2"));
      assert.equal(restarts(), 2);
      host.fake("systemctl", "[ $1 != is-active ]");
      await log(start.replace("echo 1", "echo 2"));
      assert.equal(restarts(), 3);
    });

    it("reloads systemd only for a unit that it has in memory", async () => {
      const reloads = () => host.calls("systemctl").filter((call) => call === "daemon-reload").length;
      host.fake("systemctl");
      await log(start);
      assert.equal(reloads(), 0);
      host.fake("systemctl", '[ $1 != list-units ] || echo "some.service not-found inactive dead"');
      await log(start);
      assert.equal(reloads(), 1);
    });

    it("reloads systemd for a unit that runs with its files only if a drop-in has changed", async () => {
      const reloadsAfter = async (needed: string) => {
        host.fake("systemctl", `case $1 in list-units) echo some.service ;; show) echo ${needed} ;; esac`);
        await log(start);
        return host.calls("systemctl").filter((call) => call === "daemon-reload").length;
      };
      assert.deepEqual(
        [await reloadsAfter("no"), await reloadsAfter("no"), await reloadsAfter("yes")],
        [1, 1, 2],
      );
      assert.equal(restarts(), 1);
    });

    it("restarts it again after a failed restart, and reports the error in its journal", async () => {
      host.fake("systemctl", "[ $1 != restart ]");
      host.fake("journalctl", "echo starting; echo 'Error: port taken'; echo bye");
      const { status, stderr } = await run(start);
      assert.equal(status, 70);
      assert.equal(
        stderr,
        "h1: the service some.service does not start: Error: port taken. Likely cause: that error. " +
          "Next: on the host: journalctl -u some.service -n 50.\n",
      );
      host.fake("systemctl");
      await log(start);
      assert.equal(restarts(), 2);
    });

    it("ends with an error even if the journal has none", async () => {
      host.fake("systemctl", "[ $1 != restart ]");
      host.fake("journalctl", "echo starting");
      assert.equal((await run(start)).status, 70);
    });
  });

  describe("claim", () => {
    it("makes later runs of the same cluster skip the checks, but not those of another one", async () => {
      const phase = "if first_time; then echo first; claim; else echo known; fi";
      assert.equal(await log(phase, ["cluster=one"]), "first\n");
      const again = await log(phase, ["cluster=one"]);
      assert.match(again, /known\n$/);
      assert.match(await log(phase, ["cluster=two"]), /first\n$/);
      assert.equal(host.read(`${STATE}/cluster`), "two\n");
    });
  });
});

function scriptFile(host: TestHost): string {
  mkdirSync(host.at("/var/script"));
  host.write("/var/script/s.sh", render({ phase: "true" }), 0o755);
  return "/var/script/s.sh";
}
