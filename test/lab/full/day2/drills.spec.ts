import { strict as assert } from "node:assert";
import { COMPACT_SHAPE } from "../../../../lab/labHosts";
import { prepare } from "../../../../lab/up";
import { MASTERS, removeAll, withNewHosts } from "../../support/cluster";
import { passedDrill } from "../../support/drill";
import { assertNothingBroken, ha, health, startHa, type HaRun } from "../../support/ha";
import { kubectl } from "../../support/kubectl";
import { editConfig, lab, progress, runOn, saveKubeconfig, up } from "../../support/lab";
import { configureRemoteFolder } from "../../support/remoteStore";
import { eventually } from "../../support/timeouts";
import { vipOwners } from "../../support/vip";

const NEVER = ["metrics", "logs", "backup", "samples"] as const;

const drillLine = async () => (await health()).findings.find(({ check }) => check === "drills");

/** Fails unless the hosts and the cluster soon have nothing of a drill. */
function assertNothingLeft(): Promise<void> {
  const onHost =
    "nft list tables | grep drill; ls -d /var/lib/ha-kubernetes/drill 2>/dev/null; pgrep -af 'base64 -d.*; (follow|cut_of[f])|ip -o monito[r]' | grep -v pgrep; true";
  return eventually(90, async () => {
    assert.deepEqual(await Promise.all(MASTERS.map((host) => runOn(host, onHost))), ["", "", ""]);
    assert.doesNotMatch(await kubectl("get", "namespaces,persistentvolumes"), /drill/);
  });
}

/** Starts a drill, and waits until its fault has moved the VIP. */
async function inMidFault(): Promise<HaRun> {
  await eventually(60, async () => assert.deepEqual(await vipOwners(), ["m1"]));
  // It is refused until the cluster has recovered from the last one.
  const drill = await eventually(120, async () => {
    const started = await startHa("drill", "load-balancer", "--yes");
    await started.says("the fault has begun");
    return started;
  });
  await eventually(20, async () => assert((await vipOwners()).includes("m2")));
  return drill;
}

async function assertHeals(): Promise<void> {
  await eventually(90, async () => assert.deepEqual(await vipOwners(), ["m1"]));
  await assertNothingLeft();
}

describe("ha drill on three hosts with a remote store", () => {
  withNewHosts({ ...COMPACT_SHAPE, without: [...NEVER, "monitoring"] });
  after(removeAll);

  it("has a cluster to drill", async () => {
    await configureRemoteFolder();
    await up();
    await saveKubeconfig();
    await kubectl("create", "secret", "generic", "word", "--from-literal=word=kept");
    assert.equal((await ha("backup", "now")).code, 0);
    assert.match((await drillLine())?.seen ?? "", /none has run/);
  });

  it("shows what it would do, and does nothing without the operator's word", async () => {
    const { code, output } = await ha("drill", "load-balancer");
    assert.equal(code, 3);
    assert.match(output, /m1, which holds the VIP, fails[^]*--yes/);
    assert.doesNotMatch(output, /the fault has begun/);
  });

  it("refuses a cluster in which a load balancer is down", async () => {
    await runOn("m3", "systemctl stop keepalived");
    const { code, output } = await ha("drill", "all", "--yes");
    await runOn("m3", "systemctl start keepalived");
    assert.equal(code, 3);
    assert.match(output, /refused: .*m3/);
    await eventually(60, async () => assert.equal((await ha("drill", "all", "--dry-run")).code, 0));
  });

  it("passes all drills, and leaves only its note for ha health", async () => {
    const { results } = await passedDrill("all");
    const notes = results.flatMap((result) => result.notes).join("\n");
    assert.match(notes, /local-path, a pod whose node fails did not start elsewhere/);
    assert.match(notes, /came from the remote store.* 3 nodes.* [1-9]\d* secrets/);
    await assertNothingLeft();
    assert.match((await drillLine())?.seen ?? "", /last passed on .*restore/);
  });

  it("heals by itself after kill -9 in the middle of a fault", async () => {
    (await inMidFault()).child.kill("SIGKILL");
    await assertHeals();
  });

  it("heals by itself if ha falls silent, as when its connection drops", async () => {
    const { child } = await inMidFault();
    child.kill("SIGSTOP");
    await assertHeals().finally(() => child.kill("SIGKILL"));
    await assertNothingBroken();
  });

  it("ends the requests to a dead worker sooner with fastFailover, which a running cluster takes", async () => {
    await editConfig((cluster) => {
      cluster["controlPlane"] = { ...(cluster["controlPlane"] as object | undefined), fastFailover: true };
    });
    await up();
    const { results } = await passedDrill("worker");
    // Without it, a node is NotReady after 40 s at the earliest.
    const failing = results[0]?.checks.find(({ what }) => what.includes("Service fail"));
    assert((failing?.value ?? Infinity) < 40, JSON.stringify(failing));
  });

  it("says when the right alert fired, if monitoring is on", async () => {
    await prepare(lab, { ...COMPACT_SHAPE, without: NEVER }, progress);
    await up();
    const { results } = await passedDrill("load-balancer");
    const alert = results[0]?.checks.find(({ what }) => what.includes("LoadBalancerDown"));
    // Its rule waits for a minute.
    assert((alert?.value ?? 0) >= 60, JSON.stringify(alert));
  });
});
