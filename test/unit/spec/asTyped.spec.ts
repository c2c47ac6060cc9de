import { deepEqual, equal, match, ok } from "node:assert/strict";
import { z } from "zod";
import { asTyped } from "../../../components/spec/asTyped";
import { parseCluster, parseServices } from "../../../components/spec/parse";
import { withRespeltNumbers } from "../../../components/stack/respeltNumbers";
import { goodConfig, problemsOf, warningsOf, type RawConfig } from "./configs";
import { hostKeyOf } from "./hostKeys";

const KEY = hostKeyOf("master-1");
const EMAIL = { to: "ops@example.com", from: "k8s@example.com", smarthost: "mail.example.com:587" };

/** A good config with a value at a path such as "hosts.2.rack". */
function withValue(path: string, value: unknown): RawConfig {
  const receivers = { email: { ...EMAIL }, slack: { urlSecret: "slack", channel: "#ops" } };
  const config = structuredClone(goodConfig(path.includes("receivers") ? { monitoring: { receivers } } : {}));
  const keys = path.split(".");
  const last = keys.pop()!;
  let group: Record<string, unknown> = config;
  for (const key of keys) group = (group[key] ??= {}) as Record<string, unknown>;
  group[last] = value;
  return config;
}

/** Values as Pulumi passes them on, and the clean value that each means. */
const PLAIN: [path: string, typed: unknown, clean: unknown][] = [
  ["hosts.2.role", "Master", "control-plane"],
  ["hosts.2.role", "Control Plane", "control-plane"],
  ["hosts.0.role", "load-balancer", "loadbalancer"],
  ["hosts.2.name", "CP-1.Corp.Example.", "cp-1.corp.example"],
  ["hosts.2.ssh.address", "CP-1.mgmt.example", "cp-1.mgmt.example"],
  ["hosts.8.rack", 1, "1"],
  ["hosts.8.rack", "2031-01-01 00:00:00 +0000 UTC", "2031-01-01"],
  ["hosts.8.memoryGiB", "16384Mi", 16],
  ["hosts.2.ssh.hostKey", `m1,192.168.10.101 ${KEY} root@m1`, KEY],
  ["hosts.2.ssh.hostKey", `|1|c2FsdA==|aGFzaA== ${KEY}`, KEY],
  ["hosts.2.ssh.hostKey", `# m1:22 SSH-2.0\r\n[m1]:22 ssh-rsa AAAA\r\n[m1]:22 ${KEY}\r\n`, KEY],
  ["hosts.8.labels.gpu", true, "true"],
  ["kubelet.systemReserved.cpu", 0.5, "0.5"],
  ["ssh.port", "22", 22],
  ["architecture", "x86_64", "amd64"],
  ["network.encapsulation", "vxlan", "VXLAN"],
  ["monitoring.enabled", "true", true],
  ["monitoring.grafana", "no", false],
  ["monitoring.grafana", "Off", false],
  ["monitoring.volumeGiB", "40Gi", 40],
  ["monitoring.volumeGiB", "1 TiB", 1024],
  ["monitoring.retentionDays", "15d", 15],
  ["monitoring.retentionDays", "2 weeks", 14],
  ["etcd.backup.everyMinutes", "1h", 60],
  ["monitoring", null, undefined],
  ["monitoring", "no", { enabled: false }],
  ["controlPlane.extraSans", null, []],
  ["controlPlane.extraSans", "*.Example.com", ["*.example.com"]],
  ["controlPlane.extraSans", "a.example.com, 192.0.2.1", ["a.example.com", "192.0.2.1"]],
  ["kubernetesVersion", "v1.36.4", "1.36.4"],
  ["artifacts.registryMirror", " https://mirror.example.com\n", "https://mirror.example.com"],
  ["storage.localPath.folder", "/data/volumes/", "/data/volumes"],
  ["monitoring.receivers.email.to", "a@example.com; b@example.com", ["a@example.com", "b@example.com"]],
  ["monitoring.receivers.slack.channel", "alerts", "#alerts"],
];

/** Values without a plain meaning, and the value that the advice names. */
const ADVISED: [path: string, typed: unknown, advised: string][] = [
  ["kubernetesVersion", 1.36, "1.36.4"],
  ["kubernetesVersion", 1.3, "1.36.4"],
  ["kubernetesVersion", "v1.37", "1.36.4"],
  ["kubernetesVersion", "1.37.0", "1.36.4"],
  ["endpoint.address", "192.168.10.100/24", "192.168.10.100"],
  ["endpoint.address", "https://192.168.10.100:6443", "192.168.10.100"],
  ["endpoint.dnsName", "https://api.example.com:6443/", "api.example.com"],
  ["hosts.2.address", "192.168.10.101/24", "192.168.10.101"],
  ["hosts.2.name", "cp_1.corp.example", "cp-1.corp.example"],
  ["hosts.2.name", `cp-1.${"a".repeat(59)}`, "cp-1"],
  ["hosts.8.labels.version", 1.3, "1.3"],
  ["hosts.8.rack", 1.5, "1.5"],
  ["monitoring.receivers.email.from", "Ops <ops@example.com>", "ops@example.com"],
];

