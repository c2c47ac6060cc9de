import { isMap, isNode, isScalar, parseDocument } from "yaml";

/**
 * A YAML text with a value at a path of keys, of which the first exists. It edits the text, as printing the document again would change its
 * layout, and respell numbers that Pulumi reads differently. It does not follow aliases, so the caller must check the result.
 */
export function withValue(text: string, path: readonly string[], value: string): string {
  const splice = (from: number, to: number, put: string): string =>
    text.slice(0, from) + put + text.slice(to);
  const inline = (keys: readonly string[]): string =>
    keys.reduceRight((inner, key) => `{${key}: ${inner}}`, JSON.stringify(value));
  let node: unknown = parseDocument(text).contents;
  let keyEnd = 0;
  for (const [depth, name] of path.entries()) {
    if (!isMap(node) || !node.range) return text;
    const below = path.slice(depth + 1);
    const pair = node.items.find(({ key }) => isScalar(key) && key.value === name);
    const [start] = node.range;
    if (pair === undefined && node.flow)
      return splice(start + 1, start + 1, `${name}: ${inline(below)}${node.items.length > 0 ? ", " : ""}`);
    if (pair === undefined) {
      const indent = start - text.lastIndexOf("\n", start) - 1;
      const lines = [name, ...below].map((key, level) => `${" ".repeat(indent + 2 * level)}${key}:`);
      const end = text.includes("\r\n") ? "\r\n" : "\n";
      // Right below the parent's line, so that no comment is parted from its key.
      const at = text.indexOf("\n", keyEnd) + 1;
      return splice(at, at, `${lines.join(end)} ${inline([])}${end}`);
    }
    keyEnd = (isNode(pair.key) ? pair.key.range?.[1] : undefined) ?? 0;
    node = pair.value;
    if (isScalar(node) && node.range && (below.length === 0 || node.value === null)) {
      const [from, to] = node.range;
      const afterColon = text.indexOf(":", keyEnd) + 1;
      return from < to
        ? splice(from, to, inline(below))
        : splice(afterColon, afterColon, ` ${inline(below)}`);
    }
  }
  return text;
}
