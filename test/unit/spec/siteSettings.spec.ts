import assert from "node:assert/strict";
import { parse } from "yaml";
import { authenticationConfig, AUTHENTICATION } from "../../../components/resources/controlplane/apiFiles";
import { reservedWords } from "../../../components/resources/controlplane/controlPlane";
import { initConfig } from "../../../components/resources/controlplane/kubeadm";
import { calicoBgpObjects } from "../../../components/addons/network/bgp";
import { calicoValues } from "../../../components/addons/network/calicoValues";
import { parseCluster } from "../../../components/spec/parse";
import { builtWith, type BuiltWith } from "../../../components/spec/record/builtWith";
import { goodConfig, problemsOf, warningsOf, withHost } from "./configs";

const worker = (keys: Record<string, unknown>): unknown => withHost("worker-1", keys);
const flags = (apiServerArgs: object): unknown => goodConfig({ controlPlane: { apiServerArgs } });
const OIDC = { issuerUrl: "https://sso.example.com/", clientId: "kubernetes" };
const PEER = { address: "192.168.10.1", asn: 65_000 };
const TAINTED = { taints: ["gpu:NoSchedule"] };
const ALL_TAINTED = withHost(
  "worker-3",
  TAINTED,
  withHost("worker-2", TAINTED, withHost("worker-1", TAINTED)),
);

const REFUSED: [config: unknown, problem: RegExp][] = [
  [worker({ labels: { "a/b/c": "x" } }), /labels.*a\/b\/c.*key/],
  [worker({ labels: { a: "two words" } }), /labels.*value/],
  [worker({ labels: { a: ["x"] } }), /labels\.a/],
  [worker({ labels: { "topology.kubernetes.io/zone": "a" } }), /key zone/],
  [worker({ taints: ["gpu=true"] }), /taints\[0\].*NoSchedule/s],
  [worker({ taints: ["a=1:NoSchedule", "a=2:NoSchedule"] }), /taints\[1\].*repeats/],
  [worker({ taints: ["node.kubernetes.io/not-ready:NoExecute"] }), /Kubernetes manages/],
  [withHost("lb-1", { labels: { a: "b" } }), /no Kubernetes node/],
  [
    withHost("master-1", { labels: { "node-role.kubernetes.io/worker": "" } }),
    /role: \[control-plane, worker\]/,
  ],
  [ALL_TAINTED, /every worker/],
  [flags({ "etcd-servers": "x" }), /--etcd-servers, which the package owns/],
  [flags({ etcd_servers: "x" }), /write etcd-servers/],
  [flags({ "--event-ttl": "1h" }), /write event-ttl/],
  [flags({ "oidc-client-id": "x" }), /controlPlane\.oidc/],
  [flags({ "disable-admission-plugins": "A, PodSecurity" }), /disables PodSecurity/],
  [flags({ "external-hostname": "@host@" }), /as written/],
  [goodConfig({ controlPlane: { schedulerArgs: { "leader-elect": false } } }), /--leader-elect/],
  [goodConfig({ controlPlane: { oidc: { ...OIDC, issuerUrl: "http://sso" } } }), /issuerUrl.*https/],
  [goodConfig({ kubelet: { systemReserved: { memory: "512m" } } }), /512Mi/],
  [goodConfig({ kubelet: { systemReserved: { cpu: 500 } } }), /500m/],
  [goodConfig({ kubelet: { imageGCHighThresholdPercent: 70 } }), /69 or less/],
  [goodConfig({ kubelet: { maxPods: 300 }, network: { cni: "kube-router" } }), /253/],
  [goodConfig({ network: { cni: "none", mtu: 9000 } }), /network\.mtu.*no effect/],
  [goodConfig({ network: { cni: "kube-router", bgp: { asn: 100, peers: [PEER] } } }), /private/],
  [goodConfig({ network: { bgp: { peers: [PEER, PEER] } } }), /peers\[1\]/],
];

