import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { bundleManifest } from "../charts/bundle";
import { locate, type ChartFile } from "../charts/chartFile";
import { chartOf } from "../charts/charts";
import { hasEngine } from "../host/hasEngine";
import { availableVersions, type ChosenVersions } from "../spec/availableVersions";
import { ADVISED_CALICO } from "../spec/programVersions";
import type { ClusterSpec } from "../spec/types";

const EARLIER = chartOf("tigera-operator");
const ADVISED = chartOf("tigera-operator", ADVISED_CALICO);

/** What a stack without a record has beside its cluster's config. */
export interface Site {
  /** Directory of the charts. */
  readonly directory: string;
  /** The program's argument `calicoChart`. */
  readonly chart: ChartFile | undefined;
  /** Whether the config names a version of Calico. */
  readonly namesCalico: boolean;
  /** If the stack takes over a cluster by `ha adopt`: its images and runtimes, or an empty text if it does not answer. */
  readonly running?: string | undefined;
}

/**
 * The versions for a stack without a record, where its config names none. An adopted cluster keeps those that it runs, and a site whose bundle or
 * charts were made for an earlier release gets what they have. Otherwise Calico is the one that upstream tests with the default Kubernetes.
 */
export function firstVersions({ artifacts, network }: ClusterSpec, site: Site): ChosenVersions {
  const bundled = artifacts.kind === "bundle";
  const manifest = bundled && hasEngine() ? bundleManifest(artifacts) : undefined;
  const running = availableVersions(site.running ?? "");
  // The running cluster's own versions count, whatever else the bundle has.
  const there = { ...availableVersions(manifest ?? ""), ...running };
  if (network.cni !== "calico" || site.namesCalico) return there;
  const { directory, chart } = site;
  // That file is installed whatever the version is, so it alone decides.
  if (chart?.path !== undefined || chart?.sha256 !== undefined)
    return { ...there, calico: advisedUnless(argumentObstacle(chart)) };
  if (site.running !== undefined) return { ...there, calico: running.calico ?? versionOfCharts(directory) };
  const obstacle = directoryObstacle(directory) ?? (bundled ? bundleObstacle(manifest) : undefined);
  return { ...there, calico: advisedUnless(obstacle) };
}

function advisedUnless(obstacle: string | undefined): string {
  if (obstacle === undefined) return ADVISED_CALICO;
  const { version } = EARLIER;
  void pulumi.log.warn(
    `the cluster gets Calico ${version}, not ${ADVISED_CALICO}, as ${obstacle}. ` +
      `Upstream does not test ${version} with Kubernetes 1.36 or later. Next: write versions.calico, to choose either.`,
  );
  return version;
}

function argumentObstacle(chart: ChartFile): string | undefined {
  const named = chart.path !== undefined && basename(chart.path) === ADVISED.file;
  return named || locate(ADVISED, chart).pinned === locate(ADVISED).pinned
    ? undefined
    : `the argument calicoChart is not ${ADVISED.file}`;
}

function directoryObstacle(directory: string): string | undefined {
  return existsSync(join(directory, EARLIER.file)) && !existsSync(join(directory, ADVISED.file))
    ? `the directory ${directory} has only its chart`
    : undefined;
}

function bundleObstacle(manifest: string | undefined): string | undefined {
  if (manifest === undefined) return "this machine can't read the bundle's manifest";
  const image = `quay.io/calico/node:v${ADVISED_CALICO}`;
  return manifest.split(/\s+/).includes(image) ? undefined : `the bundle has no ${image}`;
}

/** A wrong guess would upgrade or downgrade the pod network of an adopted cluster. The package pins no chart but the advised one. */
function versionOfCharts(directory: string): string {
  const hadEarlier = locate(EARLIER, { path: join(directory, EARLIER.file) }).pinned !== undefined;
  const hasAdvised = existsSync(join(directory, ADVISED.file));
  if (hadEarlier !== hasAdvised) return hadEarlier ? EARLIER.version : ADVISED.version;
  const problem =
    "the adopted cluster's version of Calico is not known, as the lost state had it and the API does not tell. " +
    "Next: write it as versions.calico; the name of your chart's file has it";
  if (!pulumi.runtime.isDryRun()) throw new pulumi.RunError(problem);
  void pulumi.log.warn(problem);
  return EARLIER.version;
}
