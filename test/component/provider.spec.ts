import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { clusterFromConfig, RELEASE } from "../../components";
import { configTable } from "../../components/spec/docs";
import { ArgumentTypes, type Property, type TypeReference } from "../../provider/argumentTypes";
import { construct } from "../../provider/construct";
import { ADD_ONS, CLUSTER, packageSchema } from "../../provider/packageSchema";
import { CANARY, record, type Run, type StackOutputs } from "./support/engine";
import { written, type Written } from "./support/stacks";
import { inClear } from "./support/wire";

const schema = packageSchema();
const typeOf = (name: string) => schema.types[`ha-kubernetes:index:${name}`]!;

/** All keys below a type, spelt as in docs/config.md. */
function keysOf({ $ref, items, additionalProperties }: TypeReference, path: string): [string, Property][] {
  if (items) return keysOf(items, `${path}[]`);
  if (additionalProperties) return keysOf(additionalProperties, `${path}.NAME`);
  if ($ref === undefined) return [];
  const type = schema.types[$ref.replace("#/types/", "")];
  assert.ok(type, `${$ref} is not in the schema`);
  return Object.entries(type.properties ?? {}).flatMap(([name, property]): [string, Property][] => {
    const key = path === "" ? name : `${path}.${name}`;
    return [[key, property], ...keysOf(property, key)];
  });
}

