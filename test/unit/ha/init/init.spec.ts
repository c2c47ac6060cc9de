import { strict as assert } from "node:assert";
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { mock } from "node:test";
import { Command } from "commander";
import { parse } from "yaml";
import { normalizeHostKey } from "../../../../components/spec/validators/hostKey";
import { parseCluster } from "../../../../components/spec/parse";
import type { ClusterSpec } from "../../../../components/spec/types";
import { addInit } from "../../../../ha/init/init";
import { freePort, startSshd, type Sshd } from "../../../plugins/support/sshd";
import { testFolder } from "../../support/folder";
import { need, pend } from "../../support/programs";
import { newProject } from "./newProject";

/** Runs each command of a server in namespaces of its own, where it has a name and an address like a host. */
function asHost(i: number): string {
  const setUp = `hostname N${i}; ip link add eth0 type bridge; ip address add 192.168.10.10${i}/24 dev eth0`;
  return `ForceCommand unshare --uts --net sh -c '${setUp}; printf Welcome; eval "$SSH_ORIGINAL_COMMAND"'`;
}

describe("ha init", () => {
  const folder = testFolder();
  const servers: Sshd[] = [];
  let first: Sshd;
  before(async function () {
    need(this, "sshd", "ssh-keygen", "ip", "unshare");
    if (spawnSync("unshare", ["--uts", "--net", "ip", "link", "add", "eth0", "type", "bridge"]).status !== 0)
      pend(this, "only root can make a network namespace");
    first = await startSshd([asHost(1)]);
    servers.push(first, await startSshd([asHost(2)]), await startSshd([asHost(3)]));
    for (const server of servers) server.allow(readFileSync(join(first.folder, "user.pub"), "utf8"));
  });
  after(() => Promise.all(servers.map((server) => server.stop())));

  const file = (): string => join(folder(), "Pulumi.office.yaml");
  const targets = (): string[] => servers.map(({ port }) => `localhost:${port}`);
  const logins = (): number => servers.reduce((sum, server) => sum + server.logins(), 0);
  const knownLines = (): string[] => servers.map(({ port, hostKey }) => `[localhost]:${port} ${hostKey}`);
  const knownHosts = (lines: readonly string[]): void =>
    writeFileSync(join(folder(), "known"), `${lines.join("\n")}\n`);
  const written = (): ClusterSpec =>
    parseCluster(
      (parse(readFileSync(file(), "utf8")) as { config: Record<string, unknown> }).config[
        "ha-kubernetes:cluster"
      ],
    );
  beforeEach(() => knownHosts([]));

  let printed = "";
  const init = (...args: string[]) => initWith(["--config-file", file()], args);
  async function initWith(options: string[], args: string[]): Promise<void> {
    const program = new Command().option("--config-file <file>").option("--stack <name>").exitOverride();
    addInit(program);
    const { isTTY } = process.stdin;
    process.stdin.isTTY = false;
    printed = "";
    const write = mock.method(process.stderr, "write", (text: string) => Boolean((printed += text)));
    const login = ["--identity", join(first.folder, "user"), "--known-hosts", join(folder(), "known")];
    try {
      await program.parseAsync([...options, "init", "--vip", "192.168.10.100", ...login, ...args], {
        from: "user",
      });
    } finally {
      write.mock.restore();
      process.stdin.isTTY = isTTY;
    }
  }

  /** Asserts that a run fails before any login, and writes nothing. */
  async function refused(error: RegExp, ...args: string[]): Promise<void> {
    const before = logins();
    await assert.rejects(init(...args), error);
    assert.equal(logins(), before);
    assert(!existsSync(file()));
  }

  it("writes a compact cluster with the keys of a hashed known_hosts", async () => {
    knownHosts(knownLines());
    execFileSync("ssh-keygen", ["-H", "-f", join(folder(), "known")], { stdio: "ignore" });
    await init(...targets());
    const spec = written();
    assert.deepEqual(
      [spec.name, spec.profile, spec.network.cni, spec.versions.calico],
      ["office", "compact", "calico", "3.32.1"],
    );
    assert.deepEqual(
      spec.hosts.masters.map(({ name, address, ssh }) => [name, address, ssh.address, ssh.port, ssh.hostKey]),
      servers.map(({ port, hostKey }, i) => [
        `n${i + 1}`,
        `192.168.10.10${i + 1}`,
        "localhost",
        port,
        normalizeHostKey(hostKey),
      ]),
    );
    assert.match(readFileSync(file(), "utf8"), /cpus: [1-9]\d*\n +memoryGiB: [1-9]/);
    assert(printed.includes(`--secret ha-kubernetes:${spec.sshPrivateKeySecret}`));
    assert.deepEqual([spec.protect, printed.includes("protect: true")], [undefined, true]);
  });

  it("protects the cluster on request", async () => {
    await init("--yes", "--protect", ...targets());
    assert.equal(written().protect, true);
  });

  it("names the shared settings that its config overrides, and those that it inherits", async () => {
    const shared = "{ kubernetesVersion: 1.35.8, ssh: { user: admin, port: 2222 } }";
    writeFileSync(
      join(folder(), "Pulumi.yaml"),
      `name: site\nconfig:\n  ha-kubernetes:shared:\n    value: ${shared}\n`,
    );
    const checkout = process.cwd();
    process.chdir(folder());
    await init("--yes", ...targets()).finally(() => process.chdir(checkout));
    assert.match(printed, /overrides.*\n- kubernetesVersion\n- ssh\.user\n\n.*inherits.*\n- ssh\.port\n/);
  });

  it("writes a stack's file into the project's stackConfigDir", async () => {
    writeFileSync(join(folder(), "Pulumi.yaml"), "name: site\nstackConfigDir: stacks\n");
    mkdirSync(join(folder(), "stacks"));
    const checkout = process.cwd();
    process.chdir(folder());
    await initWith(["--stack", "office"], ["--yes", ...targets()]).finally(() => process.chdir(checkout));
    assert.deepEqual(
      [existsSync(join(folder(), "stacks", "Pulumi.office.yaml")), existsSync(file())],
      [true, false],
    );
    assert.match(printed, /program of the project site is unchanged/);
  });

  it("makes a project and its stack where only the package is installed", async () => {
    const leave = newProject(folder());
    try {
      const args = ["--state", "../state", "--workflow", ...targets()];
      await assert.rejects(initWith([], args), /--yes/);
      assert(!existsSync("Pulumi.yaml"));
      await initWith([], ["--yes", ...args]);
      assert.match(readFileSync("Pulumi.my-site.yaml", "utf8"), /^encryptionsalt: .*name: my-site/s);
      assert(existsSync(".github/workflows/preview.yml"));
      assert.match(printed, /pulumi up\n.*node_modules\/.bin\/ha kubeconfig/);
      await assert.rejects(initWith([], ["--yes", ...args]), /describes a cluster already/);
    } finally {
      leave();
    }
  });

  it("shows the fingerprints of unknown keys, and logs in nowhere without consent", async () => {
    knownHosts(knownLines().slice(1));
    await refused(/--yes/, ...targets());
    const [, fingerprint] = execFileSync("ssh-keygen", ["-lf", join(first.folder, "host.pub")], {
      encoding: "utf8",
    }).split(" ");
    assert.deepEqual(printed.match(/SHA256:\S+/g), [fingerprint]);
  });

  it("lists a changed key, a revoked key and a dead host at once, even with --yes", async () => {
    const [, second, third] = servers;
    knownHosts([`[localhost]:${first.port} ${third?.hostKey}`, `@revoked * ${second?.hostKey}`]);
    const all = /(?=.*reinstalled)(?=.*revoked)(?=.*no ssh connection)/s;
    await refused(all, "--yes", ...targets(), `localhost:${await freePort()}`);
  });

  it("reads an inventory's hosts through a jump host, and adds those of the command line", async () => {
    const inventory = join(folder(), "hosts.ini");
    writeFileSync(
      inventory,
      `[kube_control_plane]\nOld ansible_host=localhost ansible_port=${first.port} ntp_enabled=true\n`,
    );
    await init("--yes", "--from", inventory, "--jump", `localhost:${first.port}`, ...targets().slice(1));
    assert.deepEqual(
      written().hosts.masters.map(({ name, ssh }) => [name, ssh.jump?.hostKey]),
      ["old", "n2", "n3"].map((name) => [name, normalizeHostKey(first.hostKey)]),
    );
    assert.match(printed, /NTP.*ntp_enabled.*Not carried over/s);
  });

  it("logs in through the jump host of a ProxyCommand", async () => {
    const inventory = join(folder(), "hosts.ini");
    const hosts = servers
      .map(({ port }, i) => `n${i} ansible_host=localhost ansible_port=${port}\n`)
      .join("");
    const route = `ansible_ssh_common_args=-o ProxyCommand="ssh -W %h:%p -q -p ${first.port} root@localhost"`;
    writeFileSync(inventory, `[kube_control_plane]\n${hosts}[all:vars]\n${route}\n`);
    await init("--yes", "--from", inventory);
    assert.equal(written().hosts.masters[2]?.ssh.jump?.port, first.port);
  });

  it("says before any login that it can't follow a ProxyCommand", async () => {
    const inventory = join(folder(), "hosts.ini");
    const route = 'ansible_ssh_common_args=-o ProxyCommand="cloudflared access ssh --hostname %h"';
    writeFileSync(
      inventory,
      `[kube_control_plane]\nn ansible_host=localhost ansible_port=${first.port} \n[all:vars]\n${route}\n`,
    );
    await refused(/--yes/, "--from", inventory, ...targets().slice(1));
    assert.match(printed, /ProxyCommand.*--jump/);
  });

  it("refuses a file that has a cluster before it contacts a host", async () => {
    const text = "config:\n  ha-kubernetes:cluster: {name: old}\n";
    writeFileSync(file(), text);
    await assert.rejects(init("--yes", ...targets()), /describes a cluster already/);
    assert.deepEqual([readFileSync(file(), "utf8"), printed], [text, ""]);
  });

  it("refuses a wrong command line", async () => {
    await refused(/needs 3 hosts/, ...targets().slice(1));
    await refused(/named twice/, ...targets(), ...targets());
    await refused(/port "99999"/, ...targets(), "localhost:99999");
    await refused(/--name "My Site"/, ...targets(), "--name", "My Site");
    await refused(/no private key/, ...targets(), "--identity", join(first.folder, "user.pub"));
  });
});
