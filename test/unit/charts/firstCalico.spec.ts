import { strict as assert } from "node:assert";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { chartOf } from "../../../components/charts";
import { locate, sha256Of } from "../../../components/charts/chartFile";
import { parseCluster } from "../../../components/spec/parse";
import { ADVISED_CALICO as ADVISED } from "../../../components/spec/programVersions";
import { withFirstCalico, type CalicoSite } from "../../../components/stack/firstCalico";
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
  const site = (more: Partial<CalicoSite> = {}): CalicoSite => ({
    directory: folder(),
    chart: undefined,
    adopted: false,
    ...more,
  });
  const choose = (config: Record<string, unknown> = {}, more: Partial<CalicoSite> = {}) =>
    withEngine(() => parseCluster(withFirstCalico(goodConfig(config), site(more))).versions.calico);
  const have = (...versions: string[]): void => {
    for (const version of versions) writeFileSync(join(folder(), fileOf(version)), "chart");
  };
  const bundle = (...versions: string[]): Record<string, unknown> => {
    const lines = versions.map((one) => `${"0".repeat(64)} images/${one}.tar quay.io/calico/node:v${one}\n`);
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

  it("is the config's own, and the other versions stay", async () => {
    assert.equal((await choose({ versions: { calico: "3.31.8" } })).value, "3.31.8");
    const config = withFirstCalico(goodConfig({ versions: { kubeRouter: "2.99.0" } }), site());
    assert.equal(parseCluster(config).versions.kubeRouter, "2.99.0");
  });

  it("leaves a config alone that has faults there, or another pod network", () => {
    const changes = [{ versions: "3" }, { versions: { calico: "x" } }, { artifacts: { source: "x" } }];
    for (const config of ["text", ...[...changes, { network: { cni: "kube-router" } }].map(goodConfig)])
      assert.equal(withFirstCalico(config, site()), config);
  });

  it("of an adopted cluster is the only one that the project has had, and is never guessed", async () => {
    const adopt = () => choose({}, { adopted: true });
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
