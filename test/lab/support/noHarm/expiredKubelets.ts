import { strict as assert } from "node:assert";
import * as hosts from "../../../../lab/hosts/hosts";
import { MASTERS } from "../cluster";
import { expireCertificateFiles, expiredCopy, expireKubeletFile } from "../expiredCertificates";
import { assertNothingBroken, ha, health } from "../ha";
import { kubectl, waitForNodes } from "../kubectl";
import { lab, runOn } from "../lab";
import { eventually, scaled } from "../timeouts";

const NODES = [...MASTERS, "w1"];
const KUBELET_CONF = "/etc/kubernetes/kubelet.conf";
const CLIENT = "/var/lib/kubelet/pki/kubelet-client-current.pem";

/** The node that was repaired by `kubeadm kubeconfig user` more than a year ago. */
const EMBEDDING = "m3";

/** Gives a node the kubeconfig of `kubeadm kubeconfig user`, with a certificate that has expired since. */
async function embedExpiredCertificate(node: string): Promise<void> {
  const conf = await runOn(
    "m1",
    `kubeadm kubeconfig user --config /etc/kubernetes/ha/init.yaml --org system:nodes --client-name system:node:${node}`,
  );
  const [certificate = "", key = ""] = ["certificate", "key"].map(
    (part) => new RegExp(`client-${part}-data: (\\S+)`).exec(conf)?.[1],
  );
  const copy = await expiredCopy([certificate, key].map((data) => atob(data)).join(""));
  const expired = btoa(copy.slice(0, copy.lastIndexOf("-----BEGIN")));
  await runOn(node, `cat >${KUBELET_CONF} <<'CONF'\n${conf.replace(certificate, expired)}\nCONF`);
}

/**
 * Registers the tests of a cluster that was off until its certificates had expired. They need a running compact cluster with the worker w1, and
 * leave it healthy.
 */
export function itRepairsExpiredKubelets(): void {
  it("names the expired certificates and their repair, after all hosts were off for years", async function () {
    this.timeout(scaled(600) * 1000);
    await embedExpiredCertificate(EMBEDDING);
    for (const node of NODES) {
      await expireKubeletFile(node, "server");
      // That node's rotating file is valid, so only its kubeconfig keeps the kubelet from starting.
      if (node !== EMBEDDING) await expireKubeletFile(node, "client");
    }
    await Promise.all(MASTERS.map(expireCertificateFiles));
    await Promise.all(NODES.map((node) => runOn(node, "sync")));
    await Promise.all(NODES.map((node) => hosts.kill(lab, node)));
    await Promise.all(NODES.map((node) => hosts.start(lab, node)));

    const { code, findings } = await health();
    const shown = JSON.stringify(findings, null, 1);
    const all = findings.flatMap((cause) => [cause, ...cause.followers]);
    const found = (name: string) => all.find(({ check }) => check === name);
    assert.equal(code, 2, shown);
    assert.equal(found("certificates")?.next, "ha repair certificates", shown);
    assert.match(found("certificates")?.seen ?? "", /kubelet-client-current\.pem[^;]* on w1/, shown);
    assert.match(found("kubelets")?.seen ?? "", new RegExp(`of ${EMBEDDING} `), shown);
    for (const { next } of all) assert.doesNotMatch(next, /systemctl start etcd/, shown);
  });

  it("comes back by `ha repair certificates` alone", async function () {
    this.timeout(scaled(900) * 1000);
    const { code, output } = await ha("repair", "certificates");
    assert.equal(code, 0, output);
    await waitForNodes(NODES.length);
    // The API server verifies the kubelet's serving certificate.
    for (const node of NODES)
      await eventually(60, () => kubectl("get", "--raw", `/api/v1/nodes/${node}/proxy/healthz`));
    await runOn(EMBEDDING, `grep -q 'client-certificate: ${CLIENT}' ${KUBELET_CONF}`);
    await runOn(EMBEDDING, `! grep -q 'client-.*-data' ${KUBELET_CONF}`);
    await runOn("w1", "! test -e /etc/kubernetes/pki/ca.key");
    await assertNothingBroken();
    const { findings } = await health();
    assert.deepEqual(
      findings.filter(({ check }) => /^(certificates|kubelets)$/.test(check)).map(({ verdict }) => verdict),
      ["ok"],
    );
  });

  it("has nothing left to repair on the kubelets", async function () {
    this.timeout(scaled(120) * 1000);
    const { code, stdout, output } = await ha("repair", "certificates", "--dry-run");
    assert.equal(code, 0, output);
    assert.doesNotMatch(stdout, /kubelet/);
  });
}