/** Values that are refused, and what the message says. */
const REFUSED: [path: string, typed: unknown, says: RegExp][] = [
  ["monitoring.receivers.slack.channel", null, /# needs quotes/],
  ["monitoring.receivers.email.to", ["a@example.com", "b"], /email\.to\[1\]: "b" is not a mail address/],
  ["monitoring.volumeGiB", "40GB", /number of GiB/],
  ["monitoring.retentionDays", "1M", /number of days/],
  ["monitoring.retentionDays", "40Gi", /number of days/],
  ["monitoring.grafana", "maybe", /true or false/],
  ["ssh.port", "70000", /more than 65535/],
  ["cni", "kube-router", /did you mean network\.cni\?/],
  ["hosts.2.user", "ops", /did you mean hosts\[2\]\.ssh\.user\?/],
  ["network.kubernetes_version", "1.36.4", /did you mean kubernetesVersion\?/],
  ["ssh.password", "hunter2", /not printed/],
  ["artifacts.registryMirror", 'https://mirror.example.com/"', /no URL has/],
  ["hosts.2.ssh.hostKey", `@revoked m1 ${KEY}`, /@revoked/],
  ["hosts.2.ssh.hostKey", `m1 ${KEY}\nm2 ${hostKeyOf("m2")}`, /one key of this host/],
  ["hosts.2.ssh.hostKey", "m1 ssh-rsa AAAA", /RSA key/],
  ["hosts.2.name", "k8s-api.example.com", /name of the API/],
  ["hosts.2.name", "kubernetes.example.com", /no node may have/],
  ["hosts.2.name", "192.168.10.101", /is an address/],
  ["hosts.3.ssh.address", "192.168.10.101", /also where hosts\[2\] is reached/],
  ["hosts.2.ssh.address", "10.244.0.5", /master-1's ssh address/],
  ["hosts.2.address", Promise.resolve("192.168.10.101"), /clusterFromConfig/],
];

describe("the config as it is typed", () => {
  for (const [path, typed, clean] of PLAIN)
    it(`reads ${path}: ${JSON.stringify(typed).slice(0, 40)} as the clean value`, () =>
      deepEqual(
        JSON.stringify(parseCluster(withValue(path, typed))),
        JSON.stringify(parseCluster(withValue(path, clean))),
      ));

  for (const [path, typed, advised] of ADVISED)
    it(`refuses ${path}: ${JSON.stringify(typed).slice(0, 40)}, with advice that is accepted`, () => {
      const [, cure = "", ...more] = problemsOf(withValue(path, typed));
      deepEqual(more, []);
      ok(cure.split(/[ ";]/).includes(advised), cure);
      deepEqual(problemsOf(withValue(path, advised)), []);
    });

  for (const [path, typed, says] of REFUSED)
    it(`refuses ${path}: ${JSON.stringify(typed).slice(0, 40)}, and names the cause`, () =>
      match(problemsOf(withValue(path, typed)).join("\n"), says));

  it("reaches a host at its ssh address, and keeps the node's address", () => {
    const [host] = parseCluster(withValue("hosts.2.ssh.address", "m1.mgmt.example")).hosts.masters;
    deepEqual([host?.address, host?.ssh.address], ["192.168.10.101", "m1.mgmt.example"]);
  });

  it("does not also report a misplaced key as missing", () => {
    const config = withValue("hosts.2.ssh", undefined);
    config.hosts[2]!["hostKey"] = KEY;
    deepEqual(problemsOf(config).slice(1), ["fix: did you mean hosts[2].ssh.hostKey?"]);
  });

  it("warns of two hosts with one host key, but not on a running cluster", () => {
    const config = withValue("hosts.3.ssh.hostKey", KEY);
    match(warningsOf(config).join("\n"), /hosts\[3\]\.ssh\.hostKey: .* also the key of hosts\[2\].*clones/);
    deepEqual(warningsOf(config, { builtWith: {} }), warningsOf(goodConfig(), { builtWith: {} }));
  });

  it("is read so for services alone", () => {
    const { monitoring } = parseServices({ name: "a", profile: "Small", monitoring: { grafana: "no" } });
    equal(monitoring.grafana, false);
  });

  it("follows maps, unions and transformations, and leaves a file's content as it is", () => {
    const schema = z.strictObject({
      map: z.record(z.string(), z.string()),
      either: z.record(z.string(), z.union([z.string(), z.number()])),
      roles: z.union([z.enum(["a-b", "c"]), z.array(z.enum(["a-b", "c"]))]),
      early: z.preprocess((value) => value, z.int()).optional(),
      file: z.string().transform((text) => text.length),
    });
    deepEqual(
      asTyped(schema, {
        map: { a: true, b: 0.5 },
        either: { a: 1 },
        roles: "A_B, c",
        early: "1",
        file: "a\nb\n",
      }),
      {
        map: { a: "true", b: "0.5" },
        either: { a: 1 },
        roles: ["a-b", "c"],
        early: 1,
        file: "a\nb\n",
      },
    );
  });
});

describe("numbers that YAML changes", () => {
  const read = (path: string, passed: number, yaml: string): unknown =>
    withRespeltNumbers(withValue(path, passed), `config:\n  cluster: ${yaml}`, "cluster");

  for (const [typed, passed] of [
    ["0123", 83],
    ["08", 8],
    ["1.0", 1],
    ["1e3", 1000],
    ["0x1F", 31],
    ["1_000", 1000],
  ] as const)
    it(`refuses ${typed} where text is needed`, () =>
      match(
        problemsOf(read("hosts.0.rack", passed, `{hosts: [{rack: ${typed}}]}`)).join("\n"),
        new RegExp(`rack: ${typed} is read by YAML as the number ${passed}\\n.*"${typed}"`),
      ));

  it("keeps Pulumi's reading where a number is needed, as running clusters have it", () => {
    const config = read("loadBalancer.virtualRouterId", 41, "{loadBalancer: {virtualRouterId: 051}}");
    equal(parseCluster(config).loadBalancer.virtualRouterId, 41);
  });

  it("ignores a file that is not the one in use", () =>
    deepEqual(problemsOf(read("hosts.0.rack", 5, "{hosts: [{rack: 0123}]}")), []));
});
