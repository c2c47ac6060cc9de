import { strict as assert } from "node:assert";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import * as hosts from "../../../../lab/hosts/hosts";
import {
  failingUpWithClients,
  withClients,
  withClientsDuringFaults,
  withSampleCluster,
  WORKER,
} from "../../support/clients";
import { disturbRepair, WIDE_ROUNDS } from "../../support/disturbedChange";
import { secondsToMessage } from "../../support/eventLog";
import { assertHosts, assertWiped } from "../../support/hostAssertions";
import { assertBackends, COMPACT_WITH_TWO_WORKERS, placeSample } from "../../support/hostChanges";
import { addHost, deleteLines, setLost } from "../../support/hostLines";
import { kubectl } from "../../support/kubectl";
import { editConfig, failingUp, lab, runOn, up } from "../../support/lab";
import { reinstall } from "../../support/reinstall";
import { eventually, sleep } from "../../support/timeouts";

/** Waits on m3 for its member of etcd to get a vote: a learner is not ready. */
const UNTIL_M3_VOTES = "until curl -fs --max-time 1 http://127.0.0.1:2381/readyz; do sleep 0.1; done";

/** Cuts a master's power, and gives its address to a new one. */
async function replaceAtAddress(dead: string, joins: string, address: string): Promise<void> {
  await hosts.kill(lab, dead);
  // An earlier spec may have left this host with another address.
  await hosts.wipe(lab, joins);
  await setLost(dead);
  await addHost(joins, { ...COMPACT_WITH_TWO_WORKERS, masters: 4 }, address);
  // Until the load balancers have left out the dead one.
  await sleep(10_000);
}

/** Runs `up` under clients, and fails unless the dead master has left before the new one begins to join. */
async function assertLeavesFirst(dead: string, joins: string): Promise<void> {
  const { steps } = (await withClients(up, WORKER)).result;
  const [removal, joining] = ["-remove_lost", `-${joins}-apply`].map((end) =>
    steps.find(({ name }) => name.endsWith(end)),
  );
  assert(removal && joining && removal.to <= joining.from, `${joins} joined first`);
  const events = await readFile(join(lab.dir, "up-events.jsonl"), "utf8");
  const deletion = events.split("\n").find((line) => line.includes(`✓ delete the node ${dead} (`));
  assert(deletion, `${dead} was not deleted`);
  assert(events.indexOf(deletion) < events.indexOf(`-${joins}-apply"`), `${dead} was left to the last step`);
}

// With external etcd a node joins and leaves by a subset of the same steps.
describe("a dead control plane node, with stacked etcd", () => {
  withSampleCluster(COMPACT_WITH_TWO_WORKERS);
  const assertMasters = (...masters: string[]) => assertHosts(new Set([...masters, "w1", "w2"]));

  it("is replaced at its address by a new one that is the first of the list", async () => {
    // Requests to a pod on the dead host would fail until Kubernetes has noticed the death.
    await placeSample("m1", "w1", "w2");
    await replaceAtAddress("m2", "m4", "192.168.10.102");
    await editConfig((cluster) => cluster.hosts.unshift(...cluster.hosts.splice(-1)));
    await assertLeavesFirst("m2", "m4");
    await assertMasters("m1", "m3", "m4");
    // Needs the new kubelet's certificate.
    await kubectl("-n", "kube-system", "logs", "--tail=1", "kube-apiserver-m4");
  });

  it("whose lines are deleted is taken out, and `up` names the way out within a minute", async () => {
    await hosts.kill(lab, "m4");
    await deleteLines("m4");
    assert.match(await failingUpWithClients(WORKER), /m4 left the cluster, but can't be wiped.*lost: true/);
    assert((await secondsToMessage(/m4 .*put its entry back.*lost: true/)) < 60);
    await assertMasters("m1", "m3");
  });

  it("stays out when it boots before its wipe, and is wiped by the plain rerun", async () => {
    await hosts.start(lab, "m4");
    await sleep(20_000);
    await withClients(up, WORKER);
    await assertMasters("m1", "m3");
    await assertWiped("m4");
  });

  it("joins again with its old disk when `lost: true` is deleted", async () => {
    // Frees the address.
    await hosts.wipe(lab, "m4");
    await hosts.start(lab, "m2");
    await setLost("m2", false);
    await withClients(up, WORKER);
    await assertMasters("m1", "m2", "m3");
    await assertBackends(["m1", "m2", "m3"]);
  });

  it("comes back reinstalled, and is not reset after an interrupted join while etcd depends on it", async () => {
    await reinstall(["m3"], COMPACT_WITH_TWO_WORKERS);
    const endJoin = `${UNTIL_M3_VOTES}; pkill -KILL -f '[h]a-kubernetes-master.sh apply'; pkill -KILL -x kubeadm || true`;
    await Promise.all([failingUp(), runOn("m3", endJoin)]);
    await runOn("m3", "test ! -e /var/lib/ha-kubernetes/built");
    await runOn("m2", "mv /etc/kubernetes/manifests/etcd.yaml /root/; while pgrep -x etcd; do sleep 1; done");
    assert.match(await failingUp(), /join of m3 was interrupted.*lose its quorum.*first start m2/);
    await kubectl("annotate", "--overwrite", "namespace", "default", "written=after-the-refusal");
    await runOn("m2", "mv /root/etcd.yaml /etc/kubernetes/manifests/");
  });

  it("joins with the next `up`, when the other members work", async () => {
    await eventually(120, () => runOn("m2", "curl -fsk --max-time 10 https://192.168.10.102:6443/readyz"));
    await (WIDE_ROUNDS > 0 ? disturbRepair("m3") : withClientsDuringFaults(up, WORKER));
    await assertMasters("m1", "m2", "m3");
    await assertBackends(["m1", "m2", "m3"]);
    await runOn("m3", "ls /etc/kubernetes/manifests/kube-apiserver.yaml");
  });
});
