import { readFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { parseDocument } from "yaml";
import { z } from "zod";
import { pinnedSum } from "../../components/spec/artifacts";
import { parseCluster } from "../../components/spec/parse";
import { byVersion } from "../../components/spec/versionNumbers";
import { CLUSTER_KEY, fromPulumi, isMap, withShared } from "../../components/stack/sharedSettings";
import { replaceFile } from "../init/stackFile";
import { Project, type Written } from "../plan/project";
import { WORKING_TREE } from "../plan/sources";
import { binariesOf, publishedSum, type Release } from "./releases";
import { withValue } from "./withValue";

/** A key of the cluster, and its new value. */
type Edit = readonly [path: readonly string[], value: string];

/** Writes versions, and the checksums that the package lacks, into a stack's file: all or nothing. Returns the report. */
export function pinInStack(file: string, releases: readonly Release[], base: string): string {
  const before = new Project(WORKING_TREE).read(file);
  if (before?.cluster === undefined)
    throw new Error(
      `${file} is missing, or has no readable key ${CLUSTER_KEY}. Likely cause: another directory or stack, or a cluster that is encrypted or computed. ` +
        "Next: run ha --stack NAME pin in the directory of Pulumi.yaml, or follow docs/operations/upgrade.md#checksums",
    );
  const source = valueAt(before.cluster, ["artifacts", "source"]);
  if (source === "bundle")
    throw new Error(
      `${file} installs from a bundle, which has its own checksums. Next: add the files to the bundle (docs/artifacts.md), and write the versions by hand`,
    );
  const edits = releases
    .flatMap((release) => editsOf(release, before.cluster, base))
    .filter(([path, value]) => valueAt(before.cluster, path) !== value);
  if (edits.length === 0) return `${file} has these versions already, and the checksums agree.`;
  replaceFile(file, edited(file, before, edits));
  const copy = source === "mirror" ? "add the releases to your mirror, " : "";
  return `Wrote to ${file}:\n${listed(edits)}\nNext: review the file, ${copy}then pulumi up`;
}

function editsOf(release: Release, cluster: unknown, base: string): Edit[] {
  // The config can't be parsed yet: it may name the version already, and lack its checksums.
  const architecture = valueAt(cluster, ["architecture"]) === "arm64" ? "arm64" : "amd64";
  const { program, version } = release;
  const sums = binariesOf(release).flatMap((binary): Edit[] => {
    const path = ["artifacts", "checksums", `${binary.name}@${version}`];
    const own = pinnedSum(binary.name, version, architecture);
    const pinned = { "this release of ha-kubernetes": own, [path.join(".")]: valueAt(cluster, path) };
    const sum = publishedSum(binary, architecture, base, pinned);
    return own === undefined ? [[path, sum]] : [];
  });
  return [[program === "kubernetes" ? ["kubernetesVersion"] : ["versions", program], version], ...sums];
}

/** The file's new text. @throws unless it differs by just the edits, and describes a valid cluster */
function edited(file: string, before: Written, edits: readonly Edit[]): string {
  const bytes = readFileSync(file);
  let text = bytes.toString();
  const isUtf8 = bytes.equals(Buffer.from(text));
  // Pulumi reads a key without a namespace as one of the project.
  const key = parseDocument(text).hasIn(["config", CLUSTER_KEY]) ? CLUSTER_KEY : "cluster";
  let expected: unknown = before;
  for (const [path, value] of edits) {
    text = withValue(text, ["config", key, ...path], value);
    const cluster = path.reduceRight<unknown>((inner, name) => ({ [name]: inner }), value);
    expected = withShared({ cluster, values: { [CLUSTER_KEY]: cluster } }, expected);
  }
  const project = new Project({
    ...WORKING_TREE,
    read: (one) => (one === file ? text : WORKING_TREE.read(one)),
  });
  const after = isUtf8 && parseDocument(text).errors.length === 0 ? project.read(file) : undefined;
  if (!isDeepStrictEqual(after, expected))
    throw new Error(
      `${file} can't be edited without changing other values. Likely cause: a YAML alias at these keys, a cluster that is written as text, ` +
        `or an encoding other than UTF-8. Next: write them by hand below ${CLUSTER_KEY}:\n${listed(edits)}`,
    );
  parseCluster(after?.cluster, { builtWith: {} });
  return text;
}

function valueAt(cluster: unknown, path: readonly string[]): unknown {
  return path.reduce<unknown>((group, key) => (isMap(group) ? group[key] : undefined), cluster);
}

function listed(edits: readonly Edit[]): string {
  return edits.map(([path, value]) => `  ${path.join(".")}: ${value}`).join("\n");
}

const TABLE = z.record(
  z.string(),
  z.record(z.string(), z.strictObject({ amd64: z.string(), arm64: z.string() })),
);

/** Adds the checksums for both architectures to the package's table. The old ones stay, as running clusters may have those versions. */
export function pinInTable(file: string, releases: readonly Release[], base: string): string {
  const table = TABLE.safeParse(fromPulumi(WORKING_TREE.read(file))).data;
  if (table === undefined)
    throw new Error(
      `${file} is no table of checksums. Likely cause: a wrong path. Next: name components/spec/checksums.json of the package's repository`,
    );
  for (const binary of releases.flatMap(binariesOf)) {
    const known = table[binary.name]?.[binary.version];
    const amd64 = publishedSum(binary, "amd64", base, { [file]: known?.amd64 });
    const arm64 = publishedSum(binary, "arm64", base, { [file]: known?.arm64 });
    const versions = Object.entries({ ...table[binary.name], [binary.version]: { amd64, arm64 } });
    table[binary.name] = Object.fromEntries(versions.toSorted(([a], [b]) => byVersion(b, a)));
  }
  replaceFile(file, `${JSON.stringify(table, undefined, 2)}\n`);
  return `${file} has the checksums. Next: review it, and follow the row "a version" in CONTRIBUTING.md`;
}
