import { strict as assert } from "node:assert";
import { cp, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { storedResources } from "../../../../lab/checkpoint";
import { run } from "../../../../lab/run";
import { engineOf, readState } from "../../../../lab/up";
import { EXTERNAL, withCluster } from "../../support/cluster";
import { lab, progress } from "../../support/lab";

describe("the state of a cluster's stack", () => {
  withCluster(EXTERNAL);

  it("is sufficient for a preview without access to the hosts, which shows no changes", async () => {
    const engine = await engineOf(lab);
    const state = await readState(lab);
    assert(state);
    const folder = await mkdtemp(join(tmpdir(), "ha-kubernetes-preview-"));
    try {
      await cp(join(lab.dir, "state"), join(folder, "state"), { recursive: true });
      await cp(engine.configFile, join(folder, "Pulumi.lab.yaml"));
      const words = [
        "-C",
        lab.root,
        "preview",
        "--stack",
        "lab",
        "--config-file",
        join(folder, "Pulumi.lab.yaml"),
      ];
      const env = { ...engine.env, PULUMI_BACKEND_URL: `file://${join(folder, "state")}` };
      // A preview tries to log in to the hosts, so it gets a network of its own in which there are none.
      const alone = [
        "--net",
        "bash",
        "-c",
        'ip link set lo up && exec "$0" "$@"',
        join(state.tools.pulumi, "pulumi"),
      ];
      await run("unshare", [...alone, ...words, "--expect-no-changes", "--non-interactive"], { env });
    } finally {
      await rm(folder, { recursive: true });
    }
  });

  it("has at most 3 commands and 8 KB (compressed) for each worker", async () => {
    const resources = await storedResources(lab);
    const ofWorker = resources.filter(({ urn }) => urn.includes("::lab-worker-w1"));
    assert.equal(ofWorker.filter(({ type }) => type.startsWith("command:")).length, 3);
    const compressed = (some: typeof resources) => gzipSync(JSON.stringify(some)).length;
    const bytes =
      compressed(resources) - compressed(resources.filter((resource) => !ofWorker.includes(resource)));
    progress.say(`a worker in the state: ${JSON.stringify(ofWorker).length} bytes, ${bytes} compressed`);
    assert(bytes > 1000 && bytes <= 8192, `${bytes} bytes`);
  });
});
