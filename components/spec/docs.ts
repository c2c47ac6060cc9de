import { z } from "zod";
import { SETTINGS } from "./changes";
import { CONTROL_PLANE, NODE_SETTINGS } from "./controlPlane";
import { ETCD_TUNING } from "./etcd";
import { MONITORING_DEFAULTS } from "./monitoring";
import { NODE_CIDR_MASK_SIZE } from "./network";
import { formatRange, PROFILE_NAMES, PROFILES, type ProfileName } from "./profiles";
import { ADVISED_CALICO } from "./programVersions";
import { clusterSchema } from "./schema";
import { BUNDLE_ONLY_VERSIONS, PINNED_VERSIONS, versionsFor } from "./versions";

/** The part of JSON Schema that the config's schema uses; `absent` is ours. */
export interface Part {
  readonly type?: string;
  readonly description?: string;
  readonly absent?: string;
  readonly default?: unknown;
  readonly enum?: readonly string[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly properties?: Readonly<Record<string, Part>>;
  readonly required?: readonly string[];
  readonly items?: Part;
  readonly additionalProperties?: Part | false;
  readonly anyOf?: readonly Part[];
}

/** The table of every config key: key, type, default, meaning; Markdown, for docs/config.md. */
export function configTable(): string {
  // io "input": what an operator writes, not what comes out after the defaults.
  const root = z.toJSONSchema(clusterSchema, { io: "input" }) as Part;
  const rows = [...keys("", root)].map(([key, part, required]) => [
    `\`${key}\``,
    typeName(part),
    defaultOf(part, required),
    part.description ?? "",
  ]);
  return table(["Key", "Type", "Default", "Meaning"], rows);
}

/** The table of the sizes and defaults of each profile. */
export function profileTable(): string {
  const lines: [string, (profile: ProfileName) => string | number][] = [
    ["control plane nodes", (p) => formatRange(PROFILES[p].masters)],
    ["workers", (p) => formatRange(PROFILES[p].workers)],
    ["etcd members", (p) => formatRange(PROFILES[p].etcdMembers)],
    ["topologies, the default first", (p) => PROFILES[p].topologies.join(", ")],
    ["workers that may fail at once", (p) => PROFILES[p].redundancy],
    ["etcd heartbeat / election (ms)", () => `${ETCD_TUNING.heartbeatMs} / ${ETCD_TUNING.electionMs}`],
    ["etcd snapshot-count", () => ETCD_TUNING.snapshotCount],
    [
      "API requests in flight / mutating",
      (p) => `${CONTROL_PLANE[p].maxRequestsInflight} / ${CONTROL_PLANE[p].maxMutatingRequestsInflight}`,
    ],
    ["node NotReady after (s)", (p) => CONTROL_PLANE[p].nodeMonitorGraceSeconds],
    ["pods evicted from a NotReady node after (s)", (p) => CONTROL_PLANE[p].podEvictionSeconds],
    ["pod CIDR of each node", (p) => `/${NODE_CIDR_MASK_SIZE[p]}`],
    ["pods per node", (p) => NODE_SETTINGS[p].maxPods],
    ["workers that join at the same time", (p) => NODE_SETTINGS[p].joinConcurrency],
    ["scrape interval (s)", (p) => MONITORING_DEFAULTS[p].scrapeIntervalSeconds],
  ];
  const rows = lines.map(([label, value]) => [label, ...PROFILE_NAMES.map((name) => String(value(name)))]);
  return table(["", ...PROFILE_NAMES], rows);
}

/** The table of supported Kubernetes versions and what is installed with them. */
export function versionTable(): string {
  const newestFirst = [...BUNDLE_ONLY_VERSIONS, ...PINNED_VERSIONS];
  const rows = newestFirst.flatMap((version) => {
    const v = versionsFor(version);
    if (v === undefined) return [];
    const sources = BUNDLE_ONLY_VERSIONS.includes(version)
      ? "bundle, or `artifacts.checksums`"
      : "upstream, mirror, bundle";
    return [
      [
        version,
        sources,
        v.etcd,
        v.containerd,
        v.runc,
        v.cniPlugins,
        v.coredns,
        v.pause,
        ADVISED_CALICO,
        v.kubeRouter,
      ],
    ];
  });
  const parts = ["etcd", "containerd", "runc", "CNI plugins", "CoreDNS", "pause", "Calico", "kube-router"];
  return table(["Kubernetes", "Sources", ...parts], rows);
}

/** The table of how each setting reaches a living cluster. */
export function changesTable(): string {
  const rows = SETTINGS.filter(({ path }) => !path.startsWith("profile (")).map(
    ({ path, effect, reason }) => [`\`${path}\``, effect, `${reason}.`],
  );
  return table(["Setting", "A new value takes effect", "What happens, or why it can't change"], rows);
}

/** All of docs/config.md. */
export function configDocument(): string {
  return `# Config

The config is one object in the stack's file, \`ha-kubernetes:cluster\`. It holds no secrets, only the names of [secret config keys](secrets.md).
Unknown keys, invalid values and conflicting settings are all reported at once, before any host is touched.
Examples: [dev](../Pulumi.dev.yaml), [prod](../Pulumi.prod.yaml), [medium](../examples/stacks/Pulumi.medium.yaml),
[small-stacked](../examples/stacks/Pulumi.small-stacked.yaml), [compact](../examples/stacks/Pulumi.compact.yaml).

This page is generated from the schema (components/spec/docs.ts) and checked by the unit tests.

## Keys

${configTable()}
## Profiles

Counts outside the range are refused when a cluster is created; a running cluster may have fewer hosts, or one extra control plane node or etcd member for a replacement, with a warning.

${profileTable()}
## Versions

${versionTable()}`;
}

function* keys(prefix: string, group: Part): Generator<[string, Part, boolean]> {
  for (const [name, part] of Object.entries(group.properties ?? {})) {
    const key = `${prefix}${name}`;
    if (part.properties !== undefined) {
      // A group that can be left out as a whole has keys that are required within it only.
      yield [key, part, false];
      yield* keys(`${key}.`, part);
    } else if (part.items?.properties !== undefined) {
      yield [key, part, group.required?.includes(name) ?? false];
      yield* keys(`${key}[].`, part.items);
    } else if (part.additionalProperties && part.additionalProperties.properties !== undefined) {
      yield [key, part, false];
      yield* keys(`${key}.NAME.`, part.additionalProperties);
    } else {
      yield [key, part, group.required?.includes(name) ?? false];
    }
  }
}

function typeName(part: Part): string {
  if (part.anyOf !== undefined) return part.anyOf.map(typeName).join(", or ");
  if (part.enum !== undefined) return part.enum.join(", ");
  if (part.properties !== undefined) return "group";
  if (part.type === "object") return "map";
  if (part.items !== undefined) return `list of ${part.items.properties === undefined ? "texts" : "groups"}`;
  const name = part.type === "string" ? "text" : part.type === "integer" ? "whole number" : (part.type ?? "");
  // Without an upper end of its own, zod gives the largest safe integer.
  const bounded =
    part.minimum !== undefined && part.maximum !== undefined && part.maximum < Number.MAX_SAFE_INTEGER;
  return bounded ? `${name}, ${part.minimum} to ${part.maximum}` : name;
}

/** What holds without a key, or "required"; empty for a group whose keys have their own defaults. */
export function defaultOf(part: Part, required: boolean): string {
  if (part.absent !== undefined) return part.absent;
  if (required) return "required";
  if (part.properties !== undefined) return (part.required ?? []).length > 0 ? "required" : "";
  const value = part.default;
  const all: readonly unknown[] = Array.isArray(value) ? value : [value];
  const plain = all.filter((one) => ["string", "number", "boolean"].includes(typeof one));
  return plain.length > 0 ? plain.map((one) => `\`${String(one)}\``).join(", ") : "none";
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) =>
    `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |\n`;
  return line(head) + line(head.map(() => "---")) + rows.map(line).join("");
}
