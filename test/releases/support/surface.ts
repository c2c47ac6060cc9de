/** Reads what a checkout offers its users. `freeze.ts` reads a release with it, and the specs read today's code. */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { z } from "zod";
import type { Rule } from "../../../policies/rule";
import type { CommandLine } from "./commandTree";

const load = createRequire(__filename);

/** What the schema accepts for one config key. */
export interface ConfigKey {
  readonly types: string[];
  /** Absent: any value of the types. */
  readonly values?: unknown[];
  readonly min?: number;
  readonly max?: number;
  readonly required?: true;
}

/** Keys of `ha-kubernetes:cluster` by their paths, such as "hosts[].ssh.port". */
export function configKeys(root: string): Record<string, ConfigKey> {
  const { clusterSchema } = load(join(root, "components/spec/schema.ts")) as { clusterSchema: z.ZodType };
  return Object.fromEntries(
    keysBelow(z.toJSONSchema(clusterSchema, { io: "input", unrepresentable: "any" }), ""),
  );
}

type Schema = z.core.JSONSchema.JSONSchema;

function keysBelow(schema: Schema, path: string): [string, ConfigKey][] {
  return (schema.anyOf ?? [schema]).flatMap(({ properties = {}, required = [], items }) => [
    ...Object.entries(properties).flatMap(([name, part]) =>
      keysAt(part as Schema, path ? `${path}.${name}` : name, required.includes(name)),
    ),
    ...(items ? keysAt(items as Schema, `${path}[]`, false) : []),
  ]);
}

function keysAt(schema: Schema, path: string, required: boolean): [string, ConfigKey][] {
  const choices = schema.anyOf ?? [schema];
  const values = choices.map((one) => one.enum ?? (one.const === undefined ? undefined : [one.const]));
  const key: ConfigKey = {
    types: choices.flatMap(({ type }) => type ?? "any"),
    values: values.includes(undefined) ? undefined : values.flat(),
    min: schema.minimum ?? (schema.exclusiveMinimum as number | undefined) ?? schema.minItems,
    max: schema.maximum ?? (schema.exclusiveMaximum as number | undefined) ?? schema.maxItems,
    ...(required && { required }),
  };
  return [[path, key], ...keysBelow(schema, path)];
}

/** Values of `kubernetesVersion`, which the schema does not list. */
export function kubernetesVersions(root: string): readonly string[] {
  const versions = load(join(root, "components/spec/versions.ts")) as { KUBERNETES_VERSIONS: string[] };
  return versions.KUBERNETES_VERSIONS;
}

/** Commands of `ha`, such as "ha etcd status". */
export function commands(root: string): Record<string, CommandLine> {
  const main = join(root, "ha", "main.ts");
  if (!existsSync(main)) return {};
  const preload = ["--require", load.resolve("tsx/cjs"), "--require", join(__dirname, "commandTree.ts")];
  const printed = execFileSync(process.execPath, [...preload, main], { cwd: root, encoding: "utf8" });
  return JSON.parse(printed) as Record<string, CommandLine>;
}

/** Names of the npm scripts. */
export function npmScripts(root: string): string[] {
  const { scripts } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as { scripts: object };
  return Object.keys(scripts);
}

/** Levels of the policies by their names, which users write in annotations and in the pack's config. */
export function policies(root: string): Record<string, Rule["level"]> {
  const { RULES } = load(join(root, "policies/rules.ts")) as { RULES: Rule[] };
  return Object.fromEntries(RULES.map(({ name, level }) => [name, level]));
}

/** All of the above. */
export function surfaceOf(root: string) {
  return {
    configKeys: configKeys(root),
    kubernetesVersions: kubernetesVersions(root),
    commands: commands(root),
    npmScripts: npmScripts(root),
    policies: policies(root),
  };
}

/** Content of `FORMAT/surface.json`. */
export type Surface = ReturnType<typeof surfaceOf>;
