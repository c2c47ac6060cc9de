import { Document, visit } from "yaml";

/** Characters that YAML 1.1 forbids or takes for a line break, and that the library writes as they are. */
const UNESCAPED = /[\u007F-\u009F\u2028\u2029\uFEFF\uFFFE\uFFFF]/g;

/**
 * A value as a YAML document. It also quotes texts that only YAML 1.1 reads as something else, such as no, 0123 or 1_000: the parsers of
 * Kubernetes and Prometheus follow that version.
 */
export function toYaml(value: unknown): string {
  const document = new Document(value, { compat: "yaml-1.1" });
  visit(document, {
    Scalar(_, node) {
      if (typeof node.value === "string" && needsDoubleQuotes(node.value)) node.type = "QUOTE_DOUBLE";
    },
  });
  return document
    .toString()
    .replace(UNESCAPED, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

/** Also for numbers of Go's parser that neither version has, such as 0X1F, and for blocks that begin with white space, which it misreads. */
function needsDoubleQuotes(text: string): boolean {
  const goNumber =
    /^[-+.\d]/.test(text) &&
    /^[-+]?(0[xob][\da-f]+|(\d+\.?\d*|\.\d+)(e[-+]?\d+)?)$/i.test(text.replaceAll("_", ""));
  return text.search(UNESCAPED) >= 0 || goNumber || (/^\s/.test(text) && text.includes("\n"));
}