describe("the package schema", () => {
  const keys = keysOf(schema.resources[CLUSTER]!.inputProperties["cluster"]!, "");

  it("has every documented key of the config, and no other", () => {
    const documented = [...configTable().matchAll(/^\| `([^`]+)`/gm)].map(([, key]) => key);
    assert.ok(documented.length > 100);
    assert.deepEqual(
      keys.map(([key]) => key),
      documented,
    );
  });

  it("describes each key of both components, without links to pages that an SDK lacks", () => {
    for (const [key, { description }] of [
      ...keys,
      ...keysOf(schema.resources[ADD_ONS]!.inputProperties["services"]!, "services"),
    ]) {
      assert.match(description, /\w/, key);
      assert.doesNotMatch(description, /\]\((?!http)/, key);
    }
  });

  it("names defaults only in words, as an SDK would send them and so upgrade a running cluster", () => {
    assert.doesNotMatch(JSON.stringify(schema), /"default":/);
    assert.match(typeOf("ClusterSsh").properties!["port"]!.description, /Default: `22`/);
  });

  it("requires what the config requires", () => {
    assert.deepEqual(typeOf("Cluster").required, ["name", "profile", "endpoint", "hosts"]);
    assert.deepEqual(typeOf("ClusterHost").required, ["name", "address", "role", "ssh"]);
    assert.deepEqual(typeOf("Services").required, ["name", "profile"]);
  });

  it("has types for numbers, choices, maps, and keys that take one item or a list", () => {
    const { cpus, labels, role } = typeOf("ClusterHost").properties!;
    assert.equal(cpus?.type, "integer");
    assert.deepEqual(labels?.additionalProperties, { type: "string" });
    assert.deepEqual(role?.items, { $ref: "#/types/ha-kubernetes:index:ClusterHostRole" });
    assert.deepEqual(typeOf("ClusterTopology").enum, [{ value: "stacked" }, { value: "external" }]);
  });

  it("can't be made with a key that has no type in Pulumi, or the type name of another key", () => {
    const add = (shape: z.ZodRawShape) => () => new ArgumentTypes().add("A", z.object(shape));
    assert.throws(add({ b: z.union([z.string(), z.number()]) }), /AB has no type/);
    assert.throws(add({ b: z.object({}), bs: z.array(z.object({})) }), /type name AB/);
  });

  it("has the package's version, as the policy pack has", () => {
    const pack = readFileSync(join(__dirname, "../../policies/package.json"), "utf8");
    assert.deepEqual([schema.version, (JSON.parse(pack) as { version: string }).version], [RELEASE, RELEASE]);
  });
});

describe("the provider", () => {
  const small = (change: (config: Written) => void = () => undefined): Written =>
    written("stacked", (config) => {
      Object.assign(config, { monitoring: { enabled: false }, logs: { enabled: false } });
      change(config);
    });
  const value = (output: unknown): Promise<unknown> =>
    new Promise((resolve) => (output as pulumi.Output<unknown>).apply(resolve));

  async function constructed(
    type: string,
    inputs: Record<string, unknown>,
    before?: StackOutputs,
  ): Promise<{ run: Run; state: Record<string, unknown> }> {
    let state: Record<string, unknown> = {};
    const run = await record(
      async () => ({ state } = await construct("own", type, inputs, {})),
      false,
      before,
    );
    return { run, state };
  }

  beforeEach(() => pulumi.runtime.setAllConfig({}));

  describe("for the cluster of the stack's config", () => {
    let first: Awaited<ReturnType<typeof constructed>>;
    before(async () => {
      pulumi.runtime.setAllConfig({ "ha-kubernetes:cluster": JSON.stringify(small()) });
      first = await constructed(CLUSTER, {});
    });

    it("makes the URNs of a TypeScript program", async () => {
      const urns = ({ all }: Run): string[] => all.map(({ urn }) => urn).sort();
      assert.deepEqual(urns(first.run), urns(await record(() => clusterFromConfig({ cluster: small() }))));
    });

    it("gives the outputs that the schema promises, and keeps the secret ones secret", async () => {
      const { properties, required = [] } = schema.resources[CLUSTER]!;
      for (const name of required) assert.ok(await value(first.state[name]), name);
      for (const [name, output] of Object.entries(first.state))
        assert.equal(
          await pulumi.isSecret(pulumi.output(output)),
          properties[name]!.description.includes("; secret"),
          name,
        );
    });

    it("refuses an argument that the running cluster can't take", async () => {
      const cluster = small((config) => (config["network"] = { cni: "kube-router", podCidr: "10.8.0.0/16" }));
      const before = { builtWith: await value(first.state["builtWith"]) };
      await assert.rejects(constructed(CLUSTER, { cluster }, before), /network\.podCidr/);
    });
  });

  it("refuses a new cluster without a pod network, which the program could not install in time", async () => {
    const cluster = small((config) => (config["network"] = { cni: "none" }));
    await assert.rejects(constructed(CLUSTER, { cluster }), /network\.cni is none/);
  });

  it("refuses other components", async () => {
    await assert.rejects(constructed("ha-kubernetes:index:Pki", {}), /only available to TypeScript/);
  });

  describe("for the add-ons alone", () => {
    const monitoring = { receivers: { webhook: { urlSecret: "hook" } } };
    const services = { name: pulumi.output("office"), profile: "small", monitoring };

    it("installs them with the stack's secrets, and contacts no host", async () => {
      pulumi.runtime.setAllConfig({ "ha-kubernetes:hook": `https://${CANARY}` }, ["ha-kubernetes:hook"]);
      const { run, state } = await constructed(ADD_ONS, { services });
      assert.deepEqual(
        run
          .of("kubernetes:apps/v1:StatefulSet")
          .map(({ name }) => name)
          .sort(),
        ["own-logs-store", "own-monitoring-alertmanager", "own-monitoring-prometheus"],
      );
      assert.deepEqual(run.of("command:remote:Command"), []);
      assert.ok(JSON.stringify(run.all).includes(`https://${CANARY}`));
      assert.ok(!JSON.stringify(run.all.map(({ inputs }) => inClear(inputs))).includes(CANARY));
      assert.ok(await pulumi.isSecret(pulumi.output(state["grafanaPassword"])));
    });

    it("keeps the password of the volumes' copies while the backup is off", async () => {
      pulumi.runtime.setAllConfig({ "ha-kubernetes:key": "k" }, ["ha-kubernetes:key"]);
      const s3 = {
        url: "https://s3.example.com",
        bucket: "backups",
        accessKeySecret: "key",
        secretKeySecret: "key",
      };
      const plain = { name: "office", profile: "small" };
      const on = await constructed(ADD_ONS, { services: { ...plain, backup: { s3 } } });
      const off = await constructed(ADD_ONS, { services: plain });
      const kept = off.run
        .of("random:index/randomPassword:RandomPassword")
        .map(({ name }) => `${CANARY}-${name}`);
      assert.ok(kept.includes((await value(on.state["backupRepositoryPassword"])) as string));
    });

    it("names a missing secret and an unknown key", async () => {
      await assert.rejects(constructed(ADD_ONS, { services }), /hook .*pulumi config set --secret/);
      await assert.rejects(constructed(ADD_ONS, { services: { ...services, log: {} } }), /logs/);
    });
  });
});
