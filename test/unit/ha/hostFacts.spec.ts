import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseFacts } from "../../../ha/health/hostFacts";
import { TestHost } from "../host/testHost";
import { HOSTS } from "./exampleHosts";

describe("the facts of a host", () => {
  let host: TestHost;
  TestHost.each((made) => (host = made));

  it("have the directories that are mounted read-only, and no others", async () => {
    for (const name of ["systemctl", "ip", "certificates_here", "kubelet_embeds_certificate"])
      host.fake(name);
    const mounts = "mkdir /var/lib/{kubelet,etcd}; mount -t tmpfs -o ro none /var/lib/kubelet";
    const script = readFileSync(join(__dirname, "../../../ha/health/scripts/host-facts.sh"), "utf8");
    const { status, stdout, stderr } = await host.inside(
      ["bash", "-ec", `${mounts}; KUBELET_KUBECONFIG=/none bash -s 192.0.2.1`],
      script,
    );
    assert.equal(status, 0, stderr);
    assert.deepEqual(parseFacts(HOSTS[0]!, stdout).readOnly, ["/var/lib/kubelet"]);
  });
});
