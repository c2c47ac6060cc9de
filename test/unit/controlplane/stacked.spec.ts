import assert from "node:assert/strict";
import { render, TestHost } from "../host/testHost";

const CA = `-----BEGIN CERTIFICATE-----\n${"MIIBeTCCAR+gAwIB".repeat(4)}\nZXRlcyBjbHVzdGVy\n-----END CERTIFICATE-----\n`;
const BEGIN_WITH = "/var/lib/ha-kubernetes/begin-with";

describe("the first master of a stacked cluster, before etcd has data", () => {
  let host: TestHost;
  TestHost.each((made) => {
    host = made;
    host.write("/var/pki/ca.crt", CA);
    host.write("/var/ours.db", `\0${CA}\0`);
    host.write("/var/theirs.db", "\0another cluster\0");
  });

  /** Runs stacked_snapshot. `newest`: this cluster's newest snapshot in the remote store, or "down" if the store does not answer. */
  const choose = (newest: "" | "ours" | "down", store = "ssh") => {
    const answer =
      newest === "down" ? "echo 'h1: the remote store refuses: timeout' >&2; exit 70" : `echo ${newest}`;
    host.fake("backup", `case $1 in newest) ${answer} ;; *) echo "/var/$2.db" ;; esac`);
    const script = render({
      phase: `host_backup() { :; }; host_backup_packages() { :; }
        snapshot_fits() { grep -qaF -e "$2" "$1" || die "another cluster's snapshot" "a wrong name" "take another"; }
        stacked_snapshot; echo "begins with: $snapshot" >&3`,
      shell: ["resources/etcd/scripts/install-backup.sh", "resources/controlplane/scripts/stacked.sh"],
      variables: { BACKUP_STORE: store, PKI: "/var/pki" },
    });
    return host.runScript(script.replace(/(?<=^readonly BACKUP_PROGRAM=).*/m, "backup"), []);
  };

  for (const [title, newest, store] of [
    ["the remote store has no snapshot of this cluster", "", "ssh"],
    ["there is no remote store", "ours", ""],
  ] as const)
    it(`begins an empty cluster if ${title}`, async () => {
      const { stdout, stderr } = await choose(newest, store);
      assert.match(stdout, /^begins with: $/m, stderr);
    });

  it("asks the operator if the remote store has this cluster's snapshots", async () => {
    const { status, stderr } = await choose("ours");
    assert.equal(status, 70);
    assert.match(stderr, /snapshots of this cluster, the newest ours, .* Next: ha rebuild ours /);
  });

  it("does not treat a remote store that is down as an empty one", async () => {
    const { status, stderr } = await choose("down");
    assert.equal(status, 70);
    assert.match(stderr, /can't be asked whether this cluster had data before: h1: the remote store refuses/);
  });

  for (const [word, file] of [
    ["ours", "/var/ours.db"],
    ["/var/ours.db", "/var/ours.db"],
    ["nothing", ""],
  ] as const)
    it(`follows the operator's choice: ${word}`, async () => {
      host.write(BEGIN_WITH, `${word}\n`);
      const { stdout, stderr } = await choose("ours");
      assert(stdout.includes(`begins with: ${file}\n`), stdout + stderr);
    });

  it("refuses a snapshot of another cluster that the operator names", async () => {
    host.write(BEGIN_WITH, "theirs\n");
    const { status, stderr } = await choose("ours");
    assert.equal(status, 70);
    assert.match(stderr, /another cluster's snapshot/);
  });
});
