import {
  chmodSync,
  existsSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { Document, isMap, isNode, isScalar, parseDocument, visit } from "yaml";
import { isGroup } from "../../components/spec/acceptedParts";

const KEY = "ha-kubernetes:cluster";

/** The text of a stack's config file that has nothing but the cluster. */
export function stackText(cluster: object): string {
  return `config:\n${entry(cluster, "  ")}`;
}

/** Fails as `addCluster` would, so that the operator learns it before any host is contacted. */
export function checkStackFile(file: string): void {
  if (existsSync(file)) withCluster(readFileSync(file), {}, file);
}

/** Writes the cluster into a stack's config file. An existing file only gains lines: it holds the salt of the stack's secrets. */
export function addCluster(file: string, cluster: object): void {
  if (!existsSync(file)) return writeFileSync(file, stackText(cluster), { flag: "wx" });
  replaceFile(file, withCluster(readFileSync(file), cluster, file));
}

/** Replaces a file's text atomically. Its mode stays, and so does a symbolic link to it. */
export function replaceFile(file: string, text: string): void {
  const target = realpathSync(file);
  const part = `${target}.${process.pid}.part`;
  try {
    writeFileSync(part, text, { mode: 0o600, flush: true });
    chmodSync(part, statSync(target).mode);
    renameSync(part, target);
  } finally {
    rmSync(part, { force: true });
  }
}

function withCluster(bytes: Buffer, cluster: object, file: string): string {
  const refuse = (reason: string): Error =>
    new Error(
      `${file} ${reason}, and stays as it is. Next: name another stack by --stack, or print the config by --dry-run`,
    );
  const text = bytes.toString("utf8");
  const before = valueOf(text);
  if (before === undefined || !bytes.equals(Buffer.from(text)))
    throw refuse("is not a stack's config in YAML and UTF-8");
  const config = isGroup(before["config"]) ? before["config"] : {};
  // Pulumi reads a key without a namespace as one of the project.
  if (KEY in config || "cluster" in config) throw refuse("describes a cluster already");
  const changed = inserted(text, cluster);
  if (!isDeepStrictEqual(valueOf(changed), { ...before, config: { ...config, [KEY]: cluster } }))
    throw refuse("has a layout to which no key can be added by new lines alone");
  return changed;
}

function valueOf(text: string): Record<string, unknown> | undefined {
  const document = parseDocument(text, { logLevel: "silent" });
  const value: unknown = document.errors.length > 0 ? undefined : (document.toJS() ?? {});
  return isGroup(value) ? value : undefined;
}

/** The text with the cluster as the first key below `config`. */
function inserted(text: string, cluster: object): string {
  const ends = (lines: string): string => (text.includes("\r\n") ? lines.replaceAll("\n", "\r\n") : lines);
  // `{}` is what Pulumi leaves of an empty file, and of an empty config.
  const opened = text.replace(/^\{\}(?=\s*$)/m, "").replace(/^(config:) +(?:\{\}|null|~)(?=\s|$)/m, "$1");
  const whole = opened === "" || opened.endsWith("\n") ? opened : opened + ends("\n");
  const { contents } = parseDocument(whole);
  const pair = isMap(contents)
    ? contents.items.find(({ key }) => isScalar(key) && key.value === "config")
    : undefined;
  if (pair === undefined) return whole + ends(stackText(cluster));
  const first = isMap(pair.value) ? pair.value.items[0]?.key : undefined;
  const start = isNode(first) ? first.range[0] : undefined;
  const indent = start === undefined ? 2 : start - whole.lastIndexOf("\n", start) - 1;
  const at = whole.indexOf("\n", pair.key.range[1]) + 1;
  return whole.slice(0, at) + ends(entry(cluster, " ".repeat(indent))) + whole.slice(at);
}

function entry(cluster: object, indent: string): string {
  // YAML 1.1, because Pulumi takes a bare `no` or `0123` for something else than text.
  const document = new Document({ [KEY]: cluster }, { compat: "yaml-1.1", aliasDuplicateObjects: false });
  visit(document, {
    Seq(_, list) {
      list.flow = list.items.every(isScalar);
    },
  });
  const text = document.toString({ lineWidth: 0, flowCollectionPadding: false });
  return `# Every key is described in docs/config.md of ha-kubernetes.\n${text}`.replace(/^(?=.)/gm, indent);
}
