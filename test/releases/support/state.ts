import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import type { BuiltWith } from "../../../components";
import { CLUSTER_KEY } from "../../../components/stack/sharedSettings";
import { record, type RegisteredResource, type Run, type Wire } from "../../component/support/engine";

const load = createRequire(__filename);

/** Example stacks whose state is frozen: external etcd with Calico, and stacked etcd with kube-router. */
export const STATE_EXAMPLES = ["Pulumi.dev.yaml", "examples/stacks/Pulumi.small-stacked.yaml"];

/** Key of the frozen state of the first of those examples after all its keys were replaced. Releases before format 6 have none. */
export const ROTATED = "rotated";

/** A stack config with all counters of `rotation` raised. */
export function withRotation(config: Record<string, unknown>): Record<string, unknown> {
  // Not the product's list, as a key that is added later must not change the config of a frozen state.
  const keys = ["admin", "encryptionKey", "serviceAccountKey", "clusterCa", "frontProxyCa", "etcdCa"];
  const rotation = Object.fromEntries(keys.map((key) => [key, 1]));
  return { ...config, [CLUSTER_KEY]: { ...(config[CLUSTER_KEY] as object), rotation } };
}

/** The part of a stack's state that a later release must respect. */
export interface State {
  readonly builtWith: BuiltWith;
  /** By URN without stack and project: the inputs whose change would replace a key, an object or a version, or whose loss would wipe a host. */
  readonly resources: Record<string, Record<string, Wire>>;
}

/** A URN without its stack and project. */
export function shortUrn(urn: string): string {
  return urn.split("::").slice(2).join("::");
}

/** Names of the ids that are meant to be replaced by an edit of the config or of a script. */
const EDIT_ID = /-((removal|script)-edit|rolling-(etcd|master|worker))$/;

/** The inputs of a resource that {@link State} has. */
export function lastingInputs({ type, name, inputs }: RegisteredResource): Record<string, Wire> {
  if (/^(tls|random):/.test(type) && !EDIT_ID.test(name)) return inputs;
  const kept = type.endsWith(":Release") ? ["chart"] : ["delete", "clusterIdentifier"];
  return Object.fromEntries(Object.entries(inputs).filter(([key]) => kept.includes(key)));
}

/** Runs the index.ts of a checkout with mocks, on the state that another run has left. `stored` without `builtWith`: a program without a record. */
export async function runProgram(
  root: string,
  config: Record<string, unknown>,
  stored: Partial<State> = {},
): Promise<{ run: Run; state: State }> {
  const file = join(root, "index.ts");
  pulumi.runtime.setAllConfig(
    Object.fromEntries(Object.entries(config).map(([key, value]) => [key, JSON.stringify(value)])),
  );
  const inputs = (type: string, name: string): Record<string, Wire> | undefined =>
    Object.entries(stored.resources ?? {}).find(([urn]) => urn.endsWith(`${type}::${name}`))?.[1];
  let builtWith: BuiltWith = {};
  const program = async (): Promise<void> => {
    Reflect.deleteProperty(load.cache, file);
    const outputs = await (load(file) as () => Promise<{ builtWith: pulumi.Output<BuiltWith> }>)();
    builtWith = await new Promise((resolve) => outputs.builtWith.apply(resolve));
  };
  const run = await withCharts(root, () => record(program, true, { builtWith: stored.builtWith }, inputs));
  const resources = run.all.map((one) => [shortUrn(one.urn), lastingInputs(one)] as const);
  return {
    run,
    state: { builtWith, resources: Object.fromEntries(resources.sort(([a], [b]) => a.localeCompare(b))) },
  };
}

// One for all runs, as the paths of the hosts' scripts are below it and in the resources' inputs.
const DIRECTORY = mkdtempSync(join(tmpdir(), "release-state-"));
process.once("exit", () => rmSync(DIRECTORY, { recursive: true }));

/** Runs a task in a directory that has a file for each chart of a checkout. */
async function withCharts<T>(root: string, task: () => Promise<T>): Promise<T> {
  const project = process.cwd();
  const files = new Set(
    readFileSync(join(root, "components/charts/charts.txt"), "utf8").match(/[\w.-]+\.tgz/g),
  );
  const sha256 = createHash("sha256").update("chart").digest("hex");
  process.chdir(DIRECTORY);
  try {
    mkdirSync("charts", { recursive: true });
    for (const file of files) writeFileSync(join("charts", file), "chart");
    writeFileSync("charts/SHA256SUMS", [...files].map((file) => `${sha256}  ${file}\n`).join(""));
    return await task();
  } finally {
    process.chdir(project);
  }
}
