import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import { builtWith, clusterFromConfig, parseCluster, type ClusterSpec } from "../../components";
import { accessTo } from "../../components/access";
import { goodConfig, rawHost, type RawConfig, type RawHost } from "../unit/spec/configs";
import { record, type Run, type StackOutputs } from "./support/engine";

/** A cluster of few resources, so that each run is short. */
const small = (): RawConfig =>
  goodConfig({
    profile: "compact",
    topology: "stacked",
    etcd: { backup: { enabled: false } },
    network: { cni: "kube-router" },
    monitoring: { enabled: false, metricsServer: false },
    logs: { enabled: false },
    hosts: [1, 2, 3].map((n) => rawHost("master", n, { role: ["control-plane", "worker", "loadbalancer"] })),
  });

/** A value as a preview has it before its resource exists. */
const unknown = (): pulumi.Output<unknown> => pulumi.output(pulumi.unknown);

/** A host whose address and host key are Outputs. */
function from(host: RawHost, output: (value: unknown) => pulumi.Output<unknown>): RawHost {
  const { hostKey } = host["ssh"] as { hostKey: string };
  return { ...host, address: output(host["address"]), ssh: { hostKey: output(hostKey) } };
}

async function program(
  cluster: () => unknown,
  preview: boolean,
  before?: StackOutputs,
): Promise<{ run: Run; spec: ClusterSpec }> {
  pulumi.runtime.setAllConfig({});
  let spec: ClusterSpec | undefined;
  const run = await record(
    async () => ({ spec } = await clusterFromConfig({ cluster: cluster() })),
    preview,
    before,
  );
  return { run, spec: spec! };
}

describe("addresses and host keys that are Outputs", () => {
  it("give the cluster of their values, in which each host depends on its own machine", async () => {
    const { run, spec } = await program(() => {
      const hosts = small().hosts.map((host) => {
        const { id } = new random.RandomString(`vm-${String(host["name"])}`, { length: 1 });
        return from(host, (value) => pulumi.secret(id.apply(() => value)));
      });
      return { ...small(), hosts };
    }, false);
    assert.deepEqual(spec.hosts, parseCluster(small()).hosts);
    const copies = run.of("command:remote:CopyToRemote");
    assert.ok(copies.length >= 3);
    for (const copy of copies) {
      const machines = run.waitsFor(copy).filter((name) => name.startsWith("vm-"));
      assert.equal(machines.length, 1, copy.name);
      assert.ok(
        JSON.stringify(copy.inputs["connection"]).includes(`192.168.10.10${machines[0]!.at(-1)}`),
        copy.name,
      );
    }
  });

  it("are placeholders in a preview that does not know them, without a warning about these", async () => {
    const { spec } = await program(
      () => ({ ...small(), hosts: small().hosts.map((host) => from(host, unknown)) }),
      true,
    );
    assert.deepEqual(
      spec.hosts.masters.map(({ address }) => address),
      ["192.0.2.1", "192.0.2.2", "192.0.2.3"],
    );
    assert.deepEqual(spec.warnings, parseCluster(small()).warnings);
  });

  it("are the present values for the hosts of a running cluster", async () => {
    const running = parseCluster(small());
    const before = { builtWith: builtWith(running), access: accessTo(running, "id") };
    const hosts = (): RawHost[] => small().hosts.map((host) => from(host, unknown));
    const { spec } = await program(() => ({ ...small(), hosts: hosts() }), true, before);
    assert.deepEqual([spec.hosts, spec.origins], [running.hosts, running.origins]);
  });

  it("are refused where they decide about resources, or are secret", async () => {
    await assert.rejects(
      program(() => ({ ...small(), hosts: unknown() }), true),
      /hosts is not known in the preview/,
    );
    await assert.rejects(
      program(() => ({ ...small(), name: pulumi.secret("a") }), true),
      /name is a secret Output/,
    );
  });
});
