import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { TestHost } from "../host/testHost";

const UNIT = "/etc/systemd/system/etcd.service";
const NOTED = "/var/lib/ha-kubernetes/applied/etcd.service";

describe("start and restart of an etcd member", () => {
  let host: TestHost;
  TestHost.each((made) => {
    host = made;
    host.fake("systemctl", '[ "$1" != is-active ] || [ -e /var/etcd-runs ]');
    host.fake("etcdctl", "! grep -q bad /var/etcd/etcd.yaml");
    host.fake("etcd", "echo etcd Version: 3.6.14");
    host.write(UNIT, "unit");
    host.write("/var/lib/ha-kubernetes/cluster", "id");
    host.write("/var/lib/ha-kubernetes/installed/etcd", "sum");
    host.write("/var/etcd/etcd.yaml", "config");
    host.write("/var/etcd/etcdctl.env", "");
    host.write("/var/lib/etcd/member/wal", "");
  });

  const run = (phase: string) =>
    host.run(
      {
        phase: `${SHORTER}\n${phase}`,
        shell: ["install-backup", "way-back", "change", "etcd"].map(
          (file) => `resources/etcd/scripts/${file}.sh`,
        ),
      },
      ["joins=false", "members=h1=192.0.2.1"],
    );
  // The config has another path, and nothing is tried twice.
  const SHORTER = `
    etcd_files() { sha256sum /var/etcd/etcd.yaml ${UNIT} "$STATE_DIR/installed/etcd" | sha256sum; }
    member_ctl() { etcdctl "$@"; }
    etcd_install() { :; }
    etcd_configure() { echo "\${config:-config}" | put_file /var/etcd/etcd.yaml 0644; }
    etcd_changed() { [ "$(etcd_files)" != "$(cat ${NOTED})" ]; }
    member_gets_vote() { :; }
    # The cluster has two members: this host's and another one's.
    cluster_answers_at() { members=$(printf '%s\n' "1 h1 192.0.2.1 false true" "2 h2 192.0.2.2 false true"); }
    host_metrics() { :; }
    retry() { shift 2; "$@"; }
    retry_briefly() { retry "$@"; }`;
  const restarts = () => host.calls("systemctl").filter((call) => call.startsWith("restart"));

  it("starts a member that does not run, without waiting for its peers, and notes its files", async () => {
    const { status, stderr } = await run("etcd_start");
    assert.equal(status, 0, stderr);
    assert.deepEqual(restarts(), ["restart --no-block etcd.service"]);
    assert.match(host.read(NOTED), /^[0-9a-f]{64} /);
  });

  it("notes the files of a member whose first start is that of a restore", async () => {
    const { status, stderr } = await run("echo config | start_once 300; ! etcd_changed");
    assert.equal(status, 0, stderr);
    assert.match(host.read(NOTED), /^[0-9a-f]{64} /);
  });

  it("does not restart a running member, even with another config", async () => {
    host.write("/var/etcd-runs", "");
    host.write(NOTED, "another\n");
    assert.equal((await run("etcd_start")).status, 0);
    assert.deepEqual(restarts(), []);
    assert.equal(host.read(NOTED), "another\n");
  });

  it("refuses a member without data if the remote store or the host shows that the cluster had some", async () => {
    const check = (newest: string) => run(`saved_before() { echo "${newest}"; }; etcd_has_its_data`);
    host.write("/var/lib/etcd/member/wal", "");
    assert.equal((await check("S-e1")).status, 0);
    rmSync(host.at("/var/lib/etcd/member"), { recursive: true });
    assert.equal((await check("")).status, 0);
    const refusal = await check("S-e1");
    assert.equal(refusal.status, 70);
    assert.match(
      refusal.stderr,
      /the remote store holds snapshots of this cluster, the newest S-e1\..* Next: .*ha restore/,
    );
    assert.match((await check("")).stderr, /etcd's data is gone from this host\. Likely cause/);
    host.write("/var/lib/ha-kubernetes/begin-with", "nothing\n");
    assert.equal((await check("S-e1")).status, 0);
  });

  it("leaves the restart of a healthy member to its turn", async () => {
    host.write("/var/etcd-runs", "");
    host.write(NOTED, "another\n");
    assert.equal((await run("phase_apply")).status, 0);
    assert.deepEqual(restarts(), []);
    assert.equal((await run("phase_change_etcd; ! etcd_changed")).status, 0);
    assert.deepEqual(restarts(), ["restart etcd.service"]);
  });

  it("makes a member that has joined start at boot", async () => {
    rmSync(host.at("/var/lib/etcd/member"), { recursive: true });
    const joins = "etcd_must_join() { true; }; cluster_join() { :; }";
    assert.equal((await run(`${joins}; phase_apply`)).status, 0);
    assert.ok(host.calls("systemctl").includes("enable --quiet --no-reload etcd.service"));
  });

  it("starts a member that does not run, although its files are those of its last start", async () => {
    assert.equal((await run("etcd_note; phase_apply")).status, 0);
    assert.deepEqual(restarts(), []);
    assert.ok(host.calls("systemctl").includes("start --no-block etcd.service"));
  });

  it("lets a member join again whose first join was interrupted before it had any data", async () => {
    const joins = "param[joins]=true; etcd_must_join";
    assert.equal((await run(joins)).status, 1);
    rmSync(host.at("/var/lib/etcd/member/wal"));
    assert.equal((await run(joins)).status, 0);
  });

  it("lets a member join again that was removed while its host was down, without its old data", async () => {
    host.write("/var/lib/ha-kubernetes/etcd-served", "");
    const removed = 'cluster_answers_at() { members="2 h2 192.0.2.2 false true"; }';
    const join = 'cluster_join() { ls -A "$ETCD_DATA" "$STATE_DIR" >/var/joined; }';
    const { status, stderr } = await run(`${removed}; ${join}; phase_apply`);
    assert.equal(status, 0, stderr);
    assert.match(host.read("/var/joined"), /lib\/etcd:\n\n/);
    assert.doesNotMatch(host.read("/var/joined"), /etcd-served/);
    assert.equal(host.calls("systemctl")[0], "disable --quiet --now etcd.service");
  });

  it("restarts an unhealthy member at once, as the change may repair it", async () => {
    host.write("/var/etcd/etcd.yaml", "bad");
    host.write(NOTED, "another\n");
    const { status, stderr } = await run("phase_apply");
    assert.equal(status, 0, stderr);
    assert.deepEqual(restarts(), ["restart etcd.service"]);
  });

  it("gives a member its earlier config back if it does not work with the new one", async () => {
    const { status, stderr } = await run("config=bad; phase_change_etcd");
    assert.equal(status, 70);
    assert.match(stderr, /^h1: etcd does not work after its restart[^]*works again/);
    assert.deepEqual([host.read("/var/etcd/etcd.yaml"), restarts().length], ["config", 2]);
  });
});
