import { spawnSync } from "node:child_process";
import { InvalidArgumentError, type Command } from "commander";
import { CHART_NAMES, FETCH_SCRIPT } from "../../components/charts/charts";

/** Adds `ha charts`. */
export function addCharts(program: Command): void {
  program
    .command("charts")
    .description("download the Helm charts into ./charts and verify their checksums; needs no stack")
    .argument("[names...]", `NAME or NAME@VERSION of ${CHART_NAMES.join(", ")}; default: all`)
    .option("--mirror <url>", "server that has the files at URL/HOST/PATH; default: upstream's servers", url)
    .addHelpText(
      "after",
      `
A chart whose checksum the package does not bring is pinned in charts/SHA256SUMS at its first download: commit that file.
Without @VERSION, the other versions in that file are downloaded too, if they are missing.

Examples:
  $ ha charts
  $ ha charts tigera-operator@3.31.8
  $ ha charts ceph-csi-rbd --mirror https://mirror.example.com`,
    )
    .action((names: string[], { mirror }: { mirror?: string }) => fetchCharts(names, mirror));
}

function url(text: string): string {
  if (!/^[a-z]+:\/\/./.test(text))
    throw new InvalidArgumentError("Write a URL such as https://mirror.example.com.");
  return text;
}

function fetchCharts(names: readonly string[], mirror: string | undefined): void {
  const args = [FETCH_SCRIPT, ...names, ...(mirror === undefined ? [] : [mirror])];
  const { status, error } = spawnSync("bash", args, { stdio: "inherit" });
  if (error) throw new Error(`bash can't be started (${error.message}). Next: install bash and curl`);
  if (status !== 0) throw new Error("not all charts were downloaded; the reasons are above");
}
