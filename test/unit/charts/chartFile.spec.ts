import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { ChartError, chartOf, verifyChart, type ChartFile, type ChartName } from "../../../components/charts";
import { fetchCharts } from "../../../ha/charts/fetchCharts";
import { outcomeOf } from "./chartServer";
import { versionsFor, DEFAULT_KUBERNETES_VERSION } from "../../../components/spec/versions";
import { CEPH_CSI_IMAGES, NFS_CSI_IMAGES } from "../../../components/spec/services";

const CALICO = chartOf("tigera-operator");
const NAME = "tigera-operator-v3.31.7.tgz";
const RELEASE = "github.com/projectcalico/calico/releases/download/v3.31.7";
const ROOT = resolve(__dirname, "../../..");
const sha256 = (text: string) => createHash("sha256").update(text).digest("hex");

describe("a chart on this machine", () => {
  let folder: string;
  let path: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "chart-"));
    mkdirSync(join(folder, "charts"));
    path = join(folder, "charts", NAME);
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));
  const verify = (file: ChartFile) => verifyChart(CALICO, file);

  describe("verifyChart", () => {
    it("accepts a file with the given sha256", () => {
      writeFileSync(path, "chart");
      assert.deepEqual(verify({ path, sha256: sha256("chart") }), {
        path,
        sha256: sha256("chart"),
      });
    });

    it("reads the sha256 from SHA256SUMS in the same folder", () => {
      writeFileSync(path, "chart");
      writeFileSync(
        join(folder, "charts", "SHA256SUMS"),
        `${sha256("other")}  x${NAME}\n${sha256("chart")}  ${NAME}\n`,
      );
      assert.equal(verify({ path }).sha256, sha256("chart"));
    });

    it("refuses a file with another sha256, and names both", () => {
      writeFileSync(path, "changed");
      assert.throws(() => verify({ path, sha256: sha256("chart") }), {
        message:
          `Calico's chart ${path} has sha256 ${sha256("changed")}, pinned is ${sha256("chart")}. ` +
          "Likely cause: the file was changed, or a proxy answered in its place. " +
          `Next: delete it, and ha charts --directory '${folder}/charts'; don't use it before both agree.`,
      });
    });

    it("refuses a file without a pinned sha256", () => {
      writeFileSync(path, "chart");
      assert.throws(
        () => verify({ path }),
        /has no pinned sha256.*Next: ha charts.*, and commit .*SHA256SUMS/,
      );
    });

    it("names the command for a missing file, by default in charts/", () => {
      assert.throws(
        () => verifyChart({ ...CALICO, file: "tigera-operator-v0.0.1.tgz" }),
        (error: unknown) =>
          error instanceof ChartError &&
          /^Calico's chart charts.tigera-operator-v0\.0\.1\.tgz is not there.* Next: ha charts\.$/.test(
            error.message,
          ),
      );
    });
  });

  describe("chartOf", () => {
    it("has the same versions as the cluster's Calico and the images of the CSI drivers", () => {
      assert.equal(CALICO.version, versionsFor(DEFAULT_KUBERNETES_VERSION)?.calico);
      assert.ok(CEPH_CSI_IMAGES.includes(`quay.io/cephcsi/cephcsi:v${chartOf("ceph-csi-rbd").version}`));
      const nfsplugin = `registry.k8s.io/sig-storage/nfsplugin:v${chartOf("csi-driver-nfs").version}`;
      assert.equal(NFS_CSI_IMAGES.node[0], nfsplugin);
    });

    it("has consistent names, versions and URLs in each line of charts.txt", () => {
      const lines = readFileSync(join(ROOT, "components/charts/charts.txt"), "utf8").split("\n");
      const names = lines.flatMap((line) => {
        if (line === "" || line.startsWith("#")) return [];
        const [name = "", version = "", file = "", address = "", index = "", ...more] = line.split(" ");
        assert.match(file, new RegExp(`^${name}-v?${version.replaceAll(".", "\\.")}\\.tgz$`));
        assert.ok(address.endsWith(`/${file}`) && index.endsWith("/index.yaml"), line);
        assert.deepEqual(more, []);
        return [name];
      });
      assert.deepEqual(names, ["tigera-operator", "ceph-csi-rbd", "csi-driver-nfs"]);
      for (const name of names) assert.ok(chartOf(name as ChartName).title);
    });

    it("gives the product's name for messages", () => {
      assert.throws(() => verifyChart({ ...chartOf("ceph-csi-rbd"), file: "none.tgz" }), {
        message: /^Ceph CSI's chart charts.none\.tgz is not there/,
      });
    });
  });

  describe("ha charts", () => {
    const fetch = (...names: string[]): { status: number; printed: string } => {
      const { error, printed } = outcomeOf(() =>
        fetchCharts(names, join(folder, "charts"), `file://${folder}/mirror`),
      );
      return { status: error ? 1 : 0, printed: printed + (error?.message ?? "") };
    };
    const fetchCalico = () => fetch("tigera-operator");
    const publish = (content: string) => publishAt(RELEASE, NAME, content);
    const publishAt = (path: string, file: string, content: string) => {
      mkdirSync(join(folder, "mirror", path), { recursive: true });
      writeFileSync(join(folder, "mirror", path, file), content);
    };
    const sums = () => readFileSync(join(folder, "charts", "SHA256SUMS"), "utf8");

    it("pins a new file, so that verifyChart accepts it", () => {
      publish("chart");
      const { status, printed } = fetchCalico();
      assert.equal(status, 0);
      assert.match(printed, /Compare it with 'digest' of version 3\.31\.7 in https:\/\/docs\.tigera\.io\//);
      assert.equal(sums(), `${sha256("chart")}  ${NAME}\n`);
      assert.equal(verify({ path }).sha256, sha256("chart"));
    });

    it("downloads the version that the error about a missing chart names", () => {
      const chart = chartOf("tigera-operator", "3.31.8");
      const file = { path: join(folder, "charts", "tigera-operator-v3.31.8.tgz") };
      assert.throws(() => verifyChart(chart, file), /Next: ha charts tigera-operator@3\.31\.8/);
      publishAt(RELEASE.replace("3.31.7", "3.31.8"), chart.file, "newer");
      assert.equal(fetch("tigera-operator@3.31.8").status, 0);
      assert.equal(verifyChart(chart, file).sha256, sha256("newer"));
      assert.match(fetch("tigera-operator@latest").printed, /three numbers/);
    });

    it("downloads the other versions that the project has pinned, as a fresh clone needs them", () => {
      const chart = chartOf("tigera-operator", "3.32.9");
      const file = { path: join(folder, "charts", chart.file) };
      publish("chart");
      publishAt(RELEASE.replace("3.31.7", "3.32.9"), chart.file, "newer");
      fetch("tigera-operator@3.32.9");
      assert(!existsSync(path));
      rmSync(file.path);
      assert.equal(fetchCalico().status, 0);
      assert.equal(verifyChart(chart, file).sha256, sha256("newer"));
      assert.equal(verify({ path }).sha256, sha256("chart"));
    });

    it("only warns of such a version that the mirror no longer has", () => {
      writeFileSync(join(folder, "charts", "SHA256SUMS"), `${sha256("old")}  tigera-operator-v3.30.0.tgz\n`);
      publish("chart");
      const { status, printed } = fetchCalico();
      assert.equal(status, 0);
      assert.match(printed, /v3\.30\.0\.tgz can't be fetched/);
    });

    it("fails if such a version has another checksum, and does not advise to delete the pin", () => {
      const { file } = chartOf("tigera-operator", "3.32.9");
      writeFileSync(join(folder, "charts", "SHA256SUMS"), `${sha256("newer")}  ${file}\n`);
      publish("chart");
      publishAt(RELEASE.replace("3.31.7", "3.32.9"), file, "changed");
      const { status, printed } = fetchCalico();
      assert.equal(status, 1);
      assert.doesNotMatch(printed, /delete/);
    });

    it("downloads the version of Calico that new clusters get too", () => {
      const chart = chartOf("tigera-operator", "3.32.1");
      // Without the line's end, as some editors leave it.
      writeFileSync(join(folder, "charts", "SHA256SUMS"), `${sha256("newer")}  ${chart.file}`);
      publish("chart");
      publishAt(RELEASE.replace("3.31.7", "3.32.1"), chart.file, "newer");
      assert.equal(fetchCalico().status, 0);
      assert.equal(verifyChart(chart, { path: join(folder, "charts", chart.file) }).sha256, sha256("newer"));
      assert.equal(verify({ path }).sha256, sha256("chart"));
    });

    it("takes the mirror as a word, as `npm run charts` does, and another directory", () => {
      publish("chart");
      const words = ["tigera-operator", `file://${folder}/mirror/`, "--directory", join(folder, "own")];
      const { status, stderr } = spawnSync("npm", ["run", "charts", "--", ...words], {
        cwd: ROOT,
        encoding: "utf8",
      });
      assert.equal(status, 0, stderr);
      assert.equal(verify({ path: join(folder, "own", NAME) }).sha256, sha256("chart"));
    });

    it("accepts the same file again, and pins it once", () => {
      publish("chart");
      fetchCalico();
      assert.equal(fetchCalico().status, 0);
      assert.equal(sums(), `${sha256("chart")}  ${NAME}\n`);
    });

    it("refuses a changed file of the pinned version, and keeps the old one", () => {
      publish("chart");
      fetchCalico();
      publish("changed");
      const { status, printed } = fetchCalico();
      assert.equal(status, 1);
      assert.match(printed, new RegExp(`has sha256 ${sha256("changed")}, pinned is ${sha256("chart")}`));
      assert.equal(readFileSync(path, "utf8"), "chart");
    });

    it("leaves no file behind when a download fails", () => {
      const { status, printed } = fetchCalico();
      assert.equal(status, 1);
      assert.match(printed, /can't be fetched \(curl exit code 37\)/);
      assert.equal(existsSync(path), false);
      assert.deepEqual(readdirSync(join(folder, "charts")), []);
    });

    it("downloads all charts by default, and continues when one fails", () => {
      // The project's own lines come before the package's checksums of upstream's files.
      const own = `${sha256("nfs")}  csi-driver-nfs-4.13.4.tgz\n${sha256("ceph")}  ceph-csi-rbd-3.17.1.tgz\n`;
      writeFileSync(join(folder, "charts", "SHA256SUMS"), own);
      publish("chart");
      publishAt("kubernetes-csi.github.io/csi-driver-nfs", "csi-driver-nfs-4.13.4.tgz", "nfs");
      const { status, printed } = fetch();
      assert.equal(status, 1);
      assert.match(printed, /ceph-csi-rbd-3\.17\.1\.tgz can't be fetched/);
      assert.equal(sums(), `${own}${sha256("chart")}  ${NAME}\n`);
      assert(existsSync(join(folder, "charts", "csi-driver-nfs-4.13.4.tgz")));
      publishAt("ceph.github.io/csi-charts/rbd", "ceph-csi-rbd-3.17.1.tgz", "ceph");
      assert.equal(fetch().status, 0);
      assert.equal(
        verifyChart(chartOf("ceph-csi-rbd"), { path: join(folder, "charts", "ceph-csi-rbd-3.17.1.tgz") })
          .sha256,
        sha256("ceph"),
      );
    });

    it("lists the known charts when a name is unknown", () => {
      const { status, printed } = fetch("ceph");
      assert.equal(status, 1);
      assert.equal(
        printed,
        "ceph is not a known chart. Next: use one or more of: tigera-operator ceph-csi-rbd csi-driver-nfs",
      );
    });
  });
});
