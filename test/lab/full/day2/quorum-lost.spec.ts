import { strict as assert } from "node:assert";
import * as hosts from "../../../../lab/hosts/hosts";
import { EXTERNAL, withCluster } from "../../support/cluster";
import { ha, startHa } from "../../support/ha";
import { createNamespace, kubectl, NODES, waitForNodes } from "../../support/kubectl";
import { lab, runOn, progress } from "../../support/lab";
import { scaled, sleep } from "../../support/timeouts";
import { longestGap } from "../../../../ha/drill/probes/answers";
import { ApiWriter } from "../../../../lab/probes/apiWriter";
import { etcdctl } from "../../support/etcd";

const NAMESPACE = "writes";

/** Seconds before the loss whose writes the remaining member may not have committed yet: ten heartbeats. */
const UNCOMMITTED = 1;

/** Kills members and deletes their data, all at the same time. */
async function lose(...members: string[]): Promise<void> {
  await Promise.all(members.map((host) => runOn(host, "systemctl kill -s KILL etcd; systemctl stop etcd")));
  await Promise.all(members.map((host) => runOn(host, "rm -rf /var/lib/etcd/member")));
}

describe("etcd that lost its quorum", () => {
  let writer: ApiWriter;
  withCluster(EXTERNAL);
  before(() => createNamespace(NAMESPACE));
  beforeEach(async () => {
    writer = await ApiWriter.start(lab, NAMESPACE);
  });
  afterEach(() => writer.stop());
  after(() => kubectl("delete", "namespace", NAMESPACE, "--wait=false", "--ignore-not-found"));

  /**
   * Runs `ha restore` while the writer continues, then `after`. Fails if a write is lost that was acknowledged before `safe` or after `since`,
   * which is the end of the restore by default; both in seconds since 1970. Returns the output of `ha restore`.
   *
   * @param ends expected exit code
   */
  async function restoreWithoutLoss(
    safe: number,
    args: string[],
    {
      after = () => writer.more(),
      since,
      ends = 0,
    }: { after?: () => Promise<void>; since?: number; ends?: number } = {},
  ): Promise<string> {
    const { code, output } = await ha("restore", "--yes", ...args);
    assert.equal(code, ends, output);
    const restored = since ?? Date.now() / 1000;
    await after();
    writer.stop();
    const [lost, written] = [await writer.lost(), writer.written()];
    const times = written.filter(({ at }) => at > restored).map(({ at }) => at);
    assert(times.length > 1, "no writes were acknowledged after the restore");
    const gap = Number(longestGap(times).toFixed(1));
    progress.say(
      `${written.length} writes acknowledged, ${lost.length} of them lost; then a gap of ${gap} s`,
    );
    assert(gap < scaled(5), `no write was acknowledged for ${gap} s after the restore`);
    assert.deepEqual(
      lost.filter(({ at }) => at < safe || at > restored),
      [],
    );
    return output;
  }

  it("is restored from the data of a member that still answers, and a second run completes a killed one without losing newer writes", async function () {
    this.timeout(scaled(400) * 1000);
    await runOn("e1", "ha-kubernetes-etcd-backup take");
    await writer.more();
    const safe = Date.now() / 1000 - UNCOMMITTED;
    await lose("e1", "e2");
    const first = await startHa("restore", "--yes");
    await first.says("lost: only writes that e3 had not received");
    await first.says("✓ API ready at its endpoint");
    const since = Date.now() / 1000;
    first.child.kill("SIGKILL");
    await writer.more();
    const output = await restoreWithoutLoss(safe, [], { ends: 1, since });
    assert.match(output, /had already started etcd\. It is completed now, and no write is lost/);
    await waitForNodes();
  });

  it("is restored from the data of a stopped member without lost hosts, which do no harm when they return with their old data", async function () {
    this.timeout(scaled(900) * 1000);
    await runOn("e1", "ha-kubernetes-etcd-backup take");
    const taken = Date.now() / 1000;
    await writer.more();
    const safe = Math.max(taken, Date.now() / 1000 - UNCOMMITTED);
    await Promise.all(["e3", "m3"].map((host) => hosts.kill(lab, host)));
    await lose("e1");
    await runOn("e2", "systemctl kill -s KILL etcd; systemctl stop etcd");
    const refusal = await ha("restore", "--yes");
    assert.match(refusal.output, /no answer by ssh: e3, m3\. Next: .*--without e3,m3/);
    const tooFew = await ha("restore", "--yes", "--without", "e2,e3,m3");
    assert.match(tooFew.output, /only 1 of 3 etcd hosts are reachable/);
    const output = await restoreWithoutLoss(safe, ["--without", "e3,m3"], {
      after: async () => {
        await Promise.all(["e3", "m3"].map((host) => hosts.start(lab, host)));
        await waitForNodes(NODES, 120);
        await sleep(30_000);
      },
    });
    assert.match(output, /lost: only writes that e2 had not received/);
    assert.match(output, /e3 is a member that is down\. Next, .*: ha etcd rejoin e3/);
    assert.equal(await runOn("e3", "systemctl is-active etcd || true"), "activating");

    // A member that has returned takes part in the next restore, here from the current data of e1.
    const { code, output: secondOutput } = await ha("restore", "--yes", "e1");
    assert.equal(code, 0, secondOutput);
    await etcdctl("e3", "endpoint health");
  });
});
