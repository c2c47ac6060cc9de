import { strict as assert } from "node:assert";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { COMPACT_WITH_WORKER, MASTERS, withCluster } from "../../support/cluster";
import { configureRemoteFolder } from "../../support/remoteStore";
import { ha } from "../../support/ha";
import { apply, kubectl, waitForNodes } from "../../support/kubectl";
import { assertUpChangesNothing, failingUp, lab, progress, runOn, up } from "../../support/lab";
import { eventually, scaled, sleep } from "../../support/timeouts";
import { reinstall } from "../../support/reinstall";
import { SurvivalCheck } from "../../support/survivalCheck";
import { etcdctl } from "../../support/etcd";

/** The worker has the pods that must outlive all masters. */
const SHAPE = COMPACT_WITH_WORKER;
const NODES = MASTERS.length + SHAPE.workers;

const LOSE_DATA =
  "systemctl stop kubelet; pkill -KILL -x etcd; rm -rf /var/lib/etcd/member; systemctl start kubelet";

const REMOVED_M1 = JSON.stringify({
  apiVersion: "coordination.k8s.io/v1",
  kind: "Lease",
  metadata: {
    name: "removed-m1",
    namespace: "ha-kubernetes",
    labels: { "ha-kubernetes.io/removed": "node" },
  },
  spec: { holderIdentity: "m1" },
});

async function rebuild(snapshot: string): Promise<void> {
  const { code, output } = await ha("rebuild", snapshot);
  assert.equal(code, 0, output);
}

describe("masters with stacked etcd that lose their data", () => {
  let check: SurvivalCheck;
  withCluster(SHAPE, configureRemoteFolder);
  after(() => SurvivalCheck.remove());
  before(async () => {
    check = await SurvivalCheck.start(NODES);
  });

  it("never serve an empty cluster if only the first master lost its data", async function () {
    this.timeout(scaled(300) * 1000);
    await runOn("m1", LOSE_DATA);
    let answers = 0;
    const end = Date.now() + 60_000;
    while (Date.now() < end) {
      const nodes = await kubectl("get", "nodes", "--no-headers").catch(() => undefined);
      if (nodes !== undefined) {
        assert.equal(nodes.split("\n").length, NODES, nodes);
        answers += 1;
      }
      await sleep(200);
    }
    progress.say(`${answers} answers, all with every node`);
    assert(answers > 10);
    await eventually(60, async () =>
      assert.match(
        await runOn("m1", "tail -qn 5 /var/log/pods/kube-system_etcd-m1_*/etcd/*.log"),
        /cannot fetch cluster info from peer urls/,
      ),
    );
  });

  it("are repaired by `ha etcd rejoin` if only one lost its data", async function () {
    this.timeout(scaled(300) * 1000);
    const { code, output } = await ha("etcd", "rejoin", "m1", "--yes");
    assert.equal(code, 0, output);
    await eventually(60, () => runOn("m1", "curl -fsSk https://192.168.10.101:6443/readyz"));
  });

  it("are rebuilt as the old cluster on new hosts, from the newest snapshot in the remote store", async function () {
    this.timeout(scaled(1500) * 1000);
    // The snapshot is from a time at which a host with the name m1 was removed.
    await apply(REMOVED_M1);
    await kubectl("annotate", "namespace", "ha-kubernetes", "removed.ha-kubernetes.io/m1=true");
    await kubectl("delete", "node", "m1");
    const name = await runOn("m2", "ha-kubernetes-etcd-backup take");
    await reinstall(MASTERS, SHAPE);
    const errors = await failingUp();
    assert(errors.includes(`the remote store holds snapshots of this cluster, the newest ${name}`), errors);
    assert(errors.includes(`Next: ha rebuild ${name}`), errors);
    await rebuild(name);
    await up();
    await waitForNodes(NODES);
    await check.assertSurvived(/^w\d /);
    await assertUpChangesNothing();
  });

  it("are rebuilt as the old cluster on new hosts, from the data of the only remaining master", async function () {
    this.timeout(scaled(1500) * 1000);
    await kubectl("-n", "survival-check", "create", "configmap", "newer-than-any-snapshot");
    await reinstall(["m1", "m2"], SHAPE);
    const { code, output } = await ha("restore", "--yes");
    assert.equal(code, 3, output);
    assert.match(
      output,
      /most control plane nodes were reinstalled.* Next: docs\/operations\/disaster-recovery\.md/,
    );
    await etcdctl("m3", "snapshot save /root/snapshot.db >&2");
    const file = join(lab.dir, "snapshot.db");
    await writeFile(file, Buffer.from(await runOn("m3", "base64 -w0 /root/snapshot.db"), "base64"));
    assert.match((await ha("rebuild", file)).output, /etcd still has data on m3; nothing was changed/);
    await reinstall(["m3"], SHAPE);
    assert.match((await ha("rebuild", "--empty")).output, /no terminal for the question/);
    await rebuild(file);
    await up();
    await waitForNodes(NODES);
    await kubectl("-n", "survival-check", "get", "configmap", "newer-than-any-snapshot");
    assert.doesNotMatch(await runOn("m1", "ls /var/lib/ha-kubernetes"), /begin-with/);
    await check.assertSurvived(/^w\d /);
  });
});
