import { strict as assert } from "node:assert";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { clusterConfig } from "../../../../ha/init/clusterConfig";
import { siteOf } from "../../../../ha/init/options";
import { testFolder } from "../../support/folder";
import { surveyed } from "./surveyed";

const HOSTS = "[kube_control_plane]\nn[1:3]\n[kube_node:children]\nkube_control_plane\n";

describe("ha init --from reads what Ansible reads, and names what is lost", () => {
  const folder = testFolder();
  const read = (text: string): ReturnType<typeof siteOf> => {
    writeFileSync(join(folder(), "site"), text);
    return siteOf([], { from: join(folder(), "site"), vip: "192.168.10.100" });
  };
  const convert = (...variables: string[]): { network: string[]; lost: string; changed: string } => {
    const site = read(`${HOSTS}[all:vars]\n${variables.join("\n")}\n`);
    const { spec, leftOut } = clusterConfig({ ...site, name: "site", hosts: site.hosts.map(surveyed) });
    return {
      network: [spec.network.cni, spec.network.proxyMode],
      lost: site.lost.join("\n"),
      changed: [...leftOut, ...site.leftOut].join("\n"),
    };
  };
  const hostsOf = (text: string): string[] =>
    read(`${text}[k8s_cluster:vars]\nansible_user=ops\n`).hosts.map(
      ({ roles, ssh }) => `${ssh.user} ${roles.join()}`,
    );
  const three = (text: string): string[] => [text, text, text];
  const above = (...groups: string[]): string =>
    `[k8s_cluster]\nn[1:3]\n${groups.map((name) => `[${name}:children]\nk8s_cluster\n`).join("")}`;

  it("reads roles above k8s_cluster, also beside other hosts", () => {
    for (const more of ["", "[storage]\nnas\n"])
      assert.deepEqual(
        hostsOf(above("kube_node", "kube_control_plane", "etcd") + more),
        three("ops control-plane,worker,etcd"),
      );
  });

  it("gives a further worker the variables of k8s_cluster, but not the roles above it", () => {
    assert.equal(hostsOf(`${above("kube_control_plane", "etcd")}[kube_node]\nw\n`)[3], "ops worker");
  });

  it("reads a group's earlier name above its present one", () => {
    assert.deepEqual(
      hostsOf(`${HOSTS}[kube-master:children]\nkube_control_plane\n`),
      three("ops control-plane,worker"),
    );
  });

  it("names a cycle that the inventory has itself", () => {
    assert.throws(() => read(`${HOSTS}[kube_control_plane:children]\nkube_node\n`), /a child of itself/);
  });

  for (const [plugin, name, value] of [
    ["cilium", "cilium_kube_proxy_replacement", "true"],
    ["cilium", "cilium_kube_proxy_replacement", "strict"],
    ["calico", "calico_bpf_enabled", "true"],
    ["kube-router", "kube_router_run_service_proxy", "true"],
  ] as const)
    it(`knows that a site with ${name}=${value} has no kube-proxy`, () => {
      const { changed } = convert(`kube_network_plugin=${plugin}`, `${name}=${value}`);
      assert(changed.includes(`${name}: the site has no kube-proxy`), changed);
      assert.doesNotMatch(changed, /ipvs/);
    });

  it("ignores the switches of a pod network that the site does not use", () => {
    const { changed, lost } = convert("cilium_kube_proxy_replacement=true", "cilium_l2announcements=true");
    assert.doesNotMatch(changed + lost, /cilium/);
  });

  for (const [variable, words] of [
    ["cilium_l2announcements=true", /addresses.*metallb.addresses/],
    ['cilium_loadbalancer_ip_pools=[{"name": "a"}]', /addresses.*metallb.addresses/],
    ["cilium_enable_bgp_control_plane=true", /BGP/],
    ["cilium_encryption_enabled=true", /encryption/],
    ['nodelocaldns_external_zones=[{"zones": ["corp.example"]}]', /forwarding.*corp.example/],
    ['coredns_external_zones=[{"zones": ["a.example", "b.example"]}]', /a.example, b.example/],
    ['upstream_dns_servers=["192.0.2.53"]', /upstream DNS/],
    ["nodelocaldns_additional_configs=log", /DNS cache's config/],
    ["kubelet_shutdown_grace_period=5m", /5m for pods/],
  ] as const)
    it(`names the loss of ${variable}`, () => {
      assert.match(convert("kube_network_plugin=cilium", variable).lost, words);
    });

  it("lists DNS zones that only Ansible can fill in", () => {
    assert.match(convert('nodelocaldns_external_zones="{{ a | b }}"').changed, /templates.*external_zones/);
  });

  it("names Kubespray's graceful shutdown, unless it is off", () => {
    assert.match(convert().lost, /60s for pods.*Kubespray's default/);
    assert.doesNotMatch(convert("kubelet_shutdown_grace_period=0s").lost, /shutdown/);
  });

  for (const plugin of ["none", "cni", "custom_cni"])
    it(`leaves the pod network ${plugin} to the site`, () => {
      const { network, lost } = convert(`kube_network_plugin=${plugin}`);
      assert.deepEqual(network, ["none", "iptables"]);
      assert.match(lost, /a pod network, until/);
    });
});
