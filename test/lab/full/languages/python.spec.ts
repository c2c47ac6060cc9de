import { strict as assert } from "node:assert";
import { existsSync } from "node:fs";
import { cp, mkdtemp, realpath, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Engine } from "../../../../lab/engine";
import * as hosts from "../../../../lab/hosts/hosts";
import { inLabNetwork, STACK } from "../../../../lab/lab";
import { run } from "../../../../lab/run";
import { pulumiUp, writeKubeconfig } from "../../../../lab/up";
import { pend } from "../../../unit/support/programs";
import { assertChecksPassed } from "../../support/checks";
import { beforeWithoutTimeout, COMPACT, newHosts, removeAll } from "../../support/cluster";
import { deleteLines, restoreLines, setLost } from "../../support/hostLines";
import { kubectl, nodeNames } from "../../support/kubectl";
import { editConfig, failingUp, lab, progress } from "../../support/lab";
import { eventually, scaled } from "../../support/timeouts";

describe("examples/python and examples/yaml, after pulumi package add", function () {
  this.timeout(scaled(900) * 1000);
  this.bail(true);
  let bin: string;
  let directory: string | undefined;
  let python: Engine, yaml: Engine;
  const up = () => pulumiUp(lab, python, progress);
  const record = () => python.pulumi(["stack", "output", "builtWith", "--json"]);

  /** A copy of an example with the package's SDK. Outside the lab's network, as the installation needs the registries. */
  async function project(example: string): Promise<Engine> {
    const root = join(directory!, example);
    await cp(join(lab.root, "examples", example), root, { recursive: true });
    const engine = new Engine({ ...lab, root }, bin);
    const add = ["package", "add", join(lab.root, "provider")];
    await run(join(bin, "pulumi"), add, { cwd: root, env: engine.env });
    await engine.pulumi(["stack", "init", STACK]);
    return engine;
  }

  before(async function () {
    // The CLI that the lab compiles has no other language hosts, so this needs the official one on PATH.
    bin = await run("bash", [join(lab.root, "lab/tools/pulumi.sh"), "--found"]);
    if (!["python", "yaml"].every((name) => existsSync(join(bin, `pulumi-language-${name}`))))
      pend(this, "needs Pulumi on PATH, with its language hosts for Python and YAML");
  });

  beforeWithoutTimeout(async () => {
    await newHosts({ ...COMPACT, masters: 4 });
    await deleteLines("m4");
    directory = await realpath(await mkdtemp(join(tmpdir(), "ha-kubernetes-languages-")));
    python = await project("python");
    yaml = await project("yaml");
  });

  after(async () => {
    await removeAll();
    if (directory !== undefined) await rm(directory, { recursive: true, force: true });
  });

  it("previews the cluster from YAML, with the policy pack's directory", async () => {
    const output = await yaml.pulumi(["preview", "--policy-pack", join(lab.root, "dist/policies")]);
    assert.match(output, /HaCluster/);
    assert.match(output, /monitoring-on/);
  });

  it("builds the cluster and the program's own object from Python", async () => {
    assertChecksPassed(await up());
    await writeKubeconfig(lab, python);
    assert.equal(await kubectl("get", "namespace", "team", "-o", "name"), "namespace/team");
  });

  it("has no private key in clear in its state", async () => {
    assert.doesNotMatch(await python.pulumi(["stack", "export"]), /-BEGIN [A-Z ]*PRIVATE KEY-/);
  });

  it("refuses a change that the cluster can't take, and keeps its record", async () => {
    const before = await record();
    await editConfig((cluster) => (cluster["kubernetesVersion"] = "1.35.8"));
    assert.match(await failingUp(up), /kubernetesVersion.*1\.35\.8.*downgrade/);
    await editConfig((cluster) => delete cluster["kubernetesVersion"]);
    assert.equal(await record(), before);
  });

  it("replaces a dead control plane node by `lost: true`", async () => {
    await hosts.kill(lab, "m1");
    await setLost("m1");
    await restoreLines("m4");
    assertChecksPassed(await up());
    assert.deepEqual(await nodeNames("node-role.kubernetes.io/control-plane"), ["m2", "m3", "m4"]);
  });

  it("has a stack on which ha reports nothing broken", async () => {
    const ha = [join(lab.root, "dist/ha/main.js"), "--stack", STACK, "--config-file", python.configFile];
    const warningsPass = ["sh", "-c", '"$@"; [ $? -le 1 ]', "sh"];
    await eventually(120, async () => {
      const options = { cwd: join(directory!, "python"), env: python.env };
      progress.say(await run("nsenter", inLabNetwork(lab, ...warningsPass, ...ha, "health"), options));
    });
  });

  it("changes nothing in a second up", async () => {
    assert.deepEqual(Object.keys((await up()).changes), ["same"]);
  });
});
