import { strict as assert } from "node:assert";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { clusterConfig, type Written } from "../../../../ha/init/clusterConfig";
import { readSite } from "../../../../ha/init/from/from";
import type { Site } from "../../../../ha/init/site";
import { testFolder } from "../../support/folder";
import { surveyed } from "./surveyed";

const KUBESPRAY = join(__dirname, "data", "kubespray");
const K0SCTL = join(__dirname, "data", "k0sctl.yaml");

/** The config of a site, and all that the operator reads as not carried over. */
function convert(site: Site): Written & { lost: string } {
  assert(site.endpoint);
  const written = clusterConfig({
    ...site,
    name: "site",
    endpoint: site.endpoint,
    hosts: site.hosts.map(surveyed),
  });
  return {
    ...written,
    lost: [...site.loginNotes, ...site.lost, ...written.leftOut, ...site.leftOut].join("\n"),
  };
}

describe("ha init --from", () => {
  const folder = testFolder();
  const read = (name: string, content: string | Buffer): Site => {
    writeFileSync(join(folder(), name), content);
    return readSite(join(folder(), name));
  };

  it("reads the hosts of a Kubespray inventory, in INI as in YAML", () => {
    const site = readSite(join(KUBESPRAY, "inventory.ini"));
    assert.deepEqual(
      site.hosts.map(({ name, address, ssh, roles }) => [
        name,
        address,
        ssh.address,
        ssh.port,
        ssh.user,
        roles.join(),
      ]),
      [
        ["cp1", "192.168.10.101", "192.168.11.101", undefined, "ops", "control-plane,etcd"],
        ["cp2", "192.168.10.102", "192.168.11.102", 2222, "ops", "control-plane,etcd"],
        ["cp3", "192.168.10.103", "192.168.11.103", undefined, "ops", "control-plane,etcd"],
        ["node01.corp.example", undefined, "node01.corp.example", undefined, "ops", "worker"],
        ["node02.corp.example", undefined, "node02.corp.example", undefined, "ops", "worker"],
        ["gpu", undefined, "192.168.11.113", undefined, "ops", "worker"],
      ],
    );
    assert.deepEqual(site.hosts[0]?.jump, { address: "gate.corp.example", port: undefined, user: "visitor" });
    assert.deepEqual(readSite(join(KUBESPRAY, "hosts.yaml")), site);
  });

  it("keeps kube-router, without a version of Calico", () => {
    const k0sctl = readFileSync(join(__dirname, "data", "k0sctl.yaml"), "utf8");
    const { config, spec } = convert(
      read("k0sctl.yaml", k0sctl.replace("provider: custom", "provider: kuberouter")),
    );
    assert.deepEqual([spec.network.cni, config["versions"]], ["kube-router", undefined]);
  });

  it("carries over Kubespray's settings by Ansible's precedence", () => {
    const { config, spec } = convert(readSite(join(KUBESPRAY, "inventory.ini")));
    assert.deepEqual([spec.profile, spec.topology, spec.loadBalancer.mode], ["small", "stacked", "external"]);
    assert.deepEqual(spec.endpoint, { address: "192.168.10.100", dnsName: "api.corp.example", port: 8443 });
    assert.deepEqual(config["network"], {
      cni: "calico",
      podCidr: "10.100.0.0/16",
      serviceCidr: "10.233.0.0/18",
      dnsDomain: "corp.local",
      encapsulation: "VXLAN",
    });
    assert.deepEqual(config["versions"], { calico: "3.32.1" });
    assert.deepEqual(config["proxy"], { url: "http://proxy.corp.example:3128", noProxy: [".corp.example"] });
    assert.deepEqual(config["registries"], { "docker.io": { mirror: "https://harbor.corp.example/v2/hub" } });
    assert.deepEqual(config["controlPlane"], {
      apiServerArgs: { "event-ttl": "4h" },
      oidc: { issuerUrl: "https://sso.corp.example", clientId: "kubernetes", groupsClaim: "groups" },
    });
    assert.deepEqual(config["kubelet"], {
      containerLogMaxSize: "50Mi",
      maxPods: 100,
      systemReserved: { memory: "2Gi" },
    });
    const gpu = config.hosts[5];
    assert.deepEqual(
      [gpu?.["labels"], gpu?.["taints"]],
      [{ "example.com/gpu": "true" }, ["example.com/gpu=true:NoSchedule"]],
    );
  });

  it("lists what it can't carry over from Kubespray, and shows no password", () => {
    const { config, lost } = convert(readSite(join(KUBESPRAY, "inventory.ini")));
    for (const name of [
      "kube_version",
      "etcd-servers",
      "not/a/name",
      "kube_oidc_*_prefix",
      "login in https_proxy",
      "header",
      "nas",
      "ntp_enabled",
      "ansible_password",
      "ansible_become_password",
    ])
      assert(lost.includes(name), `${name} is not in: ${lost}`);
    assert.doesNotMatch(lost, /helm_enabled|kube_pods_subnet|ansible_host|node_taints|roles of/);
    assert.doesNotMatch(lost + JSON.stringify(config), /pass word|-password/);
  });

  it("reads a k0sctl.yaml", () => {
    const site = readSite(K0SCTL);
    const { config, spec, lost } = convert(site);
    assert.deepEqual(site.hosts[1]?.ssh, { address: "192.168.11.102", user: "ops", port: 2222 });
    assert.deepEqual([site.hosts[2]?.device, site.hosts[3]?.jump?.address], ["eth1", "gate.corp.example"]);
    assert.deepEqual(
      config.hosts.map(({ role, labels, taints }) => [role, labels, taints]),
      [
        [["control-plane", "worker", "loadbalancer"], undefined, undefined],
        [["control-plane", "worker", "loadbalancer"], { "example.com/disk": "ssd", tier: "1" }, undefined],
        [["control-plane", "loadbalancer"], undefined, undefined],
        ["worker", undefined, ["slow=true:NoSchedule"]],
      ],
    );
    assert.deepEqual(
      [spec.profile, spec.versions.kubernetes, spec.endpoint.address, spec.network.cni, spec.network.podCidr],
      ["compact", "1.36.3", "192.168.10.100", "none", "10.32.0.0/16"],
    );
    for (const name of [
      "spec.hosts[4]",
      "ssh.keyPath",
      "--token",
      "a pod network, until",
      "Helm release cilium",
    ])
      assert(lost.includes(name), `${name} is not in: ${lost}`);
    assert.doesNotMatch(lost + JSON.stringify(config), /-password/);
  });

  it("reads files as Windows saves them", () => {
    for (const file of [K0SCTL, join(KUBESPRAY, "inventory.ini")]) {
      const text = readFileSync(file, "utf8");
      const windows = `\uFEFF${text.replaceAll("\n", "\r\n")}`;
      for (const encoding of ["utf8", "utf16le"] as const)
        assert.deepEqual(read("file", Buffer.from(windows, encoding)), read("file", text));
    }
  });

  it("takes the jump host from ssh's options", () => {
    const { hosts } = read(
      "hosts",
      "[kube_control_plane]\na\n[all:vars]\nansible_ssh_common_args='-o ProxyJump=me@gate:23'\n",
    );
    assert.deepEqual(hosts[0]?.jump, { address: "gate", port: 23, user: "me" });
  });

  for (const [name, content, error] of [
    ["hosts.ini", "[kube_control_plane]\na ansible_password='secret\n", /hosts.ini:2: a quote/],
    ["hosts.ini", "[kube_control_plane]\na ip = secret\n", /hosts.ini:2: .*NAME=VALUE/],
    ["hosts.ini", "[kube_control_plane]\na ansible_port=ssh\n", /a: the port "ssh"/],
    ["hosts.ini", '[kube_control_plane]\na ansible_host="{{ b | first }}"\n', /ansible_host of a/],
    ["hosts.ini", "[etcd:children]\netcd\n[kube_control_plane]\na\n", /etcd is a child of itself/],
    ["hosts.ini", "[web]\na\n", /kube_control_plane/],
    ["hosts.yaml", "all:\n  vars: {password: secret\n", /hosts.yaml:\d: invalid YAML/],
    ["hosts.yaml", "kube_control_plane:\n  hosts: [a, b]\n", /are a list/],
    [
      "k0sctl.yaml",
      "apiVersion: k0sctl.k0sproject.io/v1beta1\nspec:\n  hosts:\n  - ssh:\n      address: $IP\n",
      /envsubst/,
    ],
  ] as const)
    it(`refuses a file with ${error.source}`, () => {
      assert.throws(
        () => read(name, content),
        ({ message }: Error) => error.test(message) && !message.includes("secret"),
      );
    });
});
