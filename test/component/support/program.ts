import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import type { Access } from "../../../components";
import { record, type StackOutputs } from "./engine";
import { written, type StackName, type Written } from "./stacks";

const load = createRequire(__filename);
const PROGRAM = join(__dirname, "..", "..", "..", "index.ts");

interface Exports {
  kubeconfig: pulumi.Output<string>;
  endpoint: pulumi.Output<string>;
  statsPassword: pulumi.Output<string | undefined>;
  backupRepositoryPassword?: pulumi.Output<string>;
  release: pulumi.Output<string>;
  access: pulumi.Output<Access>;
  builtWith: pulumi.Output<Record<string, string>>;
}

/** Runs index.ts with the config that is set. */
export function runIndex() {
  Reflect.deleteProperty(load.cache, PROGRAM);
  return (load(PROGRAM) as () => Promise<Exports>)();
}

/** Runs index.ts for an example, by default as a preview, on a machine without charts. Returns its resources and exports. */
export async function program(
  stack: StackName,
  change?: (config: Written) => void,
  secrets: Record<string, string> = {},
  before: StackOutputs = {},
  preview = true,
) {
  const set = { cluster: JSON.stringify(written(stack, change)), ...secrets };
  pulumi.runtime.setAllConfig(
    Object.fromEntries(Object.entries(set).map(([key, value]) => [`ha-kubernetes:${key}`, value])),
    Object.keys(secrets).map((key) => `ha-kubernetes:${key}`),
  );
  let exports: Exports | undefined;
  const run = await record(
    async () => {
      exports = await runIndex();
    },
    preview,
    before,
  );
  assert.ok(exports);
  return { run, exports };
}
