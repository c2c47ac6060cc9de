import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { bundleImages } from "../charts/bundle";
import { locate, type ChartFile } from "../charts/chartFile";
import { chartOf } from "../charts/charts";
import { hasEngine } from "../host/hasEngine";
import { acceptedParts, ifAccepted, isGroup } from "../spec/acceptedParts";
import { asTyped } from "../spec/asTyped";
import { ADVISED_CALICO } from "../spec/programVersions";
import { clusterSchema, type ClusterConfig } from "../spec/schema";

const EARLIER = chartOf("tigera-operator");
const ADVISED = chartOf("tigera-operator", ADVISED_CALICO);

/** What a stack has beside its cluster's config. */
export interface CalicoSite {
  /** Directory of the charts. */
  readonly directory: string;
  /** The program's argument `calicoChart`. */
  readonly chart: ChartFile | undefined;
  /** Whether the stack takes over a running cluster, by `ha adopt`. */
  readonly adopted: boolean;
}

/**
 * The config of a stack without a record, with a version of Calico if it names none: the one that upstream tests with the default Kubernetes,
 * or that of earlier releases for a site that is equipped only for it. A config with faults stays as it is, for the parser to refuse.
 */
export function withFirstCalico(input: unknown, site: CalicoSite): unknown {
  if (!isGroup(input) || !isGroup(input["versions"] ?? {})) return input;
  const config = acceptedParts(clusterSchema, asTyped(clusterSchema, input));
  const artifacts = ifAccepted(() =>
    config.network.cni === "calico" && config.versions?.calico === undefined
      ? { ...config.artifacts }
      : undefined,
  );
  if (artifacts === undefined) return input;
  const calico = versionFor(site, artifacts);
  return { ...input, versions: { ...(input["versions"] as object | undefined), calico } };
}

function versionFor(
  { directory, chart, adopted }: CalicoSite,
  artifacts: ClusterConfig["artifacts"],
): string {
  // That file is installed whatever the version is, so it alone decides.
  if (chart?.path !== undefined || chart?.sha256 !== undefined) return advisedUnless(argumentObstacle(chart));
  if (adopted) return runningVersion(directory);
  return advisedUnless(directoryObstacle(directory) ?? bundleObstacle(artifacts));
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

function bundleObstacle(artifacts: ClusterConfig["artifacts"]): string | undefined {
  if (artifacts.source !== "bundle") return undefined;
  const images = hasEngine() ? bundleImages(artifacts) : undefined;
  if (images === undefined) return "this machine can't read the bundle's manifest";
  const image = `quay.io/calico/node:v${ADVISED_CALICO}`;
  return images.includes(image) ? undefined : `the bundle has no ${image}`;
}

/** A wrong guess would upgrade or downgrade the pod network of a running cluster. The package pins no chart but the advised one. */
function runningVersion(directory: string): string {
  const hadEarlier = locate(EARLIER, { path: join(directory, EARLIER.file) }).pinned !== undefined;
  const hasAdvised = existsSync(join(directory, ADVISED.file));
  if (hadEarlier !== hasAdvised) return hadEarlier ? EARLIER.version : ADVISED.version;
  const problem =
    "the adopted cluster's version of Calico is not known, as the lost state had it. " +
    "Next: write it as versions.calico; on a control plane node, this shows it in the image's tag: " +
    "kubectl --kubeconfig /etc/kubernetes/admin.conf -n calico-system get daemonset calico-node -o wide";
  if (!pulumi.runtime.isDryRun()) throw new pulumi.RunError(problem);
  void pulumi.log.warn(problem);
  return EARLIER.version;
}
