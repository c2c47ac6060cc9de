import { z } from "zod";
import { defaultOf, type Part } from "../components/spec/docs";

/** A reference to a type in a package schema. */
export interface TypeReference {
  readonly type?: string;
  readonly $ref?: string;
  readonly items?: TypeReference;
  readonly additionalProperties?: TypeReference;
}

export interface Property extends TypeReference {
  readonly description: string;
}

/** An object or an enum. */
export interface NamedType {
  readonly type: "object" | "string";
  readonly properties?: Readonly<Record<string, Property>>;
  readonly required?: readonly string[];
  readonly enum?: readonly { readonly value: string }[];
}

/** Translates schemas of the config into Pulumi's types. Each is named by its path: `hosts[].ssh` of `Cluster` is `ClusterHostSsh`. */
export class ArgumentTypes {
  /** By token. */
  readonly all: Record<string, NamedType> = {};

  add(name: string, schema: z.ZodType): TypeReference {
    // io "input": what an operator writes, not what comes out after the defaults.
    return this.reference(name, z.toJSONSchema(schema, { io: "input" }) as Part);
  }

  private reference(name: string, part: Part): TypeReference {
    const { type, anyOf, items, properties, additionalProperties } = part;
    // Go has no unions, so a key that takes one item or a list takes the list.
    const list = anyOf?.find((option) => option.items);
    if (list) return this.reference(name, list);
    if (items) return { type: "array", items: this.reference(singular(name), items) };
    if (properties) return this.named(name, this.group(name, part));
    if (additionalProperties)
      return { type: "object", additionalProperties: this.reference(singular(name), additionalProperties) };
    if (type === "string" && part.enum)
      return this.named(name, { type, enum: part.enum.map((value) => ({ value })) });
    if (type !== undefined && ["string", "integer", "number", "boolean"].includes(type)) return { type };
    throw new Error(`${name} has no type in Pulumi: ${JSON.stringify(part)}`);
  }

  private group(name: string, { properties = {}, required = [] }: Part): NamedType {
    const keys = Object.entries(properties).map(([key, part]) => {
      // Only in words: an SDK would send a `default` as if the operator had written it, and so upgrade a cluster that keeps its own version.
      const absent = defaultOf(part, required.includes(key));
      const isRequired = required.includes(key) || absent === "required";
      const description = [part.description, !isRequired && absent !== "" && `Default: ${absent}.`]
        .filter(Boolean)
        .join(" ");
      const type = this.reference(name + key.charAt(0).toUpperCase() + key.slice(1), part);
      return { key, isRequired, property: { ...type, description: withoutLinks(description) } };
    });
    return {
      type: "object",
      properties: Object.fromEntries(keys.map(({ key, property }) => [key, property])),
      required: keys.filter(({ isRequired }) => isRequired).map(({ key }) => key),
    };
  }

  private named(name: string, type: NamedType): TypeReference {
    const token = `ha-kubernetes:index:${name}`;
    if (token in this.all) throw new Error(`two keys of the config have the type name ${name}`);
    this.all[token] = type;
    return { $ref: `#/types/${token}` };
  }
}

function singular(name: string): string {
  return name.replace(/ies$/, "y").replace(/s$/, "");
}

/** Links in descriptions lead to pages beside docs/config.md, and an SDK has none of them. */
function withoutLinks(text: string): string {
  return text.replace(/\[([^\]]+)\]\((?!https?:)([^)]+)\)/g, "$1 (docs/$2)");
}
