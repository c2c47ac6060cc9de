/** Tells the warnings that an edit causes from the others. A result that warns of every edit would hide the one that matters. */
import { SEVERAL_VERSIONS, versionsInUse, versionWarnings } from "../../components/spec/advisories";
import type { Problem } from "../../components/spec/problems";
import { builtWith, readRecord } from "../../components/spec/record/builtWith";
import { secretNames } from "../../components/spec/secretNames";
import type { ClusterSpec } from "../../components/spec/types";
import type { Written } from "./project";
import { hostsIn } from "./settings";

/** A valid config, before or after the edit. */
export interface Side {
  readonly spec: ClusterSpec;
  readonly written: Written;
}

/** What the program warns of with this cluster. */
export function problemsOf(spec: ClusterSpec): Problem[] {
  return [...spec.warnings, ...versionWarnings(versionsInUse(readRecord(builtWith(spec))), new Date())];
}

/** Splits the warnings of a config. `known` are those that the base has too, and the faults of the package's own versions. */
export function byCause(
  problems: readonly Problem[],
  written: Written,
  base: Side | undefined,
): { warnings: string[]; known: string[] } {
  const before = new Set(base && problemsOf(base.spec).map(identityIn(base.written)));
  const identity = identityIn(written);
  const isKnown = (one: Problem): boolean => one.path === SEVERAL_VERSIONS || before.has(identity(one));
  return {
    warnings: problems.filter((one) => !isKnown(one)).map(lineOf),
    known: problems.filter(isKnown).map(lineOf),
  };
}

/** This warning counts even if the base has it too, as `up` can't apply the edit. */
export function missingSecrets(spec: ClusterSpec, { values }: Written): string[] {
  const absent = [
    ...secretNames(spec).keys(),
    ...(spec.sshPrivateKeySecret ? [spec.sshPrivateKeySecret] : []),
  ].filter((name) => !(`ha-kubernetes:${name}` in values));
  if (absent.length === 0) return [];
  return [
    `up needs secrets that the stack's file lacks: ${absent.join(", ")}. Next: pulumi config set --secret ha-kubernetes:NAME`,
  ];
}

/** In the words of the program's warnings, so that those of a preview are recognized as the same. */
export function lineOf({ path, value, message, cure }: Problem): string {
  return `${path}${value && ` (${value})`}: ${message}. ${cure}`;
}

/** Warnings name hosts by their places in the list, which change when another host comes or goes. */
function identityIn({ cluster }: Written): (problem: Problem) => string {
  const names = [...hostsIn(cluster).keys()];
  return (problem) => lineOf(problem).replace(/hosts\[(\d+)\]/g, (all, i: string) => names[Number(i)] ?? all);
}
