import { spawnSync } from "node:child_process";

/** Charts have less than 1 MB, and a bundle's manifest too. */
const MOST_BYTES = 64 << 20;

/** A connection that makes no progress fails within seconds: a machine without internet must not hold up a preview. */
const OPTIONS = [
  "-fsSL",
  "--globoff",
  "--connect-timeout",
  "10",
  "--speed-limit",
  "100",
  "--speed-time",
  "15",
];

/** curl's exit codes for a proxy or server that has no address, refuses, or does not answer (https://curl.se/libcurl/c/libcurl-errors.html). */
const NO_CONNECTION: readonly (number | null)[] = [5, 6, 7, 28];

/** Seconds before each further try, for a server that is there, but is overloaded or breaks its answer off. */
const PAUSES = [1, 2, 4];

/** A URL can't be downloaded. The message has the URL and curl's words, without logins. */
export class DownloadError extends Error {
  /** @param noConnection whether other files of that server would fail too */
  constructor(
    message: string,
    readonly noConnection = false,
  ) {
    super(withoutLogins(message));
  }
}

/** A text without the users and passwords of its URLs; curl repeats a malformed proxy address as it was given. */
export function withoutLogins(text: string): string {
  return text.replaceAll(/[^/\s'"]*@/g, "");
}

/**
 * The content of a URL. By curl, as Node's `fetch` ignores the proxy variables and the system's CAs. It blocks, as the constructors of
 * components need their charts and can't wait.
 */
export function download(url: string, pauses: readonly number[] = PAUSES): Buffer {
  const { status, stdout, stderr, error } = spawnSync("curl", [...OPTIONS, "--url", url], {
    maxBuffer: MOST_BYTES,
  });
  if (error) throw new DownloadError(`${url} can't be fetched, as curl can't be run (${error.message})`);
  if (status === 0) return stdout;
  const words = /^curl: \(\d+\) (.*)/m.exec(stderr.toString())?.[1] ?? "";
  const [pause, ...later] = pauses;
  if (pause !== undefined && mayPass(status, words)) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pause * 1000);
    return download(url, later);
  }
  throw new DownloadError(
    `${url} can't be fetched (curl exit code ${status}): ${words}`,
    NO_CONNECTION.includes(status),
  );
}

/** curl's own `--retry` would also repeat a connection that timed out, and not a transfer that was cut off. */
function mayPass(status: number | null, words: string): boolean {
  return status === 18 || status === 92 || /error: (408|429|50[0234])|reset by peer/.test(words);
}
