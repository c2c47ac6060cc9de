import { strict as assert } from "node:assert";
import { apply, kubectl } from "../kubectl";
import { runOn } from "../lab";
import { sleep } from "../timeouts";

const LEASE = `
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: removed-m3, namespace: ha-kubernetes}
spec: {holderIdentity: m3}`;

/** Needs a cluster with the control plane node m3. */
export function ignoresRemovalLease(): void {
  describe("a Lease removed-m3 that `up` has not made", () => {
    it("is refused to an account that may write all Leases", async () => {
      await kubectl(
        "create",
        "clusterrole",
        "elector",
        "--verb=get,create,update,patch",
        "--resource=leases",
      );
      await kubectl("create", "clusterrolebinding", "elector", "--clusterrole=elector", "--user=elector");
      await assert.rejects(apply(LEASE, "--as=elector"), /only a cluster-admin/);
      await kubectl("delete", "clusterrole,clusterrolebinding", "elector");
    });

    it("stops nothing, even if a cluster-admin has made it", async () => {
      const programs = () => runOn("m3", "ls /etc/kubernetes/manifests; pgrep -x kube-apiserver");
      const before = await programs();
      await runOn("m3", "systemctl is-active ha-kubernetes-leave");
      await apply(LEASE);
      await sleep(5000);
      assert.equal(await programs(), before);
      await kubectl("-n", "ha-kubernetes", "delete", "lease", "removed-m3");
    });
  });
}
