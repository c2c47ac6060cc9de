import { strict as assert } from "node:assert";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ChartError, chartOf, requireCharts, usableChart, type ChartFile } from "../../../components/charts";
import { locate, sha256Of } from "../../../components/charts/chartFile";
import { CHART_NAMES, upstreamOf } from "../../../components/charts/charts";
import { ADVISED_CALICO } from "../../../components/spec/programVersions";
import { testFolder } from "../support/folder";
import { need } from "../support/programs";
import { chartServer, outcomeOf, withEngine } from "./chartServer";

const CEPH = chartOf("ceph-csi-rbd");
const sha256 = sha256Of(Buffer.from("chart"));

describe("a chart that a program lacks", () => {
  before(function () {
    need(this, "curl");
  });
  const server = chartServer();
  const folder = testFolder();
  const path = (): string => join(folder(), "charts", CEPH.file);
  const file = (): ChartFile => ({ path: path(), sha256 });
  const provide = (mirror?: string) => () => requireCharts({ "ceph-csi-rbd": file() }, undefined, mirror);

  it("has a checksum in the package, in each version that a new cluster gets", () => {
    for (const chart of [chartOf("tigera-operator", ADVISED_CALICO), CEPH, chartOf("csi-driver-nfs")])
      assert.match(locate(chart, { path: join(folder(), chart.file) }).pinned ?? "", /^[0-9a-f]{64}$/);
  });

  for (const preview of [false, true])
    for (const name of CHART_NAMES)
      it(`is downloaded once, with progress: ${name} in ${preview ? "a preview" : "an up"}`, async () => {
        const chart = chartOf(name);
        const target = join(folder(), "charts", chart.file);
        server.publish(upstreamOf(chart).path, "chart");
        const run = () => requireCharts({ [name]: { path: target, sha256 } }, undefined, server.url);
        const { error, printed } = await withEngine(run, preview);
        assert.ifError(error);
        assert.match(printed, /^downloading http:.*\n.*with the pinned sha256/);
        assert.equal(readFileSync(target, "utf8"), "chart");
        assert.deepEqual(readdirSync(join(folder(), "charts")), [chart.file]);
        assert.ifError((await withEngine(run, preview)).error);
        assert.equal(server.requests().length, 1);
      });

  for (const fault of ["busy", "cut"])
    it(`is asked for again if the server's first answer is ${fault}`, async () => {
      server.publish(upstreamOf(CEPH).path, "chart");
      assert.ifError((await withEngine(provide(`${server.url}/${fault}`))).error);
      assert.equal(readFileSync(path(), "utf8"), "chart");
    });

  it("is refused with another checksum, and leaves no file", async () => {
    server.publish(upstreamOf(CEPH).path, "changed");
    const { error } = await withEngine(provide(server.url));
    assert.match(error?.message ?? "", new RegExp(`pinned is ${sha256}`));
    assert.deepEqual(readdirSync(folder()), []);
  });

  it("comes from upstream through HTTPS_PROXY if the mirror lacks it; the error has both reasons, and names ha charts", async () => {
    const { error } = await withEngine(provide(server.url));
    assert.deepEqual(server.requests(), [`GET /${upstreamOf(CEPH).path}`, "CONNECT ceph.github.io:443"]);
    assert(error instanceof ChartError);
    assert.match(error.message, /404.*403.*Next: ha charts --directory '\S+charts'/);
  });

  it("is not waited for again in the same run when there is no connection, and the proxy's password is not shown", async () => {
    process.env["HTTPS_PROXY"] = `socks9://user:CANARY@${server.url.slice(7)}`;
    const nfs = { path: join(folder(), "nfs.tgz"), sha256 };
    const { error, printed } = await withEngine(() =>
      requireCharts({ "ceph-csi-rbd": file(), "csi-driver-nfs": nfs }),
    );
    assert.equal(printed.match(/downloading/g)?.length, 1);
    assert.match(error?.message ?? "", /Ceph.*ha charts.*\nNFS.*ha charts/);
    assert.doesNotMatch(printed + String(error), /CANARY/);
  });

  it("is left out of a preview with a warning, after one try", async () => {
    const { value, error, logged } = await withEngine(() => {
      provide()();
      return usableChart(CEPH, file(), undefined);
    }, true);
    assert.deepEqual([value, error, server.requests().length], [undefined, undefined, 1]);
    assert.match(logged, /can't be downloaded.*ha charts/);
  });

  it("is not downloaded without a checksum", async () => {
    const calico = { path: join(folder(), "tigera-operator-v3.31.99.tgz") };
    const { error } = await withEngine(() =>
      requireCharts({ "tigera-operator": calico }, { calico: "3.31.99" }, server.url),
    );
    assert.match(error?.message ?? "", /no checksum.*ha charts tigera-operator@3\.31\.99/);
    assert.deepEqual(server.requests(), []);
  });

  it("is not downloaded without an engine, as in tests with mocks", () => {
    server.publish(upstreamOf(CEPH).path, "chart");
    outcomeOf(provide(server.url));
    assert.deepEqual([server.requests(), existsSync(path())], [[], false]);
  });

  it("names a directory that can't be written", async () => {
    server.publish(upstreamOf(CEPH).path, "chart");
    writeFileSync(join(folder(), "charts"), "");
    assert.match((await withEngine(provide(server.url))).error?.message ?? "", /can't be written/);
  });

  it("names curl if that is missing", async () => {
    process.env["PATH"] = folder();
    assert.match((await withEngine(provide(server.url))).error?.message ?? "", /curl can't be run/);
  });
});
