import { strict as assert } from "node:assert";
import { readFile } from "node:fs/promises";
import { CHECK_IMAGE } from "../../../../components/spec/artifacts";
import * as hosts from "../../../../lab/hosts/hosts";
import { withWebApp } from "../../../../lab/labHosts";
import { COMPACT_WITH_WORKER, MASTERS, withCluster } from "../../support/cluster";
import { etcdctl } from "../../support/etcd";
import { assertNothingBroken, ha } from "../../support/ha";
import { afterSaying, disturbedUp } from "../../support/killedUp";
import { apply, kubectl, waitFor } from "../../support/kubectl";
import { editConfig, failingUp, lab, up } from "../../support/lab";
import { preview } from "../../support/preview";
import { assertVersion, configureVersion, cordoned, runningVersions, stagesOf } from "../../support/upgrade";

/** A pod on this node, and a budget that never lets it go. */
function stuckPodOn(nodeName: string): string {
  const metadata = { name: "never", namespace: "kube-system" };
  const labels = { app: "never" };
  const selector = { matchLabels: labels };
  const containers = [{ name: "never", image: CHECK_IMAGE, args: ["pause"] }];
  const template = { metadata: { labels }, spec: { nodeName, containers } };
  const items = [
    { apiVersion: "apps/v1", kind: "Deployment", metadata, spec: { selector, template } },
    { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata, spec: { selector, maxUnavailable: 0 } },
  ];
  return JSON.stringify({ apiVersion: "v1", kind: "List", items });
}

describe("a compact cluster with a worker, from Kubernetes 1.36.4 to 1.37.2", function () {
  this.bail(true);
  withCluster(withWebApp({ ...COMPACT_WITH_WORKER, kubernetes: "1.36.4" }));

  it("shows the restarts, the pods to move and a budget that allows no eviction", async () => {
    await configureVersion("1.37.2");
    // On the second node in the order, so that the upgrade stops when it is half done.
    const roles = await Promise.all(MASTERS.map((master) => etcdctl(master, "endpoint status")));
    await apply(stuckPodOn(MASTERS.filter((_, i) => !/, true, false, /.test(roles[i]!))[1]!));
    await waitFor(60, "-n", "kube-system", "--for=condition=Available", "deployment/never");
    const shown = await preview();
    assert.match(shown, /m2: etcd, kube-apiserver, .*kubelet; drained, \d+ pods? to move/);
    assert.match(shown, /w1: kubelet; drained/);
    assert.match(shown, /no eviction now: .*kube-system\/never/);
  });

  it("stops at that budget, with one node upgraded and none cordoned", async () => {
    await editConfig((cluster) => void (cluster["upgrade"] = { drainSeconds: 40 }));
    assert.match(await failingUp(), /was not changed.*allow no eviction: .*kube-system\/never/);
    const both = ["1.36.4", "1.37.2"];
    assert.deepEqual(await runningVersions(), { controlPlane: both, kubelets: both, kubeProxy: ["1.36.4"] });
    assert.equal(await cordoned(), "");
    assert.match((await ha("backup", "list")).stdout, /^\d{8}T/m);
    await kubectl("-n", "kube-system", "delete", "pdb,deployment", "never");
  });

  it("goes back from there by the old version in the config", async () => {
    await configureVersion("1.36.4");
    await up();
    await assertVersion("1.36.4");
  });

  describe("whose upgrade is stopped again and again", () => {
    const finished: string[] = [];
    const stopAt = async (said: RegExp, seconds: number, how: "engine" | "power"): Promise<void> => {
      const stopped = await disturbedUp(
        (started) => afterSaying(started, said, seconds),
        async ({ child, events }) => {
          if (how === "engine") return void child.kill("SIGKILL");
          const host = said.exec(await readFile(events, "utf8"))![1]!;
          await hosts.kill(lab, host);
          await hosts.start(lab, host);
        },
      );
      assert(stopped, `up ended before ${said.source}`);
      finished.push(...(await stagesOf("killed")));
    };

    it("by a loss of power while a control plane node restarts", async () => {
      await configureVersion("1.37.2");
      await stopAt(/… (m\d): kube-apiserver/, 12, "power");
    });

    it("by killing the engine while another one restarts", () =>
      stopAt(/✓ m\d: kube[^]*… m\d: kube-apiserver/, 5, "engine"));

    it("by a loss of power while a kubelet restarts", () => stopAt(/… (w1): kubelet/, 1, "power"));

    it("is finished by a rerun, which has repeated no finished turn", async () => {
      await up();
      finished.push(...(await stagesOf("up")));
      const turns = finished.filter((stage) => /^\w+: /.test(stage));
      assert.deepEqual(turns, [...new Set(turns)]);
      await assertVersion("1.37.2");
      assert.equal(await cordoned(), "");
      await assertNothingBroken();
      assert.equal((await ha("drift")).code, 0);
    });
  });
});
