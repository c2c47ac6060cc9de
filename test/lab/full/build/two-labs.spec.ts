import { strict as assert } from "node:assert";
import { createHash } from "node:crypto";
import { mkdtemp, realpath, rm, utimes } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as hosts from "../../../../lab/hosts/hosts";
import { run } from "../../../../lab/run";
import { PARTS } from "../../../../lab/labHosts";
import { COMPACT, removeAll, withNewHosts } from "../../support/cluster";
import { kubectl } from "../../support/kubectl";
import { assertUpChangesNothing, lab, saveKubeconfig, up } from "../../support/lab";

describe("two labs of two checkouts", () => {
  let folder: string | undefined;
  let root = "";
  const second = (...words: string[]) =>
    run("npm", ["run", "--silent", "lab", "--", ...words], { cwd: root });
  const nodesReady = (nodes: string) => nodes.match(/ Ready /g)?.length;

  const panic = async () => (await run("sysctl", ["-n", "kernel.panic"])).trim();
  let panicBefore = "0";

  before(async () => {
    await hosts.down(lab);
    panicBefore = await panic();
    await run("sysctl", ["-q", "kernel.panic=7"]);
  });
  withNewHosts({ ...COMPACT, without: PARTS });
  before(async () => {
    await up();
    await saveKubeconfig();
    folder = await realpath(await mkdtemp(join(tmpdir(), "ha-kubernetes-second-")));
    root = join(folder, "checkout");
    await run("git", ["clone", "--quiet", lab.root, root]);
    await run("cp", ["-al", join(lab.root, "node_modules"), root]);
    // npm installs everything again if this file is older than the clone's package-lock.json.
    await utimes(join(root, "node_modules", ".package-lock.json"), new Date(), new Date());
  });

  after(async () => {
    try {
      await removeAll();
      if (folder === undefined) return;
      await second("down");
      await rm(folder, { recursive: true });
    } finally {
      // Last, as the removal of the last lab writes this test's value again.
      await run("sysctl", ["-q", `kernel.panic=${panicBefore}`]);
    }
  });

  it("run at the same time, each with its own cluster", async () => {
    await second("up", "--profile", "compact", "--without", ...PARTS);
    const ca = (view: string) => createHash("sha256").update(view).digest("hex");
    const view = [
      "config",
      "view",
      "--raw",
      "-o",
      "jsonpath={.clusters[0].cluster.certificate-authority-data}",
    ];
    assert.notEqual(ca(await second("kubectl", ...view)), ca(await kubectl(...view)));
    assert.equal(nodesReady(await second("kubectl", "get", "nodes", "--no-headers")), 3);
    assert.equal(nodesReady(await kubectl("get", "nodes", "--no-headers")), 3);
  });

  it("are independent: removing the second leaves nothing of it behind and does not affect the first", async () => {
    const id = createHash("sha256").update(root).digest("hex").slice(0, 8);
    const traces = `
      find /sys/fs/cgroup -path '*/lab/${id}*' -type d
      find /run/netns -name '*${id}*'
      ip -o link | grep -F '${id}'
      printf '%s\\n' "$ROOT" | grep -lF -f - /proc/[0-9]*/mountinfo /proc/[0-9]*/cmdline 2>/dev/null
      true`;
    // The path is passed by the environment, as the search would find its own command line.
    const left = () => run("bash", ["-c", traces], { env: { ...process.env, ROOT: root } });
    assert.notEqual(await left(), "", "the search finds no traces of a running lab");
    await second("down");
    assert.equal(await left(), "");
    assert.equal(nodesReady(await kubectl("get", "nodes", "--no-headers")), 3);
    await assertUpChangesNothing();
  });

  it("restore the kernel's settings, which kubelets change, when the last lab is removed", async () => {
    assert.equal(await panic(), "10", "no kubelet has changed it");
    await hosts.down(lab);
    assert.equal(
      await panic(),
      "7",
      "kernel.panic was not restored; another lab on this machine would do so later",
    );
  });
});
