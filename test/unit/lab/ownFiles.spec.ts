import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { chartOf, verifyChart } from "../../../components/charts";
import { thisLab, type Lab } from "../../../lab/lab";
import { DEFAULT_SHAPE } from "../../../lab/labHosts";
import { bundleWith, chartsOf, checkOwnFiles, takeCharts } from "../../../lab/ownFiles";
import { testFolder } from "../support/folder";

describe("images and charts that a user brings to the lab", () => {
  const folder = testFolder();
  const lab = (): Lab => ({ ...thisLab(), dir: join(folder(), "lab"), cache: folder() });
  afterEach(() => delete process.env["HA_KUBERNETES_CHARTS"]);

  function archive(file: string, ...images: string[]): void {
    writeFileSync(join(folder(), "manifest.json"), JSON.stringify([{ RepoTags: images }]));
    execFileSync("tar", ["-C", folder(), "-cf", join(folder(), file), "manifest.json"]);
  }

  it("are refused for Calico with the names of all that are missing", async () => {
    archive("node.tar", "quay.io/calico/node:v3.31.7");
    await assert.rejects(
      checkOwnFiles({ ...DEFAULT_SHAPE, cni: "calico", images: folder() }),
      ({ message }: Error) => {
        assert.match(message, /quay\.io\/calico\/typha:.*\n.*tigera-operator-v[\d.]+\.tgz/);
        assert.doesNotMatch(message, /calico\/node/);
        return true;
      },
    );
  });

  it("are refused if the directory is missing, or an archive is none or has no named image", async () => {
    await assert.rejects(
      checkOwnFiles({ ...DEFAULT_SHAPE, charts: join(folder(), "typo") }),
      /--charts \S+typo is no directory/,
    );
    archive("a.tar");
    await assert.rejects(
      checkOwnFiles({ ...DEFAULT_SHAPE, images: folder() }),
      /a\.tar has no image with a name/,
    );
    writeFileSync(join(folder(), "a.tar"), "<html>");
    await assert.rejects(
      checkOwnFiles({ ...DEFAULT_SHAPE, images: folder() }),
      /a\.tar has no readable manifest/,
    );
  });

  it("go into a bundle of their own, under their full names", async () => {
    const bundle = join(folder(), "bundles", "built");
    mkdirSync(join(bundle, "images"), { recursive: true });
    writeFileSync(join(bundle, "manifest.txt"), "abc kubelet\n");
    archive("my images.tar", "nginx:1", "grafana/loki:3", "quay.io/a/b:1");
    const made = await bundleWith(lab(), bundle, await checkOwnFiles({ ...DEFAULT_SHAPE, images: folder() }));
    const [own, added = ""] = readFileSync(join(made, "manifest.txt"), "utf8").split("\n");
    const [sum, path = "", ...images] = added.split(" ");
    assert.equal(own, "abc kubelet");
    assert.deepEqual(images, ["docker.io/library/nginx:1", "docker.io/grafana/loki:3", "quay.io/a/b:1"]);
    assert.equal(String(execFileSync("sha256sum", [join(made, path)])).slice(0, 64), sum);
    assert.equal(readFileSync(join(bundle, "manifest.txt"), "utf8"), "abc kubelet\n");
  });

  it("are found by the stack, which refuses a chart that differs from the checksum beside it", async () => {
    const chart = chartOf("tigera-operator");
    writeFileSync(join(folder(), chart.file), "a chart");
    process.env["HA_KUBERNETES_CHARTS"] = chartsOf(lab());
    await takeCharts(lab(), folder());
    assert.equal(verifyChart(chart).path, join(chartsOf(lab()), chart.file));
    writeFileSync(join(folder(), "SHA256SUMS"), `${"0".repeat(64)}  ${chart.file}\n`);
    await takeCharts(lab(), folder());
    assert.throws(() => verifyChart(chart), /pinned is 0{64}/);
  });
});
