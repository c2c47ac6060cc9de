import { strict as assert } from "node:assert";
import { CHECK_IMAGE } from "../../../components/spec/artifacts";
import { FORMAT } from "../../../components/spec/record/record";
import type { Shape } from "../../../lab/labHosts";
import { EXTERNAL, MASTERS, removeAll, STACKED, withNewHosts } from "./cluster";
import { destroyAndCheck } from "./destroy";
import { ha, health } from "./ha";
import { apply, kubectl, waitFor, waitForNodes } from "./kubectl";
import { assertUpChangesNothing, failingUp, runOn, saveKubeconfig, up } from "./lab";
import { haOfRelease, RELEASED, upWithRelease, type Format } from "./releases";
import { SurvivalCheck } from "./survivalCheck";
import { eventually, scaled } from "./timeouts";

const POD_WITH_VOLUME = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, namespace: survival-check}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: volume, namespace: survival-check}
spec:
  containers: [{name: pause, image: "${CHECK_IMAGE}", args: [pause], volumeMounts: [{name: data, mountPath: /data}]}]
  volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
`;

const inPod = (command: string) =>
  kubectl("-n", "survival-check", "exec", "volume", "--", "sh", "-c", command);

/** Nodes and the objects that Pulumi manages, with their uids, which are new if one was registered or created anew. */
const uids = () =>
  kubectl(
    ...["get", "nodes,namespaces,deployments,daemonsets,storageclasses,persistentvolumeclaims", "-A"],
    ...[
      "-o",
      'jsonpath={range .items[*]}{.kind} {.metadata.namespace} {.metadata.name} {.metadata.uid}{"\\n"}{end}',
    ],
  ).then((text) => text.split("\n").filter((line) => !line.includes("ha-kubernetes")));

/** The process ids of the services and control plane on a host of each role. */
const processes = (hosts: readonly string[]) =>
  Promise.all(
    hosts.map((host) =>
      runOn(
        host,
        "pgrep -lx 'containerd|kubelet|etcd|kube-apiserver|kube-proxy|kube-router|haproxy|keepalived'",
      ),
    ),
  );

/**
 * The tests of a cluster that an earlier release has built. Each cluster has a spec file, so that it has a result of its own.
 * Format 1 has other resources in each topology. The later ones differ from today in both alike.
 */
export function describeReleasedCluster(format: Format, shape: Shape): void {
  describe(`a cluster of format ${format} (${RELEASED[format]}) with ${shape.topology} etcd`, function () {
    this.timeout(scaled(900) * 1000);
    this.bail(true);
    withNewHosts(shape);
    after(removeAll);
    const hosts = [...MASTERS, "w1", ...(shape.profile ? [] : ["lb1"])];
    let survival: SurvivalCheck, before: string[], snapshot: string | undefined;

    it("is built by that release, and gets a Secret, pods and a volume", async () => {
      await upWithRelease(format);
      await saveKubeconfig();
      survival = await SurvivalCheck.start(shape.workers + (shape.profile ? shape.masters : 0));
      await apply(POD_WITH_VOLUME);
      await waitFor(180, "-n", "survival-check", "--for=condition=Ready", "pod/volume");
      await inPod("echo kept >/data/file");
      before = await uids();
      // Format 1 had no backup.
      if (format > 1) snapshot = await haOfRelease(format, "backup", "now");
    });

    if (format === 1 && shape === EXTERNAL)
      it("is refused by format 2, which leaves resources of its own in the state", async () => {
        assert.match(await failingUp(() => upWithRelease(2)), /belongs to another cluster/);
      });

    it("is carried on by a plain up, with its nodes, objects, pods and volume", async () => {
      const running = await processes(hosts);
      const { steps } = await up();
      if (format >= 3) assert.deepEqual(await processes(hosts), running, "a service has restarted");
      const gone = steps.filter(
        ({ op, name }) => /delete|replace/.test(op) && !/-check$|-script$/.test(name),
      );
      assert.deepEqual(
        gone.map(({ op, name }) => `${op} ${name}`),
        [],
      );
      assert.deepEqual(await uids(), before);
      await survival.assertSurvived(/^[mw]\d web-/);
      assert.equal((await inPod("cat /data/file")).trim(), "kept");
      for (const host of hosts)
        assert.equal(await runOn(host, "cat /var/lib/ha-kubernetes/format"), String(FORMAT), host);
    });

    if (shape === STACKED)
      it("has no member that would begin an empty cluster after the loss of its data", async () => {
        for (const host of MASTERS) await runOn(host, "pgrep -af '^etcd .*--initial-cluster-state=existing'");
      });

    it("shows no drift", async () => assert.equal((await ha("drift")).code, 0));

    it("is not changed by a second up", assertUpChangesNothing);

    it("goes back to a snapshot, of that release if it had any, and is healthy then", async () => {
      snapshot ??= (await ha("backup", "now")).stdout;
      await kubectl("-n", "default", "create", "configmap", "newer");
      const { code, output } = await ha("restore", "--yes", snapshot.trim());
      assert.equal(code, 0, output);
      assert.doesNotMatch(await kubectl("-n", "default", "get", "configmaps", "-o", "name"), /newer/);
      await waitForNodes(shape.masters + shape.workers);
      await survival.assertSurvived(/^[mw]\d web-/);
      await eventually(180, async () => {
        const { code, findings } = await health();
        assert(code === 0 || code === 1, JSON.stringify(findings));
      });
    });

    it("is wiped by `destroy`, which takes no file of that release for the host's own", destroyAndCheck);
  });
}
