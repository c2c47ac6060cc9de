import assert from "node:assert/strict";
import { NODE_SCRIPTS } from "../../../components/resources/node/scripts";
import { TestHost } from "../host/testHost";

describe("the programs of a host that is about to join", () => {
  let host: TestHost;
  TestHost.each((made) => (host = made));

  /** Whether they are installed again, if the host has this kubelet. */
  async function reinstalled(version: string) {
    const { status, stderr } = await host.run({
      phase: `kubelet() { echo Kubernetes v${version}; }; node_install() { echo again >/var/installed; }; fetch_manifest() { :; }; node_fetch_images() { :; }
        echo kept >/var/installed; node_restage`,
      shell: NODE_SCRIPTS.map((file) => file.replace(/.*\/components\//, "")),
      variables: { KUBERNETES_VERSION: "1.35.8" },
    });
    assert.equal(status, 0, stderr);
    return host.read("/var/installed") === "again\n";
  }

  it("are installed again only if another run has staged another version", async () => {
    assert.deepEqual([await reinstalled("1.35.8"), await reinstalled("1.36.4")], [false, true]);
  });

  it("stay on a running node, whose restart is a step of the plan", async () => {
    host.write("/var/lib/ha-kubernetes/built", "name\ttest\n");
    assert.equal(await reinstalled("1.36.4"), false);
  });
});
