import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { Versions } from "../spec/versions";
import { ChartError, type ChartFile, type VerifiedChart } from "./chartFile";
import { chartFor, type Chart, type ChartName } from "./charts";
import { provideChart } from "./provide";

/** Arguments of {@link helmRelease}. */
export interface HelmReleaseArgs {
  /** Name of the release in the cluster. */
  readonly name: string;
  readonly chart: VerifiedChart;
  readonly namespace: string;
  /** Values of the chart that differ from its defaults. */
  readonly values: object;
}

/**
 * Installs a chart as a Helm release, without waiting for its pods.
 *
 * Pulumi's resource `Chart` has two disadvantages. Its previews need a connection to the cluster. And it adds every object of the chart to the
 * stack's state, which Pulumi writes as a whole after each step.
 */
export function helmRelease(
  resource: string,
  { name, chart, namespace, values }: HelmReleaseArgs,
  opts: pulumi.CustomResourceOptions,
): pulumi.Resource {
  return new kubernetes.helm.v3.Release(
    resource,
    {
      name,
      chart: chart.path,
      namespace,
      values: { ...values },
      // Updates the release when the chart's content changes, and shows in `helm history` which chart was installed.
      description: `sha256:${chart.sha256}`,
      // A node that is down must not hold up the rest.
      skipAwait: true,
    },
    opts,
  );
}

/**
 * Downloads the missing charts, and throws a {@link ChartError} that lists all unusable ones, so that `up` fails before it makes any resource.
 * Previews may lack charts.
 *
 * @param mirror server that is asked before upstream, and has the files at MIRROR/HOST/PATH
 */
export function requireCharts(
  files: Partial<Record<ChartName, ChartFile | undefined>>,
  versions?: Pick<Versions, "calico">,
  mirror?: string,
): void {
  const problems = Object.entries(files).flatMap(([name, file]) => {
    try {
      provideChart(chartFor(name as ChartName, versions), file, mirror);
      return [];
    } catch (error) {
      if (!(error instanceof ChartError)) throw error;
      return [error.message];
    }
  });
  if (problems.length > 0 && !pulumi.runtime.isDryRun()) throw new ChartError(problems.join("\n"));
}

/**
 * The verified file of a chart, which is downloaded if it is missing. A preview may lack it, for example without internet: the result is then
 * undefined, and a warning says that the preview leaves the product out.
 */
export function usableChart(
  chart: Chart,
  file: ChartFile | undefined,
  resource: pulumi.Resource | undefined,
): VerifiedChart | undefined {
  try {
    return provideChart(chart, file);
  } catch (error) {
    if (!(error instanceof ChartError) || !pulumi.runtime.isDryRun()) throw error;
    void pulumi.log.warn(
      `${error.message} Until then this preview leaves ${chart.title} out; a line that deletes it means only that.`,
      resource,
    );
    return undefined;
  }
}
