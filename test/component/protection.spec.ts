import assert from "node:assert/strict";
import { parseCluster } from "../../components/spec/parse";
import { build, exampleRun, written } from "./support/stacks";

const TYPE = "ha-kubernetes:index:Protection";

describe("the key protect", () => {
  it("protects one resource of the prod example, which Pulumi deletes before any that is on a host or in the cluster", async () => {
    const run = await exampleRun("large");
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
    const run = await build(parseCluster(written("small", (cluster) => void (cluster["protect"] = false))));
    assert.deepEqual(
      run.of(TYPE).map(({ options }) => options.protect),
      [undefined],
    );
  });
});
