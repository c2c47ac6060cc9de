import { z } from "zod";
import { acceptedParts, isGroup } from "./acceptedParts";
import { asTyped, isPending, RespeltNumber } from "./asTyped";
import { showValue, type Problem, type ValueError } from "./problems";
import { formatPath, keysAt, placesFor, schemaAt, valueAt, type Path } from "./schemaPaths";
import { suggest } from "./suggest";
import { unitOf } from "./units";

type Issue = z.core.$ZodIssue;

/** A config, and everything that its schema refuses: types, unknown and missing keys, and each value by itself. */
export function readConfig<S extends z.ZodObject>(
  schema: S,
  typed: unknown,
): { config: z.output<S>; errors: Problem[] } {
  const input = asTyped(schema, typed);
  const result = schema.safeParse(input);
  if (result.success) return { config: result.data, errors: [] };
  const errors = withoutMisspelt(schema, result.error.issues, input).flatMap((issue) =>
    describe(schema, issue, valueAt(input, issue.path)),
  );
  return { config: acceptedParts(schema, input), errors };
}

/** A missing key is not reported if a misspelt or misplaced one was probably meant. */
function withoutMisspelt(schema: z.ZodObject, issues: readonly Issue[], input: unknown): Issue[] {
  const meant = new Set(
    issues.flatMap((issue) =>
      issue.code === "unrecognized_keys"
        ? issue.keys
            .flatMap((key) => placesFor(schema, issue.path, key))
            .map((place) => formatPath(schema, place))
        : [],
    ),
  );
  return issues.filter(
    (issue) => valueAt(input, issue.path) !== undefined || !meant.has(formatPath(schema, issue.path)),
  );
}

function describe(schema: z.ZodObject, issue: Issue, value: unknown): Problem[] {
  const path = formatPath(schema, issue.path);
  const hidden = issue.code === "custom" && issue.params?.["hidden"] === true;
  const problem = (message: string, cure: string): Problem[] => [
    { path, value: hidden ? "(a text, not printed)" : showValue(value), message, cure },
  ];
  if (value === undefined && issue.code !== "unrecognized_keys") {
    return problem("is missing", `add it: ${descriptionAt(schema, issue.path)}`);
  }
  if (value instanceof RespeltNumber)
    return [
      {
        path,
        value: value.typed,
        message: `is read by YAML as the number ${value.value}`,
        cure: cureNumber(schema, issue.path, value.typed),
      },
    ];
  if (isPending(value))
    return [
      {
        path,
        value: "",
        message: "is an Output or a promise, whose value is not there yet",
        cure: "give the config to clusterFromConfig, which waits for it",
      },
    ];
  if (value === null && issue.code !== "unrecognized_keys")
    return [
      {
        path,
        value: "",
        message: "has no value",
        cure: `write one, or delete the line. A value that begins with # needs quotes, such as "#alerts": YAML reads it as a comment`,
      },
    ];
  switch (issue.code) {
    case "unrecognized_keys":
      return issue.keys.map((key) => unknownKey(schema, issue.path, key, value));
    case "invalid_value": {
      const allowed = issue.values.map(String);
      const near = typeof value === "string" ? suggest(value, allowed) : undefined;
      return problem(
        `is none of ${allowed.join(", ")}`,
        near === undefined ? "write one of these" : `did you mean ${near}?`,
      );
    }
    case "invalid_type": {
      const { message, cure } = wrongType(schema, issue.path, issue.expected, value);
      return problem(message, cure);
    }
    case "invalid_union": {
      if (issue.errors.length === 0) return problem(issue.message, descriptionAt(schema, issue.path));
      // The faults of the option that has the value's type.
      const fitting = issue.errors.find(
        (faults) =>
          !faults.some(
            ({ code, path: at }) =>
              at.length === 0 &&
              (code === "invalid_type" || (code === "invalid_value" && typeof value === "object")),
          ),
      );
      return (fitting ?? issue.errors[0] ?? []).flatMap((fault) =>
        describe(schema, { ...fault, path: [...issue.path, ...fault.path] }, valueAt(value, fault.path)),
      );
    }
    case "too_small":
      return issue.inclusive === false
        ? problem(`is not more than ${issue.minimum}`, `write more than ${issue.minimum}`)
        : problem(`is less than ${issue.minimum}`, `write ${issue.minimum} or more`);
    case "too_big":
      return problem(`is more than ${issue.maximum}`, `write ${issue.maximum} or less`);
    case "not_multiple_of":
      return problem(`is not a multiple of ${issue.divisor}`, `write ${round(Number(value), issue.divisor)}`);
    case "custom":
      return problem(issue.message, String(issue.params?.["cure"] ?? descriptionAt(schema, issue.path)));
    default:
      return problem(issue.message, descriptionAt(schema, issue.path));
  }
}

function unknownKey(schema: z.ZodObject, path: Path, key: string, group: unknown): Problem {
  const known = keysAt(schema, path);
  const places = placesFor(schema, path, key).map((place) => formatPath(schema, place));
  const near = suggest(key, known) ?? places.join(" or ");
  const value = isGroup(group) ? group[key] : undefined;
  const secret = typeof value === "string" && /password|token|secret/i.test(key);
  const nested = key.includes(".") ? " Each part is a key of its own, indented below the one before" : "";
  return {
    path: formatPath(schema, [...path, key]),
    value: secret ? "(a text, not printed)" : showValue(value instanceof RespeltNumber ? value.value : value),
    message: "is under an unknown key",
    cure: near === "" ? `delete it, or use one of ${known.join(", ")}` : `did you mean ${near}?${nested}`,
  };
}

const KINDS: Partial<Record<string, string>> = {
  string: "text",
  number: "a number",
  int: "a whole number",
  boolean: "true or false",
  object: "a group of keys",
  record: "a group of keys",
  array: "a list",
};

function kindOf(value: unknown, expected: string): string {
  if (typeof value === "number") return expected === "int" ? "a fraction" : "a number";
  return typeof value === "boolean" ? "a boolean" : (KINDS[typeof value] ?? typeof value);
}

/** The nearest multiple of `step`, without the dust of binary fractions. */
function round(value: number, step: number): number {
  return Number((Math.round(value / step) * step).toPrecision(12));
}

function wrongType(schema: z.ZodObject, path: Path, expected: string, value: unknown): ValueError {
  const needed = KINDS[expected] ?? expected;
  // A list and a group of keys are shown by their kind already.
  const kind = typeof value === "object" && value !== null ? "written" : kindOf(value, expected);
  const message = `is ${kind} where ${needed} is needed`;
  if (expected === "string" && typeof value === "number")
    return { message, cure: cureNumber(schema, path, String(value)) };
  const unit = unitOf(String(path.at(-1)));
  if (typeof value === "string" && unit !== undefined)
    return {
      message,
      cure: `write the number of ${unit.endsWith("iB") ? unit : unit.toLowerCase()}, without a unit`,
    };
  return { message, cure: `write ${needed}, or delete the key` };
}

/** Advice for a number where text is needed: quotes, unless that text would be refused next. */
function cureNumber(schema: z.ZodObject, path: Path, typed: string): string {
  const [issue] = z.safeParse(schemaAt(schema, path) ?? z.string(), typed).error?.issues ?? [];
  const cure: unknown = issue?.code === "custom" ? issue.params?.["cure"] : undefined;
  return typeof cure === "string" ? cure : `put it in quotes, as it is written, such as "${typed}"`;
}

function descriptionAt(root: z.ZodObject, path: Path): string {
  const schema = schemaAt(root, path);
  return (schema instanceof z.ZodType ? schema.description : undefined) ?? "see docs/config.md";
}
