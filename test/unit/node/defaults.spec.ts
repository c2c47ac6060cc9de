import assert from "node:assert/strict";
import { nodeFiles } from "../../../components/resources/node/files";
import { hostsToml } from "../../../components/resources/node/registries";
import { parseCluster } from "../../../components/spec/parse";
import { OWN_ETC } from "../host/ownEtc";
import { TestHost } from "../host/testHost";
import { goodConfig } from "../spec/configs";

describe("a node's settings", () => {
  let host: TestHost;
  TestHost.each((made) => {
    host = made;
    for (const program of ["systemctl", "modprobe"]) host.fake(program);
    host.fake("sysctl", '[ "$1" != -n ] || echo 262144');
  });
  const shell = ["defaults.sh", "system.sh", "containerd.sh"].map((file) => `resources/node/scripts/${file}`);
  /** Runs a phase; gives what it prints. */
  const run = async (phase: string, config = {}, stdin = ""): Promise<string> => {
    const files = nodeFiles(parseCluster(goodConfig(config)));
    const { status, stderr } = await host.run(
      { phase: `${OWN_ETC}\n{\n${phase}\n} >&4`, shell, files },
      [],
      stdin,
    );
    assert.equal(status, 0, stderr);
    return stderr;
  };

  it("win over the lines of /etc/sysctl.conf that stop forwarding, in every spelling; the wipe puts them back", async () => {
    const against = [
      "net.ipv4.ip_forward=0",
      " net/ipv4/ip_forward = 0",
      "-net.ipv4.conf.all.forwarding = 0",
    ];
    const others = ["net.ipv4.ip_forward_use_pmtu = 0", "net.ipv6.conf.all.forwarding=0"];
    const text = `${[...against, ...others].join("\n")}\n`;
    const active = await run("cat >/etc/sysctl.conf; node_defaults; grep -v '^#' /etc/sysctl.conf", {}, text);
    assert.equal(active, `${others.join("\n")}\n`);
    assert.equal(await run("put_back_all; cat /etc/sysctl.conf; find /etc -name '*ha-kubernetes*'"), text);
  });

  it("grow the conntrack table with the CPUs and never shrink it, but not on a node that joined without them", async () => {
    const limit = (cpus: number): Promise<string> => {
      host.fake("nproc", `echo ${cpus}`);
      return run(
        `node_conntrack; { node_sysctls; cat "$CONNTRACK_SYSCTLS"; } | sed -n 's/.*conntrack_max = //p'`,
      );
    };
    assert.match(await run("node_sysctls"), /nf_conntrack_max = 131072/);
    assert.deepEqual([await limit(2), await limit(16), await limit(128)], ["", "524288\n", "1048576\n"]);
  });

  it("protect containerd from the OOM killer only where the host allows that", async () => {
    const score = (allowed: boolean): Promise<string> =>
      run(
        `may_lower_oom_scores() { ${allowed}; }; node_defaults; grep -rhs OOMScore /etc/systemd/system/containerd.service.d || true`,
      );
    assert.deepEqual([await score(false), await score(true)], ["", "OOMScoreAdjust=-999\n"]);
  });

  it("restart containerd for a proxy, another password and CAs, and else not", async () => {
    const restarts = async (change: string): Promise<number> => {
      const before = host.calls("systemctl").length;
      await run(`install_tar() { :; }; install_binary() { :; }
        for name in containerd runc; do : | put_file "$STATE_DIR/installed/$name" 0644; done
        ${change}
        node_containerd`);
      return host
        .calls("systemctl")
        .slice(before)
        .filter((call) => call.startsWith("restart")).length;
    };
    const proxy = (word: string): string => `echo http_proxy=${word} | put_file "$PROXY_FILE" 0600`;
    const changes = ["", "", proxy("a"), "", proxy("b"), 'echo ca >"$TRUSTED_CAS"', 'rm "$PROXY_FILE"'];
    const seen: number[] = [];
    for (const change of changes) seen.push(await restarts(change));
    assert.deepEqual(seen, [1, 0, 1, 0, 1, 1, 1]);
  });

  it("keep the operator's own hosts.toml while its registry is in the config, and leave others alone", async () => {
    const at = (name: string): string => `/etc/containerd/certs.d/${name}/hosts.toml`;
    const show = "node_registries; cd /etc/containerd/certs.d; grep -r . --include hosts.toml | sort; ls";
    for (const name of ["docker.io", "ghcr.io"]) await run(`echo own | install -D /dev/stdin ${at(name)}`);
    const registries = { "docker.io": {}, "quay.io": {} };
    const sent = `=== ${at("docker.io")}\nours\n=== ${at("quay.io")}\nours\n`;
    for (const _ of [1, 2])
      assert.match(
        await run(`secrets=$(cat); ${show}`, { registries }, sent),
        /^docker.io\S+:ours\nghcr.io\S+:own\nquay.io\S+:ours\n/,
      );
    assert.match(await run(show), /^docker.io\S+:own\nghcr.io\S+:own\ndocker.io\nghcr.io\n$/);
  });

  it("keep the operator's own hosts.toml for all registries, before and after the config has a mirror", async () => {
    const file = "/etc/containerd/certs.d/_default/hosts.toml";
    const show = `own_paths+=(/etc/containerd); node_registries; cat ${file}`;
    await run(`echo own | install -D /dev/stdin ${file}`);
    assert.equal(await run(show), "own\n");
    const artifacts = { registryMirror: "https://mirror.example.com" };
    for (const _ of [1, 2]) assert.match(await run(show, { artifacts }), /mirror\.example\.com/);
    for (const _ of [1, 2]) assert.equal(await run(show), "own\n");
  });
});

describe("a registry's hosts.toml", () => {
  it("takes a mirror's path as it is only if a project follows /v2", () => {
    const whole = (path: string): boolean => hostsToml(`https://m.example${path}`).includes("override_path");
    assert.deepEqual(["", "/v2", "/api/docker/hub", "/v2/hub"].map(whole), [false, false, false, true]);
  });

  it("never gives a registry's login to the mirror of all registries", () => {
    const tables = (toml: string): unknown => toml.match(/^\[.*\]$/gm);
    assert.deepEqual(tables(hostsToml(undefined, "https://all", "a:b")), [
      "[header]",
      '[host."https://all"]',
    ]);
    assert.deepEqual(tables(hostsToml("https://own", "https://all", "a:b")), [
      '[host."https://own"]',
      '[host."https://own".header]',
    ]);
  });
});
