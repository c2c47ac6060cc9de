/** Hosts as a company has them: machines of the same program, named with dots, reached over a second network, by a login of its directory with a certificate. */
import { strict as assert } from "node:assert";
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Cause } from "../../../../ha/health/causes";
import type { Engine } from "../../../../lab/engine";
import type { EventFollower } from "../../../../lab/events";
import { haCommand } from "../../../../lab/hostCommands";
import { outcomeOf, run } from "../../../../lab/run";
import { pulumiUp } from "../../../../lab/up";
import {
  beforeWithoutTimeout,
  COMPACT_WITH_WORKER,
  MASTERS,
  newHosts,
  removeAll,
} from "../../support/cluster";
import { kubectl } from "../../support/kubectl";
import { editConfig, failingUp, lab, progress, runOn, saveKubeconfig } from "../../support/lab";
import { engineWithMachines } from "../../support/machines";
import { Agent } from "../../support/sshAgent";

const USER = "john.doe@corp.example";

/** Two are as long as the name of a node may be. */
const NAMES: Record<string, string> = {
  m1: "cp-1.corp.example",
  m2: "cp-2.corp.example",
  m3: `cp-3.${"a".repeat(45)}.corp.example`,
  w1: `node-1.${"b".repeat(43)}.corp.example`,
};

describe("a company's names and logins", () => {
  const agent = new Agent();
  const key = join(lab.dir, "ssh", "id_ed25519");
  let engine: Engine;
  const up = (): Promise<EventFollower> => pulumiUp(lab, engine, progress);
  const nodes = async (): Promise<string[]> =>
    (await kubectl("get", "nodes", "-o", "jsonpath={.items[*].metadata.name}")).split(" ");

  beforeWithoutTimeout(async () => {
    await newHosts({ ...COMPACT_WITH_WORKER, sshNetwork: true });
    // The lab's key is its own CA. The user has no authorized_keys, so only the certificate lets it in.
    await run("ssh-keygen", ["-q", "-s", key, "-I", "test", "-n", USER, `${key}.pub`]);
    await agent.start();
    await rm(`${key}-cert.pub`);
    const setUp = `set -e; useradd --badname -m -s /bin/bash ${USER}
      echo '"${USER}" ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/john
      echo '${(await readFile(`${key}.pub`, "utf8")).trim()}' >/etc/ssh/ca.pub
      echo 'TrustedUserCAKeys /etc/ssh/ca.pub' >/etc/ssh/sshd_config.d/ca.conf
      systemctl reload ssh`;
    await Promise.all(Object.keys(NAMES).map((host) => runOn(host, setUp)));
    await editConfig((cluster) => {
      cluster["ssh"] = { user: USER };
      cluster["controlPlane"] = { extraSans: ["*.corp.example"] };
      for (const host of cluster.hosts) host.name = NAMES[host.name]!;
    });
    engine = await engineWithMachines(agent);
  });
  after(async () => {
    await agent.stop();
    await removeAll();
  });

  const greet = (host: string): Promise<string> =>
    runOn(host, `sed -i '1i echo Welcome' /home/${USER}/.bashrc`);

  it("are shown by a preview before the machines exist", async () => {
    const shown = await engine.pulumi(["preview"]);
    assert.match(shown, /not known before pulumi up: hosts\[0\]\.address/);
    for (const name of Object.values(NAMES)) assert(shown.includes(`${name}-stage`), name);
  });

  it("name a greeting in .bashrc before any host is changed", async () => {
    await greet("w1");
    assert.match(await failingUp(up), /node-1\.b+\.corp\.example: .*prints "Welcome".*\.bashrc/);
    await runOn("w1", `sed -i 1d /home/${USER}/.bashrc`);
  });

  it("build a cluster whose nodes have these names, and their own addresses", async () => {
    await up();
    await saveKubeconfig();
    assert.deepEqual(await nodes(), Object.values(NAMES));
    const addresses = await kubectl(
      "get",
      "nodes",
      "-o",
      'jsonpath={..addresses[?(@.type=="InternalIP")].address}',
    );
    assert.equal(addresses, "192.168.10.101 192.168.10.102 192.168.10.103 192.168.10.111");
    await runOn(
      "m1",
      "openssl x509 -noout -checkhost any.corp.example -in /etc/kubernetes/pki/apiserver.crt | grep 'does match'",
    );
  });

  it("are healthy for ha, also with a greeting", async () => {
    await greet("m1");
    const { command, args, options } = await haCommand(lab, "health", "--json");
    // Only this engine's environment has the agent.
    const { stdout, stderr } = await outcomeOf(command, args, { ...options, env: engine.env });
    await runOn("m1", `sed -i 1d /home/${USER}/.bashrc`);
    assert.notEqual(stdout, "", stderr);
    const { findings } = JSON.parse(stdout) as { findings: Cause[] };
    assert.deepEqual(
      findings.filter(({ verdict }) => verdict === "fail"),
      [],
    );
  });

  it("let a worker leave, which is wiped before its machine is deleted", async () => {
    await editConfig((cluster) => void cluster.hosts.pop());
    await up();
    const events = (await readFile(join(lab.dir, "up-events.jsonl"), "utf8")).split("\n");
    const at = (kind: string, name: string): number =>
      events.findIndex((line) => [kind, '"op":"delete"', `${name}"`].every((part) => line.includes(part)));
    const wiped = at("resOutputsEvent", `${NAMES["w1"]}-stage`);
    assert(wiped >= 0 && wiped < at("resourcePreEvent", `vm-${NAMES["w1"]}`));
    assert.deepEqual(
      await nodes(),
      MASTERS.map((name) => NAMES[name]),
    );
  });
});
