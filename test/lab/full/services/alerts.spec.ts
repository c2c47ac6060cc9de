import { strict as assert } from "node:assert";
import { engineOf } from "../../../../lab/up";
import { AlertWebhook, type Alert } from "../../support/alertWebhook";
import { checkPods } from "../../support/checks";
import { beforeWithoutTimeout, COMPACT_WITH_SERVICES, MASTERS, withCluster } from "../../support/cluster";
import { errorOf, PROGRAM } from "../../support/etcdBackup";
import { kubectl } from "../../support/kubectl";
import { editConfig, lab, runOn, progress, up } from "../../support/lab";
import { assertOnlyWatchdogFires, labels, query } from "../../support/prometheus";
import { REMOTE_FOLDER } from "../../support/remoteStore";
import { eventually } from "../../support/timeouts";

const SECRET = "alertWebhook";
const TAKE = `${PROGRAM} take`;

/** Names of the pending and firing alerts about the backup of etcd. */
async function backupAlerts(): Promise<string[]> {
  return labels(await query('ALERTS{alertname=~"EtcdBackup.*|ClusterKeys.*"}'), "alertname");
}

/** The host without a Prometheus; the two others have one each. */
async function hostWithoutPrometheus(): Promise<string> {
  const busy = await kubectl(
    ...["-n", "monitoring", "get", "pods", "-l", "app.kubernetes.io/name=prometheus"],
    ...["-o", "jsonpath={.items[*].spec.nodeName}"],
  );
  const idle = MASTERS.filter((name) => !busy.split(" ").includes(name));
  assert.equal(idle.length, 1, busy);
  return idle[0]!;
}

describe("alerts", () => {
  withCluster(COMPACT_WITH_SERVICES);

  let webhook: AlertWebhook;
  // The next file's `withCluster` takes the receivers and the remote store out of the config again.
  beforeWithoutTimeout(async () => {
    webhook = new AlertWebhook();
    await (await engineOf(lab)).pulumi(["config", "set", "--secret", SECRET], { input: AlertWebhook.url });
    const receivers = { webhook: { urlSecret: SECRET }, watchdog: { urlSecret: SECRET } };
    await editConfig((cluster) => Object.assign(cluster["monitoring"] as object, { receivers }));
    await REMOTE_FOLDER.configure();
    await up();
  });
  after(async () => {
    webhook.stop();
    await heal();
  });

  /** The first received alert with this name and these labels. */
  const received = (name: string, wanted: Record<string, string> = {}): Alert | undefined =>
    webhook.alerts.find(
      (alert) =>
        alert.labels["alertname"] === name &&
        Object.entries(wanted).every(([label, value]) => alert.labels[label] === value),
    );

  const heal = () => Promise.all(MASTERS.map((host) => runOn(host, "systemctl start kubelet")));

  it("include the watchdog, which always fires", async () => {
    await eventually(120, async () => assert(received("Watchdog"), "no watchdog yet"));
  });

  // They fire after a quarter of an hour or two hours, which test/unit/monitoring/cases.yaml shows with promtool.
  it("about etcd's backup are pending while the remote store is unreachable, with metrics of all hosts", async () => {
    await REMOTE_FOLDER.stop();
    // A timer or an earlier test may have had a successful backup.
    const forget = `rm -f /var/lib/ha-kubernetes/etcd-backups/.{stored,verified,keys}; ${PROGRAM} write-metrics`;
    await Promise.all(MASTERS.map((host) => runOn(host, forget)));
    await errorOf("m1", TAKE);
    await eventually(120, async () => {
      for (const step of ["taken", "stored", "verified", "keys"]) {
        const times = await query(`ha_kubernetes_etcd_backup_${step}_timestamp_seconds`);
        assert.deepEqual(labels(times, "node"), MASTERS, step);
      }
      assert.deepEqual(await backupAlerts(), [
        "ClusterKeysNotStored",
        "EtcdBackupNotStored",
        "EtcdBackupUnproven",
      ]);
    });
  });

  it("about etcd's backup end when the remote store is reachable again", async () => {
    await REMOTE_FOLDER.start();
    await runOn("m1", TAKE);
    await runOn("m2", `${PROGRAM} verify`);
    await eventually(120, async () => assert.deepEqual(await backupAlerts(), []));
  });

  it("report a stopped node-exporter, kubelet, etcd member and API server, each with the next step", async () => {
    const host = await hostWithoutPrometheus();
    // The kubelet would restart the others.
    await runOn(host, "systemctl stop kubelet && kill -KILL $(pgrep -x 'node_exporter|etcd|kube-apiserver')");
    const from = Date.now();
    const seconds = async (alert: () => Alert | undefined, limit: number) => {
      await eventually(limit, async () => assert(alert(), "not received yet"));
      return ((Date.now() - from) / 1000).toFixed(0);
    };
    const etcd = () => received("etcdDown", { node: host });
    const node = () => received("NodeDown", { node: host });
    const kubelet = () => received("KubeletDown", { node: host });
    const server = () => received("APIServerDown", { node: host });
    const etcdSeconds = await seconds(etcd, 150);
    const nodeSeconds = await seconds(node, 120);
    const kubeletSeconds = await seconds(kubelet, 60);
    const serverSeconds = await seconds(server, 60);
    progress.say(
      `alerts received: etcd after ${etcdSeconds} s, node ${nodeSeconds} s, kubelet ${kubeletSeconds} s, API server ${serverSeconds} s`,
    );
    assert.equal(server()?.annotations["summary"], `The API server of ${host} does not answer`);
    assert.equal(etcd()?.annotations["summary"], `The etcd member ${host} does not answer`);
    assert.equal(node()?.annotations["summary"], `Node ${host} does not answer`);
    assert.match(kubelet()?.annotations["description"] ?? "", /Next: on m\d: systemctl status kubelet/);
  });

  it("end after the repair", async () => {
    await heal();
    await eventually(300, async () => {
      assert.deepEqual(labels(await query("up == 0"), "job"), []);
      await assertOnlyWatchdogFires();
    });
  });

  it("come from a StatefulSet that fails the checks until a change has reached every pod", async () => {
    const check = () => checkPods("monitoring");
    await eventually(30, async () => assert.equal((await check())?.verdict, "ok"));
    await kubectl("-n", "monitoring", "rollout", "restart", "statefulset/alertmanager");
    assert.match((await check())?.seen ?? "", /statefulset\/alertmanager has [0-2] of 3/);
    await eventually(400, async () => assert.equal((await check())?.verdict, "ok"));
    const { updatedReplicas, readyReplicas } = JSON.parse(
      await kubectl("-n", "monitoring", "get", "statefulset/alertmanager", "-o", "jsonpath={.status}"),
    ) as Record<string, number>;
    assert.deepEqual([updatedReplicas, readyReplicas], [3, 3]);
  });
});
