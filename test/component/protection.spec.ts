import assert from "node:assert/strict";
import { HaCluster } from "../../components/cluster";
import { parseCluster } from "../../components/spec/parse";
import { goodConfig } from "../unit/spec/configs";
import { record } from "./support/engine";
import { exampleRun } from "./support/stacks";

const TYPE = "ha-kubernetes:index:Protection";

describe("the key protect", () => {
  it("protects one resource of the prod example, which Pulumi deletes before any that is on a host or in the cluster", async () => {
    const run = await exampleRun("prod");
    const guards = run.all.filter(({ options }) => options.protect);
    assert.deepEqual(
      guards.map(({ type }) => type),
      [TYPE],
    );
    const later = new Set(guards[0]!.dependencies);
    const real = run.all.filter(({ type }) => /^(command|kubernetes|random|tls):/.test(type));
    assert.deepEqual(
      real.filter(({ urn }) => !later.has(urn)).map(({ name }) => name),
      [],
    );
  });

  it("keeps that resource when it is false, as Pulumi can't delete it in the run that lifts its protection", async () => {
    const cluster = parseCluster(goodConfig({ protect: false, network: { cni: "kube-router" } }));
    const run = await record(() => new HaCluster("test", { cluster }));
    assert.deepEqual(
      run.of(TYPE).map(({ options }) => options.protect),
      [undefined],
    );
  });
});
