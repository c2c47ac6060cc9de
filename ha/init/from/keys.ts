import { isGroup } from "../../../components/spec/acceptedParts";

/** Keys of another tool's file. It remembers which were read, so that all others can be listed. */
export class Keys {
  private readonly read = new Set<string>();

  constructor(private readonly root: unknown) {}

  /** The value at a dotted path; undefined if it is missing or empty. */
  get(path: string): unknown {
    this.read.add(path);
    return this.peek(path);
  }

  /** The same, for a key that is still to be listed as not read. */
  peek(path: string): unknown {
    const value = path.split(".").reduce((at, key) => (isGroup(at) ? at[key] : undefined), this.root);
    return isEmpty(value) ? undefined : value;
  }

  text(path: string): string | undefined {
    return textOf(this.get(path));
  }

  /** The items of a list; a single value is a list of one. */
  list(path: string): unknown[] {
    return listOf(this.get(path));
  }

  isOn(path: string): boolean {
    return /^(true|yes|on|1)$/i.test(this.text(path) ?? "");
  }

  /** Paths of all that was not read, except what is empty or switched off. */
  unread(): string[] {
    const below = (value: unknown, path: string): string[] => {
      if (this.read.has(path) || isOff(value)) return [];
      if (path !== "" && ![...this.read].some((read) => read.startsWith(`${path}.`))) return [path];
      if (!isGroup(value)) return [path];
      return Object.entries(value).flatMap(([key, part]) => below(part, path ? `${path}.${key}` : key));
    };
    return below(this.root, "");
  }
}

/** A scalar without the spaces around it; undefined for everything else. */
export function textOf(value: unknown): string | undefined {
  return typeof value === "string" && value.trim() !== "" ? value.trim() : undefined;
}

/** The items of a list; a single value is a list of one. */
export function listOf(value: unknown): unknown[] {
  if (Array.isArray(value)) return value as unknown[];
  return isEmpty(value) ? [] : [value];
}

/** The items of a text such as "a, b". */
export function commaList(text: string | undefined): string[] {
  return (text ?? "").split(/[,\s]+/).filter((item) => item !== "");
}

function isEmpty(value: unknown): boolean {
  if (typeof value === "string") return value.trim() === "";
  return (
    value === undefined || value === null || (typeof value === "object" && Object.keys(value).length === 0)
  );
}

function isOff(value: unknown): boolean {
  return isEmpty(value) || /^(false|no|off)$/i.test(textOf(value) ?? "");
}
