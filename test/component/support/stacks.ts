import { createHash } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "yaml";
import { HaCluster } from "../../../components/cluster";
import type { HaClusterArgs } from "../../../components/clusterArgs";
import { parseCluster } from "../../../components/spec/parse";
import { secretNames } from "../../../components/spec/secretNames";
import type { ClusterSpec } from "../../../components/spec/types";
import { CANARY, record, type Run } from "./engine";

const ROOT = join(__dirname, "..", "..", "..");

/** Config files of the example stacks. */
const FILES = {
  small: "Pulumi.dev.yaml",
  medium: "examples/stacks/Pulumi.medium.yaml",
  large: "Pulumi.prod.yaml",
  stacked: "examples/stacks/Pulumi.small-stacked.yaml",
} as const;

/** Name of an example stack. */
export type StackName = keyof typeof FILES;

/** All example stacks. */
export const STACKS = Object.keys(FILES) as StackName[];

/** A cluster as written in a stack's config. */
export type Written = Record<string, unknown> & { hosts: Record<string, unknown>[] };

/** The cluster in an example stack's config, after a change. */
export function written(stack: StackName, change: (config: Written) => void = () => undefined): Written {
  const file = parse(readFileSync(join(ROOT, FILES[stack]), "utf8")) as {
    config: { "ha-kubernetes:cluster": Written };
  };
  const config = file.config["ha-kubernetes:cluster"];
  change(config);
  return config;
}

/** The parsed cluster of an example stack, after a change. */
export function example(stack: StackName, change?: (config: Written) => void): ClusterSpec {
  return parseCluster(written(stack, change), { builtWith: {} });
}

const FOLDER = mkdtempSync(join(tmpdir(), "ha-kubernetes-chart-"));
process.once("exit", () => rmSync(FOLDER, { recursive: true }));

/** A fake file that replaces each chart. */
export const CHART = {
  path: join(FOLDER, "chart.tgz"),
  sha256: createHash("sha256").update("chart").digest("hex"),
};
writeFileSync(CHART.path, "chart");

/** Values for all secret config keys of the example stacks. */
const SECRETS = Object.fromEntries(
  [...secretNames(example("large")).keys()].map((name) => [name, `${CANARY}-${name}`]),
);

/** Creates a cluster with mocks; returns its resources. */
export function build(cluster: ClusterSpec, more: Partial<HaClusterArgs> = {}): Promise<Run> {
  const charts = { calicoChart: CHART, cephChart: CHART, nfsChart: CHART };
  return record(() => new HaCluster(cluster.name, { cluster, ...charts, secrets: SECRETS, ...more }));
}

/** Ssh key of the example stacks. */
export const PRIVATE_KEY = `${CANARY}-ssh`;

const runs = new Map<StackName, Promise<Run>>();

/** The resources of an unchanged example stack; created once for all tests. */
export function exampleRun(stack: StackName): Promise<Run> {
  const run = runs.get(stack) ?? build(example(stack), { privateKey: PRIVATE_KEY });
  runs.set(stack, run);
  return run;
}

/** The resources of the small example stack, with a section of its config replaced. */
export async function smallWith(section: string, value: unknown): Promise<Run> {
  return build(parseCluster(written("small", (cluster) => (cluster[section] = value))));
}
