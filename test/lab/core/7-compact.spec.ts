import { strict as assert } from "node:assert";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import * as hosts from "../../../lab/hosts/hosts";
import { PARTS } from "../../../lab/labHosts";
import { engineOf } from "../../../lab/up";
import { assertChecksPassed } from "../support/checks";
import { COMPACT, withNewHosts } from "../support/cluster";
import { destroy, destroyAndCheck } from "../support/destroy";
import { assertNothingBroken } from "../support/ha";
import { assertHosts } from "../support/hostAssertions";
import { addHost, setLost } from "../support/hostLines";
import { kubectl } from "../support/kubectl";
import { editConfig, lab, state, up } from "../support/lab";
import { assertOneCluster } from "../support/clusterAssertions";
import { eventually } from "../support/timeouts";

/** CI has a time limit, and the cluster before this one had the add-ons. */
const SHAPE = { ...COMPACT, without: PARTS };

describe("a cluster of three hosts with all roles and stacked etcd", () => {
  withNewHosts(SHAPE);

  it("is built and passes its checks", async () => {
    await editConfig((cluster) => void Object.assign(cluster, { protect: true }));
    assertChecksPassed(await up());
    await eventually(60, assertOneCluster);
  });

  it("runs CoreDNS on two nodes, although the first one was alone for a while", async () => {
    const pods = ["-n", "kube-system", "get", "pods", "-l", "k8s-app=kube-dns"];
    await eventually(60, async () => {
      const nodes = await kubectl(...pods, "-o", "jsonpath={.items[*].spec.nodeName}");
      assert.equal(new Set(nodes.split(" ")).size, 2, nodes);
    });
  });

  it("replaces its first host, which is dead, in one `up` by `lost: true`", async () => {
    await hosts.kill(lab, "m1");
    await setLost("m1");
    await addHost("m4", { ...SHAPE, masters: 4 });
    await eventually(120, () => kubectl("annotate", "namespace", "default", "without=m1", "--overwrite"));
    assertChecksPassed(await up());
    await eventually(60, () => assertHosts(new Set(["m2", "m3", "m4"])));
  });

  it("has nothing broken afterwards, according to `ha health`", () => assertNothingBroken());

  it("loses nothing to `pulumi destroy` while it is protected, even without a preview", async () => {
    const made = async () =>
      (await state()).resources
        .filter(({ id, type }) => id !== undefined && !type.startsWith("pulumi:"))
        .map(({ urn }) => urn)
        .sort();
    const before = await made();
    await assert.rejects(destroy());
    assert.match(await readFile(join(lab.dir, "destroy.log"), "utf8"), /is protected/);
    assert.deepEqual(await made(), before);
  });

  it("leaves the hosts like new when it is destroyed", async () => {
    await (await engineOf(lab)).pulumi(["state", "unprotect", "--all", "--yes"]);
    await destroyAndCheck();
  });
});
