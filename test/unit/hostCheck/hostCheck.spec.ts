import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { RemoteError } from "../../../components/host/remote";
import { failure, newHosts } from "../../../components/resources/hostCheck/checkHosts";
import { hostCheckCommand } from "../../../components/resources/hostCheck/checkScript";
import { problemsOf, readReport, type HostReport } from "../../../components/resources/hostCheck/reports";
import { parseCluster } from "../../../components/spec/parse";
import type { HostSpec } from "../../../components/spec/types";
import { TestHost } from "../host/testHost";
import { goodConfig } from "../spec/configs";

const cluster = parseCluster(goodConfig());
const worker = cluster.hosts.workers[0] as HostSpec;
const balancer = cluster.hosts.loadBalancers[0] as HostSpec;

function assertProblems(problems: readonly string[], expected: readonly RegExp[]): void {
  assert.equal(problems.length, expected.length, problems.join("\n"));
  for (const [index, pattern] of expected.entries()) assert.match(problems[index] ?? "", pattern);
}

describe("the check of a host", () => {
  let host: TestHost;
  TestHost.each((made) => {
    host = made;
    host.write("/etc/os-release", 'ID=debian\nVERSION_ID="12"\n');
    host.write("/etc/resolv.conf", "nameserver 192.0.2.53\n");
    host.fake("uname", "echo x86_64");
    host.fake("stat", "echo 20000");
    host.fake("systemctl", '[ "$1" = show ]');
    for (const name of ["curl", "ss", "swapon"]) host.fake(name);
  });
  const check = async (spec: HostSpec, address = spec.address): Promise<HostReport> => {
    // Through a gateway, so that no packet is sent to the VIP.
    host.fake("ip", `[[ $* = *route* ]] && echo 'VIP via gateway' || echo '2: eth0 inet ${address}/24'`);
    const { command, input } = hostCheckCommand(cluster, spec);
    const { status, stdout, stderr } = await host.inside(["bash", "-c", command], input);
    assert.equal(status, 0, stderr);
    return readReport(spec.name, [stdout], Date.now() / 1000 - 120);
  };
  const listens = (port: number, program: string): string =>
    `[[ "$* " != *":${port} "* && $* = *sport* ]] || echo 'LISTEN 0 1 *:${port} *:* users:(("${program}",pid=1,fd=3))'`;

  it("passes a fit one, and leaves no notes or logs", async () => {
    assert.deepEqual((await check(worker)).problems, []);
    for (const directory of ["/var/lib", "/var/log", "/run/lock"])
      assert.deepEqual(readdirSync(host.at(directory)), []);
  });

  it("lists all problems of a node, and leaves its swap on", async () => {
    host.write("/etc/os-release", "ID=alpine\n");
    host.write("/etc/resolv.conf", "nameserver 127.0.0.1\n");
    host.write("/var/lib/containerd/image", "");
    host.fake("swapon", "echo /dev/sdz1");
    host.fake("swapoff");
    host.fake("systemd-detect-virt");
    host.fake("stat", "echo 8000");
    host.fake("ss", listens(9100, "node_exporter"));
    const units =
      "Id=docker.service\\nActiveState=active\\n\\nActiveState=inactive\\nId=k3s.service\\nUnitFileState=enabled\\n";
    host.fake("systemctl", `[ "$1" = show ] && printf '${units}'`);
    assertProblems((await check(worker, "10.0.0.5")).problems, [
      /distribution is 'alpine/,
      /no interface has the address .*10\.0\.0\.5.* ssh\.address/,
      /swap is on/,
      /nameserver 127\.0\.0\.1/,
      /service docker runs/,
      /service k3s starts at boot/,
      /port 9100 is in use by node_exporter/,
      /8000 MiB free, 15360 MiB are needed/,
      /\/var\/lib\/containerd\/image/,
    ]);
    assert.deepEqual(host.calls("swapoff"), []);
  });

  it("refuses a CPU below x86-64-v2, but only with Calico", async () => {
    host.write("/var/cpuinfo", "flags\t\t: fpu sse sse2 pni cx16 lahf_lm\n");
    host.fake("ip", `echo '2: eth0 inet ${worker.address}/24'`);
    const problemsWith = async (cni: string) => {
      const { command, input } = hostCheckCommand(parseCluster(goodConfig({ network: { cni } })), worker);
      const { stdout } = await host.inside(
        ["bash", "-ec", `mount --bind /var/cpuinfo /proc/cpuinfo; ${command}`],
        input,
      );
      return readReport(worker.name, [stdout], Date.now() / 1000).problems;
    };
    assertProblems(await problemsWith("calico"), [/lacks popcnt sse4_1 sse4_2 ssse3 .*CPU type/]);
    assertProblems(await problemsWith("kube-router"), []);
  });

  it("names what a load balancer's HAProxy serves", async () => {
    host.fake("systemctl", `[[ $* = show*haproxy ]] && printf 'Id=haproxy.service\\nActiveState=active\\n'`);
    host.fake("ss", listens(80, "haproxy"));
    assertProblems((await check(balancer)).problems, [
      /haproxy runs already, for \*:80\./,
      /VIP .* is in no network/,
    ]);
  });

  it("refuses a broadcast address as the VIP", async () => {
    const { command, input } = hostCheckCommand(cluster, balancer);
    host.fake(
      "ip",
      `[[ $* = *route* ]] && echo 'broadcast VIP dev eth0' || echo '2: eth0 inet ${balancer.address}/24'`,
    );
    // In a network namespace without interfaces, so that no packet is sent to the VIP.
    const { stdout } = await host.inside(["unshare", "--net", "bash", "-c", command], input);
    assert.match(stdout, /VIP .* is the broadcast address/);
  });

  it("tells the hosts of an unfinished build from those of another cluster", async () => {
    host.write("/var/lib/ha-kubernetes/cluster", "one\n");
    host.fake("ss", listens(10_250, "kubelet"));
    const report = await check(worker);
    assert.deepEqual(problemsOf(cluster, [report], "one"), []);
    assertProblems(problemsOf(cluster, [report], "two"), [/belongs to another cluster/]);
  });
});

