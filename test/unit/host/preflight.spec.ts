import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type AddressInfo } from "node:net";
import { TestHost } from "./testHost";

const DEBIAN = 'ID=debian\nVERSION_ID="12"\n';

describe("preflight.sh", () => {
  let host: TestHost;
  TestHost.each((made) => {
    host = made;
    host.write("/etc/os-release", DEBIAN);
    host.fake("uname", "echo x86_64");
  });
  /** Runs a check that must fail. Returns its error. */
  const refused = async (phase: string) => {
    const { status, stderr } = await host.run({ phase });
    assert.equal(status, 70, stderr);
    return stderr;
  };
  const passes = async (phase: string) => {
    const { status, stderr } = await host.run({ phase });
    assert.deepEqual([status, stderr], [0, ""]);
  };

  describe("of the system", () => {
    for (const [id, version] of [
      ["debian", "12"],
      ["debian", "13"],
      ["ubuntu", "22.04"],
      ["ubuntu", "24.04"],
      ["ubuntu", "26.04"],
    ]) {
      it(`accepts ${id} ${version}`, async () => {
        host.write("/etc/os-release", `ID=${id}\nVERSION_ID="${version}"\n`);
        await passes("preflight_system");
      });
    }

    it("refuses an unsupported distribution", async () => {
      host.write("/etc/os-release", "ID=alpine\nVERSION_ID=3.20.1\n");
      assert.equal(
        await refused("preflight_system"),
        "h1: the distribution is 'alpine 3.20.1'. Likely cause: ha-kubernetes does not support it. " +
          "Next: install Debian 12 or 13, or Ubuntu 22.04, 24.04 or 26.04.\n",
      );
    });

    it("refuses one without a version", async () => {
      host.write("/etc/os-release", "ID=debian\n");
      assert.match(await refused("preflight_system"), /^h1: the distribution is 'debian '\. /);
    });

    it("refuses another CPU than that of the config", async () => {
      host.fake("uname", "echo aarch64");
      assert.equal(
        await refused("preflight_system"),
        "h1: the CPU is aarch64, the config says x86_64. Likely cause: 'architecture' in the config is wrong. " +
          "Next: set architecture to what all hosts have.\n",
      );
    });

    it("refuses a host without systemd", async () => {
      assert.equal(
        await refused("rmdir /run/systemd/system\n preflight_system"),
        "h1: systemd does not run. Likely cause: the host is a plain container. Next: use a host that systemd boots.\n",
      );
    });
  });

  describe("of programs and services", () => {
    it("names all missing programs", async () => {
      await passes("preflight_programs bash cat");
      assert.equal(
        await refused("preflight_programs bash no-such-1 no-such-2"),
        "h1: the commands no-such-1 no-such-2 are missing. Likely cause: a minimal installation. " +
          "Next: on the host: apt-get install curl openssl tar iproute2.\n",
      );
    });

    it("refuses a host with a container runtime of its own", async () => {
      host.fake("systemctl", `[[ $* != *docker* ]] || printf 'Id=docker.service\\nActiveState=active\\n'`);
      await passes("preflight_services containerd kubelet");
      assert.match(
        await refused("preflight_services containerd docker kubelet"),
        /^h1: the service docker runs already\. Likely cause: .*\. Next: .*disable --now docker\.\n$/,
      );
    });
  });

  describe("of a firewall", () => {
    const MIND =
      " Mind that NAME is active on this host: docs/hosts.md lists the ports that it must let pass.";

    it("refuses no host, but mentions an active one in every error", async () => {
      host.fake("firewall-cmd", "echo running");
      assert.equal(
        await refused("die seen cause next"),
        `h1: seen. Likely cause: cause. Next: next.${MIND.replace("NAME", "firewalld")}\n`,
      );
      host.fake("ufw", "echo 'Status: active'");
      const { stderr } = await host.run({ phase: "false" });
      assert.ok(stderr.includes(MIND.replace("NAME", "ufw")), stderr);
    });

    it("does not mention an inactive one", async () => {
      host.fake("firewall-cmd", "echo 'not running'; exit 252");
      host.fake("ufw", "echo 'Status: inactive'");
      assert.equal(await refused("die seen cause next"), "h1: seen. Likely cause: cause. Next: next.\n");
    });
  });

  describe("of the clock", () => {
    const serverAt = (seconds: number) => {
      const date = new Date(Date.now() + seconds * 1000).toUTCString();
      host.fake("curl", `printf 'HTTP/1.1 200 OK\\r\\nDate: ${date}\\r\\n\\r\\n'`);
    };

    it("accepts a difference of 30 seconds, as k0sctl does", async () => {
      serverAt(-25);
      await passes("preflight_clock http://files/x");
      serverAt(25);
      await passes("preflight_clock http://files/x");
    });

    for (const [word, seconds, shown] of [
      ["behind", 3600, /-3[56]\d\ds/],
      ["ahead", -3600, / 3[56]\d\ds/],
    ] as const) {
      it(`refuses a clock that is an hour ${word}`, async () => {
        serverAt(seconds);
        const said = await refused("preflight_clock http://files/x");
        assert.match(said, shown);
        assert.equal(
          said.replace(/-?\d+s/, "Ns"),
          "h1: the clock is Ns off (against http://files/x). Likely cause: no time synchronisation runs. " +
            "Next: install chrony or systemd-timesyncd, check with: timedatectl.\n",
        );
      });
    }

    it("ignores a server that does not answer, as the download reports that", async () => {
      host.fake("curl", "exit 7");
      await passes("preflight_clock http://files/x");
    });
  });

  describe("of ports", () => {
    it("refuses a port that is in use, and names the process", async () => {
      const server = createServer().listen(0, "127.0.0.1");
      await once(server, "listening");
      const { port } = server.address() as AddressInfo;
      try {
        assert.equal(
          (await refused(`preflight_ports 1 ${port}`)).replace(/in use by \S+\./, "in use by WHO."),
          `h1: port ${port} is in use by WHO. Likely cause: another service, or a cluster built by other means. ` +
            `Next: stop it; see: ss -ltnp 'sport = :${port}'.\n`,
        );
      } finally {
        server.close();
      }
      await passes(`preflight_ports 1 ${port}`);
    });
  });

  describe("of the disk", () => {
    it("accepts one with free space, and does not create the directory", async () => {
      await passes("preflight_disk /var/lib/etcd 1\n [ ! -d /var/lib/etcd ]");
    });

    it("refuses one without free space", async () => {
      assert.equal(
        (await refused("preflight_disk /var/lib/etcd 99999999999")).replace(/has \d+ MiB/, "has N MiB"),
        "h1: /var/lib/etcd has N MiB free, 99999999999 MiB are needed. Likely cause: the disk is full or too small. " +
          "Next: make room or mount a larger disk there; see: df -h /var/lib.\n",
      );
    });
  });
});

