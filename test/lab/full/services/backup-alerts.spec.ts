import { strict as assert } from "node:assert";
import { beforeWithoutTimeout, WITH_SERVICES, withCluster } from "../../support/cluster";
import { errorOf, PROGRAM } from "../../support/etcdBackup";
import { REMOTE_FOLDER } from "../../support/remoteStore";
import { runOn, progress, up } from "../../support/lab";
import { eventually } from "../../support/timeouts";
import { labels, query } from "../../support/prometheus";

const TAKE = `${PROGRAM} take`;

/** Names of the pending or firing alerts about the backup. */
async function alerts(state: "pending" | "firing"): Promise<string[]> {
  return labels(
    await query(`ALERTS{alertname=~"EtcdBackup.*|ClusterKeys.*", alertstate="${state}"}`),
    "alertname",
  );
}

describe("alerts on the backup of etcd", () => {
  withCluster(WITH_SERVICES);
  beforeWithoutTimeout(async () => {
    await REMOTE_FOLDER.configure();
    await up();
    await REMOTE_FOLDER.stop();
    // Earlier tests on these hosts may have had successful backups.
    const forget = `rm -f /var/lib/ha-kubernetes/etcd-backups/.{stored,verified,keys}; ${PROGRAM} write-metrics`;
    await Promise.all(["e1", "e2", "e3", "m1", "m2", "m3"].map((host) => runOn(host, forget)));
  });

  it("have metrics of all hosts of etcd and all masters", async () => {
    await errorOf("e1", TAKE);
    await eventually(120, async () => {
      const nodes = async (step: string) =>
        labels(await query(`ha_kubernetes_etcd_backup_${step}_timestamp_seconds`), "node");
      for (const step of ["taken", "stored", "verified"])
        assert.deepEqual(await nodes(step), ["e1", "e2", "e3"], step);
      assert.deepEqual(await nodes("keys"), ["m1", "m2", "m3"]);
    });
  });

  it("fire after a quarter of an hour if the remote store is unreachable", async () => {
    const from = Date.now();
    await eventually(1200, async () => assert.deepEqual(await alerts("firing"), ["EtcdBackupNotStored"]));
    progress.say(`fired after ${((Date.now() - from) / 1000).toFixed(0)} s`);
    // These alerts fire after two hours.
    assert.deepEqual(await alerts("pending"), ["ClusterKeysNotStored", "EtcdBackupUnproven"]);
  });

  it("end when the remote store is reachable again", async () => {
    await REMOTE_FOLDER.start();
    await Promise.all(["e1", "m1"].map((host) => runOn(host, TAKE)));
    await runOn("e2", `${PROGRAM} verify`);
    await eventually(120, async () =>
      assert.deepEqual([await alerts("firing"), await alerts("pending")], [[], []]),
    );
  });
});
