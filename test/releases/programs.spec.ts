import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { mock } from "node:test";
import * as pulumi from "@pulumi/pulumi";
import { RELEASE, type Access } from "../../components";
import { CANARY, record, type Run } from "../component/support/engine";
import type { Example } from "./support/examples";
import { FORMATS, frozen, RELEASES, ROOT } from "./support/releases";

const load = createRequire(__filename);

/** Secrets that the examples ask their users to set. */
const SECRETS = ["kubeconfig", "alertWebhook"];

interface Result {
  readonly run: Run;
  readonly outputs: Record<string, unknown>;
  /** Config keys that the program asked for. */
  readonly asked: string[];
}

/** Previews a program with mocks, for a new stack with this config. */
async function preview(file: string, config: Example["config"]): Promise<Result> {
  // The mocks' project is ha-kubernetes, whichever the example's own is.
  const key = (name: string): string => `ha-kubernetes:${name.replace(/^.*:/, "")}`;
  const values = Object.entries(config).map(([name, value]): [string, string] => [
    key(name),
    typeof value === "string" ? value : JSON.stringify(value),
  ]);
  const secrets = SECRETS.map((name): [string, string] => [key(name), CANARY]);
  pulumi.runtime.setAllConfig(Object.fromEntries([...values, ...secrets]), SECRETS.map(key));
  // All getters of Config call this private method.
  const fullKey = mock.method(
    pulumi.Config.prototype as unknown as { fullKey(key: string): string },
    "fullKey",
  );
  let outputs: Result["outputs"] = {};
  try {
    const run = await record(async () => {
      Reflect.deleteProperty(load.cache, file);
      const program = load(file) as Result["outputs"] | (() => Promise<Result["outputs"]>);
      outputs = typeof program === "function" ? await program() : program;
    }, true);
    return { run, outputs, asked: fullKey.mock.calls.map(({ result }) => result!) };
  } finally {
    fullKey.mock.restore();
  }
}

/** Whether an output is a secret, and its value. */
async function resolved(output: unknown): Promise<{ secret: boolean; value: unknown }> {
  const wrapped = pulumi.output(output as pulumi.Output<string>);
  const value = await new Promise((resolve) => wrapped.apply(resolve));
  return { secret: await pulumi.isSecret(wrapped), value };
}

describe("programs that the releases shipped, with today's package", () => {
  // In an empty directory, as the project's may have fetched charts.
  const project = process.cwd();
  let empty: string;
  before(() => process.chdir((empty = mkdtempSync(join(tmpdir(), "releases-")))));
  after(() => {
    process.chdir(project);
    rmSync(empty, { recursive: true });
  });

  for (const format of FORMATS) {
    const programs = join(RELEASES, format, "programs");
    const configOf = (file: string): Example["config"] =>
      (frozen(format, "examples.json") as Example[]).find((one) => one.file === file)!.config;

    describe(`format ${format}`, () => {
      let its: Result;
      let today: Result;
      before(async () => {
        its = await preview(join(programs, "stack.ts"), configOf("Pulumi.dev.yaml"));
        today = await preview(join(ROOT, "index.ts"), configOf("Pulumi.dev.yaml"));
      });

      it("index.ts runs phases on the hosts that today's runs too", () => {
        const phases = ({ run }: Result): string[] =>
          run
            .of("command:remote:Command")
            .map(({ urn }) => urn)
            .sort();
        assert.ok(phases(its).length > 20);
        assert.deepEqual(
          phases(its).filter((urn) => !phases(today).includes(urn)),
          [],
        );
      });

      it("today's index.ts has all its stack outputs, and the same ones are secrets", async () => {
        assert.ok("kubeconfig" in its.outputs);
        for (const [name, output] of Object.entries(its.outputs)) {
          assert.ok(name in today.outputs, `${name} is gone`);
          const [was, now] = [await resolved(output), await resolved(today.outputs[name])];
          assert.equal(now.secret, was.secret, name);
          assert.equal(typeof now.value, typeof was.value, name);
          if (typeof was.value === "string") assert.equal(now.value, was.value, name);
        }
      });

      if (format !== "1")
        it("index.ts tells `ha` the release that runs it", async () => {
          assert.equal(((await resolved(its.outputs["access"])).value as Access).release, RELEASE);
        });

      it("today's index.ts reads all its config keys", () => {
        assert.ok(its.asked.includes("ha-kubernetes:clusterCaKey"));
        assert.deepEqual(
          its.asked.filter((key) => !today.asked.includes(key)),
          [],
        );
      });

      for (const file of readdirSync(programs).filter((one) => one !== "stack.ts")) {
        const example = `examples/${basename(file, ".ts")}`;
        it(`${example} registers resources, and has a value for each output`, async () => {
          const { run, outputs } = await preview(
            join(programs, file),
            configOf(`${example}/Pulumi.dev.yaml`),
          );
          assert.ok(run.all.length > 10 && Object.keys(outputs).length > 0);
          for (const [name, output] of Object.entries(outputs))
            assert.ok((await resolved(output)).value, name);
        });
      }
    });
  }
});
