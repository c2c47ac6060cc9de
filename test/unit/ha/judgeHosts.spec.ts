import { strict as assert } from "node:assert";
import type { Access } from "../../../components/access";
import { parseFacts, type HostFacts } from "../../../ha/health/hostFacts";
import { judgeHosts } from "../../../ha/health/judgeHosts";
import { HOSTS } from "./exampleHosts";

const NOW = Date.parse("2026-12-18T04:00:00Z");
const ACCESS: Access = {
  name: "lab",
  topology: "external",
  endpoint: { address: "192.168.10.100", port: 6443, dnsName: "k8s-api.example.com" },
  clusterId: "0123456789abcdef",
  hosts: HOSTS,
  checks: {},
};

/** Output of host-facts.sh on a healthy host. */
function printed(name: string): string {
  const seconds = (minutes: number) => String(NOW / 1000 - minutes * 60);
  return [
    "disk\t/var/lib\t41%",
    `certificate\t/etc/kubernetes/pki/a.crt\t${name === "m2" ? 300 : 1000}`,
    "certificate\t/etc/kubernetes/pki/b.crt\t1000",
    "certificate\t/etc/kubernetes/pki/ca.crt\t3000",
    ...(name === "lb1" ? ["vip\t192.168.10.100"] : []),
    ...(name.startsWith("lb") ? ["unit\thaproxy\tactive", "backend\tm1\tUP", "backend\tm2\tUP 1/2"] : []),
    ...(name.startsWith("e")
      ? ["unit\tetcd\tactive", "backup\tinterval\t3600", `backup\ttaken\t${seconds(20)}`]
      : []),
    ...(name.startsWith("e") ? [`backup\tstored\t${seconds(19)}`, `backup\tverified\t${seconds(600)}`] : []),
    ...(name.startsWith("m") ? ["backup\tinterval\t3600", `backup\tkeys\t${seconds(18)}`] : []),
  ].join("\n");
}

/** Findings as "VERDICT SEEN" by check, for hosts that are healthy except for the change. */
const judged = (...change: Parameters<typeof found>) =>
  Object.fromEntries(
    [...found(...change)].map(([check, { verdict, seen }]) => [check, `${verdict} ${seen}`]),
  );

/** Findings by check. */
function found(
  change: (name: string, text: string) => string = (_, text) => text,
  more: Partial<HostFacts> = {},
) {
  const facts = HOSTS.map((host) => ({
    ...parseFacts(host, change(host.name, printed(host.name))),
    // With their days, which the hosts leave to be read from the certificates.
    certificates: [...change(host.name, printed(host.name)).matchAll(/^certificate\t(.*)\t(.*)$/gm)].map(
      ([, file = "", days]) => ({ file, days: Number(days) }),
    ),
    clock: 0.1,
    ...(host.name === "e2" && more),
  }));
  return new Map(judgeHosts(ACCESS, facts, NOW).map((finding) => [finding.check, finding]));
}

const replaced = (host: string, from: string | RegExp, to: string) => (name: string, text: string) =>
  name === host ? text.replace(from, to) : text;

