import { randomUUID } from "node:crypto";
import { mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { ChartError, sha256Of, type VerifiedChart } from "./chartFile";
import { upstreamOf, type Chart } from "./charts";
import { download, withoutLogins } from "./curl";

/** Base of upstream's own addresses, whose paths begin with their host. */
export const UPSTREAM = "https:/";

/**
 * Downloads a chart to a path, for `ha charts` and for the program. The path gets the whole file with the pinned checksum, or stays as it is.
 *
 * @param base {@link UPSTREAM}, or a mirror that has the file at BASE/HOST/PATH
 * @throws a DownloadError if the file can't be had there; a ChartError if it has another checksum or can't be written
 */
export function downloadChart(
  chart: Chart,
  { path, pinned }: { path: string; pinned: string | undefined },
  base: string,
): VerifiedChart {
  const upstream = upstreamOf(chart);
  const url = `${base}/${upstream.path}`;
  // Not by Pulumi's log, which would show it only after the download.
  process.stderr.write(`downloading ${withoutLogins(url)}\n`);
  const content = download(url);
  const sha256 = sha256Of(content);
  if (pinned !== undefined && sha256 !== pinned)
    throw new ChartError(
      `${withoutLogins(url)} has sha256 ${sha256}, pinned is ${pinned}. ` +
        "Likely cause: the file was changed, or a proxy answered in its place. " +
        `Next: don't use it; compare both with 'digest' of version ${chart.version} in ${upstream.index}.`,
    );
  writeWhole(path, content);
  const verdict = pinned === undefined ? "the" : "the pinned";
  process.stderr.write(`${path}: ${Math.ceil(content.length / 1000)} kB, with ${verdict} sha256 ${sha256}\n`);
  return { path, sha256 };
}

/** Neither a killed run nor two runs at once may leave a part of a file under its name. */
function writeWhole(path: string, content: Buffer): void {
  const part = `${path}.${randomUUID()}.part`;
  try {
    mkdirSync(dirname(path), { recursive: true });
    try {
      writeFileSync(part, content, { mode: 0o644, flush: true });
      renameSync(part, path);
    } finally {
      rmSync(part, { force: true });
    }
  } catch (error) {
    throw new ChartError(
      `${path} can't be written (${String(error)}). Likely cause: the directory is read-only, or the disk is full. ` +
        "Next: make it writable, or name another one: pulumi config set ha-kubernetes:chartsDirectory DIR.",
    );
  }
}
