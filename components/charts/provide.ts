import { existsSync } from "node:fs";
import * as pulumi from "@pulumi/pulumi";
import {
  ChartError,
  fetchCommand,
  locate,
  verifyChart,
  type ChartFile,
  type VerifiedChart,
} from "./chartFile";
import type { Chart } from "./charts";
import { DownloadError } from "./curl";
import { downloadChart, UPSTREAM } from "./download";

/**
 * What has failed in a run, so that it waits only once: messages by a chart's path, and by the base of a server that did not answer. They are
 * kept by the run's engine, as one process of the Automation API makes many runs.
 */
const failuresOfRuns = new WeakMap<object, Map<string, string>>();

/**
 * The verified file of a chart. A missing one is downloaded first, if its checksum is pinned: from the mirror, else from upstream. A program's
 * tests with mocks download nothing.
 */
export function provideChart(chart: Chart, file: ChartFile | undefined, mirror?: string): VerifiedChart {
  const { path, pinned } = locate(chart, file);
  const engine = pulumi.runtime.getEngine();
  if (existsSync(path) || pinned === undefined || engine === undefined) return verifyChart(chart, file);
  const failures = failuresOfRuns.get(engine) ?? new Map<string, string>();
  failuresOfRuns.set(engine, failures);
  const earlier = failures.get(path);
  if (earlier !== undefined) throw new ChartError(earlier);
  try {
    return fromFirstOf(
      [...(mirror === undefined ? [] : [mirror]), UPSTREAM],
      chart,
      { path, pinned },
      failures,
    );
  } catch (error) {
    if (error instanceof ChartError) failures.set(path, error.message);
    throw error;
  }
}

function fromFirstOf(
  bases: readonly string[],
  chart: Chart,
  target: { path: string; pinned: string },
  failures: Map<string, string>,
): VerifiedChart {
  const reasons: string[] = [];
  for (const base of bases) {
    const known = failures.get(base);
    try {
      if (known === undefined) return downloadChart(chart, target, base);
      reasons.push(known);
    } catch (error) {
      if (!(error instanceof DownloadError)) throw error;
      if (error.noConnection) failures.set(base, error.message);
      reasons.push(error.message);
    }
  }
  throw new ChartError(
    `${chart.title}'s chart ${target.path} is not there, and can't be downloaded: ${reasons.join("; ")}. ` +
      "Likely cause: this machine has no internet, or needs HTTPS_PROXY. " +
      `Next: ${fetchCommand(chart, target.path)}, with --mirror URL for a server of your own; or run it on a machine with internet, and copy the file here.`,
  );
}
