import { strict as assert } from "node:assert";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import * as hosts from "../../../../lab/hosts/hosts";
import { OperationError, pulumiUp, readState } from "../../../../lab/up";
import { Agent, EngineWithSshAgent } from "../../support/sshAgent";
import { assertIssued, configureOwnCas } from "../../support/ownCas";
import { patternsOf, CommandLines, findLeaks } from "../../support/secretLeaks";
import { assertChecksPassed } from "../../support/checks";
import { errorTimes } from "../../support/eventLog";
import { EXTERNAL, removeAll, withNewHosts } from "../../support/cluster";
import { kubectl, readyNodes } from "../../support/kubectl";
import { editConfig, lab, runOn, progress, saveKubeconfig, state } from "../../support/lab";
import { eventually } from "../../support/timeouts";

const OTHER_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGEESX2X9ToKnm2Ni6LYTgzYXl3opoGXEhmT8dxkBW6i";
const REFUSED = /jump host of m1: .*another host key/;
const JUMP = "192.168.10.12";
/** Configuration of the operator's own load balancer, on a host that is not part of the stack. */
const BALANCER = `global
defaults
  mode tcp
  timeout connect 2s
  timeout client 1h
  timeout server 1h
frontend api
  bind :6443
  default_backend masters
backend masters
  option httpchk GET /readyz
  default-server check check-ssl verify none inter 1s fall 2 rise 1 on-marked-down shutdown-sessions
  server m1 192.168.10.101:6443
  server m2 192.168.10.102:6443
  server m3 192.168.10.103:6443
`;

describe("a cluster with the operator's own jump host, sudo user, ssh agent, CAs and load balancer", () => {
  const agent = new Agent();
  let engine: EngineWithSshAgent;
  let patterns: Map<string, string>;

  withNewHosts(EXTERNAL);

  before(async () => {
    await agent.start();
    engine = new EngineWithSshAgent((await readState(lab))?.tools.pulumi ?? "", agent);
    await runOn("lb1", `cat >/root/balancer.cfg <<'END'\n${BALANCER}END\n`);
    await runOn("lb1", "systemd-run --collect --unit=balancer haproxy -W -f /root/balancer.cfg");
    const keys = await configureOwnCas(engine);
    patterns = patternsOf({ ...keys, "ssh key": await readFile(join(lab.dir, "ssh", "id_ed25519"), "utf8") });
    await engine.pulumi(["config", "rm", "sshPrivateKey"]);
  });

  after(() => agent.stop());
  after(removeAll);

  /** Writes this operator's config, in which m1, e1 and w1 are behind the jump host. */
  async function configure(jumpKey: string): Promise<void> {
    await editConfig((cluster) => {
      cluster.hosts = cluster.hosts.filter(({ role }) => role !== "loadbalancer");
      cluster["loadBalancer"] = { mode: "external" };
      cluster["endpoint"] = { address: "192.168.10.11", dnsName: "k8s-api.example.com" };
      cluster["ssh"] = { user: "root" };
      for (const { name, ssh } of cluster.hosts) {
        if (name.endsWith("1")) ssh["jump"] = { address: JUMP, user: "ops", hostKey: jumpKey };
        if (/^[mw][23]$/.test(name)) ssh["user"] = "ops";
      }
    });
  }

  it("is not built through a jump host with another host key: `up` fails within a minute", async () => {
    await configure(OTHER_KEY);
    await assert.rejects(pulumiUp(lab, engine, progress), (error: unknown) => {
      assert(error instanceof OperationError);
      assert.match(error.errors.join("\n"), REFUSED);
      return true;
    });
    const { begun, reported } = await errorTimes(REFUSED);
    assert(reported - begun < 60, `it took ${reported - begun} s`);
    assert.equal(await runOn("m1", "ls -a /root | grep ha-kubernetes || true"), "");
  });

  it("passes its checks, and no secret is in a command line during the build", async () => {
    await configure(
      (await readFile(join(lab.dir, "ssh", "host_lb2_ed25519.pub"), "utf8")).split(" ", 2).join(" "),
    );
    const search = new CommandLines(patterns);
    const built = await Promise.allSettled([pulumiUp(lab, engine, progress)]);
    assert.deepEqual(await search.stop(), []);
    if (built[0].status === "rejected") throw built[0].reason;
    assertChecksPassed(built[0].value);
    await saveKubeconfig();
  });

  it("was built through the jump host on the hosts behind it, and directly on all others", async () => {
    const from = (host: string) =>
      runOn(
        host,
        "journalctl -t sshd -o cat --no-pager | sed -n 's/^Accepted publickey for \\([a-z]*\\) from \\([0-9.]*\\) .*/\\1 \\2/p' | sort -u",
      );
    for (const host of ["m1", "e1", "w1"]) assert.equal(await from(host), `root ${JUMP}`, host);
    for (const host of ["m2", "m3", "w2", "w3"]) assert.equal(await from(host), "ops 192.168.10.1", host);
    assert.equal(await from("lb2"), "ops 192.168.10.1");
  });

  it("was built with the ssh agent's key, which is not in the state", async () => {
    const { text } = await state();
    assert(!text.includes('"privateKey"'), "a connection in the state has a key");
  });

  it("has API servers, etcd members and kubelets with certificates of the operator's CAs", async () => {
    for (const address of ["192.168.10.101:6443", "192.168.10.103:6443", "192.168.10.11:6443"])
      await assertIssued("clusterCa", address);
    for (const host of [101, 102, 103, 111, 112, 113])
      await assertIssued("clusterCa", `192.168.10.${host}:10250`);
    for (const host of [201, 202, 203])
      for (const port of [2379, 2380]) await assertIssued("etcdCa", `192.168.10.${host}:${port}`);
    await assert.rejects(assertIssued("etcdCa", "192.168.10.101:6443"), /ended with exit code/);
    const issuer = await runOn(
      "m2",
      "openssl x509 -noout -issuer -in /etc/kubernetes/pki/front-proxy-client.crt",
    );
    assert.match(issuer, /own frontProxyCa/);
  });

  it("serves its API through the operator's load balancer, also without one of the masters", async () => {
    assert.match(
      await kubectl("config", "view", "-o", "jsonpath={.clusters[0].cluster.server}"),
      /192\.168\.10\.11:6443/,
    );
    assert.equal(await runOn("lb2", "systemctl is-active haproxy keepalived || true"), "inactive\ninactive");
    assert.equal(await readyNodes(), 6);
    await hosts.cut(lab, "m1");
    try {
      for (let i = 0; i < 5; i++) await eventually(30, () => kubectl("get", "--raw", "/readyz"));
    } finally {
      await hosts.uncut(lab, "m1");
    }
  });

  it("has no secret in its state, its logs and files that other users may read", async () => {
    assert.deepEqual(await findLeaks(patterns, ["m1", "m2", "m3", "e1", "w1", "w2", "lb2"]), []);
  });

  it("is not changed by a further `up`", async () => {
    assert.deepEqual(Object.keys((await pulumiUp(lab, engine, progress)).changes), ["same"]);
  });
});
