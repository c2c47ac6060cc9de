import { deepEqual, equal, match } from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { builtWith } from "../../../components/spec/record/builtWith";
import { noteOfNode } from "../../../components/spec/changes";
import type { OwnCas } from "../../../components/spec/ownCas";
import { parseCluster } from "../../../components/spec/parse";
import { testCa } from "../loadbalancer/certificates";
import { need } from "../support/programs";
import {
  edited,
  goodConfig,
  PRIVATE_KEY,
  problemsOf,
  rawHost,
  rawHosts,
  warningsOf,
  without,
  type RawConfig,
} from "./configs";

const of = (config: RawConfig) => builtWith(parseCluster(config));
const refused = "when the cluster was built, and up can't change that on a running cluster";
const CURE = "fix: take the change back, or build a new cluster beside this one";
const ROTATE = "fix: take the change back, or raise rotation.etcdCa to replace the CA";

/** A change of a living cluster that must be refused, and how that begins. */
const REFUSED: [title: string, config: () => unknown, expected: string][] = [
  ["its name", () => goodConfig({ name: "other" }), "name: other was test"],
  [
    "the VIP",
    () => goodConfig({ endpoint: { address: "192.168.10.99", dnsName: "k8s-api.example.com" } }),
    "endpoint.address: 192.168.10.99 was 192.168.10.100",
  ],
  [
    "the pod network",
    () => goodConfig({ network: { podCidr: "10.200.0.0/16" } }),
    "network.podCidr: 10.200.0.0/16 was 10.244.0.0/16",
  ],
  ["the CNI", () => goodConfig({ network: { cni: "kube-router" } }), "network.cni: kube-router was calico"],
];

describe("a config of a living cluster", () => {
  for (const [title, config, expected] of REFUSED) {
    it(`is refused if it changes ${title}`, () => {
      deepEqual(problemsOf(config(), { builtWith: of(goodConfig()) }), [`${expected} ${refused}`, CURE]);
    });
  }

  it("gives a new name to the kubeconfig, while resources, backups and the record keep the first", () => {
    const before = of(goodConfig());
    const { newName, ...renamed } = parseCluster(goodConfig({ name: "other" }), {
      builtWith: before,
      renames: true,
    });
    equal(newName, "other");
    deepEqual(renamed, parseCluster(goodConfig(), { builtWith: before }));
    deepEqual(builtWith({ ...renamed, newName }, before), before);
    match(noteOfNode(renamed), /^name\ttest$/m);
  });

  const EXTERNAL = { loadBalancer: { mode: "external" }, hosts: goodConfig().hosts.slice(2) };
  const RENAMED = { endpoint: { address: "192.168.10.100", dnsName: "new.example.com" } };

  it("is taken with another kind of load balancer at the same address", () => {
    deepEqual(problemsOf(goodConfig(EXTERNAL), { builtWith: of(goodConfig()) }), []);
    deepEqual(problemsOf(goodConfig(), { builtWith: of(goodConfig(EXTERNAL)) }), []);
  });

  it("gives HAProxy a new DNS name only when the API servers' certificates have it", () => {
    const sans = (...extraSans: string[]) => ({ controlPlane: { extraSans } });
    const after = (before: Partial<RawConfig>, now: Partial<RawConfig> = {}) =>
      problemsOf(goodConfig({ ...RENAMED, ...now }), { builtWith: of(goodConfig(before)) }).join("\n");
    match(after({}), /^endpoint.dnsName: new.example.com .*\nfix: .*controlPlane.extraSans/);
    match(after(sans("renew.example.com"), sans("new.example.com")), /^endpoint.dnsName/);
    equal(after(sans("a.example.com", "new.example.com")), "");
    equal(after(EXTERNAL, EXTERNAL), "");
  });

  it("is taken with another master, whose name may have a new address after it was gone", () => {
    const config = without(["master-3"]);
    config.hosts.push(rawHost("master", 4));
    deepEqual(problemsOf(config, { builtWith: of(goodConfig()) }), []);
    const after = builtWith(parseCluster(config), of(goodConfig()));
    const back = edited((raw) => void Object.assign(raw.hosts[4]!, { address: "192.168.10.109" }));
    equal(back.hosts[4]!.name, "master-3");
    deepEqual(problemsOf(back, { builtWith: after }), []);
  });

  it("is taken with another host of etcd, but not with others only", () => {
    const exchanged = (count: number) => {
      const config = without(["etcd-1", "etcd-2", "etcd-3"].slice(0, count));
      for (let i = 0; i < count; i++) config.hosts.push(rawHost("etcd", 4 + i));
      return problemsOf(config, { builtWith: of(goodConfig()) });
    };
    deepEqual(exchanged(2), []);
    deepEqual(exchanged(3), [
      "hosts (etcd): etcd-4 192.168.10.204, etcd-5 192.168.10.205, etcd-6 192.168.10.206 has none of the hosts that the cluster runs on",
      "fix: keep etcd-3 for now, and replace it with the next pulumi up",
    ]);
  });

  it("is refused with all that it changes at once", () => {
    const config = goodConfig({ network: { podCidr: "10.200.0.0/16", dnsDomain: "other.local" } });
    deepEqual(
      problemsOf(config, { builtWith: of(goodConfig()) }).filter((line) => line !== CURE),
      [
        `network.podCidr: 10.200.0.0/16 was 10.244.0.0/16 ${refused}`,
        `network.dnsDomain: other.local was cluster.local ${refused}`,
      ],
    );
  });

  it("is refused for a profile with another part of the pod network for each node", () => {
    const config = goodConfig({
      profile: "large",
      hosts: [
        ...rawHosts("loadbalancer", 2),
        ...rawHosts("master", 3),
        ...rawHosts("etcd", 3),
        ...rawHosts("worker", 50),
      ],
    });
    equal(
      problemsOf(config, { builtWith: of(goodConfig()) })[0],
      `profile (pod network of each node): /25 was /24 ${refused}`,
    );
  });

  it("is taken as it was, and with workers that come and go", () => {
    const before = of(goodConfig());
    deepEqual(problemsOf(goodConfig(), { builtWith: before }), []);
    deepEqual(
      problemsOf(
        edited((config) => void config.hosts.push(rawHost("worker", 4))),
        { builtWith: before },
      ),
      [],
    );
    deepEqual(problemsOf(without(["worker-3"]), { builtWith: before }), []);
  });

  it("is taken with hosts in another order", () => {
    const config = goodConfig();
    deepEqual(problemsOf({ ...config, hosts: config.hosts.toReversed() }, { builtWith: of(config) }), []);
  });

  it("is taken with another profile and other settings of the control plane", () => {
    const config = goodConfig({
      profile: "medium",
      controlPlane: { extraSans: ["api.example.com"] },
      hosts: [...goodConfig().hosts, ...rawHosts("worker", 10).slice(3)],
    });
    deepEqual(problemsOf(config, { builtWith: of(goodConfig()) }), []);
    deepEqual(warningsOf(config, { builtWith: of(goodConfig()) }), []);
  });
});