describe("the check of all hosts", () => {
  it("takes only hosts that were added or reinstalled", () => {
    const [added, reinstalled, ...others] = Object.values(cluster.hosts).flat() as [HostSpec, HostSpec];
    const before = [{ ...reinstalled, ssh: { ...reinstalled.ssh, hostKey: "old" } }, ...others];
    assert.deepEqual(newHosts(cluster, before), [added, reinstalled]);
  });

  it("refuses a VIP in use, unless it may be the cluster's own", () => {
    const sees = readReport("lb2", ["vip 02:00:00:00:00:01\nchecked"], 0);
    assertProblems(problemsOf(cluster, [sees], "one"), [/^lb2: the VIP .* in use by 02:00:00:00:00:01/]);
    assert.deepEqual(problemsOf(cluster, [sees, readReport("lb1", ["claimed one\nchecked"], 0)], "one"), []);
    assert.deepEqual(problemsOf({ ...cluster, living: true }, [sees], "one"), []);
  });

  it("refuses a clock that is behind this machine's, and a login that runs no checks", () => {
    assert.deepEqual(readReport("w1", ["clock 1000\nchecked"], 1050).problems, []);
    assertProblems(readReport("w1", ["clock 1000\nchecked"], 1100).problems, [/clock is 100 s behind/]);
    assertProblems(readReport("w1", ["Welcome"], 0).problems, [/did not run/]);
  });

  it("names the cure for a cloud image's root, and for a sudo that wants a terminal", () => {
    const root = { ...worker, ssh: { ...worker.ssh, user: "root" } };
    assert.match(failure(root, new RemoteError(root.name, 142, "")), /cloud image.* ssh\.user/);
    const tty = new RemoteError(worker.name, 1, "sudo: sorry, you must have a tty to run sudo");
    assert.match(failure(worker, tty), /without a terminal.* !requiretty/);
  });

  it("advises a line for sudoers when sudo-rs refuses", () => {
    for (const name of ["sudo", "sudo-rs"])
      for (const said of [
        "interactive authentication is required",
        "I'm sorry ops. I'm afraid I can't do that",
      ])
        assert.match(failure(worker, new RemoteError(worker.name, 1, `${name}: ${said}`)), /NOPASSWD/);
  });
});
