import { strict as assert } from "node:assert";
import { passwordOfData } from "../../../../components/resources/etcd/backup";
import type { Snapshot } from "../../../../ha/backup/snapshots";
import * as hosts from "../../../../lab/hosts/hosts";
import { beforeWithoutTimeout, EXTERNAL, withCluster } from "../../support/cluster";
import { listSnapshots, PROGRAM, errorOf, withoutBackupTimers } from "../../support/etcdBackup";
import { REMOTE_FOLDER } from "../../support/remoteStore";
import { ha, health } from "../../support/ha";
import { lab, runOn } from "../../support/lab";
import { findLeaks, patternsOf } from "../../support/secretLeaks";
import { eventually } from "../../support/timeouts";
import { ETCDCTL_ENV, MEMBERS } from "../../../../lab/hostCommands";

const TAKE = `${PROGRAM} take`;

/** Runs the backup's service, as its timer does, and waits for its end; returns the exit code. */
async function runService(host: string): Promise<number> {
  return (await hosts.exec(lab, host, `systemctl start ${PROGRAM}.service`)).code;
}

async function newestSnapshot(host: string) {
  const [snapshot] = await listSnapshots(host);
  assert(snapshot, `${host} lists no snapshot`);
  return snapshot;
}

/** Changes the time at which a step of the backup last succeeded, on all members. */
async function setLastSuccess(step: "stored" | "verified", when: string): Promise<void> {
  const command = `touch -d '${when}' /var/lib/ha-kubernetes/etcd-backups/.${step} && ${PROGRAM} write-metrics`;
  await Promise.all(MEMBERS.map((host) => runOn(host, command)));
}

/** The finding of `ha health` about the backup, as "VERDICT SEEN -> NEXT". */
async function finding(): Promise<string> {
  const { findings } = await health();
  const found = findings.find(({ check }) => check === "backup");
  return `${found?.verdict} ${found?.seen} -> ${found?.next}`;
}

