import { z } from "zod";

/** Thrown where a rule reads a part of the config that the schema refused. */
const REFUSED = new Error("this part of the config was refused by the schema");

/**
 * A config with those parts that the schema accepts. A read of any other part throws, so that rules are written as if the config were
 * whole, and still run when a part has a fault: the operator sees the problems of both at once.
 */
export function acceptedParts<S extends z.ZodObject>(schema: S, config: unknown): z.output<S> {
  // The parts follow the schema key by key, so they have the type of its output.
  return accepted(schema, config)() as z.output<S>;
}

function accepted(schema: z.core.$ZodType, value: unknown): () => unknown {
  const result = z.safeParse(schema, value);
  if (result.success) return () => result.data;
  const type = unwrapped(schema);
  if (type instanceof z.ZodObject) {
    const given = isGroup(value) ? value : {};
    return parts(
      {},
      Object.entries<z.core.$ZodType>(type.shape).map(([key, part]) => [key, accepted(part, given[key])]),
    );
  }
  if (type instanceof z.ZodArray && Array.isArray(value))
    return parts(
      [],
      value.map((item, i) => [i, accepted(type.element, item)]),
    );
  return () => {
    throw REFUSED;
  };
}

function parts(whole: object, getters: [PropertyKey, () => unknown][]): () => unknown {
  for (const [key, get] of getters) Object.defineProperty(whole, key, { get, enumerable: true });
  return () => whole;
}

/** The value that `read` gives, or undefined if the schema refused that part of the config. */
export function ifAccepted<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error === REFUSED) return undefined;
    throw error;
  }
}

/** The schema without zod's wrappers for optional keys and defaults. */
function unwrapped(schema: z.core.$ZodType): z.core.$ZodType {
  let type = schema;
  while (type instanceof z.ZodOptional || type instanceof z.ZodDefault || type instanceof z.ZodPrefault)
    type = type.unwrap();
  return type;
}

/** The schema of a value as it is written: also without what is done to it before or after. */
export function writtenAs(schema: z.core.$ZodType): z.core.$ZodType {
  const type = unwrapped(schema);
  if (type instanceof z.ZodPipe) return writtenAs(type.in instanceof z.ZodTransform ? type.out : type.in);
  return type instanceof z.ZodReadonly ? writtenAs(type.unwrap()) : type;
}

/** Whether a value is an object with keys, not a list. */
export function isGroup(value: unknown): value is Record<PropertyKey, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
