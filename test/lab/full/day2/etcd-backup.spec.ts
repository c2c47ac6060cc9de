import { strict as assert } from "node:assert";
import { passwordOfData } from "../../../../components/resources/etcd/backup";
import { patternsOf, findLeaks } from "../../support/secretLeaks";
import { EXTERNAL, withCluster } from "../../support/cluster";
import { age, listSnapshots, PROGRAM, errorOf, withoutBackupTimers } from "../../support/etcdBackup";
import { REMOTE_BUCKET } from "../../support/remoteBucket";
import { runOn, progress } from "../../support/lab";
import { MEMBERS } from "../../../../lab/hostCommands";

const RESTIC = "restic --cacert /etc/ha-kubernetes/backup/ca.crt";

describe("the backup of etcd, with a bucket as its remote store", () => {
  let secrets: Record<string, string> = {};
  let first = "";
  withCluster(EXTERNAL, async () => {
    secrets = await REMOTE_BUCKET.configure();
  });
  withoutBackupTimers();
  after(() => REMOTE_BUCKET.stop());

  it("takes a snapshot and copies it to the remote store, where every member finds it", async () => {
    first = await runOn("e1", `${PROGRAM} take`);
    const [snapshot] = await listSnapshots("e1");
    assert.equal(snapshot?.name, first);
    assert.deepEqual(snapshot.where, ["host", "store"]);
    assert(snapshot.keys !== null && snapshot.keys > 200, `${snapshot.keys} keys`);
    const copy = (await listSnapshots("e2")).find(({ name }) => name === first);
    assert.deepEqual(copy, { ...snapshot, where: ["store"] });
    for (const part of ["taken", "stored"]) assert((await age("e1", part)) < 300);
  });

  it("verifies a copy by starting a temporary etcd from it", async () => {
    progress.say(await runOn("e3", `${PROGRAM} verify`));
    assert((await age("e3", "verified")) < 300);
  });

  it("fetches a copy of another member's snapshot", async () => {
    const path = await runOn("e2", `${PROGRAM} fetch ${first}`);
    const sums = await Promise.all(["e1", "e2"].map((host) => runOn(host, `sha256sum <${path}`)));
    assert.equal(sums[0], sums[1]);
  });

  it("stores the cluster's keys so that masters can read them, but hosts of etcd can't", async () => {
    await runOn("m1", `${PROGRAM} take`);
    const open = (part: string) =>
      `set -a; . /etc/ha-kubernetes/backup/${part}.env; RESTIC_REPOSITORY=\${RESTIC_REPOSITORY%/*}/keys ${RESTIC} --no-lock ls latest`;
    const files = await runOn("m1", open("keys"));
    for (const file of ["pki/ca.key", "pki/front-proxy-ca.key", "pki/sa.key", "ha/encryption.yaml"])
      assert(
        files.includes(`/etc/kubernetes/${file}\n`) || files.endsWith(`/etc/kubernetes/${file}`),
        `${file} is missing: ${files}`,
      );
    assert.match(await errorOf("e1", open("etcd")), /wrong password or no key found/);
    const saved = open("keys").replace("ls latest", "dump latest /etc/kubernetes/pki/ca.key");
    const sums = [`{ ${saved}; }`, "cat /etc/kubernetes/pki/ca.key"].map((key) =>
      runOn("m1", `${key} | sha256sum`),
    );
    assert.equal(...((await Promise.all(sums)) as [string, string]));
  });

  it("still takes snapshots while the remote store is down, reports it, and copies the next one afterwards", async () => {
    await REMOTE_BUCKET.stop();
    assert.match(
      await errorOf("e1", `${PROGRAM} take`),
      /^e1: the remote store refuses: .* Likely cause: it is down/m,
    );
    const [newest] = await listSnapshots("e1");
    assert.deepEqual([newest?.member, newest?.where], ["e1", ["host"]]);
    await REMOTE_BUCKET.start();
    const next = await runOn("e1", `${PROGRAM} take`);
    assert.deepEqual((await listSnapshots("e1")).find(({ name }) => name === next)?.where, ["host", "store"]);
  });

  it("deletes its own old copies, but not the last ones before an outage, and none of an earlier cluster", async () => {
    const restic = `set -a; . /etc/ha-kubernetes/backup/etcd.env; ${RESTIC}`;
    const copy = (day: number, cluster: string) =>
      `${restic} backup -q --time '2020-01-0${day} 12:00:00' --tag etcd,name=old${day},time=2020,cluster=${cluster},revision=1,keys=1,size=1,hash=1 /etc/hostname`;
    const own = [2, 3, 4, 5, 6, 7, 8].map((day) => copy(day, "$(cat /var/lib/ha-kubernetes/cluster)"));
    await runOn("e1", ["set -e", copy(1, "earlier"), ...own].join("; "));
    await runOn("e1", `${PROGRAM} verify`);
    const left = (await runOn("e1", `${restic} snapshots --json`)).match(/(?<=name=old)\d/g)?.sort();
    // Today is one of the seven days. A run over midnight has two.
    assert.match(left?.join("") ?? "", /^13?45678$/);
  });

  it("detects a damaged copy", async () => {
    // Every pack with data, as restic cuts each repository's files at other places, and the newest copy may use any of them.
    await REMOTE_BUCKET.runInFolder(
      "for pack in $(find etcd/data -type f -size +10k); do printf damaged | dd of=$pack bs=1 seek=5000 conv=notrunc status=none; done",
    );
    assert.match(
      await errorOf("e2", `${PROGRAM} verify`),
      /^e2: the (copy .* comes back damaged|remote store refuses: .*(hash|ciphertext|corrupt|mac))/im,
    );
  });

  it("does not leak its password or keys", async () => {
    const derived = passwordOfData(secrets["etcdBackupPassword"] ?? "");
    assert.deepEqual(await findLeaks(patternsOf({ ...secrets, derived }), [...MEMBERS, "m1"]), []);
  });
});
