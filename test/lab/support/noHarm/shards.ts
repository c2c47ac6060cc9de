import { strict as assert } from "node:assert";
import { CHECK_IMAGE } from "../../../../components/spec/artifacts";
import { deleteLines } from "../hostLines";
import { apply, createNamespace, kubectl, nodeNames, waitFor } from "../kubectl";
import { failingUp, up } from "../lab";
import { preview, refusedPreview } from "../preview";

const SHARDS = `
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: shard, namespace: shards}
spec:
  replicas: 4
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: shard}}
  template:
    metadata: {labels: {app: shard}}
    spec:
      terminationGracePeriodSeconds: 1
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, nodeTaintsPolicy: Honor, labelSelector: {matchLabels: {app: shard}}}
      containers: [{name: shard, image: "${CHECK_IMAGE}", args: [pause], volumeMounts: [{name: data, mountPath: /data}]}]
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}]`;

const shards = (...args: string[]) => kubectl("-n", "shards", ...args);
const allReady = () =>
  waitFor(180, "-n", "shards", "--for=jsonpath={.status.readyReplicas}=4", "statefulset/shard");

/** Needs a compact cluster with the worker w1, and leaves it without w1. */
export function keepsShards(): void {
  describe("the removal of a worker with the local volume of a shard", () => {
    let pod = "";

    it("is refused in the preview and by `up`, which name the claim and delete nothing", async () => {
      await createNamespace("shards");
      await apply(SHARDS);
      await allReady();
      pod = await shards(
        "get",
        "pods",
        "--field-selector=spec.nodeName=w1",
        "-o",
        "jsonpath={..metadata.name}",
      );
      await shards("exec", pod, "--", "sh", "-c", "echo only copy >/data/file");
      await deleteLines("w1");
      const claim = new RegExp(`shards/data-${pod} on w1`);
      assert.match(await refusedPreview(), claim);
      assert.match(await failingUp(), claim);
      assert.equal(await shards("exec", pod, "--", "cat", "/data/file"), "only copy");
      assert.equal(await kubectl("get", "node", "w1", "-o", "jsonpath={.spec.unschedulable}"), "");
    });

    it("deletes that claim alone, which the preview lists, after its owner has agreed", async () => {
      const uids = async () => (await shards("get", "pvc", "-o", "jsonpath={..metadata.uid}")).split(" ");
      const before = await uids();
      await shards("annotate", "statefulset", "shard", "ha-kubernetes.io/replaceable-volumes=true");
      assert.match(
        await preview(),
        new RegExp(`Claims that are deleted.*: shards/data-${pod} \\(on w1\\)\n`),
      );
      await up();
      assert.deepEqual(await nodeNames(), ["m1", "m2", "m3"]);
      await allReady();
      assert.equal((await uids()).filter((uid) => before.includes(uid)).length, 3);
      await kubectl("delete", "namespace", "shards", "--wait=false");
    });
  });
}
