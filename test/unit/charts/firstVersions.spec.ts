import { strict as assert } from "node:assert";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { chartOf } from "../../../components/charts";
import { locate, sha256Of } from "../../../components/charts/chartFile";
import { parseCluster } from "../../../components/spec/parse";
import { ADVISED_CALICO as ADVISED, DEFAULT_VERSIONS } from "../../../components/spec/programVersions";
import { addOnsIn } from "../../../components/spec/services";
import { firstVersions, type Site } from "../../../components/stack/firstVersions";
import { goodConfig } from "../spec/configs";
import { testFolder } from "../support/folder";
import { need } from "../support/programs";
import { chartServer, withEngine } from "./chartServer";

const EARLIER = "3.31.7";
const fileOf = (version: string): string => chartOf("tigera-operator", version).file;

describe("Calico's version in a stack without a record", () => {
  before(function () {
    need(this, "curl");
  });
  const server = chartServer();
  const folder = testFolder();
  const parse = (config: Record<string, unknown>, more: Partial<Site>) => {
    const site = { directory: folder(), chart: undefined, namesCalico: false, ...more };
    return parseCluster(goodConfig(config), {
      firstVersions: firstVersions(parseCluster(goodConfig(config)), site),
    });
  };
  const choose = (config: Record<string, unknown> = {}, more: Partial<Site> = {}) =>
    withEngine(() => parse(config, more).versions.calico);
  const have = (...versions: string[]): void => {
    for (const version of versions) writeFileSync(join(folder(), fileOf(version)), "chart");
  };
  const bundle = (...versions: string[]): Record<string, unknown> =>
    bundleOf(versions.map((one) => `images/${one}.tar quay.io/calico/node:v${one}`));
  const bundleOf = (files: string[]): Record<string, unknown> => {
    const lines = files.map((file) => `${"0".repeat(64)} ${file}\n`);
    server.publish("manifest.txt", lines.join(""));
    const manifestSha256 = sha256Of(Buffer.from(lines.join("")));
    return { artifacts: { source: "Bundle", baseUrl: server.url, manifestSha256 } };
  };

  for (const [versions, expected] of [
    [[], ADVISED],
    [[EARLIER], EARLIER],
    [[EARLIER, ADVISED], ADVISED],
  ] as const)
    it(`is ${expected} with the charts [${versions.join(", ")}]; only the earlier one gives a warning`, async () => {
      have(...versions);
      const { value, logged } = await choose();
      assert.deepEqual([value, logged.includes("versions.calico")], [expected, expected === EARLIER]);
    });

  it("is the bundle's newest", async () => {
    assert.equal((await choose(bundle(EARLIER))).value, EARLIER);
    assert.equal((await choose(bundle(EARLIER, ADVISED))).value, ADVISED);
  });

  it("is the earlier one if the bundle's manifest can't be had, or is not the pinned one", async () => {
    const { artifacts } = bundle(ADVISED) as { artifacts: object };
    for (const change of [{ baseUrl: `${server.url}/none` }, { manifestSha256: "a".repeat(64) }])
      assert.equal((await choose({ artifacts: { ...artifacts, ...change } })).value, EARLIER);
  });

  it("is that of the argument calicoChart, whatever else the site has", async () => {
    const { pinned } = locate(chartOf("tigera-operator", ADVISED));
    for (const [chart, expected] of [
      [{ path: "vendor/calico.tgz" }, EARLIER],
      [{ path: `vendor/${fileOf(EARLIER)}` }, EARLIER],
      [{ sha256: "a".repeat(64) }, EARLIER],
      [{ path: `vendor/${fileOf(ADVISED)}` }, ADVISED],
      [{ path: "vendor/calico.tgz", sha256: pinned }, ADVISED],
    ] as const)
      for (const config of [{}, bundle(EARLIER)])
        assert.equal((await choose(config, { chart })).value, expected, JSON.stringify(chart));
  });

  it("is the config's own, without a warning", async () => {
    have(EARLIER);
    const { value, logged } = await choose({ versions: { calico: "3.31.8" } }, { namesCalico: true });
    assert.deepEqual([value, logged], ["3.31.8", ""]);
  });

  describe("and the other versions", () => {
    const OF_EARLIER_RELEASE = [
      "github.com/containerd/containerd/releases/download/v2.3.4/containerd-2.3.4-linux-amd64.tar.gz",
      "images/a.tar docker.io/cloudnativelabs/kube-router:v2.1.0 quay.io/prometheus/alertmanager:v0.28.1",
      "images/b.tar docker.io/library/nginx:1.28.0",
    ];
    const versions = async (config: Record<string, unknown>, more: Partial<Site> = {}) => {
      const services = {
        network: { cni: "kube-router" },
        monitoring: { enabled: true },
        samples: { webApp: true },
      };
      const { value: spec, error } = await withEngine(() => parse({ ...services, ...config }, more));
      assert(spec, error);
      const { alertmanager, nginx } = addOnsIn(spec);
      return [spec.versions.containerd, spec.versions.kubeRouter, alertmanager, nginx];
    };

    it("are those of a bundle that was made for an earlier release, unless the config names one", async () => {
      const config = bundleOf(OF_EARLIER_RELEASE);
      assert.deepEqual(await versions(config), ["2.3.4", "2.1.0", "0.28.1", "1.28.0"]);
      assert.equal((await versions({ ...config, versions: { kubeRouter: "2.9.0" } }))[1], "2.9.0");
    });

    it("are those that an adopted cluster runs, also if its bundle has the pinned ones", async () => {
      const config = bundleOf([
        `images/a.tar docker.io/cloudnativelabs/kube-router:v${DEFAULT_VERSIONS.kubeRouter}`,
      ]);
      const running = "containerd://2.3.4 containerd://v2.3.4 docker.io/cloudnativelabs/kube-router:v2.1.0";
      assert.deepEqual((await versions(config, { running })).slice(0, 2), ["2.3.4", "2.1.0"]);
    });
  });

  it("of an adopted cluster is the one that it runs", async () => {
    have(ADVISED);
    assert.equal((await choose({}, { running: `quay.io/calico/node:v${EARLIER}` })).value, EARLIER);
  });

  it("of an adopted cluster that does not answer is the only one that the project has had, and is never guessed", async () => {
    const adopt = () => choose({}, { running: "" });
    assert.match((await adopt()).error?.message ?? "", /versions\.calico/);
    writeFileSync(join(folder(), "SHA256SUMS"), `${"a".repeat(64)}  ${fileOf(EARLIER)}\n`);
    assert.equal((await adopt()).value, EARLIER);
    have(ADVISED);
    assert.match((await adopt()).error?.message ?? "", /versions\.calico/);
  });

  it("stays the earlier one for a program that calls parseCluster, which may have a running cluster", () => {
    for (const options of [{}, { builtWith: {} }])
      assert.equal(parseCluster(goodConfig(), options).versions.calico, EARLIER);
  });
});
