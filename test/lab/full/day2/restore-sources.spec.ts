import { strict as assert } from "node:assert";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { EXTERNAL, withCluster } from "../../support/cluster";
import { withoutBackupTimers } from "../../support/etcdBackup";
import { REMOTE_FOLDER } from "../../support/remoteStore";
import { ha, startHa, type HaRun } from "../../support/ha";
import { kubectl, NODES, readyNodes, waitForNodes } from "../../support/kubectl";
import { lab, runOn } from "../../support/lab";
import { scaled } from "../../support/timeouts";
import { MEMBERS } from "../../../../lab/hostCommands";

const SNAPSHOTS = "/var/lib/ha-kubernetes/etcd-backups";

const createConfigMap = (name: string) => kubectl("-n", "default", "create", "configmap", name);

const restore = (...args: string[]) => startHa("restore", "--yes", ...args);

/** Waits for the end of a restore; returns the names of the test's ConfigMaps in the restored cluster. */
async function restoredConfigMaps({ ended }: HaRun): Promise<string[]> {
  const { code, output } = await ended;
  assert.equal(code, 0, output);
  await waitForNodes();
  const found = await kubectl("-n", "default", "get", "configmaps", "-o", "name");
  return found.match(/(?<=configmap\/note-)\w+/g) ?? [];
}

describe("`ha restore`", function () {
  this.timeout(scaled(400) * 1000);
  let name = "";
  let file = "";
  withCluster(EXTERNAL, REMOTE_FOLDER.configure);
  withoutBackupTimers();
  before(async () => {
    await createConfigMap("note-first");
    name = await runOn("e2", "ha-kubernetes-etcd-backup take");
    file = join(lab.dir, "snapshot.db");
    const text = await runOn("e2", `base64 -w0 ${SNAPSHOTS}/${name}.db`);
    await writeFile(file, Buffer.from(text, "base64"), { mode: 0o600 });
    await createConfigMap("note-second");
  });
  after(() =>
    kubectl(
      "-n",
      "default",
      "delete",
      "configmap",
      "note-first",
      "note-second",
      "note-third",
      "--ignore-not-found",
    ),
  );

  it("refuses with --yes if the remote store, which may have a newer snapshot, does not answer", async () => {
    await REMOTE_FOLDER.stop();
    await runOn("e1", `rm -r ${SNAPSHOTS}`);
    const { code, output } = await ha("restore", "--yes");
    await REMOTE_FOLDER.start();
    assert.equal(code, 3, output);
    assert.match(
      output,
      /the remote store does not answer, and may have a newer snapshot .* ha restore --yes SNAPSHOT/,
    );
    assert.equal(await readyNodes(), NODES);
  });

  it("uses the remote store if all members have new disks", async () => {
    await Promise.all(
      MEMBERS.map((host) =>
        runOn(
          host,
          `systemctl kill -s KILL etcd; systemctl stop etcd; rm -rf /var/lib/etcd/* ${SNAPSHOTS}/*`,
        ),
      ),
    );
    assert.deepEqual(await restoredConfigMaps(await restore()), ["first"]);
    await createConfigMap("note-third");
  });

  it("restores from a local file, and refuses a second operator meanwhile", async () => {
    const first = await restore(file);
    await first.says("✓ data and snapshots of all members found");
    first.child.kill("SIGSTOP");
    const second = await ha("restore", "--yes");
    first.child.kill("SIGCONT");
    assert.notEqual(second.code, 0);
    assert.match(second.output, /another ha restore runs/);
    assert.deepEqual(await restoredConfigMaps(first), ["first"]);
  });

  it("restores from the old data that the last restore has kept", async () => {
    const [time = ""] = (await runOn("e1", "ls -r /var/lib/etcd/before-restore")).split("\n");
    assert.deepEqual(await restoredConfigMaps(await restore(`e1/${time}`)), ["first", "third"]);
  });
});