describe("a site's settings", () => {
  for (const [config, problem] of REFUSED)
    it(`are refused: ${problem.source}`, () => assert.match(problemsOf(config).join("\n"), problem));

  it("let a running cluster lose its last untainted worker", () => {
    const options = { builtWith: builtWith(parseCluster(goodConfig())) };
    assert.match(warningsOf(ALL_TAINTED, options).join("\n"), /every worker/);
  });

  it("keep NodeRestriction beside the operator's admission plugins", () => {
    const config = initConfig(parseCluster(flags({ "enable-admission-plugins": "AlwaysPullImages" })));
    assert.match(config, /value: NodeRestriction,AlwaysPullImages/);
  });

  it("keep the tokens of running pods valid beside the operator's issuer and audiences", () => {
    const own = { "service-account-issuer": "https://id.example.com", "api-audiences": "vault" };
    const config = initConfig(parseCluster(flags(own)));
    const kubeadms = "https://kubernetes.default.svc.cluster.local";
    assert.deepEqual(config.match(/(?<=name: service-account-issuer\s+value: )\S+/g), [
      own["service-account-issuer"],
      kubeadms,
    ]);
    assert(config.includes(`value: ${kubeadms},vault\n`), config);
  });

  it("leave a control plane node its certificate if extraSans has its address, and warn of a worker's", () => {
    const { masters, workers } = parseCluster(goodConfig()).hosts;
    const [master, worker] = [masters[0]!.address, workers[0]!.address];
    const config = { controlPlane: { extraSans: [master, worker] } };
    const reserved = reservedWords(parseCluster(goodConfig(config))).split("\n");
    assert.deepEqual([reserved.includes(master), reserved.includes(worker)], [false, true]);
    const warned = parseCluster(goodConfig(config)).warnings.filter(
      ({ path }) => path === "controlPlane.extraSans",
    );
    assert.deepEqual(
      warned.map(({ message }) => message.includes(workers[0]!.name)),
      [true],
    );
  });

  it("change the API servers' authentication only with an issuer, whose address stays as typed", () => {
    assert.equal(authenticationConfig(parseCluster(goodConfig())), AUTHENTICATION);
    const text = authenticationConfig(parseCluster(goodConfig({ controlPlane: { oidc: OIDC } })));
    const { jwt } = parse(text) as { jwt: { issuer: object }[] };
    assert.deepEqual(jwt[0]?.issuer, { url: OIDC.issuerUrl, audiences: ["kubernetes"] });
  });

  it("give Calico the MTU less VXLAN's header, and BGP for the peers only", () => {
    const cluster = parseCluster(goodConfig({ network: { mtu: 9000, bgp: { peers: [PEER] } } }));
    const { mtu, bgp } = calicoValues(cluster).installation.calicoNetwork;
    assert.deepEqual([mtu, bgp], [8950, "Enabled"]);
    assert.deepEqual(
      calicoBgpObjects(cluster.network).map(({ spec }) => spec),
      [
        { asNumber: 64_512, nodeToNodeMeshEnabled: false },
        { peerIP: PEER.address, asNumber: PEER.asn },
      ],
    );
  });
});

describe("the kubelets' reservations", () => {
  /** The record after one more `up`. */
  const next = (before: BuiltWith, config: unknown = goodConfig()): BuiltWith =>
    builtWith(parseCluster(config, { builtWith: before }), before);
  /** A record from before the section existed. */
  const EARLIER: BuiltWith = { name: "test" };

  it("are those of a new cluster in its later runs too", () => {
    const first = parseCluster(goodConfig());
    assert.match(initConfig(first), /systemReserved/);
    const later = parseCluster(goodConfig(), { builtWith: next(builtWith(first)) });
    assert.deepEqual([initConfig(later), later.warnings], [initConfig(first), []]);
  });

  it("never reach a cluster of an earlier release, which is not warned", () => {
    for (const record of [EARLIER, next(EARLIER)]) {
      const cluster = parseCluster(goodConfig(), { builtWith: record });
      assert.doesNotMatch(initConfig(cluster), /Reserved/);
      assert.deepEqual(cluster.warnings, []);
    }
  });

  it("reach such a cluster if its config gets them", () => {
    const config = goodConfig({
      kubelet: { kubeReserved: { cpu: 1 } },
    });
    for (const record of [EARLIER, next(EARLIER, config)]) {
      assert.deepEqual(parseCluster(config, { builtWith: record }).kubelet, { kubeReserved: { cpu: "1" } });
    }
  });
});
