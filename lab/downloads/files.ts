/** Downloads into the cache that all checkouts share. */
import { existsSync } from "node:fs";
import { chmod, mkdir } from "node:fs/promises";
import { join } from "node:path";
import { DEFAULT_KUBERNETES_VERSION } from "../../components/spec/versions";
import { cached } from "../../tools/cached";
import { sha256Of } from "../ownFiles";
import { CommandError, run } from "../run";

/** curl retries only what may pass: timeouts, 429 and 5xx. A download that stalls for a minute is a timeout. */
const CURL = ["-fsSL", "--retry", "6", "--connect-timeout", "20", "--speed-time", "60"];

/** curl's exit codes for a transfer that was cut off. Its `--retry-all-errors` would repeat a 404 too. */
const CUT_OFF = new Set([18, 56, 92]);

/** Whether this machine can download upstream's releases. */
export async function upstreamAnswers(): Promise<boolean> {
  const url = `https://dl.k8s.io/release/v${DEFAULT_KUBERNETES_VERSION}/bin/linux/amd64/kubectl`;
  // curl knows the machine's proxy, but the lab may not have installed it yet.
  const answer = existsSync("/usr/bin/curl")
    ? run("curl", ["-fsILm", "15", url]).then(() => true)
    : fetch(url, { method: "HEAD", signal: AbortSignal.timeout(15_000) }).then(({ ok }) => ok);
  return answer.catch(() => false);
}

/** Downloads a file and verifies it. Without a pinned checksum, that in the publisher's file URL.sha256 counts. */
export async function downloadFile(cache: string, url: string, pinned?: string): Promise<string> {
  const sum = pinned ?? (await run("curl", [...CURL, `${url}.sha256`]));
  if (!/^[0-9a-f]{64}$/.test(sum)) throw new Error(`${url}.sha256 has no checksum`);
  return cached(join(cache, "downloads", sum), async (part) => {
    await transfer(url, part);
    const found = await sha256Of(part);
    if (found !== sum)
      throw new Error(
        `${url} has the checksum ${found}, not ${sum}. Likely cause: a proxy has answered in its place`,
      );
    await chmod(part, 0o755);
  });
}

async function transfer(url: string, file: string, tries = 3): Promise<void> {
  try {
    await run("curl", [url, ...CURL, "-o", file]);
  } catch (error) {
    if (tries === 1 || !(error instanceof CommandError && CUT_OFF.has(error.code))) throw error;
    await transfer(url, file, tries - 1);
  }
}

/** Downloads a tar.gz with one directory in it, and gives that directory. */
export async function downloadDirectory(cache: string, url: string, sha256: string): Promise<string> {
  const file = await downloadFile(cache, url, sha256);
  return cached(`${file}.d`, async (part) => {
    await mkdir(part);
    await run("tar", ["-xzf", file, "-C", part, "--strip-components=1", "--no-same-owner"]);
  });
}

/** Pulls an image, and gives its archive. */
export function pullImage(cache: string, image: string): Promise<string> {
  return cached(join(cache, "downloads", `${image.replaceAll(/[/:]/g, "_")}.tar`), (part) =>
    run("skopeo", [
      "copy",
      "--quiet",
      "--retry-times=3",
      `docker://${image}`,
      `docker-archive:${part}:${image}`,
    ]),
  );
}
