import { z } from "zod";
import { isGroup, writtenAs } from "./acceptedParts";
import { numberIn } from "./units";

type Schema = z.core.$ZodType;

/** A number that YAML reads otherwise than it is written, such as 0123 (83) or 1.30 (1.3). It can't stand for a text. */
export class RespeltNumber {
  constructor(
    readonly typed: string,
    readonly value: number,
  ) {}
}

/**
 * A config as people type it, in the form that its schema takes: `port: "22"`, `grafana: no`, `role: Master`, `volumeGiB: 40Gi`, one item in
 * place of a list. It follows the schema, so it covers every key. What has no plain meaning stays, for the schema to refuse.
 *
 * @param key name of the value's key, whose end may be a unit
 */
export function asTyped(schema: Schema, value: unknown, key = ""): unknown {
  if (value === undefined || isPending(value)) return value;
  const type = writtenAs(schema);
  if (type instanceof z.ZodUnion) return asOneOf(schema, type.options, value, key);
  if (type instanceof z.ZodString) return asText(schema, value);
  const plain = value instanceof RespeltNumber ? value.value : value;
  if (type instanceof z.ZodObject) return asGroup(type, plain);
  if (type instanceof z.ZodRecord) return asRecord(type, plain);
  if (type instanceof z.ZodArray) return asList(type, plain, key);
  if (type instanceof z.ZodEnum) return asChoice(type.options, plain);
  if (type instanceof z.ZodBoolean) return asSwitch(plain) ?? plain;
  if (type instanceof z.ZodNumber && typeof plain === "string") return numberIn(plain, key) ?? plain;
  return plain;
}

/** Whether a value is a promise or a Pulumi Output, which `spec` knows only by its mark. */
export function isPending(value: unknown): boolean {
  return value instanceof Promise || (isGroup(value) && value["__pulumiOutput"] === true);
}

/** A word without what people vary: case, blanks, hyphens and underscores. */
export function folded(word: string): string {
  return word
    .normalize("NFKC")
    .toLowerCase()
    .replace(/[-_\s]/g, "");
}

function accepts(schema: Schema, value: unknown): boolean {
  return z.safeParse(schema, value).success;
}

function asOneOf(schema: Schema, options: readonly Schema[], value: unknown, key: string): unknown {
  // An option that takes the value as it is comes first: a number stays a number, where a text would do as well.
  const fitting = options.filter((option) => accepts(option, value));
  const readings = [...fitting, ...options].map((option) => asTyped(option, value, key));
  const index = readings.findIndex((reading) => accepts(schema, reading));
  return index < 0 ? value : readings[index];
}

function asGroup({ shape }: z.ZodObject, value: unknown): unknown {
  // A heading with nothing below it.
  if (value === null) return undefined;
  const parts = shape as Record<string, Schema>;
  const enabled = Object.hasOwn(parts, "enabled") ? asSwitch(value) : undefined;
  if (enabled !== undefined) return { enabled };
  if (!isGroup(value)) return value;
  const entries = Object.entries(value).map(([key, part]): [string, unknown] => {
    const schema = Object.hasOwn(parts, key) ? parts[key] : undefined;
    return [key, schema ? asTyped(schema, part, key) : part];
  });
  return Object.fromEntries(entries.filter(([key, part]) => part !== undefined || value[key] === undefined));
}

function asRecord({ valueType }: z.ZodRecord, value: unknown): unknown {
  if (!isGroup(value)) return value ?? undefined;
  return Object.fromEntries(
    Object.entries(value).map(([key, part]) => [key, asTyped(valueType, part, key) ?? part]),
  );
}

function asList({ element }: z.ZodArray, value: unknown, key: string): unknown {
  if (value === null) return undefined;
  if (!Array.isArray(value) && (isGroup(value) || writtenAs(element) instanceof z.ZodObject)) return value;
  const items: readonly unknown[] = Array.isArray(value) ? value : [value];
  return items.flatMap((item) => {
    const whole = asTyped(element, item, key) ?? item;
    if (typeof item !== "string" || accepts(element, whole)) return [whole];
    const words = item.split(/[,;]/).filter((word) => word.trim() !== "");
    const parts = words.map((word) => asTyped(element, word, key));
    return parts.length > 0 && parts.every((part) => accepts(element, part)) ? parts : [whole];
  });
}

/** Other names of values, as `uname -m` prints them. */
const SYNONYMS = new Map([
  ["x8664", "amd64"],
  ["aarch64", "arm64"],
]);

function asChoice(options: readonly (string | number)[], value: unknown): unknown {
  if (typeof value !== "string" || options.includes(value)) return value;
  const word = SYNONYMS.get(folded(value)) ?? folded(value);
  return options.find((option) => folded(String(option)) === word) ?? value;
}

/** Pulumi passes on a bare yes, no, on or off as text. */
function asSwitch(value: unknown): boolean | undefined {
  if (typeof value === "boolean") return value;
  const word = typeof value === "string" || typeof value === "number" ? String(value).trim() : "";
  if (/^(true|yes|y|on|enabled|1)$/i.test(word)) return true;
  return /^(false|no|n|off|disabled|0)$/i.test(word) ? false : undefined;
}

/** A bare date, as Pulumi passes it on. */
const DATE = /^(\d{4}-\d\d-\d\d) 00:00:00 \+0000 UTC$/;

function asText(schema: Schema, value: unknown): unknown {
  if (typeof value === "boolean") return String(value);
  // Not 1.3, which may be the version 1.30. A share such as 0.5 is no version.
  if (typeof value === "number")
    return Number.isSafeInteger(value) || /^0\.\d+$/.test(String(value)) ? String(value) : value;
  if (typeof value !== "string") return value;
  // A text of several lines, such as a certificate, is a file's content.
  const text = value.trim().includes("\n") ? value : value.trim().replace(DATE, "$1");
  const [issue] = z.safeParse(schema, text).error?.issues ?? [];
  const meant: unknown = issue?.code === "custom" ? issue.params?.["meant"] : undefined;
  return meant !== undefined && accepts(schema, meant) ? meant : text;
}
