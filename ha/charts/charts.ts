import { InvalidArgumentError, Option, type Command } from "commander";
import { CHART_NAMES, CHARTS_DIRECTORY } from "../../components/charts/charts";

/** Adds `ha charts`. */
export function addCharts(program: Command): void {
  program
    .command("charts")
    .description("download the Helm charts into ./charts and verify their checksums; needs no stack")
    .argument("[names...]", `NAME or NAME@VERSION of ${CHART_NAMES.join(", ")}; default: all`)
    .addOption(mirrorOption())
    .option("--directory <dir>", "the stack's chartsDirectory", CHARTS_DIRECTORY)
    .addHelpText(
      "after",
      `
pulumi up downloads a missing chart itself. Use this command to prepare a machine without internet, or for another version.
A chart whose checksum the package does not bring is pinned in charts/SHA256SUMS at its first download: commit that file.
Without @VERSION, the other versions in that file are downloaded too, if they are missing.

Examples:
  $ ha charts
  $ ha charts tigera-operator@3.31.8
  $ ha charts ceph-csi-rbd --mirror https://mirror.example.com`,
    )
    .action(async (words: string[], options: { mirror?: string; directory: string }) => {
      // The charts' errors come with Pulumi's SDK, which the other commands need not load.
      const { fetchCharts } = await import("./fetchCharts.js");
      // `npm run charts` takes the mirror as a word.
      const mirror = options.mirror ?? words.findLast((word) => word.includes("/"));
      const names = words.filter((word) => !word.includes("/"));
      fetchCharts(names, options.directory, mirror?.replace(/\/$/, ""));
    });
}

/** The option `--mirror` of the commands that download. */
export function mirrorOption(): Option {
  return new Option(
    "--mirror <url>",
    "server that has the files at URL/HOST/PATH; default: upstream's servers",
  ).argParser(url);
}

function url(text: string): string {
  if (!/^[a-z]+:\/\/./.test(text))
    throw new InvalidArgumentError("Write a URL such as https://mirror.example.com.");
  return text;
}
