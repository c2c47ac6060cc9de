/** Reads the config of stacks from their files, as Pulumi would. Its CLI can't do that without the state. */
import { basename, join } from "node:path";
import { isCollection, parseDocument, visit, type Document } from "yaml";
import { numberOfPulumi, withRespeltNumbers } from "../../components/stack/respeltNumbers";
import {
  CLUSTER_KEY,
  fromPulumi,
  isMap,
  SHARED_KEY,
  withShared,
} from "../../components/stack/sharedSettings";
import { messageOf } from "../shared/errors";
import type { Source } from "./sources";

const STACK_FILE = /^Pulumi\.([\w.-]+)\.ya?ml$/;

/** The config of a stack, without decrypting anything. */
export interface Written {
  /** Values of the stack and of the project, by their full keys. */
  readonly values: Readonly<Record<string, unknown>>;
  /** The cluster with the shared settings; undefined if the files alone don't tell it. */
  readonly cluster: unknown;
  /** Whether the stack takes more config from Pulumi ESC. */
  readonly imports: boolean;
}

/** The Pulumi project in the current directory. */
export class Project {
  /** Its Pulumi.yaml; undefined if there is none. */
  readonly file: string | undefined;
  private readonly text: string;

  constructor(private readonly source: Source) {
    this.file = ["Pulumi.yaml", "Pulumi.yml"].find((name) => source.list(".").includes(name));
    this.text = (this.file && source.read(this.file)) ?? "";
  }

  /** Directory of the stacks' files. */
  get directory(): string {
    const named = parseDocument(this.text).get("stackConfigDir");
    return typeof named === "string" ? named : ".";
  }

  /** The files of all stacks, by the stacks' names. */
  stacks(): Map<string, string> {
    const { directory } = this;
    const files = this.source.list(directory).filter((file) => STACK_FILE.test(file));
    return new Map(files.toSorted().map((file) => [stackOf(file), join(directory, file)]));
  }

  /** The settings that Pulumi.yaml shares; empty if it has none. @throws if Pulumi could not read them */
  shared(): Record<string, unknown> {
    const { keys } = parsed(this.text, "Pulumi.yaml");
    const value = declared(SHARED_KEY, new Map(keysOf(keys, keys)).get(SHARED_KEY));
    const shared = typeof value === "string" ? fromPulumi(value) : value;
    return isMap(shared) ? shared : {};
  }

  /** Undefined if there is no such file. @throws if Pulumi could not read it, or the shared settings are no map */
  read(file: string): Written | undefined {
    const text = this.source.read(file);
    if (text === undefined) return undefined;
    const { keys: project, document: ofProject } = parsed(this.text, "Pulumi.yaml");
    const { keys: stack, document } = parsed(text, file);
    const values = Object.fromEntries([
      ...keysOf(project, project).map(([key, value]): [string, unknown] => [key, declared(key, value)]),
      ...keysOf(stack, project),
    ]);
    const [own, shared] = [values[CLUSTER_KEY], values[SHARED_KEY]].map((value) =>
      typeof value === "string" ? fromPulumi(value) : value,
    );
    const cluster =
      own === undefined || hasSecret(own)
        ? undefined
        : withShared(
            withRespeltNumbers(own, document, CLUSTER_KEY),
            hasSecret(shared) ? undefined : withRespeltNumbers(shared, ofProject, SHARED_KEY, "value"),
          );
    return { values, cluster, imports: [stack["environment"] ?? []].flat().length > 0 };
  }
}

/** The name of the stack that a file belongs to. */
export function stackOf(file: string): string {
  return STACK_FILE.exec(basename(file))?.[1] ?? basename(file);
}

/** Whether a value, or a part of it, is encrypted. */
export function hasSecret(value: unknown): boolean {
  if (Array.isArray(value)) return value.some(hasSecret);
  return isMap(value) && (typeof value["secure"] === "string" || Object.values(value).some(hasSecret));
}

/** The config of a file, by full keys. */
function keysOf({ config }: Record<string, unknown>, { name }: Record<string, unknown>): [string, unknown][] {
  return Object.entries(isMap(config) ? config : {}).map(([key, value]) => [
    key.includes(":") ? key : `${String(name)}:${key}`,
    value,
  ]);
}

/** In Pulumi.yaml, a map declares a key, and the value is inside. */
function declared(key: string, entry: unknown): unknown {
  if (!isMap(entry)) return entry;
  const known = ["value", "default", "type", "items", "description", "secret"];
  if (Object.keys(entry).some((one) => !known.includes(one)))
    throw new Error(
      `Pulumi.yaml: Pulumi refuses keys directly below ${key}. Next: put a line "value:" between them (docs/configuration.md#several-environments)`,
    );
  return entry["value"] ?? entry["default"];
}

function parsed(text: string, file: string): { keys: Record<string, unknown>; document: Document } {
  try {
    const document = parseDocument(text, { merge: true });
    const [error] = document.errors;
    if (error) throw error;
    visit(document, {
      Alias(_, alias, parents) {
        // The names are compared first, as resolve() reads the whole document.
        const named = parents.filter((node) => isCollection(node) && node.anchor === alias.source);
        if (!named.some((node) => node === alias.resolve(document))) return;
        const line = text.slice(0, alias.range?.[0]).split("\n").length;
        throw new Error(`the alias *${alias.source} at line ${line} is inside the value that it stands for`);
      },
      Scalar(place, node) {
        if (place !== "key" && node.type === "PLAIN" && /^[-+]?\d[\d_]*$/.test(node.source ?? ""))
          node.value = numberOfPulumi(node.source ?? "");
      },
    });
    // Each of 500 hosts may refer to one anchor, which the default limit of 100 refuses.
    const value: unknown = document.toJS({ maxAliasCount: 10_000 });
    return { keys: isMap(value) ? value : {}, document };
  } catch (error) {
    // The other lines quote the file.
    const [cause = ""] = messageOf(error).split("\n");
    throw new Error(`${file} is not valid YAML: ${cause.replace(/:$/, "")}. Next: mend that line`, {
      cause: error,
    });
  }
}