describe("a living cluster's CAs", () => {
  const NONE: OwnCas = { clusterCa: undefined, frontProxyCa: undefined, etcdCa: undefined };
  const ETCD = "ha-kubernetes:etcdCaCert (with etcdCaKey)";
  let own: OwnCas, other: OwnCas;
  before(function () {
    need(this, "openssl");
    own = { ...NONE, etcdCa: testCa() };
    other = { ...NONE, etcdCa: testCa() };
  });

  /** The fingerprint that openssl prints for the CA of etcd. */
  const named = ({ etcdCa }: OwnCas) => {
    const args = ["x509", "-noout", "-fingerprint", "-sha256"];
    const said = execFileSync("openssl", args, { input: etcdCa?.certPem, encoding: "utf8" });
    return `sha256 ${said.trim().split("=")[1]}`;
  };
  /** Problems of a cluster that was built with some CAs and is now given others. */
  const changed = (from: OwnCas, to: OwnCas) =>
    problemsOf(goodConfig(), {
      builtWith: builtWith(parseCluster(goodConfig(), { ownCas: from })),
      ownCas: to,
    });

  it("can't be exchanged, and fingerprints say which is which", () => {
    deepEqual(changed(own, other), [`${ETCD}: ${named(other)} was ${named(own)} ${refused}`, ROTATE]);
  });

  it("can't become the operator's own where the package made them", () => {
    deepEqual(changed(NONE, own), [`${ETCD}: ${named(own)} was none ${refused}`, ROTATE]);
  });

  it("can't be made anew where the operator's own were given", () => {
    deepEqual(changed(own, NONE), [`${ETCD}: none was ${named(own)} ${refused}`, ROTATE]);
  });

  it("are told apart by each of their keys in the config", () => {
    const all: OwnCas = { clusterCa: own.etcdCa, frontProxyCa: own.etcdCa, etcdCa: own.etcdCa };
    deepEqual(
      changed(NONE, all).flatMap((line) => /^ha-kubernetes:(\w+)/.exec(line)?.[1] ?? []),
      ["clusterCaCert", "frontProxyCaCert", "etcdCaCert"],
    );
  });

  it("may stay, also with a certificate that is written differently", () => {
    deepEqual(changed(NONE, NONE), []);
    const spaced = { ...own, etcdCa: { certPem: `# etcd\n${own.etcdCa?.certPem}\n\n` } };
    deepEqual(changed(own, spaced), []);
  });

  it("are no matter where an earlier run did not record them, and are recorded then", () => {
    const before = of(goodConfig());
    deepEqual(problemsOf(goodConfig(), { builtWith: before, ownCas: own }), []);
    equal(builtWith(parseCluster(goodConfig(), { ownCas: own }), before)[ETCD], named(own));
  });

  it("are refused if they are no certificates, and a key in their place is not printed", () => {
    const wrong: OwnCas = { ...NONE, clusterCa: { certPem: "ca.crt" }, etcdCa: { certPem: PRIVATE_KEY } };
    const [first, cure, second] = problemsOf(goodConfig(), { ownCas: wrong });
    equal(first, 'ha-kubernetes:clusterCaCert: "ca.crt" is not a certificate in PEM');
    equal(cure, "fix: pulumi config set clusterCaCert < ca.crt");
    match(second ?? "", /^ha-kubernetes:etcdCaCert: \(a private key, not printed\) is not/);
  });
});

describe("what a cluster was built with", () => {
  it("stays the same in a second run, and follows a setting that `up` has changed", () => {
    const first = of(goodConfig());
    const grown = goodConfig({ controlPlane: { extraSans: ["api.example.com"] } });
    const second = builtWith(parseCluster(grown, { builtWith: first }), first);
    equal(second["controlPlane.extraSans"], "api.example.com");
    deepEqual(builtWith(parseCluster(goodConfig(), { builtWith: second }), second), first);
  });
});