describe("preflight.sh, of etcd's disk", () => {
  let host: TestHost;
  TestHost.each((made) => (host = made));

  it("accepts one whose fsyncs are short enough, and leaves no file on it", async () => {
    const { status, stderr } = await host.run({
      phase: "preflight_fsync /var/lib 2000\n ! ls -A /var/lib | grep latency || exit 1",
    });
    assert.equal(status, 0, stderr);
  });

  const TWO_SLOW = "mapfile calls </var/dd.calls; s=8.5e-05; [ ${#calls[@]} -lt 99 ] || s=0.05;";

  it("refuses one whose 99th fsync of 100 is too long", async () => {
    // Two of a hundred take 50 ms.
    host.fake("dd", `${TWO_SLOW} echo "2300 bytes (2.3 kB, 2.2 KiB) copied, $s s, 46 kB/s" >&2`);
    const { status, stderr } = await host.run({ phase: "preflight_fsync /var/lib 40" });
    assert.equal(status, 70);
    assert.match(
      stderr,
      /^h1: an fsync on \/var\/lib takes 50 ms \(p99\)\. Likely cause: a slow or shared disk\. Next: put \/var\/lib on a local SSD; accepted are 40 ms\.\n$/,
    );
  });
});

describe("preflight.sh, of certificates that are not valid yet", () => {
  let host: TestHost;
  TestHost.each((made) => (host = made));

  /** Sends a new certificate to a host whose clock is behind. */
  const send = (behind: number) =>
    host.run({
      phase: `
        secrets="=== /run/ca.crt
$(openssl req -x509 -newkey ed25519 -nodes -keyout /dev/null -subj /CN=ca)"
        now=$EPOCHSECONDS; unset EPOCHSECONDS; EPOCHSECONDS=$((now - ${behind}))
        write_secrets`,
    });

  it("waits for up to a minute, and writes none that takes longer", async () => {
    host.fake("sleep");
    assert.match((await send(600)).stderr, /valid only in \d+ s\. Likely cause: this host's clock is behind/);
    assert.throws(() => host.read("/run/ca.crt"));
    assert.equal((await send(40)).status, 0);
    assert.match(host.calls("sleep").join(), /^[34]\d$/);
  });
});
