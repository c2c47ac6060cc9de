import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Versions } from "../spec/versions";

/** Product that each chart installs, for messages. */
const TITLES = {
  "tigera-operator": "Calico",
  "ceph-csi-rbd": "Ceph CSI",
  "csi-driver-nfs": "NFS CSI",
} as const;

/** Names of all charts. */
export const CHART_NAMES = Object.keys(TITLES) as readonly ChartName[];

/** Directory of the charts' files in a project, unless its stack names another. */
export const CHARTS_DIRECTORY = "charts";

/** Name of an upstream chart that this package installs. */
export type ChartName = keyof typeof TITLES;

/** An upstream chart at the version that this package uses. */
export interface Chart {
  /** Name of the product that it installs, for messages. */
  readonly title: string;
  /** Version without a leading "v". */
  readonly version: string;
  /** Name of upstream's file. */
  readonly file: string;
  /** "NAME@VERSION" by which `ha charts` downloads it; absent for the package's own version. */
  readonly fetchedAs?: string;
}

/** Finds a chart in charts.txt. @param wanted another version than the package's */
export function chartOf(name: ChartName, wanted?: string): Chart {
  const { version, file } = lineOf(name);
  const title = TITLES[name];
  if (wanted === undefined || wanted === version) return { title, version, file };
  return { title, version: wanted, file: file.replace(version, wanted), fetchedAs: `${name}@${wanted}` };
}

/** The chart that a cluster with these versions needs. Only Calico's follows the config. */
export function chartFor(name: ChartName, versions?: Pick<Versions, "calico">): Chart {
  return chartOf(name, name === "tigera-operator" ? versions?.calico : undefined);
}

/** Where upstream publishes a chart: the URL of its file without "https://", and that of the index with its checksum. */
export function upstreamOf({ file, version }: Chart): { path: string; index: string } {
  const line = lineOf(CHART_NAMES.find((name) => file.startsWith(`${name}-`)) ?? file);
  return { path: line.path.replaceAll(line.version, version), index: `https://${line.index}` };
}

function lineOf(name: string): Record<"version" | "file" | "path" | "index", string> {
  const line = readFileSync(join(__dirname, "charts.txt"), "utf8")
    .split("\n")
    .find((text) => text.startsWith(`${name} `));
  const [, version, file, path, index] = line?.split(" ") ?? [];
  if (!version || !file || !path || !index) throw new Error(`charts.txt has no chart ${name}`);
  return { version, file, path, index };
}
