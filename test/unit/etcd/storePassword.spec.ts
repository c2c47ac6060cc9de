import assert from "node:assert/strict";
import { TestHost } from "../host/testHost";

describe("a new password of etcd's remote store", () => {
  let host: TestHost;
  TestHost.each((made) => (host = made));

  /** @param refusal what the backup's program says of the store; nothing if that opens */
  function install(password: string, refusal = "") {
    host.fake("backup", refusal && `echo '${refusal}' >&2; exit 70`);
    const phase = `mount --bind ${host.at("bin")} /usr/local/sbin; ln -f /usr/local/sbin/{backup,ha-kubernetes-etcd-backup}
      mkdir -p "$BACKUP_SETTINGS"; echo RESTIC_PASSWORD=${password} >"$BACKUP_SETTINGS/etcd.env"
      password_fits`;
    return host.run({
      phase,
      shell: ["resources/etcd/scripts/install-backup.sh"],
      variables: { BACKUP_STORE: "s3", BACKUP_SETTINGS: "/var/backup" },
    });
  }

  it("fails every run while the store refuses it, and leaves the host its earlier one", async () => {
    assert.equal((await install("first")).status, 0);
    for (let run = 0; run < 2; run++) {
      const { status, stderr } = await install("second", "wrong password or no key found");
      assert.equal(status, 70);
      assert.match(stderr, /refuses the password.*Next: .*new prefix/);
      assert.equal(host.read("/var/backup/etcd.env"), "RESTIC_PASSWORD=first\n");
    }
  });

  it("passes if the store is down, and is tried until the store has accepted it", async () => {
    for (const refusal of ["connection refused", "", ""])
      assert.equal((await install("first", refusal)).status, 0);
    assert.equal(host.calls("backup").length, 2);
  });
});
