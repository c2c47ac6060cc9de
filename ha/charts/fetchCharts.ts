import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ChartError, checksumsIn, locate } from "../../components/charts/chartFile";
import { CHART_NAMES, chartOf, upstreamOf, type Chart, type ChartName } from "../../components/charts/charts";
import { DownloadError } from "../../components/charts/curl";
import { downloadChart, UPSTREAM } from "../../components/charts/download";
import { ADVISED_CALICO } from "../../components/spec/programVersions";

/** Versions of a chart to download. */
interface Request {
  /** One of them must arrive: a mirror may have only one of the two versions of Calico that a config without a version can get. */
  readonly wanted: readonly Chart[];
  /** Pinned by the project. They may fail to arrive, as a pin can outlive its use; `up` refuses if it lacks a chart. */
  readonly others: readonly Chart[];
}

/** Downloads the charts that the words NAME or NAME@VERSION name, or all, and pins those without a checksum. It goes on after a failure. */
export function fetchCharts(words: readonly string[], directory: string, base = UPSTREAM): void {
  const requests = (words.length > 0 ? words : CHART_NAMES).map((word) => requestOf(word, directory));
  const complete = requests.map(({ wanted, others }) => {
    const results = [...wanted, ...others].map((chart) => fetchChart(chart, directory, base));
    const enough = results.slice(0, wanted.length).includes("done") && !results.includes("refused");
    for (const [i, { file }] of [...wanted, ...others].entries())
      if (enough && results[i] === "unavailable")
        process.stderr.write(`Continuing without ${file}, which only a stack with that version needs.\n`);
    return enough;
  });
  if (complete.includes(false)) throw new Error("not all charts were downloaded; the reasons are above");
}

function requestOf(word: string, directory: string): Request {
  const [given, ...rest] = word.split("@");
  const name = CHART_NAMES.find((one) => one === given);
  if (name === undefined)
    throw new Error(`${word} is not a known chart. Next: use one or more of: ${CHART_NAMES.join(" ")}`);
  if (rest.length === 0) {
    const wanted = [...(name === "tigera-operator" ? [chartOf(name, ADVISED_CALICO)] : []), chartOf(name)];
    const others = missingVersions(name, directory).filter(
      ({ file }) => !wanted.some((w) => w.file === file),
    );
    return { wanted, others };
  }
  const version = /^v?(\d+\.\d+\.\d+)$/.exec(rest.join("@"))?.[1];
  if (version === undefined)
    throw new Error(`${word} has no version of three numbers. Next: write it like tigera-operator@3.31.8`);
  return { wanted: [chartOf(name, version)], others: [] };
}

/** Versions of a chart that the directory pins, and whose files are not there. */
function missingVersions(name: ChartName, directory: string): Chart[] {
  return [...checksumsIn(join(directory, "SHA256SUMS")).keys()].flatMap((file) => {
    const chart = chartOf(name, /(\d+\.\d+\.\d+)\.tgz$/.exec(file)?.[1]);
    return chart.file === file && !existsSync(join(directory, file)) ? [chart] : [];
  });
}

function fetchChart(chart: Chart, directory: string, base: string): "done" | "unavailable" | "refused" {
  const target = locate(chart, { path: join(directory, chart.file) });
  try {
    const { sha256 } = downloadChart(chart, target, base);
    if (target.pinned === undefined) pin(chart, sha256, join(directory, "SHA256SUMS"));
    return "done";
  } catch (error) {
    if (error instanceof ChartError) {
      process.stderr.write(`${error.message}\n`);
      return "refused";
    }
    if (!(error instanceof DownloadError)) throw error;
    const pinning =
      target.pinned === undefined ? `, and add its line of sha256sum to SHA256SUMS beside it` : "";
    process.stderr.write(
      `${error.message}. Likely cause: this machine has no way there, or the server lacks that version. ` +
        `Next: set HTTPS_PROXY, or name your own server by --mirror; or copy the file to ${target.path}${pinning}.\n`,
    );
    return "unavailable";
  }
}

function pin(chart: Chart, sha256: string, sums: string): void {
  const unfinished = existsSync(sums) && /[^\n]$/.test(readFileSync(sums, "utf8"));
  appendFileSync(sums, `${unfinished ? "\n" : ""}${sha256}  ${chart.file}\n`);
  process.stdout.write(
    `${chart.file} pinned: ${sha256}\n` +
      `Compare it with 'digest' of version ${chart.version} in ${upstreamOf(chart).index}, then commit ${sums}.\n`,
  );
}
