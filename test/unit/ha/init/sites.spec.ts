import { strict as assert } from "node:assert";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { clusterConfig, type Written } from "../../../../ha/init/clusterConfig";
import { siteOf, type InitOptions } from "../../../../ha/init/options";
import { testFolder } from "../../support/folder";
import { surveyed } from "./surveyed";

const HOSTS = "[kube_control_plane]\nn[1:3]\n[kube_node:children]\nkube_control_plane\n";

const K0S_HOSTS = [1, 2, 3].map((n) => ({ role: "controller+worker", ssh: { address: `n${n}` } }));

describe("ha init --from, for kinds of real sites", () => {
  const folder = testFolder();
  const read = (
    text: string,
    options: InitOptions = { vip: "192.168.10.100" },
  ): ReturnType<typeof siteOf> => {
    writeFileSync(join(folder(), "site"), text);
    return siteOf([], { from: join(folder(), "site"), ...options });
  };
  const inventory = (...variables: string[]): string => `${HOSTS}[all:vars]\n${variables.join("\n")}\n`;
  const k0sctl = (spec: object, hosts: object[] = K0S_HOSTS): string =>
    JSON.stringify({
      apiVersion: "k0sctl.k0sproject.io/v1beta1",
      spec: { hosts, k0s: { config: { spec } } },
    });
  const convert = (text: string, options?: InitOptions): Written & { changed: string } => {
    const site = read(text, options);
    const written = clusterConfig({ ...site, name: "site", hosts: site.hosts.map(surveyed) });
    return { ...written, changed: [...written.leftOut, ...site.leftOut].join("\n") };
  };
  const networkOf = (text: string): string[] => {
    const { cni, encapsulation, podCidr, serviceCidr } = convert(text).spec.network;
    return [cni, encapsulation, podCidr, serviceCidr];
  };

  describe("defaults of the other tool", () => {
    it("apply where the file is silent", () => {
      assert.deepEqual(networkOf(HOSTS), ["calico", "VXLAN", "10.233.64.0/18", "10.233.0.0/18"]);
      assert.deepEqual(networkOf(k0sctl({})), [
        "kube-router",
        "IPIPCrossSubnet",
        "10.244.0.0/16",
        "10.96.0.0/12",
      ]);
      assert.equal(networkOf(k0sctl({ network: { provider: "calico" } }))[1], "VXLAN");
    });

    it("are listed where they can't apply", () => {
      assert.match(convert(HOSTS).changed, /default kube_proxy_mode: ipvs/);
      assert.match(read(HOSTS).lost.join(), /DNS cache/);
      assert.match(
        convert(`${HOSTS}[kube_node]\nw[1:140]\n`).changed,
        /10.233.64.0\/18 becomes 10.244.0.0\/16.* 128 nodes/,
      );
    });

    it("give way to a network of the hosts, but not to the old cluster's own interfaces", () => {
      const site = read(HOSTS);
      const withDevice = (device: string): Written => {
        const hosts = site.hosts.map(surveyed).map(({ facts, ...host }) => ({
          ...host,
          facts: {
            ...facts,
            networks: [...facts.networks, { device, address: "10.233.0.1", cidr: "10.233.0.1/24" }],
          },
        }));
        return clusterConfig({ ...site, name: "site", hosts });
      };
      assert.match(withDevice("eth1").leftOut.join(), /10.233.0.0\/18 becomes 10.96.0.0\/12/);
      assert.equal(withDevice("kube-ipvs0").spec.network.serviceCidr, "10.233.0.0/18");
    });
  });

  describe("settings with a counterpart", () => {
    it("are carried over, and not listed", () => {
      const { config, spec, changed } = convert(
        inventory(
          "metrics_server_enabled=true",
          "kube_encrypt_secret_data=true",
          "calico_ipip_mode=CrossSubnet",
          "kube_apiserver_port=8443",
          "kube_apiserver_node_port_range=80-32767",
          'kube_feature_gates=["A=true", "B=false"]',
          'kubelet_config_extra_args={"containerLogMaxSize": "20Mi", "maxPods": 90, "evictionHard": {"memory.available": "1Gi"}, "cpuManagerPolicy": "static"}',
          "etcd_quota_backend_bytes=4294967296",
          "peer_with_router=true",
          'peers=[{"router_id": "192.168.10.1", "as": "65000"}]',
        ),
      );
      assert.deepEqual(
        [spec.network.encapsulation, spec.endpoint.port, config["etcd"], spec.network.bgp?.peers],
        ["IPIPCrossSubnet", 8443, { quotaGiB: 4 }, [{ address: "192.168.10.1", asn: 65000 }]],
      );
      assert.deepEqual(spec.controlPlane.apiServerArgs, {
        "service-node-port-range": "80-32767",
        "feature-gates": "A=true,B=false",
      });
      const { containerLogMaxSize, maxPods, evictionHard } = spec.kubelet ?? {};
      assert.deepEqual(
        [containerLogMaxSize, maxPods, evictionHard],
        ["20Mi", 90, { "memory.available": "1Gi" }],
      );
      assert.match(changed, /without a counterpart: kubelet_config_extra_args.cpuManagerPolicy$/);
    });

    it("of the kubelet are named if only the control plane has them", () => {
      const { changed } = convert(
        `${HOSTS}[kube_node]\nw1\n[kube_control_plane:vars]\nkubelet_max_pods=30\n`,
      );
      assert.match(changed, /other nodes' kubelet_max_pods: all nodes get the value of /);
      assert.doesNotMatch(convert(inventory("kubelet_max_pods=30")).changed, /kubelet_max_pods/);
    });

    it("give way to the port of --load-balancer", () => {
      const text = inventory("kube_apiserver_port=8443");
      assert.equal(convert(text, { loadBalancer: "api.example.com:443" }).spec.endpoint.port, 443);
      assert.equal(convert(k0sctl({ api: { port: "7443" } })).spec.endpoint.port, 7443);
    });

    for (const [version, taken] of [
      ["v1.35.99", /^1\.35\.\d\d?$/],
      ["1.26.1", /^1\.3\d\.\d+$/],
    ] as const)
      it(`name both versions where ${version} is replaced`, () => {
        const { spec, changed } = convert(inventory(`kube_version=${version}`));
        assert.match(spec.versions.kubernetes, taken);
        assert(changed.includes(`${version.replace("v", "")} becomes ${spec.versions.kubernetes}`), changed);
      });
  });

  it("tells lost features in words, apart from their tuning and from untouched defaults", () => {
    const site = read(
      inventory(
        "metallb_enabled=true",
        "metallb_namespace=metallb-system",
        "ingress_nginx_enabled=true",
        "bin_dir=/usr/local/bin",
        "kube_ovn_tunnel_type=geneve",
        "ndots=2",
        "etcd_data_dir=/data/etcd",
      ),
    );
    assert.match(site.lost.join("\n"), /^MetalLB.*\nthe ingress controller/);
    assert.match(site.leftOut.join("\n"), /without a counterpart: etcd_data_dir$/);
    const helm = { extensions: { helm: { charts: [{ name: "traefik" }] } } };
    assert.match(read(k0sctl(helm)).lost.join(), /Helm release traefik/);
  });

  describe("traffic", () => {
    const withVariables = (variables: object): ReturnType<typeof convert> & { lost: string } => {
      mkdirSync(join(folder(), "group_vars"), { recursive: true });
      writeFileSync(join(folder(), "group_vars/all.yml"), JSON.stringify(variables));
      const result = { ...convert(HOSTS), lost: read(HOSTS).lost.join("\n") };
      rmSync(join(folder(), "group_vars"), { recursive: true });
      return result;
    };

    it("takes MetalLB's addresses of layer 2, and names those that it can't take", () => {
      const address_pools = {
        primary: { ip_range: ["192.168.10.240-192.168.10.249", "192.168.10.100/32"] },
        kept: { ip_range: ["192.168.10.250/32"], auto_assign: false },
        routed: { ip_range: ["172.16.0.0/28"] },
      };
      const metallb_config = { address_pools, layer2: ["primary", "kept"] };
      const { spec, changed, lost } = withVariables({ metallb_enabled: true, metallb_config });
      assert.deepEqual(spec.metallb?.addresses, ["192.168.10.240-192.168.10.249"]);
      assert.match(changed, /192.168.10.100\/32.*overlaps the API endpoint[^]*kept: is reserved/);
      assert.deepEqual(
        lost.match(/MetalLB.*/g)?.map((line) => line.includes("routed")),
        [true],
      );
      assert.equal(withVariables({ metallb_config }).spec.metallb, undefined);
    });

    it("takes them from the variables of earlier releases", () => {
      const old = { metallb_enabled: true, metallb_ip_range: ["192.168.10.240/29"] };
      assert.deepEqual(withVariables(old).spec.metallb?.addresses, old.metallb_ip_range);
      assert.equal(withVariables({ ...old, metallb_protocol: "bgp" }).spec.metallb, undefined);
    });

    it("leaves kube-proxy out only where the site installs its pod network itself", () => {
      const own = [
        convert(k0sctl({ network: { provider: "custom", kubeProxy: { disabled: true, mode: "iptables" } } })),
        convert(inventory("kube_network_plugin=cni", "kube_proxy_remove=true")),
      ];
      for (const { spec } of own)
        assert.deepEqual([spec.network.cni, spec.network.proxyMode], ["none", "none"]);
      const { spec, changed } = convert(inventory("kube_network_plugin=cilium", "kube_proxy_remove=true"));
      assert.deepEqual([spec.network.cni, spec.network.proxyMode], ["calico", "iptables"]);
      assert.match(changed, /kube_proxy_remove: .*network.proxyMode: none/);
    });
  });

  describe("routes of ssh", () => {
    for (const [options, jump] of [
      ['-o ProxyCommand="ssh -W %h:%p -q ops@gate"', "ops gate "],
      [`'-o StrictHostKeyChecking=no -o "ProxyCommand ssh -qW [%h]:%p -p 23 -l ops gate"'`, "ops gate 23"],
      ["-oProxyCommand='/usr/bin/ssh -i key ops@gate -o Port=23 -W %h:%p'", "ops gate 23"],
      ['-o proxycommand="ssh gate nc %h %p"', " gate "],
      ["-J ops@gate:23", "ops gate 23"],
    ] as const)
      it(`takes the jump host of ${options}`, () => {
        const { hosts, loginNotes } = read(inventory(`ansible_ssh_common_args=${options}`));
        const { user, address, port } = hosts[2]?.jump ?? {};
        assert.deepEqual([[user, address, port].join(" "), loginNotes], [jump, []]);
      });

    for (const options of [
      '-o ProxyCommand="sshpass -p secret ssh -W %h:%p gate"',
      '-o ProxyCommand="nc -X 5 -x socks:1080 %h %p"',
      '-o ProxyCommand="ssh -J outer -W %h:%p inner"',
      "-o ProxyCommand=\"ssh -W %h:%p {{ hostvars['gate'].ip }}\"",
      "-J outer,inner",
      "-F ssh.cfg",
    ])
      it(`notes that it can't follow ${options}`, () => {
        const { hosts, loginNotes } = read(inventory(`ansible_ssh_extra_args=${options}`));
        assert.deepEqual([hosts[0]?.jump, loginNotes.length], [undefined, 1]);
        assert.match(loginNotes.join(), /^ansible_ssh_extra_args: (?!.*secret).*--jump/);
      });

    it("takes the jump host of k0sctl's openSSH", () => {
      const hosts = [1, 2, 3].map((n) => ({
        role: "controller",
        openSSH: { address: `n${n}`, options: { ProxyJump: "gate" } },
      }));
      assert.equal(read(k0sctl({}, hosts)).hosts[0]?.jump?.address, "gate");
    });

    it("notes keys and passwords", () => {
      const { loginNotes } = read(
        inventory("ansible_ssh_private_key_file=key", "ansible_become_pass=secret"),
      );
      assert.equal(loginNotes.filter((note) => note.includes("--identity")).length, 2);
    });
  });

  describe("limits", () => {
    const workers = (count: number): object[] =>
      Array.from({ length: count }, (_, i) => ({ role: "worker", ssh: { address: `w${i}` } }));
    for (const [title, text, error] of [
      ["a product of ranges", `${HOSTS}[kube_node]\nr[1:9999]n[1:9999]\n`, /site:6: .*20000 hosts/],
      ["one long range", `${HOSTS}[other]\nn[1:99999999999]\n`, /site:6: .*20000 hosts/],
      ["many ranges", `${HOSTS}[other]\n${"n[1:9999]\n".repeat(999)}`, /site:7: .*20000 hosts/],
      ["ranges in YAML", "kube_node:\n  hosts:\n    r[1:999]n[1:999]:\n", /site: .*20000 hosts/],
      ["5,000 hosts", `${HOSTS}[kube_node]\nw[1:5000]\n`, /site has 5003 hosts.* 510/],
      ["too many workers", `${HOSTS}[kube_node]\nw[1:505]\n`, /site has 508 hosts.* 500 workers/],
      ["too many hosts of k0sctl", k0sctl({}, workers(600)), /site has 600 hosts/],
      ["a huge file", HOSTS + "#\n".repeat(2 ** 20), /site .*1 MiB/],
      ["a group inside itself", "all: &all\n  children: {a: *all}\n", /site: an alias/],
    ] as const)
      it(`refuse ${title}, by file and cause`, () => {
        const before = process.cpuUsage();
        assert.throws(() => read(text), error);
        // CPU time, which a busy machine does not stretch.
        assert(process.cpuUsage(before).user < 2e6);
      });

    it("admit the largest cluster", () => {
      assert.equal(
        read(`[kube_control_plane]\nm[1:5]\n[etcd]\ne[1:5]\n[kube_node]\nw[1:500]\n`).hosts.length,
        510,
      );
    });

    it("leave out templates that multiply", () => {
      const lines = Array.from({ length: 12 }, (_, i) => `v${i}: "${`{{ v${i + 1} }}`.repeat(9)}"`);
      mkdirSync(join(folder(), "group_vars"));
      writeFileSync(join(folder(), "group_vars", "all.yml"), `${lines.join("\n")}\nv12: x\n`);
      assert.match(read(HOSTS).leftOut.join("\n"), /templates.*v0/);
    });
  });
});
