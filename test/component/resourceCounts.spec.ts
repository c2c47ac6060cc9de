import assert from "node:assert/strict";
import { parseCluster } from "../../components/spec/parse";
import type { Run } from "./support/engine";
import { build, exampleRun, written, type StackName } from "./support/stacks";

/** Types of the resources that are counted. */
const TYPES = {
  hosts: "ha-kubernetes:index:RemoteHost",
  scripts: "ha-kubernetes:index:RoleScript",
  copies: "command:remote:CopyToRemote",
  commands: "command:remote:Command",
  keys: "tls:index/privateKey:PrivateKey",
  authorities: "tls:index/selfSignedCert:SelfSignedCert",
  requests: "tls:index/certRequest:CertRequest",
  certificates: "tls:index/locallySignedCert:LocallySignedCert",
  passwords: "random:index/randomPassword:RandomPassword",
  releases: "kubernetes:helm.sh/v3:Release",
} as const;

function counts(run: Run): Record<keyof typeof TYPES, number> {
  return Object.fromEntries(
    Object.entries(TYPES).map(([name, type]) => [name, run.of(type).length]),
  ) as never;
}

/** Certificates: two for each member of external etcd and two for its clients; the joiner's, the administrator's and metrics-server's. */
const EXPECTED: Partial<Record<StackName, Record<keyof typeof TYPES, number>>> = {
  // 11 hosts with two phases each, the rolling change, the removal of hosts, the wait for the pod network, and the checks.
  small: {
    hosts: 14,
    scripts: 7,
    copies: 14,
    commands: 26,
    keys: 16,
    authorities: 4,
    requests: 11,
    certificates: 11,
    passwords: 3,
    releases: 1,
  },
  medium: {
    hosts: 20,
    scripts: 7,
    copies: 20,
    commands: 38,
    keys: 10,
    authorities: 4,
    requests: 5,
    certificates: 5,
    passwords: 3,
    releases: 1,
  },
  large: {
    hosts: 63,
    scripts: 7,
    copies: 63,
    commands: 124,
    keys: 20,
    authorities: 4,
    requests: 15,
    certificates: 15,
    // One more, which encrypts the backups of volumes.
    passwords: 4,
    // Calico and the driver for Ceph.
    releases: 2,
  },
};

describe("resources of a cluster", () => {
  for (const [stack, expected] of Object.entries(EXPECTED)) {
    it(`are counted for the ${stack} example`, async () => {
      assert.deepEqual(counts(await exampleRun(stack as StackName)), expected);
    });
  }

  it("are at most three on a worker: its script and two phases", async () => {
    const run = await exampleRun("large");
    for (const host of run.of(TYPES.hosts).filter(({ name }) => name.includes("-worker-"))) {
      const children = run.all.filter(({ parent }) => parent === host.urn);
      assert.deepEqual(children.map(({ name }) => name).sort(), [
        `${host.name}-apply`,
        `${host.name}-script`,
        `${host.name}-stage`,
      ]);
    }
  });

  it("keep the hosts' files in the state, but not the package's shell code", async () => {
    const scripts = (await exampleRun("small")).of(TYPES.scripts);
    const stored = JSON.stringify(scripts.map(({ inputs }) => inputs));
    assert.ok(stored.includes("SystemdCgroup = true"));
    assert.ok(!stored.includes("put_file() {"));
  });

  it("all have a parent but the cluster itself", async () => {
    const run = await exampleRun("small");
    const components = new Set(
      run.all.filter(({ type }) => type.startsWith("ha-kubernetes:")).map(({ urn }) => urn),
    );
    const orphans = run.all.filter(({ parent }) => !components.has(parent));
    assert.deepEqual(
      orphans.map(({ name }) => name),
      ["dev"],
    );
  });

  it("have no load balancer if the operator has one", async () => {
    const config = written("small", (cluster) => {
      cluster["loadBalancer"] = { mode: "external" };
      cluster.hosts = cluster.hosts.filter((host) => host["role"] !== "loadbalancer");
    });
    const run = await build(parseCluster(config));
    const { hosts, scripts, commands, passwords } = counts(run);
    assert.deepEqual(
      { hosts, scripts, commands, passwords },
      { hosts: 12, scripts: 6, commands: 22, passwords: 2 },
    );
    assert.deepEqual(
      run
        .of("ha-kubernetes:index:LoadBalancerPair")
        .map(({ urn }) => run.all.filter((a) => a.parent === urn).length),
      [0],
    );
  });
});
