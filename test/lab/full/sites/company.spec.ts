/** A company's site, whose hosts are machines of the same program, reached over a second network by a login of its directory with a certificate. */
import { strict as assert } from "node:assert";
import { randomBytes } from "node:crypto";
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Cause } from "../../../../ha/health/causes";
import type { Engine } from "../../../../lab/engine";
import type { EventFollower } from "../../../../lab/events";
import { haCommand } from "../../../../lab/hostCommands";
import { inLabNetwork } from "../../../../lab/lab";
import { hostsOf, type Shape } from "../../../../lab/labHosts";
import { outcomeOf, run } from "../../../../lab/run";
import { siteCa } from "../../../../lab/site/certificates";
import { serveOidcIssuer, type OidcIssuer } from "../../../../lab/site/oidcIssuer";
import { serveProxy, type Proxy } from "../../../../lab/site/proxy";
import { serveRegistry } from "../../../../lab/site/registry";
import { INSIDE } from "../../../../lab/site/server";
import { pulumiUp, readState } from "../../../../lab/up";
import { assertChecksPassed } from "../../support/checks";
import { beforeWithoutTimeout, removeAll, STACKED, withNewHosts } from "../../support/cluster";
import { kubectl, waitFor } from "../../support/kubectl";
import { editConfig, failingUp, lab, progress, runOn, saveKubeconfig } from "../../support/lab";
import { engineWithMachines } from "../../support/machines";
import { useSite } from "../../support/siteConfig";
import { Agent } from "../../support/sshAgent";
import { eventually } from "../../support/timeouts";

const SHAPE: Shape = { ...STACKED, workers: 4, loadBalancers: 0, sshNetwork: true };
const HARBOR = "192.168.10.2";
const ROBOT = { user: "robot$k8s", password: randomBytes(12).toString("hex") };
const USER = "john.doe@corp.example";
const KEY = join(lab.dir, "ssh", "id_ed25519");

/** The name of the lab's w4, the last host. */
const GPU_HOST = `node-4.${"b".repeat(43)}.corp.example`;

/** The file's names, of which two become as long as the name of a node may be. */
const NAMES = [
  "cp-1.corp.example",
  "cp-2.corp.example",
  `cp-3.${"a".repeat(45)}.corp.example`,
  "node-1.corp.example",
  "node-2.corp.example",
  "node-3.corp.example",
  GPU_HOST,
];

/** Gives the lab's switch jumbo frames, and the registry's address. */
const SWITCH = `bridge=$(ip -o address show to ${INSIDE} | awk '{ print $2 }')
  for link in $(ip -o link show master "$bridge" | awk -F'[:@] ?' '{ print $2 }') "$bridge"; do ip link set "$link" mtu 9000; done
  ip address add ${HARBOR}/32 dev "$bridge"`;

const HOST = `ip link set host0 mtu 9000
  printf '%s\\n' '${HARBOR} harbor.corp.example' '${INSIDE} sso.corp.example' >>/etc/hosts`;

/** Adds the user, who has no authorized_keys: only a certificate lets it in. The lab's key is its own CA. */
async function addUser(host: string): Promise<void> {
  const setUp = `set -e; useradd --badname -m -s /bin/bash ${USER}
      echo '"${USER}" ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/john
      echo '${(await readFile(`${KEY}.pub`, "utf8")).trim()}' >/etc/ssh/ca.pub
      echo 'TrustedUserCAKeys /etc/ssh/ca.pub' >/etc/ssh/sshd_config.d/ca.conf
      systemctl reload ssh`;
  await runOn(host, setUp);
}

const greet = (host: string): Promise<string> =>
  runOn(host, `sed -i '1i echo Welcome' /home/${USER}/.bashrc`);

const nodes = async (): Promise<string[]> =>
  (await kubectl("get", "nodes", "-o", "jsonpath={.items[*].metadata.name}")).split(" ");

