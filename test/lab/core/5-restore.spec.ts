import { strict as assert } from "node:assert";
import { loseEtcd } from "../support/etcd";
import { ha } from "../support/ha";
import { apply, createNamespace, kubectl, waitForNodes } from "../support/kubectl";
import { eventually } from "../support/timeouts";

/** Creates a ConfigMap. By `apply`, so that it can be repeated if the answer is lost. */
function createConfigMap(name: string): Promise<string> {
  const object = { apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace: "default" } };
  return eventually(60, () => apply(JSON.stringify(object)));
}

describe("external etcd whose members have all lost their data", () => {
  it("is restored by one command to its newest snapshot, and the controllers work again", async () => {
    await createConfigMap("older");
    const taken = await ha("backup", "now");
    assert.equal(taken.code, 0, taken.output);
    await createConfigMap("newer");
    await loseEtcd();

    const { code, output } = await ha("restore", "--yes");
    assert.equal(code, 0, output);

    const found = await eventually(60, () => kubectl("-n", "default", "get", "configmaps", "-o", "name"));
    assert(found.includes("configmap/older") && !found.includes("configmap/newer"), found);
    // Waits for the namespace's service account, which a controller creates.
    await eventually(120, () => createNamespace("after-restore"));
    await waitForNodes();
  });
});
