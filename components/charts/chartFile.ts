import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { RunError } from "@pulumi/pulumi";
import { CHARTS_DIRECTORY, type Chart } from "./charts";

/** Checksums that the package brings; build.sh keeps their place relative to this file. */
const PACKAGE_SUMS = join(__dirname, "..", "..", "charts", "SHA256SUMS");

/** Command that downloads a chart to the directory of a path. A checkout runs the TypeScript; an installed package is compiled. */
export function fetchCommand({ fetchedAs }: Pick<Chart, "fetchedAs">, path: string): string {
  const directory = dirname(path);
  return [
    __filename.endsWith(".ts") ? "ha charts" : "node_modules/.bin/ha charts",
    ...(fetchedAs === undefined ? [] : [fetchedAs]),
    ...(directory === CHARTS_DIRECTORY ? [] : [`--directory '${directory.replaceAll("'", "'\\''")}'`]),
  ].join(" ");
}

/** File of a Helm chart on this machine. */
export interface ChartFile {
  /** Path of the .tgz file, best relative to the project, as it is in the stack's state. Default: upstream's file name in charts/. */
  readonly path?: string;
  /** sha256 of the file in hex. Default: the file's line in SHA256SUMS in the same directory, which `ha charts` writes, else the checksum that the package brings. */
  readonly sha256?: string;
}

/** A chart file whose sha256 was compared with the pinned one. */
export interface VerifiedChart {
  readonly path: string;
  readonly sha256: string;
}

/** A chart file is missing, not pinned or changed. Pulumi prints the message without a stack trace. */
export class ChartError extends RunError {}

/** Returns the file of a chart after comparing it with its pinned sha256; throws {@link ChartError} if they differ or one is missing. */
export function verifyChart(
  { title, file, fetchedAs }: Pick<Chart, "title" | "file" | "fetchedAs">,
  chart: ChartFile = {},
): VerifiedChart {
  const { path, pinned } = locate({ file }, chart);
  const fetch = fetchCommand({ fetchedAs }, path);
  const sums = join(dirname(path), "SHA256SUMS");
  if (!existsSync(path)) {
    const cause =
      pinned === undefined
        ? `${sums} has no checksum of it, without which it is not downloaded unasked`
        : "it was never fetched on this machine";
    throw new ChartError(`${title}'s chart ${path} is not there. Likely cause: ${cause}. Next: ${fetch}.`);
  }
  if (pinned === undefined) {
    throw new ChartError(
      `${title}'s chart ${path} has no pinned sha256. Likely cause: it was copied here by hand. ` +
        `Next: ${fetch}, and commit ${sums}.`,
    );
  }
  const sha256 = sha256Of(readFileSync(path));
  if (sha256 !== pinned) {
    throw new ChartError(
      `${title}'s chart ${path} has sha256 ${sha256}, pinned is ${pinned}. ` +
        "Likely cause: the file was changed, or a proxy answered in its place. " +
        `Next: delete it, and ${fetch}; don't use it before both agree.`,
    );
  }
  return { path, sha256 };
}

/** The path of a chart's file, and the checksum that it must have: that of the argument, else the project's, else the package's. */
export function locate(
  { file }: Pick<Chart, "file">,
  { path = join(CHARTS_DIRECTORY, file), sha256 }: ChartFile = {},
): { path: string; pinned: string | undefined } {
  const pinnedIn = (sums: string): string | undefined => checksumsIn(sums).get(basename(path));
  const pinned = sha256 ?? pinnedIn(join(dirname(path), "SHA256SUMS")) ?? pinnedIn(PACKAGE_SUMS);
  return { path, pinned: pinned?.toLowerCase() };
}

/** Checksums by file name, from a list that has the format of `sha256sum`. Of two lines for a file, the first counts. */
export function checksumsIn(sums: string): Map<string, string> {
  const lines = existsSync(sums) ? readFileSync(sums, "utf8").split(/\r?\n/).filter(Boolean) : [];
  return new Map(lines.reverse().map((line) => [line.slice(66), line.slice(0, 64)]));
}

/** sha256 in hex. */
export function sha256Of(content: Buffer): string {
  return createHash("sha256").update(content).digest("hex");
}
