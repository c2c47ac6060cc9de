import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as pulumi from "@pulumi/pulumi";
import type { MockResourceArgs } from "@pulumi/pulumi/runtime";
import { LoadBalancerPair } from "../../components/resources/loadbalancer";
import { parseCluster } from "../../components/spec/parse";
import { goodConfig, rawHost, withHost, without } from "../unit/spec/configs";
import { CLUSTER } from "../unit/loadbalancer/cluster";

const SECRET = "generated-password-of-the-test";

/** Builds a pair with Pulumi's mocks. `asked`: the resources that it has registered. */
async function build(cluster = CLUSTER): Promise<{ pair: LoadBalancerPair; asked: MockResourceArgs[] }> {
  const asked: MockResourceArgs[] = [];
  await pulumi.runtime.setMocks({
    newResource: (args) => {
      asked.push(args);
      const result = args.type.includes("RandomPassword") ? { result: SECRET } : {};
      return { id: `${args.name}-id`, state: { ...(args.inputs as object), ...result } };
    },
    call: ({ inputs }) => inputs as Record<string, unknown>,
  });
  const pair = new LoadBalancerPair("lb", { cluster, clusterId: "c1", caCertPem: "the CA" });
  await Promise.all(
    [pair, ...pair.ready, ...pair.changed].map(({ urn }) => new Promise((done) => urn.apply(done))),
  );
  return { pair, asked };
}

const commands = (asked: MockResourceArgs[]) => asked.filter(({ type }) => type === "command:remote:Command");
const line = (command: MockResourceArgs | undefined) => (command!.inputs as { create: string }).create;

describe("LoadBalancerPair", () => {
  it("stages both hosts at once and changes the preferred one last", async () => {
    const { asked } = await build();
    const names = commands(asked).map(({ name }) => name);
    assert.deepEqual([...names].sort(), ["lb-lb-1-apply", "lb-lb-1-stage", "lb-lb-2-apply", "lb-lb-2-stage"]);
    assert.ok(names.indexOf("lb-lb-2-apply") < names.indexOf("lb-lb-1-apply"), names.join(" "));
  });

  it("gives each host its priority and its peer", async () => {
    const { asked } = await build();
    const installs = Object.fromEntries(commands(asked).map((command) => [command.name, line(command)]));
    assert.match(
      installs["lb-lb-1-apply"]!,
      /address=192\.168\.10\.11 cluster=c1 priority=100 rise=2 peers=192\.168\.10\.12 edit=''$/,
    );
    assert.match(
      installs["lb-lb-2-apply"]!,
      /address=192\.168\.10\.12 cluster=c1 priority=90 rise=4 peers=192\.168\.10\.11 edit=''$/,
    );
  });

  it("wipes a host that leaves", async () => {
    const { asked } = await build();
    const deletes = commands(asked).map(({ name, inputs }) => [name, (inputs as { delete?: string }).delete]);
    for (const [name, deleted] of deletes) {
      if (String(name).endsWith("-stage")) assert.match(String(deleted), / wipe host=/);
      else assert.equal(deleted, undefined);
    }
  });

  it("keeps a lost host's resources as they are, and leaves it out of its peer's config", async () => {
    const config = withHost("lb-1", { lost: true });
    config.hosts.push(rawHost("loadbalancer", 3));
    const { pair, asked } = await build(parseCluster(config, { builtWith: {} }));
    const install = commands(asked).find(({ name }) => name === "lb-lb-2-apply");
    assert.match(line(install), / priority=100 rise=2 peers=192\.168\.10\.13 edit=''$/);
    assert.doesNotMatch(JSON.stringify(pair.scrapeTargets), /lb-1/);
    assert.ok(commands(asked).some(({ name }) => name === "lb-lb-1-stage"));
  });

  it("sends the password by standard input only", async () => {
    const { asked } = await build();
    for (const { name, inputs } of commands(asked)) {
      const { stdin, ...open } = inputs as Record<string, unknown>;
      assert.doesNotMatch(JSON.stringify(open), new RegExp(SECRET), name);
      if (name.endsWith("-apply"))
        assert.match(JSON.stringify(stdin), new RegExp(`stats-password\\\\n${SECRET}`));
    }
    const copy = asked.find(({ type }) => type === "command:remote:CopyToRemote");
    const { source } = copy!.inputs as { source: { path: Promise<string> } };
    const script = readFileSync(await source.path, "utf8");
    assert.doesNotMatch(script, new RegExp(SECRET));
  });

  it("exports the endpoint, the scrape targets and, as a secret, the password", async () => {
    const { pair } = await build();
    assert.equal(pair.endpoint, "https://192.168.10.100:6443");
    assert.deepEqual(pair.scrapeTargets, [
      { job: "haproxy", at: { hosts: { "lb-1": "192.168.10.11:8404", "lb-2": "192.168.10.12:8404" } } },
      { job: "node-exporter", at: { hosts: { "lb-1": "192.168.10.11:9100", "lb-2": "192.168.10.12:9100" } } },
    ]);
    assert.equal(await pulumi.isSecret(pair.statsPassword!), true);
  });

  it("builds nothing if the operator has a load balancer", async () => {
    const config = { ...without(["lb-1", "lb-2"], goodConfig()), loadBalancer: { mode: "external" } };
    const { pair, asked } = await build(parseCluster(config));
    assert.deepEqual(
      asked.map(({ type }) => type),
      ["ha-kubernetes:index:LoadBalancerPair"],
    );
    assert.equal(pair.endpoint, "https://192.168.10.100:6443");
    assert.equal(pair.statsPassword, undefined);
    assert.deepEqual([pair.scrapeTargets, pair.ready], [[], []]);
  });
});
