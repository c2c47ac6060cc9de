import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { accessTo } from "../../../components/access";
import { parseCluster } from "../../../components/spec/parse";
import { readOutputs } from "../../../ha/shared/stack";
import { testFolder } from "../support/folder";

const STACK = join(__dirname, "../../../examples/stacks/Pulumi.compact.yaml");
const { config } = parse(readFileSync(STACK, "utf8")) as { config: Record<string, object> };
const CLUSTER = { ...config["ha-kubernetes:cluster"], ssh: { privateKey: "key" } };

describe("the ssh settings of `ha`", () => {
  const folder = testFolder();
  const path = process.env["PATH"];
  afterEach(() => void (process.env["PATH"] = path));

  /** What `ha` uses after an `up` with the key "old", if the config has this cluster and these secrets now. */
  async function used(cluster: object | undefined, secrets: Record<string, string> = { key: "new" }) {
    const values = Object.entries({ ...secrets, ...(cluster && { cluster: JSON.stringify(cluster) }) });
    const answers = {
      stack: { access: accessTo(parseCluster(CLUSTER), "id", "old") },
      config: Object.fromEntries(values.map(([key, value]) => [`ha-kubernetes:${key}`, { value }])),
    };
    for (const [command, answer] of Object.entries(answers))
      writeFileSync(join(folder(), command), JSON.stringify(answer));
    writeFileSync(join(folder(), "pulumi"), `#!/bin/sh\ncat "${folder()}/$1"\n`, { mode: 0o755 });
    process.env["PATH"] = `${folder()}:${path}`;
    return (await readOutputs({})).access;
  }

  it("have the config's key, also under another name", async () => {
    assert.equal((await used(CLUSTER)).sshPrivateKey, "new");
    assert.equal((await used({ ...CLUSTER, ssh: { privateKey: "b" } }, { b: "new" })).sshPrivateKey, "new");
  });

  it("have no key if the config has changed to the agent", async () => {
    assert.equal((await used({ ...CLUSTER, ssh: undefined })).sshPrivateKey, undefined);
  });

  it("have the config's key, user, port and jump host, also while another part of it is wrong", async () => {
    const { hostKey } = (await used(CLUSTER)).hosts[0]!.ssh;
    const ssh = { privateKey: "key", user: "ops", port: "2222", jump: { address: "192.0.2.9", hostKey } };
    const { hosts, sshPrivateKey } = await used({ ...CLUSTER, ssh, kubelet: { maxPods: "many" } });
    assert.equal(sshPrivateKey, "new");
    for (const { ssh: own } of hosts)
      assert.deepEqual([own.user, own.port, own.jump?.address], ["ops", 2222, "192.0.2.9"]);
  });

  it("stay those of the last `up` if the config has no cluster, lacks the secret, or has wrong ssh settings", async () => {
    assert.equal((await used(undefined)).sshPrivateKey, "old");
    assert.equal((await used(CLUSTER, {})).sshPrivateKey, "old");
    assert.equal((await used({ ...CLUSTER, ssh: { privatekey: 1 } })).sshPrivateKey, "old");
  });
});