describe("the site company.yaml, with a company's names and logins", () => {
  const agent = new Agent();
  let proxy: Proxy, issuer: OidcIssuer, engine: Engine;
  const up = (): Promise<EventFollower> => pulumiUp(lab, engine, progress);

  withNewHosts(SHAPE);
  after(async () => {
    await agent.stop();
    await removeAll();
  });

  beforeWithoutTimeout(async () => {
    await run("nsenter", inLabNetwork(lab, "bash", "-ec", SWITCH));
    await Promise.all(hostsOf(SHAPE).map(({ name }) => runOn(name, HOST)));
    proxy = await serveProxy(lab);
    issuer = await serveOidcIssuer(lab, "https://sso.corp.example");
    const names = ["harbor.corp.example"];
    const registry = await serveRegistry(lab, { login: ROBOT, address: HARBOR, port: 443, names });
    const busybox = join((await readState(lab))?.tools.bundle ?? "", "images/busybox-1.35.0.tar");
    await registry.push(busybox, "hub-cache/library/mirrored", "1");
    // A kubelet that has pulled an image no longer takes it from the bundle, under any name.
    await registry.push(busybox, "hub-cache/library/busybox", "1.35.0");
    await Promise.all(hostsOf(SHAPE).map(({ name }) => addUser(name)));
    await run("ssh-keygen", ["-q", "-s", KEY, "-I", "test", "-n", USER, `${KEY}.pub`]);
    await agent.start();
    await rm(`${KEY}-cert.pub`);
    engine = await engineWithMachines(agent);
    await engine.pulumi(["config", "set", "--secret", "harborPassword"], { input: ROBOT.password });
    await useSite("company.yaml", { trustedCas: [(await siteCa(lab)).pem], ssh: { user: USER } });
    await editConfig((cluster) => {
      Object.assign(cluster["controlPlane"] as object, { extraSans: ["*.corp.example"] });
      for (const [i, host] of cluster.hosts.entries()) host.name = NAMES[i]!;
    });
  });

  it("is shown by a preview before the machines exist", async () => {
    const shown = await engine.pulumi(["preview"]);
    assert.match(shown, /not known before pulumi up: hosts\[0\]\.address/);
    for (const name of NAMES) assert(shown.includes(`${name}-stage`), name);
  });

  it("is told of a greeting in .bashrc before any host is changed", async () => {
    await greet("w4");
    assert.match(await failingUp(up), /node-4\.b+\.corp\.example: .*prints "Welcome".*\.bashrc/);
    await runOn("w4", `sed -i 1d /home/${USER}/.bashrc`);
  });

  it("is built from its file, with downloads through the proxy", async () => {
    assertChecksPassed(await up());
    await saveKubeconfig();
    assert((await proxy.requests()).some((request) => request.includes("manifest.txt")));
  });

  it("has nodes with these names, and their own addresses", async () => {
    assert.deepEqual(await nodes(), NAMES);
    const addresses = await kubectl(
      "get",
      "nodes",
      "-o",
      'jsonpath={..addresses[?(@.type=="InternalIP")].address}',
    );
    assert.equal(
      addresses,
      "192.168.10.101 192.168.10.102 192.168.10.103 192.168.10.111 192.168.10.112 192.168.10.113 192.168.10.114",
    );
    await runOn(
      "m1",
      "openssl x509 -noout -checkhost any.corp.example -in /etc/kubernetes/pki/apiserver.crt | grep 'does match'",
    );
  });

  it("pulls from its registry, and runs no pod on the GPU host that does not ask for it", async () => {
    const pod = ["mirrored", "--image=docker.io/library/mirrored:1", "--restart=Never"];
    await kubectl("-n", "kube-system", "run", ...pod, "--command", "--", "env");
    await waitFor(60, "-n", "kube-system", "--for=jsonpath={.status.phase}=Succeeded", "pod/mirrored");
    const onGpuHost = `--field-selector=spec.nodeName=${GPU_HOST}`;
    const owners = "jsonpath={.items[*].metadata.ownerReferences[0].kind}";
    const kinds = await kubectl("get", "pods", "-A", onGpuHost, "-o", owners);
    assert.deepEqual(new Set(kinds.split(" ")), new Set(["DaemonSet"]));
  });

  it("knows its users by their tokens", async () => {
    const api = "--server=https://192.168.10.100:6443 --certificate-authority=/etc/kubernetes/pki/ca.crt";
    const token = issuer.token({ aud: "kubernetes", sub: "jane", groups: ["admins"] });
    const who = `kubectl --kubeconfig /dev/null ${api} --token ${token} auth whoami`;
    assert.match(await eventually(30, () => runOn("m1", who)), /oidc:jane.*oidc:admins/s);
  });

  it("is not changed by a further `up`", async () => {
    assert.deepEqual(Object.keys((await up()).changes), ["same"]);
  });

  it("is healthy for `ha`, also with a greeting", async () => {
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

  it("lets a worker leave, which is wiped before its machine is deleted", async () => {
    await editConfig((cluster) => void cluster.hosts.pop());
    await up();
    const events = (await readFile(join(lab.dir, "up-events.jsonl"), "utf8")).split("\n");
    const at = (kind: string, name: string): number =>
      events.findIndex((line) => [kind, '"op":"delete"', `${name}"`].every((part) => line.includes(part)));
    const wiped = at("resOutputsEvent", `${GPU_HOST}-stage`);
    assert(wiped >= 0 && wiped < at("resourcePreEvent", `vm-${GPU_HOST}`));
    assert.deepEqual(await nodes(), NAMES.slice(0, -1));
  });
});
