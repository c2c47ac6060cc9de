import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { TestHost } from "../host/testHost";

describe("local volumes of a worker that leaves", () => {
  let host: TestHost;
  TestHost.each((made) => (host = made));

  const run = (phase: string, folder: string) =>
    host.run({
      phase,
      shell: ["resources/node/scripts/node.sh", "resources/node/scripts/wipe.sh"],
      variables: { ENDPOINT: "192.0.2.100:6443", LOCAL_PATH: folder },
    });
  const wipe = (folder: string) => run("wipe_local_volumes", folder);

  /** Runs the part of phase `stage` that notes volumes. The host is a node afterwards. */
  async function stage(folder: string) {
    const { status, stderr } = await run('note_earlier_volumes; touch "$STATE_DIR/built"', folder);
    assert.equal(status, 0, stderr);
  }

  /** Gives the node a volume of its own, stages it again, and wipes it; returns what is left. */
  async function leftOf(folder: string) {
    host.write(`${folder}/pvc-own/file`, "");
    await stage(folder);
    assert.equal((await wipe(folder)).status, 0);
    return readdirSync(host.at(folder));
  }

  it("are deleted, but not those that another cluster had left before the build", async () => {
    host.write("/var/my data/pvc-earlier/file", "");
    await stage("/var/my data");
    assert.deepEqual(await leftOf("/var/my data"), ["pvc-earlier"]);
  });

  for (const first of ["/var/first", ""])
    it(`are deleted, but not those in a directory that the node got after ${first || "none"}`, async () => {
      await stage(first);
      host.write("/var/data/pvc-earlier/file", "");
      await stage("/var/data");
      assert.deepEqual(await leftOf("/var/data"), ["pvc-earlier"]);
    });

  it("are all deleted on a node that an earlier release has built", async () => {
    host.write("/var/lib/ha-kubernetes/built", "");
    host.write("/var/data/pvc-older/file", "");
    host.write("/var/data/other", "");
    await stage("/var/data");
    assert.deepEqual(await leftOf("/var/data"), ["other"]);
  });

  it("are deleted, but no other files in their folder", async () => {
    host.write("/var/lib/local-path/pvc-1_default_data/file", "gone");
    host.write("/var/lib/local-path/lost+found/file", "kept");
    const { status, stderr } = await wipe("/var/lib/local-path");
    assert.equal(status, 0, stderr);
    assert.throws(() => host.read("/var/lib/local-path/pvc-1_default_data/file"), /ENOENT/);
    assert.equal(host.read("/var/lib/local-path/lost+found/file"), "kept");
  });

  it("are deleted with their folder if that is empty then, and a second wipe succeeds", async () => {
    host.write("/var/lib/local-path/pvc-1_default_data/file", "gone");
    for (let i = 0; i < 2; i++) assert.equal((await wipe("/var/lib/local-path")).status, 0);
    assert.throws(() => host.read("/var/lib/local-path"), /ENOENT/);
  });

  it("are not deleted without the name of their folder", async () => {
    assert.notEqual((await wipe("")).status, 0);
  });
});
