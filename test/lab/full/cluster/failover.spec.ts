import { strict as assert } from "node:assert";
import * as hosts from "../../../../lab/hosts/hosts";
import { EXTERNAL, withCluster } from "../../support/cluster";
import { passedDrill } from "../../support/drill";
import { ha } from "../../support/ha";
import { kubectl } from "../../support/kubectl";
import { lab, runOn, progress } from "../../support/lab";
import { eventually, sleep } from "../../support/timeouts";
import { ApiProbe, textOf } from "../../../../lab/probes/apiProbe";
import { ApiWriter } from "../../../../lab/probes/apiWriter";
import { vipOwners } from "../../support/vip";
import { etcdctl } from "../../support/etcd";

/** Causes a fault that no drill has while clients read and write; returns the longest time without an answer of `/readyz`, in seconds. No write may be lost. */
async function gapDuring(title: string, fault: () => Promise<unknown>, seconds = 6): Promise<number> {
  const writer = await ApiWriter.start(lab, "default");
  const probe = await ApiProbe.start(lab);
  try {
    await sleep(1500);
    await fault();
    await sleep(seconds * 1000);
    await writer.more();
    const answers = await probe.stop();
    writer.stop();
    assert(answers.answers > 10, "the client got no answers at all");
    progress.say(`${title}: ${textOf(answers)}; writes: ${textOf(writer.answers())}`);
    assert.deepEqual(await writer.lost(), []);
    return answers.gap;
  } finally {
    probe.kill();
    writer.stop();
  }
}

describe("failover", () => {
  withCluster(EXTERNAL);

  it("of the cluster's DNS is possible, as its pods run on two nodes", async () => {
    const pods = ["-n", "kube-system", "get", "pods", "-l", "k8s-app=kube-dns"];
    const nodes = await kubectl(...pods, "-o", "jsonpath={.items[*].spec.nodeName}");
    assert.equal(new Set(nodes.split(" ")).size, 2, nodes);
  });

  it("moves the VIP if HAProxy stops on its load balancer, and back when HAProxy runs again", async () => {
    await eventually(20, async () => assert.deepEqual(await vipOwners(), ["lb1"]));
    const gap = await gapDuring("HAProxy of the VIP's owner stopped", () =>
      runOn("lb1", "systemctl stop haproxy"),
    );
    assert.deepEqual(await vipOwners(), ["lb2"]);
    assert(gap < 5, `gap ${gap} s`);
    const back = await gapDuring("HAProxy started again", () => runOn("lb1", "systemctl start haproxy"), 10);
    await eventually(20, async () => assert.deepEqual(await vipOwners(), ["lb1"]));
    assert(back < 5, `gap ${back} s`);
  });

  it("passes all drills", async () => {
    assert.equal((await ha("backup", "now")).code, 0);
    await passedDrill("all");
    await eventually(20, async () => assert.deepEqual(await vipOwners(), ["lb1"]));
  });

  it("keeps the API available when an API server is killed", async () => {
    const gap = await gapDuring("an API server killed", () =>
      runOn("m2", "kill -9 $(pgrep -x kube-apiserver)"),
    );
    assert(gap < 5, `gap ${gap} s`);
    // The next test stops another API server.
    await eventually(120, () => runOn("m2", "curl -fsk --max-time 10 https://192.168.10.102:6443/readyz"));
  });

  it("keeps the API available when a master and a host of etcd lose power, and both rejoin after their boot", async () => {
    const gap = await gapDuring("a control plane node and an etcd member without power", async () => {
      await Promise.all([hosts.kill(lab, "m3"), hosts.kill(lab, "e2")]);
    });
    assert(gap < 8, `gap ${gap} s`);
    await Promise.all([hosts.start(lab, "m3"), hosts.start(lab, "e2")]);
    await eventually(120, async () => {
      assert.equal(
        await kubectl("get", "node", "m3", "-o", "jsonpath={.status.conditions[?(@.type=='Ready')].status}"),
        "True",
      );
      await etcdctl("e1", "endpoint health --cluster");
    });
  });
});
