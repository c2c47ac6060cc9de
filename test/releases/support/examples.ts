import { createRequire } from "node:module";
import { join } from "node:path";
import type * as parsers from "../../../components/spec/parse";
import type * as sharing from "../../../components/stack/sharedSettings";

/** A stack config that a release shipped. */
export interface Example {
  /** Its file in the release. */
  readonly file: string;
  /** Its section `config`, with the shared settings of its project. */
  readonly config: Record<string, unknown>;
  /** What the release's parser made of it; see `meaningOf`. */
  readonly meaning: Record<string, unknown>;
}

/**
 * The checked cluster or services of a stack config, as the parser of a checkout reads them: values by their paths. Of each role's hosts it
 * has all names, and the first host in full.
 */
export function meaningOf(root: string, config: Example["config"]): Example["meaning"] {
  const load = (file: string): unknown => createRequire(__filename)(join(root, "components", file));
  const parse = load("spec/parse.ts") as typeof parsers;
  const section = (name: string): unknown =>
    Object.entries(config).find(([key]) => key.endsWith(`:${name}`))?.[1];
  if (section("cluster") === undefined)
    return Object.fromEntries(leaves(parse.parseServices(section("services"))));
  // Earlier releases have no shared settings, and lack that file.
  const { hosts, ...rest } = parse.parseCluster(
    section("shared") === undefined
      ? section("cluster")
      : (load("stack/sharedSettings.ts") as typeof sharing).withShared(section("cluster"), section("shared")),
  );
  const roles = Object.entries(hosts).map(([role, all]) => [
    role,
    { names: all.map(({ name }) => name), first: all[0] },
  ]);
  return Object.fromEntries(leaves({ ...rest, hosts: Object.fromEntries(roles) as unknown }));
}

function leaves(value: unknown, path = ""): [string, unknown][] {
  if (value === undefined || PACKAGE_CHOICES.test(path)) return [];
  if (typeof value !== "object" || value === null || Array.isArray(value)) return [[path, value]];
  return Object.entries(value).flatMap(([key, part]) => leaves(part, path ? `${path}.${key}` : key));
}

/** Values that a release chooses for new clusters, and its notes on the config: they are not the config's meaning. */
const PACKAGE_CHOICES =
  /^(versions|warnings|origins|etcd\.snapshotCount|samples\.(nginxImage|mysql\.image))$/;
