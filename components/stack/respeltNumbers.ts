import { isMap, isScalar, isSeq, parseDocument } from "yaml";
import { isGroup } from "../spec/acceptedParts";
import { RespeltNumber } from "../spec/asTyped";

/**
 * Marks the numbers of a config value that Pulumi has passed on otherwise than they are written: `rack: 010` arrives as 8. Only the stack's
 * file tells, and it may not be the file in use (`--config-file`), so a number is marked only where both agree.
 *
 * @param file text of the stack's file
 */
export function withRespeltNumbers(value: unknown, file: string, key: string): unknown {
  return marked(value, parseDocument(file).getIn(["config", key], true));
}

function marked(value: unknown, node: unknown): unknown {
  if (Array.isArray(value) && isSeq(node)) return value.map((item, i) => marked(item, node.items[i]));
  if (isGroup(value) && isMap(node))
    return Object.fromEntries(
      Object.entries(value).map(([key, part]) => [key, marked(part, node.get(key, true))]),
    );
  if (typeof value !== "number" || !isScalar(node) || node.type !== "PLAIN") return value;
  const typed = node.source ?? "";
  const digits = typed.replaceAll("_", "");
  const read = /^[-+]?0[0-7]+$/.test(digits) ? parseInt(digits, 8) : Number(digits);
  return read === value && typed !== String(value) ? new RespeltNumber(typed, value) : value;
}
