/** Today's program on the state that each release left. test/lab/full/releases does the same with the engine and real hosts. */
import assert from "node:assert/strict";
import { readRecord } from "../../components";
import { FORMAT, ROTATED_FORMAT } from "../../components/spec/record/record";
import type { Run } from "../component/support/engine";
import type { Example } from "./support/examples";
import { FORMATS, frozen, ROOT } from "./support/releases";
import {
  lastingInputs,
  ROTATED,
  runProgram,
  shortUrn,
  STATE_EXAMPLES,
  type State,
  withRotation,
} from "./support/state";

/** The checks of format 1 were a resource of the first control plane node. Its deletion runs nothing. */
const FORGOTTEN = /\$command:remote:Command::[\w-]+-master-master-1-check$/;

/** The inputs with only the last command of `delete`, which runs the phase. Those before it bring back a missing script. */
function ownDeletion(inputs: State["resources"][string]): State["resources"][string] {
  const line = inputs["delete"];
  return typeof line === "string" ? { ...inputs, delete: line.replace(/.*; /, "") } : inputs;
}

/** Fails unless each stored resource goes on, under its name or by an alias, with the inputs that must not change. */
function assertCarriedOn({ resources }: State, run: Run): void {
  const now = new Map(
    run.all.flatMap((one) =>
      [one.name, ...one.options.formerNames].map(
        (name) => [shortUrn(one.urn).slice(0, -one.name.length) + name, one] as const,
      ),
    ),
  );
  for (const [urn, inputs] of Object.entries(resources)) {
    const heir = now.get(urn);
    if (!heir && FORGOTTEN.test(urn)) assert.deepEqual(inputs, {}, urn);
    else assert.deepEqual(heir && ownDeletion(lastingInputs(heir)), ownDeletion(inputs), urn);
  }
}

/** A frozen state, and the config of the example that it was built from. */
function frozenStack(format: string, file = STATE_EXAMPLES[0]!, state = file) {
  const stored = (frozen(format, "state.json") as Record<string, State>)[state]!;
  const { config } = (frozen(format, "examples.json") as Example[]).find((one) => one.file === file)!;
  return { stored, config };
}

for (const format of FORMATS)
  for (const file of STATE_EXAMPLES)
    describe(`a stack of format ${format}, built from ${file}`, () => {
      const { stored, config } = frozenStack(format, file);
      let first: Awaited<ReturnType<typeof runProgram>>;
      before(async () => (first = await runProgram(ROOT, config, stored)));

      it("keeps its resources, keys, id and charts, and no host is wiped", () => {
        assertCarriedOn(stored, first.run);
      });

      it("does so too under a program that keeps no record", async () => {
        assertCarriedOn(stored, (await runProgram(ROOT, config, { resources: stored.resources })).run);
      });

      it("gets today's record, with the settings and versions that it had", () => {
        const [was, now] = [readRecord(stored.builtWith), readRecord(first.state.builtWith)];
        // Only a cluster that has replaced a key has that format.
        const written = Number(format) === ROTATED_FORMAT ? ROTATED_FORMAT - 1 : Number(format);
        assert.deepEqual([was.format, now.format], [written, FORMAT]);
        assert.deepEqual({ ...now.settings, ...was.settings }, now.settings);
        assert.deepEqual(now.versions, was.versions);
        assert.ok(now.hosts.every(({ origin }) => origin?.joined !== true));
      });

      it("still has each key of its output builtWith", () => {
        for (const [key, value] of Object.entries(stored.builtWith))
          if (!["format", "record"].includes(key)) assert.equal(first.state.builtWith[key], value, key);
      });

      it("is not changed by a second run", async () => {
        const second = await runProgram(ROOT, config, first.state);
        const inputs = ({ all }: Run) => Object.fromEntries(all.map((one) => [one.urn, one.inputs]));
        assert.deepEqual(inputs(second.run), inputs(first.run));
        assert.deepEqual(second.state.builtWith, first.state.builtWith);
      });

      it("refuses a change of each kind of setting that it recorded", async () => {
        const cluster = config["ha-kubernetes:cluster"] as { network?: object };
        const network = { ...cluster.network, podCidr: "10.200.0.0/16" };
        const changed = { "ha-kubernetes:cluster": { ...cluster, network, kubernetesVersion: "1.35.8" } };
        await assert.rejects(
          runProgram(ROOT, changed, stored),
          /network\.podCidr: 10\.200[^]*kubernetesVersion: 1\.35\.8 .* the cluster's 1\.36\.4/,
        );
      });
    });

for (const format of FORMATS.filter((one) => Number(one) >= ROTATED_FORMAT))
  describe(`a stack of format ${format} whose keys were replaced`, () => {
    const { stored, config } = frozenStack(format, STATE_EXAMPLES[0], ROTATED);

    it("keeps its new keys, its id and its counters", async () => {
      const { run, state } = await runProgram(ROOT, withRotation(config), stored);
      assertCarriedOn(stored, run);
      assert.equal(readRecord(state.builtWith).rotation?.["clusterCa"], 1);
      assert.ok(readRecord(state.builtWith).format! >= ROTATED_FORMAT);
    });

    it("refuses a config without the counters", async () => {
      await assert.rejects(runProgram(ROOT, config, stored), /rotation\.clusterCa.*was 1/);
    });
  });

describe("a stack of format 1 on which an up of format 2 has failed", () => {
  it("keeps the id that its hosts have, and drops the random one of that run", async () => {
    const { stored: one, config } = frozenStack("1");
    const { stored: two } = frozenStack("2");
    const id = Object.entries(two.resources).filter(([urn]) => urn.endsWith("-cluster-id"));
    assert.equal(id.length, 1);
    const resources = { ...one.resources, ...Object.fromEntries(id) };
    assertCarriedOn(one, (await runProgram(ROOT, config, { ...one, resources })).run);
  });
});
