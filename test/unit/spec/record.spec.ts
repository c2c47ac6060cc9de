import { deepEqual, equal, match } from "node:assert/strict";
import {
  artifactManifest,
  builtWith,
  parseCluster,
  readRecord,
  type BuiltWith,
} from "../../../components/spec";
import { SETTINGS } from "../../../components/spec/changes";
import { FORMAT, ROTATED_FORMAT, SETTING_KEYS } from "../../../components/spec/record/record";
import { goodConfig, problemsOf, without } from "./configs";

const BUNDLE = { source: "bundle", baseUrl: "https://files.example.com", manifestSha256: "5".repeat(64) };

/** The stored record of a cluster that a release with other versions has built. */
function withVersions(config: unknown, versions: object): BuiltWith {
  const stored = builtWith(parseCluster(config));
  const record = JSON.parse(stored["record"]!) as { versions: object };
  return { ...stored, record: JSON.stringify({ ...record, versions: { ...record.versions, ...versions } }) };
}

describe("the record of a cluster", () => {
  const stored = builtWith(parseCluster(goodConfig()));

  it("has one setting for each of its keys", () => {
    const keys = SETTINGS.flatMap(({ recorded }) => recorded?.[0] ?? []);
    deepEqual(keys.toSorted(), SETTING_KEYS.toSorted());
  });

  it("is read with its format, settings and hosts", () => {
    const { format, settings, hosts } = readRecord(stored);
    deepEqual([format, settings["network.nodeCidrMaskSize"]], [FORMAT, "/24"]);
    deepEqual(new Set(hosts.map(({ name }) => name)), new Set(goodConfig().hosts.map(({ name }) => name)));
  });

  it("is refused in a newer format", () => {
    const [problem = ""] = problemsOf(goodConfig(), {
      builtWith: { ...stored, format: String(ROTATED_FORMAT + 1) },
    });
    match(problem, /written by a later release/);
  });

  for (const record of ["", "{", "{}", '{"settings": {"name": 1}, "hosts": [], "adopted": false}'])
    it(`is refused, and not taken for an empty one, if it is ${record || "empty"}`, () => {
      match(problemsOf(goodConfig(), { builtWith: { ...stored, record } })[0] ?? "", /can't be read/);
    });

  it("keeps keys that a program has added", () => {
    const next = builtWith(parseCluster(goodConfig()), { ...stored, team: "a", adoptedKeys: "yes" });
    deepEqual([next["team"], readRecord(next).adopted], ["a", true]);
  });
});

describe("a cluster of format 1", () => {
  const before = {
    name: "test",
    "hosts (masters)": "master-1 192.168.10.101, master-2 192.168.10.102, master-3 192.168.10.103",
  };

  it("lets no control plane node leave in the up that carries it on, unless it is lost", () => {
    match(
      problemsOf(without(["master-3"]), { builtWith: before })[0] ?? "",
      /^hosts \(master-3\).* has left the config/,
    );
    const config = goodConfig();
    Object.assign(
      config.hosts.find(({ name }) => name === "master-3")!,
      { lost: true },
    );
    deepEqual(problemsOf(config, { builtWith: before }), []);
  });
});

describe("a running cluster, after an update of the package", () => {
  it("keeps its Kubernetes if the config names none", () => {
    const before = builtWith(parseCluster(goodConfig({ kubernetesVersion: "1.35.8" })));
    const { kubernetes, coredns } = parseCluster(goodConfig(), { builtWith: before }).versions;
    deepEqual([kubernetes, coredns], ["1.35.8", "1.13.1"]);
  });

  it("keeps its etcd, container runtime and pod network, also in its next record", () => {
    const config = goodConfig({ artifacts: BUNDLE, network: { cni: "kube-router" } });
    const old = { etcd: "3.6.1", containerd: "2.2.0", kubeRouter: "2.0.0" };
    const before = withVersions(config, old);
    const cluster = parseCluster(config, { builtWith: before });
    const installed = JSON.stringify(artifactManifest(cluster));
    for (const text of ["etcd-v3.6.1-", "containerd-2.2.0-", "kube-router:v2.0.0"])
      equal(installed.includes(text), true, text);
    deepEqual(readRecord(builtWith(cluster, before)).versions, readRecord(before).versions);
  });

  it("takes a later patch release of Calico from the config, and keeps it without the key", () => {
    const before = withVersions(goodConfig(), {});
    const raised = parseCluster(goodConfig({ versions: { calico: "3.31.8" } }), { builtWith: before });
    const { images } = artifactManifest(parseCluster(goodConfig(), { builtWith: builtWith(raised, before) }));
    for (const image of ["quay.io/calico/node:v3.31.8", "quay.io/tigera/operator"])
      equal(images.worker.includes(image), true, image);
  });

  it("is refused if the package can't install these versions", () => {
    const problems = (versions: Record<string, string>): string =>
      problemsOf(goodConfig(), { builtWith: withVersions(goodConfig(), versions) }).join("\n");
    match(problems({ calico: "3.30.0" }), /\(calico\): 3\.30\.0 runs in the cluster/);
    match(problems({ etcd: "3.6.1" }), /versions.etcd: "3\.6\.1" .* no checksums\nfix: add etcd@3.6.1/);
  });
});
