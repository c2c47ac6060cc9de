import { strict as assert } from "node:assert";
import { ETCDCTL_ENV, MEMBERS } from "../../../../lab/hostCommands";
import * as hosts from "../../../../lab/hosts/hosts";
import { EXTERNAL, withCluster } from "../../support/cluster";
import { etcdctl, raiseAlarm } from "../../support/etcd";
import { ha, health } from "../../support/ha";
import { lab, runOn } from "../../support/lab";
import { eventually } from "../../support/timeouts";

/** Quota in MiB that a test fills within seconds. */
const SMALL_QUOTA = 96;

/** A member in the output of `ha etcd status --json`. */
interface MemberLine {
  name: string;
  status?: { leads: boolean; sizeMib: number; alarms: string[] };
}

async function members(): Promise<MemberLine[]> {
  return JSON.parse((await ha("etcd", "status", "--json")).stdout) as MemberLine[];
}

/** Writes a key with 1 MB several times. etcd keeps the old values until they are compacted. */
async function fill(times: number): Promise<string> {
  const value = "head -c 1000000 /dev/zero | tr '\\0' x";
  return runOn(
    "e1",
    `${ETCDCTL_ENV}; for _ in $(seq ${times}); do ${value} | etcdctl put ha-test 2>&1; done | sort | uniq -c`,
  );
}

/** Restarts one member after the other with a new quota. @param quota command that changes the config file */
async function restartWith(quota: string): Promise<void> {
  for (const host of MEMBERS) {
    await runOn(host, `${quota} && systemctl restart etcd`);
    await eventually(60, () => etcdctl(host, "endpoint health --cluster"));
  }
}

/**
 * Waits until `ha health` reports exactly these failures, as "CHECK: SEEN".
 *
 * @param followers checks that the first failure must have caused
 */
async function assertFailures(causes: RegExp[], followers: string[] = []): Promise<void> {
  await eventually(120, async () => {
    const { code, findings } = await health();
    const bad = findings.filter(({ verdict }) => verdict === "fail");
    const text = JSON.stringify(bad, null, 2);
    assert.equal(bad.length, causes.length, text);
    causes.forEach((cause, i) => assert.match(`${bad[i]?.check}: ${bad[i]?.seen}`, cause, text));
    const following = bad[0]?.followers.map(({ check }) => check) ?? [];
    assert.deepEqual(
      followers.filter((check) => !following.includes(check)),
      [],
      text,
    );
    assert.equal(code, causes.length > 0 ? 2 : code, text);
  });
}

withCluster(EXTERNAL);

describe("ha health", () => {
  it("reports no failure for a healthy cluster", () => assertFailures([]));

  it("reports a stopped member of etcd once, with a warning that no other member may fail", async () => {
    await runOn("e3", "systemctl stop etcd");
    await assertFailures([/^services: etcd on e3 is inactive$/], ["etcd"]);
    const { findings } = await health();
    assert.equal(findings.find(({ check }) => check === "etcd-quorum")?.verdict, "warn");
  });

  it("reports etcd without a quorum as the cause of all other failures", async () => {
    await runOn("e2", "systemctl stop etcd");
    await assertFailures([
      /^services: etcd on e2 is inactive, etcd on e3/,
      /^etcd-quorum: [01] of 3 members/,
    ]);
    await Promise.all(["e2", "e3"].map((host) => runOn(host, "systemctl start etcd")));
    await assertFailures([]);
  });

  it("reports a stopped API server, and not the load balancers that miss it", async () => {
    const manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml";
    await runOn("m2", `mv ${manifest} /root/`);
    await assertFailures([/^api-servers: 2 of 3 are ready; m2/], ["load-balancers"]);
    await runOn("m2", `mv /root/kube-apiserver.yaml ${manifest}`);
    await assertFailures([]);
  });

  it("reports a stopped load balancer", async () => {
    await runOn("lb1", "systemctl stop haproxy");
    await assertFailures([/^services: haproxy on lb1 is inactive$/]);
    await runOn("lb1", "systemctl start haproxy");
    await assertFailures([]);
  });

  it("reports a host without power, and its node as a consequence", async () => {
    await hosts.kill(lab, "w3");
    await assertFailures([/^hosts: unreachable: w3 /], ["nodes"]);
    await hosts.start(lab, "w3");
    await assertFailures([]);
  });
});

describe("ha etcd", () => {
  it("status shows every member, one of them the leader", async () => {
    const { code, stdout } = await ha("etcd", "status");
    assert.equal(code, 0, stdout);
    assert.equal(stdout.match(/ leader /g)?.length, 1, stdout);
    assert.equal(stdout.match(/ follower /g)?.length, 2, stdout);
  });

  it("defrag refuses to run while a member is down", async () => {
    await runOn("e2", "systemctl stop etcd");
    const { code, output } = await ha("etcd", "defrag");
    await runOn("e2", "systemctl start etcd");
    assert.equal(code, 2, output);
    assert.match(output, /refused, because the member on e2 is down: etcd does not run there/);
  });

  it("alarms --cure shrinks a full database, the leader's last, and ends its alarm", async () => {
    const set = `sed -i.test 's/^quota-backend-bytes: .*/quota-backend-bytes: ${SMALL_QUOTA * 2 ** 20}/' /etc/etcd/etcd.yaml`;
    await restartWith(set);
    try {
      assert.match(await fill(SMALL_QUOTA + 20), /database space exceeded/);
      const { findings } = await health();
      assert.equal(findings.find(({ verdict }) => verdict === "fail")?.check, "etcd-space");
      assert.ok((await members()).some(({ status }) => status?.alarms.includes("NOSPACE")));

      const { code, output } = await ha("etcd", "alarms", "--cure");
      assert.equal(code, 0, output);
      assert.equal(output.match(/✓ defragment /g)?.length, 3, output);
      assert.match(
        output,
        /✓ transfer the leadership from (\w+) to [\s\S]*✓ defragment \1 (?![\s\S]*✓ defragment )/,
      );
      for (const { status } of await members()) {
        assert.ok((status?.sizeMib ?? Infinity) < SMALL_QUOTA / 2, JSON.stringify(status));
        assert.deepEqual(status?.alarms, []);
      }
      assert.match(await fill(1), /OK/);
    } finally {
      await etcdctl("e1", "del ha-test");
      await restartWith("mv /etc/etcd/etcd.yaml.test /etc/etcd/etcd.yaml");
    }
  });

  it("alarms --fix ends the alarm that a corrupted member leaves behind after its rejoin", async () => {
    await raiseAlarm("e2", "CORRUPT");
    const rejoined = await ha("etcd", "rejoin", "e2", "--yes");
    assert.equal(rejoined.code, 1, rejoined.output);
    assert.match(rejoined.output, /Next: ha etcd alarms --fix/);
    assert.match(await fill(1), /corrupt cluster/);
    const { code, output } = await ha("etcd", "alarms", "--fix");
    assert.equal(code, 0, output);
    assert.match(output, /has left: CORRUPT/);
    assert.match(await fill(1), /OK/);
    await etcdctl("e1", "del ha-test");
    await assertFailures([]);
  });
});
