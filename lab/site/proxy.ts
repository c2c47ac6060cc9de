import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Lab } from "../lab";
import { answersInNetns, startInNetns, waitForAnswer } from "../netnsServer";
import { siteDirectory } from "./certificates";
import { INSIDE, needPrograms, type Login } from "./server";

/** A running HTTP proxy. */
export interface Proxy {
  /** For `proxy.url`. */
  readonly url: string;
  /** The requests that it has got so far, refused ones too, such as "CONNECT 192.168.99.1:5000". */
  requests(): Promise<string[]>;
}

/**
 * Starts Debian's tinyproxy on the lab's bridge; it ends with the lab's network namespace.
 *
 * @param logins accepted logins, of letters, digits and `-._` as tinyproxy takes no others; without any it asks for none
 */
export async function serveProxy(lab: Lab, logins: readonly Login[] = [], port = 3128): Promise<Proxy> {
  await needPrograms(lab, { tinyproxy: "tinyproxy-bin" });
  const directory = await siteDirectory(lab, `proxy-${port}`);
  const [config, log] = [join(directory, "tinyproxy.conf"), join(directory, "requests")];
  const lines = [
    `Listen ${INSIDE}`,
    `Port ${port}`,
    "Timeout 600",
    "MaxClients 200",
    `LogFile "${log}"`,
    "LogLevel Connect",
  ];
  lines.push(...logins.map(({ user, password }) => `BasicAuth ${user} ${password}`));
  await writeFile(config, `${lines.join("\n")}\n`, { mode: 0o600 });
  await rm(log, { force: true });
  startInNetns(lab, "tinyproxy", ["-d", "-c", config]);
  const url = `http://${INSIDE}:${port}`;
  // It answers a request for its statistics itself.
  await waitForAnswer(`the proxy at ${url}`, () =>
    answersInNetns(lab, [
      "-sS",
      "-o",
      "/dev/null",
      "--noproxy",
      "",
      "--proxy",
      url,
      "http://tinyproxy.stats/",
    ]),
  );
  const requests = async (): Promise<string[]> =>
    Array.from(
      (await readFile(log, "utf8")).matchAll(/Request \(file descriptor \d+\): (\S+ \S+)/g),
      ([, request = ""]) => request,
    ).filter((request) => !request.includes("tinyproxy.stats"));
  return { url, requests };
}
