import { deepEqual, equal, ok, throws } from "node:assert/strict";
import { parseCluster } from "../../../components/spec/parse";
import { ConfigError } from "../../../components/spec/problems";
import { FAR_STORE, goodConfig, keyed, largeConfig, problemsOf, rawHost, without } from "./configs";
import { hostKeyOf } from "./hostKeys";

describe("parseCluster", () => {
  it("gives the same spec for role control-plane as for master, also if a config has both", () => {
    const config = goodConfig();
    const masters = config.hosts.filter(({ role }) => role === "master");
    equal(masters.length, 3);
    for (const host of masters) {
      host["role"] = "control-plane";
      deepEqual(parseCluster(config), parseCluster(goodConfig()));
    }
  });

  it("counts hosts with role control-plane when the schema refuses another key of theirs", () => {
    const withRole = (role: string): string[] => {
      const config = goodConfig();
      config.hosts = config.hosts.map((host) =>
        host["role"] === "master" ? { ...host, role, cpus: 0 } : host,
      );
      return problemsOf(config);
    };
    deepEqual(withRole("control-plane"), withRole("master"));
  });

  it("fills in every default", () => {
    const { hosts, versions, origins: _, ...rest } = parseCluster(goodConfig());
    deepEqual(rest, {
      name: "test",
      profile: "small",
      topology: "external",
      architecture: "amd64",
      artifacts: { kind: "upstream" },
      endpoint: { address: "192.168.10.100", dnsName: "k8s-api.example.com", port: 6443 },
      loadBalancer: { mode: "haproxy", virtualRouterId: 51, advertSeconds: 0.1, nopreempt: false },
      network: {
        cni: "calico",
        podCidr: "10.244.0.0/16",
        serviceCidr: "10.96.0.0/12",
        dnsDomain: "cluster.local",
        nodeCidrMaskSize: 24,
        typha: 3,
        proxyMode: "iptables",
        encapsulation: "VXLANCrossSubnet",
      },
      etcd: {
        heartbeatMs: 100,
        electionMs: 1000,
        snapshotCount: 200,
        quotaBytes: 8589934592,
        fsyncP99Ms: 10,
        backup: {
          everyMinutes: 60,
          localGiB: 10,
          keepDays: 7,
          store: {
            s3: { ...FAR_STORE.s3, region: "us-east-1", prefix: "etcd/test" },
            passwordSecret: "etcdBackupPassword",
          },
        },
      },
      controlPlane: {
        maxRequestsInflight: 400,
        maxMutatingRequestsInflight: 200,
        nodeMonitorGraceSeconds: 50,
        podEvictionSeconds: 60,
        extraSans: [],
      },
      node: { maxPods: 110, joinConcurrency: 10 },
      storage: { localPath: { enabled: true, folder: "/var/lib/local-path" }, defaultClass: "local-path" },
      logs: { enabled: true, store: "loki", retentionDays: 14, volumeGiB: 20, memoryGiB: 1 },
      monitoring: {
        enabled: true,
        metricsServer: true,
        grafana: true,
        receivers: {},
        scrapeIntervalSeconds: 15,
        retentionDays: 15,
        volumeGiB: 40,
        memoryGiB: 2,
        maxNodes: 13,
      },
      samples: {
        webApp: false,
        distributedApp: false,
        nginxHa: false,
        nginxImage: "docker.io/library/nginx:1.30.6",
        mysql: {
          enabled: false,
          engine: "mysql",
          image: "docker.io/library/mysql:8.4.11",
          primary: "mysql-0",
        },
      },
      kubelet: {
        systemReserved: { cpu: "50m", memory: "256Mi" },
        kubeReserved: { cpu: "50m", memory: "256Mi" },
      },
      ignorePreflightErrors: [],
      caFingerprints: {},
      living: false,
      lostHosts: [],
      warnings: [],
    });
    equal(versions.kubernetes, "1.36.4");
    deepEqual(
      Object.entries(hosts).map(([role, list]) => [role, list.length]),
      [
        ["etcd", 3],
        ["masters", 3],
        ["workers", 3],
        ["loadBalancers", 2],
      ],
    );
  });

  it("keeps the hosts of a role in their order in the config", () => {
    const config = goodConfig();
    config.hosts.reverse();
    deepEqual(
      parseCluster(config).hosts.masters.map((host) => host.name),
      ["master-3", "master-2", "master-1"],
    );
  });

  it("takes the profile's topology where none is given, and leaves etcd without hosts when stacked", () => {
    const { topology, hosts } = parseCluster(
      without(["etcd-1", "etcd-2", "etcd-3"], goodConfig({ topology: undefined })),
    );
    equal(topology, "stacked");
    deepEqual(hosts.etcd, []);
  });

  it("gives hosts the common ssh settings, and a host its own", () => {
    const jump = { address: "jump.example.com", hostKey: hostKeyOf("jump") };
    const own = { address: "172.16.0.9", port: 2200, user: "gate", hostKey: hostKeyOf("gate") };
    const config = goodConfig({ ssh: { user: "ops", port: 2222, privateKey: "sshPrivateKey", jump } });
    const hostKey = hostKeyOf("master-1");
    config.hosts[2] = rawHost("master", 1, { ssh: { hostKey, user: "root", port: 22, jump: own } });
    const { hosts, sshPrivateKeySecret } = parseCluster(config);
    equal(sshPrivateKeySecret, "sshPrivateKey");
    deepEqual(hosts.masters[0]?.ssh, {
      address: "192.168.10.101",
      port: 22,
      user: "root",
      hostKey,
      jump: own,
    });
    deepEqual(hosts.masters[1]?.ssh, {
      address: "192.168.10.102",
      port: 2222,
      user: "ops",
      hostKey: hostKeyOf("master-2"),
      jump: { ...jump, port: 22, user: "ops" },
    });
  });

  it("keeps rack and zone, and leaves out sizes, which are for warnings only", () => {
    const config = goodConfig();
    config.hosts[2] = { ...config.hosts[2], rack: "r1", zone: "a", cpus: 8, memoryGiB: 16 };
    const { ssh, ...host } = parseCluster(config).hosts.masters[0] ?? {};
    deepEqual(host, { name: "master-1", address: "192.168.10.101", role: "master", rack: "r1", zone: "a" });
    equal(ssh?.user, "root");
  });

  it("lets an operator set the few values that sites differ in", () => {
    const spec = parseCluster(
      goodConfig({
        etcd: { quotaGiB: 4, fsyncP99Ms: 25 },
        controlPlane: { extraSans: ["api.internal.example.com", "10.0.0.9"] },
        network: { cni: "kube-router", proxyMode: "nftables" },
        ignorePreflightErrors: ["SystemVerification"],
      }),
    );
    equal(spec.etcd.quotaBytes, 4 * 2 ** 30);
    equal(spec.etcd.fsyncP99Ms, 25);
    deepEqual(spec.controlPlane.extraSans, ["api.internal.example.com", "10.0.0.9"]);
    equal(spec.network.encapsulation, "IPIPCrossSubnet");
    equal(spec.network.proxyMode, "nftables");
    deepEqual(spec.ignorePreflightErrors, ["SystemVerification"]);
  });

  it("drops the slash at the end of an address", () => {
    const { artifacts } = parseCluster(
      goodConfig({
        artifacts: {
          source: "mirror",
          baseUrl: "https://m.example.com/k8s/",
          registryMirror: "https://r.example.com/",
        },
      }),
    );
    deepEqual(artifacts, {
      kind: "mirror",
      baseUrl: "https://m.example.com/k8s",
      registryMirror: "https://r.example.com",
    });
  });

  it("drops the comment of a host key", () => {
    const { hosts } = parseCluster(keyed(`${hostKeyOf("x")}  root@master-1\n`));
    equal(hosts.masters[0]?.ssh.hostKey, hostKeyOf("x"));
  });

  it("gives out something that can't be changed", () => {
    const spec = parseCluster(goodConfig());
    ok(Object.isFrozen(spec) && Object.isFrozen(spec.hosts.masters[0]?.ssh) && Object.isFrozen(spec.etcd));
  });

  it("does not change the config that it reads", () => {
    const config = goodConfig();
    const before = structuredClone(config);
    parseCluster(config);
    deepEqual(config, before);
  });

  it("reports faults of the shape and across sections in one go", () => {
    const config = goodConfig({ netwrk: {}, kubernetesVersion: "1.28.0" });
    config.hosts = config.hosts.filter((host) => host["name"] !== "lb-2" && host["name"] !== "master-3");
    config.hosts[1] = { ...config.hosts[1], address: "192.168.10.300" };
    config.hosts[3] = { ...config.hosts[3], ssh: {} };
    deepEqual(
      problemsOf(config).filter((line) => !line.startsWith("fix: ")),
      [
        'hosts[1].address: "192.168.10.300" is not an IPv4 address',
        "hosts[3].ssh.hostKey: is missing",
        "netwrk: a group of keys is under an unknown key",
        "hosts: 2 control plane nodes where profile small has 3",
        "hosts: 1 load balancer where loadBalancer.mode haproxy has 2 to 3",
        'kubernetesVersion: "1.28.0" is not a supported version (1.37.2 from a bundle, 1.36.0 to 1.36.4, 1.35.0 to 1.35.8)',
      ],
    );
  });

  it("prints every problem with its cure in one message", () => {
    throws(
      () => parseCluster(without(["lb-2"], goodConfig({ name: "a_b" }))),
      new ConfigError([
        {
          path: "name",
          value: '"a_b"',
          message: "is not a name of lower-case letters, digits and hyphens (RFC 1123 label, at most 63)",
          cure: "write a-b",
        },
        {
          path: "hosts",
          value: "1 load balancer",
          message: "where loadBalancer.mode haproxy has 2 to 3",
          cure: "add 1, or write loadBalancer.mode: external for one that you already have",
        },
      ]),
    );
    equal(
      new ConfigError([{ path: "a.b", value: "1", message: "is wrong", cure: "mend it" }]).message,
      "ha-kubernetes:cluster has 1 problem:\n- a.b: 1 is wrong\n  fix: mend it",
    );
  });

  it("refuses even a living cluster that has no master left", () => {
    deepEqual(problemsOf(without(["master-1", "master-2", "master-3"]), { builtWith: {} }), [
      "hosts: 0 control plane nodes would leave nothing to run the cluster or to repair it from",
      "fix: put one back: all can be replaced, but not by one pulumi up",
    ]);
  });

  it("refuses too many hosts of a living cluster as well", () => {
    const config = goodConfig();
    config.hosts.push(
      ...[3, 4, 5].map((n) => rawHost("loadbalancer", n)),
      rawHost("master", 4),
      rawHost("master", 5),
    );
    deepEqual(
      problemsOf(config, { builtWith: {} }).filter((line) => !line.startsWith("fix: ")),
      [
        "hosts: 5 control plane nodes where profile small has 3",
        "hosts: 5 load balancers where loadBalancer.mode haproxy has 2 to 3",
      ],
    );
  });

  it("counts no roles when one of them can't be read, as the counts would mislead", () => {
    const config = goodConfig();
    config.hosts[2] = { ...config.hosts[2], role: "mastr" };
    equal(problemsOf(config).length, 2);
  });

  // Ten times the hosts take ten times as long; a rule that compared every two of them would take a hundred times.
  it("reads ten times the workers in less than forty times the time", () => {
    const [few = 0, many = 0] = [50, 500].map((workers) => {
      const config = largeConfig(workers);
      return milliseconds(() => Array.from({ length: 500 / workers }, () => parseCluster(config))) * workers;
    });
    ok(many < 40 * few, `${many / few} times`);
  });

  it("reports the faults of all 500 workers", () => {
    const config = largeConfig(500);
    for (const host of config.hosts) host["ssh"] = {};
    equal(problemsOf(config).length, 2 * 510);
  });
});

/** Time of the processor, which a busy machine lengthens less than the clock's; the least of three runs, as it still does so. */
function milliseconds(work: () => unknown): number {
  const times = [1, 2, 3].map(() => {
    const before = process.cpuUsage();
    work();
    return process.cpuUsage(before).user / 1000;
  });
  return Math.min(...times);
}