describe("the backup of etcd, with a folder on another host as its remote store", () => {
  let secrets: Record<string, string> = {};
  withCluster(EXTERNAL, async () => {
    secrets = await REMOTE_FOLDER.configure();
  });
  beforeWithoutTimeout(() => Promise.all(["e1", "m1"].map((host) => runOn(host, TAKE))));
  withoutBackupTimers();

  it("starts at a different minute on each member", async () => {
    const planned = "systemctl show -p TimersCalendar --value ha-kubernetes-etcd-backup.timer";
    const minutes = await Promise.all(MEMBERS.map((host) => runOn(host, planned)));
    assert.deepEqual(
      minutes.map((text) => /:(\d+):00 UTC/.exec(text)?.[1]),
      ["00", "20", "40"],
    );
  });

  it("reports a password that differs from the store's", async () => {
    const settings = "/etc/ha-kubernetes/backup/etcd.env";
    await runOn(
      "e1",
      `cp -p ${settings} /root/ && sed -i "s/^RESTIC_PASSWORD=.*/RESTIC_PASSWORD=other/" ${settings}`,
    );
    assert.match(
      await errorOf("e1", TAKE),
      /wrong password.*\. Likely cause: .*etcd\.backup\.passwordSecret\. Next: /,
    );
    await runOn("e1", `mv /root/etcd.env ${settings}`);
  });

  it("reports that the remote host does not accept the ssh key", async () => {
    await REMOTE_FOLDER.runInFolder("mv ../.ssh/authorized_keys ../.ssh/off");
    assert.match(
      await errorOf("e1", TAKE),
      /Permission denied.*\. Likely cause: .*etcd\.backup\.ssh\.privateKeySecret/,
    );
    await REMOTE_FOLDER.runInFolder("mv ../.ssh/off ../.ssh/authorized_keys");
  });

  it("reports a full remote store, and works again once there is space", async () => {
    await REMOTE_FOLDER.runInFolder("mount -t tmpfs -o size=100k,mode=0700,uid=ops,gid=ops none .");
    assert.match(await errorOf("e1", TAKE), /Likely cause: it is full\. Next: /);
    await REMOTE_FOLDER.runInFolder("mount -o remount,size=1g .");
    await runOn("e1", TAKE);
    await REMOTE_FOLDER.runInFolder("umount -l .");
  });

  it("keeps taking snapshots without its remote store, which `ha health` reports, and sends the newest afterwards", async () => {
    const localSnapshots = async () =>
      (await listSnapshots("e1")).filter(({ where }) => where.includes("host")).length;
    const before = await localSnapshots();
    await REMOTE_FOLDER.stop();
    for (const host of ["e1", "e2", "e1"]) assert.notEqual(await runService(host), 0);
    assert.equal(await localSnapshots(), before + 2);
    await setLastSuccess("stored", "25 hours ago");
    assert.match(await finding(), /^fail the remote store's last copy is 25 hours old -> ha backup now/);
    const { code, output } = await ha("backup", "now");
    assert.equal(code, 2);
    assert.match(output, /^ha: e1: took .*\ne1: the remote store refuses: .* Likely cause: it is down/m);
    await REMOTE_FOLDER.start();
    assert.equal(await runService("e2"), 0);
    const { member, where } = await newestSnapshot("e3");
    assert.deepEqual([member, where], ["e2", ["store"]]);
  });

  it("is healthy again after `ha backup now` and `ha backup verify`", async () => {
    await setLastSuccess("verified", "3 days ago");
    assert.match(await finding(), /^warn the last copy was verified 3 days ago -> ha backup verify/);
    const taken = await ha("backup", "now");
    const proven = await ha("backup", "verify");
    const list = await ha("backup", "list", "--json");
    assert.deepEqual([taken.code, proven.code, list.code], [0, 0, 0]);
    const name = taken.stdout.trim();
    assert(proven.stdout.startsWith(`${name} is verified: `), proven.output);
    const [first] = JSON.parse(list.stdout) as { snapshot: Snapshot; hosts: string[] }[];
    assert.deepEqual([first?.snapshot.name, first?.snapshot.where], [name, ["host", "store"]]);
    assert.match(
      await finding(),
      /^ok \d minutes old in the remote store; a copy was verified \d minutes ago/,
    );
  });

  it("takes a missed snapshot as soon as the member's host has booted", async () => {
    const stamp = "/var/lib/systemd/timers/stamp-ha-kubernetes-etcd-backup.timer";
    await runOn("e3", `touch -d '2 hours ago' ${stamp}`);
    await hosts.stop(lab, "e3");
    const down = Date.now();
    await hosts.start(lab, "e3");
    await eventually(60, async () => {
      const { member, time, where } = await newestSnapshot("e3");
      assert.deepEqual([member, where], ["e3", ["host", "store"]]);
      assert(Date.parse(time) > down, time);
    });
  });

  it("takes valid snapshots while etcd compacts and defragments", async () => {
    const busy = runOn(
      "e2",
      `set -e; ${ETCDCTL_ENV}
      for ((i = 0; ; i++)); do
        etcdctl put /backup-faults/$((i % 5)) $i
        etcdctl compact "$(etcdctl endpoint status -w json | jq '.[0].Status.header.revision')"
        etcdctl defrag --command-timeout=60s
        [ ! -e /run/quiet ] || break
      done`,
    );
    for (let i = 0; i < 3; i++) await runOn("e2", TAKE);
    await runOn("e2", "touch /run/quiet");
    await busy;
    await runOn("e2", "rm /run/quiet");
    await runOn("e1", `${PROGRAM} verify`);
  });

  it("does not leak its password or ssh key", async () => {
    const derived = passwordOfData(secrets["etcdBackupPassword"] ?? "");
    assert.deepEqual(await findLeaks(patternsOf({ ...secrets, derived }), [...MEMBERS, "m1"]), []);
  });
});
