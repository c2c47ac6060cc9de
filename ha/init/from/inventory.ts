import { existsSync, readdirSync, statSync } from "node:fs";
import { extname, join } from "node:path";
import { isGroup } from "../../../components/spec/acceptedParts";
import { isVault, parseYaml, readText } from "./files";

/** Variables by name. */
export type Variables = Record<string, unknown>;

interface Group {
  readonly hosts: Set<string>;
  readonly children: Set<string>;
  /** Groups whose hosts get this group's variables, without becoming members of it or of the groups above it. */
  readonly guests: Set<string>;
  readonly variables: Variables;
}

/** Endings of the files that Ansible reads in group_vars and host_vars. */
const ENDINGS = ["", ".yml", ".yaml", ".json"];

/** Most hosts of an inventory, which may list more than the cluster's. A host counts once for each group that lists it. */
const MOST_ENTRIES = 20_000;

/** An Ansible inventory: hosts, groups and their variables. */
export class Inventory {
  /** Each host's own variables, in the order of the file. */
  readonly hosts = new Map<string, Variables>();
  /** Files of variables that Ansible Vault has encrypted. */
  readonly encrypted: string[] = [];
  private readonly groups = new Map<string, Group>();
  private readonly files = new Map<string, Variables>();
  private entries = 0;

  /** @param directory where group_vars and host_vars are */
  constructor(private readonly directory: string) {}

  /** The group of a name, which is created if it is new. */
  group(name: string): Group {
    const group = this.groups.get(name) ?? {
      hosts: new Set(),
      children: new Set(),
      guests: new Set(),
      variables: {},
    };
    this.groups.set(name, group);
    return group;
  }

  /** Adds the hosts of a pattern such as `node[01:03]` or `node1:2222`. */
  addHosts(group: string, pattern: string, variables: Variables): void {
    const [, names = pattern, port] = /^((?:[^:[\]]|\[[^\]]*\])+):(\d+)$/.exec(pattern) ?? [];
    const expanded = expand(names, MOST_ENTRIES - this.entries);
    if (expanded === undefined)
      throw new Error(
        `with ${names} the inventory lists more than ${MOST_ENTRIES} hosts. Likely cause: a slip in a range. Next: list only the hosts that exist`,
      );
    this.entries += expanded.length;
    for (const name of expanded) {
      this.hosts.set(name, { ...this.hosts.get(name), ...(port && { ansible_port: port }), ...variables });
      this.group(group).hosts.add(name);
    }
  }

  /** Adds a group of an inventory in YAML, with all below it. */
  addYaml(name: string, content: unknown): void {
    const group = this.group(name);
    if (!isGroup(content)) return;
    Object.assign(group.variables, isGroup(content["vars"]) ? content["vars"] : {});
    for (const [pattern, variables] of entries(content["hosts"], `the hosts of group ${name}`))
      this.addHosts(name, pattern, isGroup(variables) ? variables : {});
    for (const [child, below] of entries(content["children"], `the children of group ${name}`)) {
      group.children.add(child);
      this.addYaml(child, below);
    }
  }

  /** Whether a host is in a group, or in one of its children. */
  isIn(host: string, name: string, above: readonly string[] = []): boolean {
    if (above.includes(name)) throw cycleAt(name);
    const group = this.groups.get(name);
    if (group === undefined) return false;
    return (
      group.hosts.has(host) || [...group.children].some((child) => this.isIn(host, child, [...above, name]))
    );
  }

  /** Whether a group is another one, or anywhere above it. */
  contains(name: string, other: string): boolean {
    const below = new Set([name]);
    for (const one of below) for (const child of this.groups.get(one)?.children ?? []) below.add(child);
    return below.has(other);
  }

  /** A host's variables by Ansible's precedence: a child group wins over its parent, a file over the inventory, the host over its groups. */
  variablesOf(host: string): Variables {
    const applies = (name: string): boolean =>
      [name, ...this.group(name).guests].some((one) => this.isIn(host, one));
    const own = [...this.groups.keys()].filter((name) => name !== "all" && applies(name)).sort();
    const groups = ["all", ...own.sort((a, b) => this.depth(a) - this.depth(b))];
    return [
      ...groups.map((name) => this.group(name).variables),
      ...groups.map((name) => this.fromFiles(join("group_vars", name))),
      this.hosts.get(host) ?? {},
      this.fromFiles(join("host_vars", host)),
    ].reduce((all, more) => ({ ...all, ...more }));
  }

  private depth(name: string, below: readonly string[] = []): number {
    if (below.includes(name)) throw cycleAt(name);
    const parents = [...this.groups].filter(
      ([parent, { children }]) => parent !== "all" && children.has(name),
    );
    return 1 + Math.max(0, ...parents.map(([parent]) => this.depth(parent, [...below, name])));
  }

  private fromFiles(name: string): Variables {
    const known = this.files.get(name);
    if (known) return known;
    const variables: Variables = {};
    const path = ENDINGS.map((ending) => join(this.directory, name + ending)).find((one) => existsSync(one));
    for (const file of path === undefined ? [] : filesAt(path)) {
      const text = readText(file);
      if (isVault(text)) this.encrypted.push(file);
      else Object.assign(variables, ...parseYaml(text, file).filter(isGroup));
    }
    this.files.set(name, variables);
    return variables;
  }
}

function cycleAt(name: string): Error {
  return new Error(
    `the inventory's group ${name} is a child of itself. Next: remove it from the children of the groups below it`,
  );
}

function entries(value: unknown, what: string): [string, unknown][] {
  if (Array.isArray(value)) throw new Error(`${what} are a list, where Ansible needs "NAME:" on each line`);
  if (typeof value === "string" && value !== "") return [[value, undefined]];
  return isGroup(value) ? Object.entries(value) : [];
}

function filesAt(path: string): string[] {
  if (!statSync(path).isDirectory()) return [path];
  return readdirSync(path)
    .filter((name) => !name.startsWith(".") && !name.endsWith("~") && ENDINGS.includes(extname(name)))
    .sort()
    .flatMap((name) => filesAt(join(path, name)));
}

/** The names of a pattern with ranges: `[01:10]`, `[a:f]`, `[0:10:2]`. Undefined if they are more than `most`, as ranges multiply. */
function expand(pattern: string, most: number): string[] | undefined {
  const [, before, first = "", last = "", step = "1", after = ""] =
    /^(.*?)\[(\d*|[a-zA-Z]):(\d+|[a-zA-Z])(?::([1-9]\d*))?\](.*)$/.exec(pattern) ?? [];
  if (before === undefined) return most < 1 ? undefined : [pattern];
  const numeric = /^\d+$/.test(last);
  const [from, to] = numeric ? [Number(first), Number(last)] : [first.charCodeAt(0), last.charCodeAt(0)];
  if (!(from <= to)) throw new Error(`the range of the hosts ${pattern} is empty`);
  const length = Math.floor((to - from) / Number(step)) + 1;
  const ends = expand(after, most / length);
  if (ends === undefined) return undefined;
  return Array.from({ length }, (_, i) => from + i * Number(step)).flatMap((at) => {
    const part = numeric ? String(at).padStart(first.length, "0") : String.fromCharCode(at);
    return ends.map((end) => before + part + end);
  });
}
