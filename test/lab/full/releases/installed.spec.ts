import { strict as assert } from "node:assert";
import { cp, mkdtemp, realpath, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Engine } from "../../../../lab/engine";
import * as hosts from "../../../../lab/hosts/hosts";
import { inLabNetwork, STACK } from "../../../../lab/lab";
import { pulumiUp, readState, writeKubeconfig } from "../../../../lab/up";
import { Outside } from "../../../docs/installed";
import { assertChecksPassed } from "../../support/checks";
import { beforeWithoutTimeout, COMPACT, removeAll, withNewHosts } from "../../support/cluster";
import { deleteLines, restoreLines, setLost } from "../../support/hostLines";
import { kubectl, nodeNames } from "../../support/kubectl";
import { editConfig, lab, progress } from "../../support/lab";
import { eventually, scaled } from "../../support/timeouts";

const { LAB_IMAGES: images = "", LAB_CHARTS: charts = "" } = process.env;
const cni = images && charts ? "calico" : "kube-router";

describe(`examples/cluster outside the checkout, with the tarball as its dependency, and ${cni}`, function () {
  this.timeout(scaled(900) * 1000);
  this.bail(true);
  withNewHosts({ ...COMPACT, masters: 4, ...(cni === "calico" && { cni, images, charts }) });
  let outside: Outside, project: string, engine: Engine;

  beforeWithoutTimeout(async () => {
    outside = new Outside(await realpath(await mkdtemp(join(tmpdir(), "ha-kubernetes-installed-"))));
    await symlink(join(lab.root, "node_modules"), join(outside.repository, "node_modules"));
    const tarball = outside.run(["npm", "pack", "--silent"], outside.repository).trim();
    project = outside.install("project", join(outside.repository, tarball), { typescript: "^5.9.3" });
    for (const file of ["index.ts", "Pulumi.yaml", "tsconfig.json"])
      await cp(join(lab.root, "examples/cluster", file), join(project, file));
    engine = new Engine({ ...lab, root: project }, (await readState(lab))!.tools.pulumi);
    await engine.pulumi(["stack", "init", STACK]);
    await deleteLines("m4");
  });

  after(async () => {
    await removeAll();
    await rm(outside.directory, { recursive: true, force: true });
  });

  it("builds the cluster and the program's own object by one up", async () => {
    assertChecksPassed(await pulumiUp(lab, engine, progress));
    await writeKubeconfig(lab, engine);
    assert.equal(await kubectl("get", "namespace", "team", "-o", "name"), "namespace/team");
  });

  it("refuses in the preview a change that the cluster can't take", async () => {
    await editConfig((cluster) => (cluster["kubernetesVersion"] = "1.35.8"));
    await assert.rejects(engine.pulumi(["preview"]), ({ output }: { output: string }) =>
      /kubernetesVersion.*1\.35\.8.*downgrade/.test(output),
    );
    await editConfig((cluster) => delete cluster["kubernetesVersion"]);
  });

  it("replaces a dead control plane node by `lost: true`", async () => {
    await hosts.kill(lab, "m1");
    await setLost("m1");
    await restoreLines("m4");
    assertChecksPassed(await pulumiUp(lab, engine, progress));
    assert.deepEqual(await nodeNames("node-role.kubernetes.io/control-plane"), ["m2", "m3", "m4"]);
  });

  it("has an ha that reports nothing broken", async () => {
    const ha = ["node_modules/.bin/ha", "--stack", STACK, "--config-file", engine.configFile, "health"];
    await eventually(120, async () => {
      const { status, stdout, stderr } = outside.attempt(
        ["nsenter", ...inLabNetwork(lab, ...ha)],
        project,
        engine.env,
      );
      progress.say(stdout);
      assert(status === 0 || status === 1, stdout + stderr);
    });
  });
});