describe("judgeHosts", () => {
  it("finds nothing wrong with healthy hosts", () => {
    assert.deepEqual(judged(), {
      hosts: "ok all 11 answer by ssh",
      services: "ok all enabled services are active",
      disks: "ok the fullest is /var/lib of e1 41 %",
      clocks: "ok within 2 s of each other",
      certificates: "ok 33 on 11 hosts, the first to expire in 300 days: /etc/kubernetes/pki/a.crt on m2",
      vip: "ok lb1 has 192.168.10.100",
      "load-balancers": "ok 2 reach every API server",
      backup: "ok 19 minutes old in the remote store; a copy was verified 10 hours ago",
    });
  });

  it("names a directory that has turned read-only, with its host", () => {
    assert.match(
      judged(replaced("m2", /^/, "read-only\t/var/lib/kubelet\n"))["disks"]!,
      /^fail read-only: \/var\/lib\/kubelet of m2/,
    );
  });

  it("names an unreachable host, a failed service and a wrong clock", () => {
    const unreachable = judged(undefined, {
      error: "e2: no ssh connection to 192.168.10.202: timeout. Next: ssh",
      reason: "e2: no ssh connection to 192.168.10.202: timeout",
    });
    assert.equal(
      unreachable["hosts"],
      "fail unreachable: e2 (e2: no ssh connection to 192.168.10.202: timeout)",
    );
    assert.equal(
      judged(replaced("e3", "etcd\tactive", "etcd\tfailed"))["services"],
      "fail etcd on e3 is failed",
    );
    assert.equal(judged(undefined, { clock: -4.9 })["clocks"], "fail differ: e2 by -5.0 s");
  });

  it("does not take a host's slow answer for a wrong clock", () => {
    assert.match(judged(undefined, { clock: 3.1, clockTolerance: 3 })["clocks"] ?? "", /^ok /);
    assert.match(judged(undefined, { clock: 6.1, clockTolerance: 3 })["clocks"] ?? "", /^fail differ: e2 /);
  });

  it("warns of a disk that fills up, and fails a nearly full one", () => {
    assert.equal(judged(replaced("w1", "41%", "85%"))["disks"], "warn filling: /var/lib of w1 85 %");
    assert.equal(judged(replaced("w1", "41%", "95%"))["disks"], "fail filling: /var/lib of w1 95 %");
  });

  it("expects one load balancer to have the virtual address, and another one to be able to take over", () => {
    const none = judged(replaced("lb1", "vip", "no"));
    assert.equal(none["vip"], "fail no load balancer has 192.168.10.100");
    const both = judged(replaced("lb2", /^/, "vip\t192.168.10.100\n"));
    assert.match(both["vip"] ?? "", /^fail lb1 and lb2 both have/);
    const unable = judged(replaced("lb2", /backend.*/gs, ""));
    assert.equal(unable["load-balancers"], "warn only lb1 can serve: no other load balancer can take over");
    assert.equal(judged(replaced("lb1", "m1\tUP", "m1\tDOWN"))["load-balancers"], "warn lb1 sees m1 down");
    assert.match(judged(replaced("lb1", "m2\tUP 1/2", "m9\tDRAIN"))["load-balancers"] ?? "", /^ok /);
  });

  it("warns of a certificate in its last month, and fails expired ones", () => {
    assert.equal(
      judged(replaced("m2", "a.crt\t300", "a.crt\t12"))["certificates"],
      "warn /etc/kubernetes/pki/a.crt on m2 expires in 12 days",
    );
    const ended = judged((name, text) =>
      name.startsWith("m") ? text.replace(/(\/[ab]\.crt\t)\d+/g, "$1-1") : text,
    );
    assert.match(ended["certificates"] ?? "", /^fail expired, .*a\.crt, .*b\.crt on m1, m2, m3$/);
  });

  it("warns of a CA a year ahead, and does not advise a renewal for it", () => {
    const withCa = (days: number) => found(replaced("m1", "ca.crt\t3000", `ca.crt\t${days}`));
    assert.equal(withCa(365).get("ca"), undefined);
    assert.equal(withCa(364).get("ca")?.verdict, "warn");
    assert.equal(withCa(10).get("certificates")?.verdict, "ok");
    assert.equal(withCa(-1).get("certificates")?.verdict, "fail");
    assert.doesNotMatch(withCa(-1).get("certificates")?.next ?? "", /ha repair/);
  });

  it("names the command that repairs a failing member of etcd or renews a certificate", () => {
    const next = (check: string, change: Parameters<typeof judged>[0]) =>
      found(change).get(check)?.next ?? "";
    assert.match(
      next("services", replaced("e3", "etcd\tactive", "etcd\tactivating")),
      /^ha etcd rejoin e3, if/,
    );
    assert.match(
      next("services", replaced("e3", "etcd\tactive", "etcd\tinactive")),
      /^ssh .*systemctl start etcd/,
    );
    const ended = (file: string) =>
      next("certificates", replaced("m2", "/etc/kubernetes/pki/a.crt\t300", `${file}\t-1`));
    assert.equal(ended("/etc/kubernetes/pki/apiserver.crt"), "ha repair certificates");
    assert.equal(ended("/etc/etcd/pki/server.crt"), "ha repair certificates");
    assert.equal(ended("/var/lib/kubelet/pki/kubelet-client-current.pem"), "ha repair certificates");
  });

  it("judges the backup by the newest copy of any member, and by the last verified one", () => {
    const all = (from: RegExp, to: string) => judged((_, text) => text.replace(from, to))["backup"];
    const old = String(NOW / 1000 - 4 * 3600);
    assert.equal(judged(replaced("e1", /taken\t.*/, `taken\t${old}`))["backup"]?.slice(0, 2), "ok");
    assert.equal(all(/taken\t.*/, `taken\t${old}`), "fail the last snapshot of etcd is 4 hours old");
    assert.equal(all(/stored\t.*/, `stored\t${old}`), "fail the remote store's last copy is 4 hours old");
    assert.match(all(/backup\t(stored|keys)\t.*/, "") ?? "", /^warn 20 minutes old, on the etcd hosts only/);
    assert.equal(all(/verified\t.*/, "verified\t0"), "warn no copy was ever verified");
    assert.equal(
      all(/keys\t.*/, "keys\t0"),
      "warn the cluster's CAs and keys are not in the remote store yet",
    );
    const week = String(NOW / 1000 - 7 * 86_400);
    assert.equal(
      all(/keys\t.*/, `keys\t${week}`),
      "warn the cluster's CAs and keys were last stored 7 days ago",
    );
    assert.match(all(/backup.*/g, "") ?? "", /^warn etcd has no backup/);
  });
});
