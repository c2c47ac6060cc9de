import { strict as assert } from "node:assert";
import { initConfig } from "../../../components/resources/controlplane/kubeadm";
import { artifactManifest } from "../../../components/spec/artifacts";
import { parseCluster } from "../../../components/spec/parse";
import { builtWith } from "../../../components/spec/record/builtWith";
import { goodConfig, problemsOf, refusedKeys, type RawConfig } from "./configs";

const inMode = (proxyMode: string, cni = "none"): RawConfig => goodConfig({ network: { cni, proxyMode } });

describe("network.proxyMode: none", () => {
  it("lets neither kubeadm install kube-proxy, nor hosts fetch it", () => {
    const cluster = parseCluster(inMode("none"));
    assert.match(initConfig(cluster), /^proxy:\n +disabled: true$/m);
    assert.doesNotMatch(initConfig(cluster), /KubeProxyConfiguration/);
    assert.doesNotMatch(JSON.stringify(artifactManifest(cluster)), /kube-proxy/);
  });

  it("is refused with the package's pod networks", () => {
    for (const cni of ["calico", "kube-router"])
      assert.deepEqual(refusedKeys(inMode("none", cni)), ["network.proxyMode"]);
  });

  it("can't be switched in a running cluster, unlike the other modes", () => {
    const change = (from: string, to: string): string =>
      problemsOf(inMode(to), { builtWith: builtWith(parseCluster(inMode(from))) }).join();
    assert.match(change("none", "iptables"), /can't add kube-proxy/);
    assert.match(change("nftables", "none"), /can't remove kube-proxy/);
    assert.deepEqual([change("none", "none"), change("iptables", "nftables")], ["", ""]);
  });
});
