/** The server of upstream.ts: `node --import tsx upstreamServer.ts DIRECTORY ADDRESS REGISTRY_PORT`; upstream.ts fills the directory. */
import { appendFileSync, createReadStream, readFileSync, statSync } from "node:fs";
import { request as forward, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer } from "node:https";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { DOWNLOAD_HOSTS, REGISTRY_HOSTS, type Fault } from "./upstreamHosts";

const [directory = "", address = "", registryPort = ""] = process.argv.slice(2);
const read = (file: string): string => readFileSync(join(directory, file), "utf8");

/** When each fault met its first request. */
const began = new Map<string, number>();

function faultOf(url: string): Fault | undefined {
  return (JSON.parse(read("faults.json")) as Fault[]).find((fault) => {
    if (!url.includes(fault.url)) return false;
    const key = JSON.stringify(fault);
    const since = began.get(key) ?? Date.now();
    began.set(key, since);
    return Date.now() - since < fault.seconds * 1000;
  });
}

function download(host: string, path: string, response: ServerResponse, cut: boolean): void {
  const cdn = DOWNLOAD_HOSTS[host];
  if (cdn !== undefined && cdn !== host) {
    response.writeHead(302, { location: `https://${cdn}${path}` }).end();
    return;
  }
  const [origin] = Object.entries(DOWNLOAD_HOSTS).find(([, target]) => target === host) ?? [];
  const file = join(directory, "files", origin ?? "none", path);
  const stats = statSync(file, { throwIfNoEntry: false });
  if (stats?.isFile() !== true) {
    response.writeHead(404).end();
    return;
  }
  response.writeHead(200, { "content-length": stats.size });
  if (cut) {
    const half = createReadStream(file, { end: Math.floor(stats.size / 2) });
    half.on("end", () => response.destroy()).pipe(response, { end: false });
  } else pipeline(createReadStream(file), response, () => undefined);
}

/** The one registry has each image below the name of its own registry, so that a pull from the wrong one fails. */
function pull(registry: string, path: string, request: IncomingMessage, response: ServerResponse): void {
  const { method, headers } = request;
  const inner = path.replace(/^\/v2\/(?=.)/, `/v2/${registry}/`);
  forward({ host: "127.0.0.1", port: registryPort, path: inner, method, headers }, (answer) => {
    pipeline(answer, response.writeHead(answer.statusCode ?? 502, answer.headers), () => undefined);
  })
    .on("error", () => response.destroy())
    .end();
}

createServer({ cert: read("tls.crt"), key: read("tls.key") }, (request, response) => {
  const { hostname, pathname } = new URL(request.url ?? "/", `https://${request.headers.host ?? address}`);
  const fault = faultOf(hostname + pathname);
  response.on("close", () =>
    appendFileSync(
      join(directory, "requests.log"),
      `${fault?.answer ?? response.statusCode} ${hostname}${pathname}\n`,
    ),
  );
  const registry = REGISTRY_HOSTS[hostname];
  if (typeof fault?.answer === "number") response.writeHead(fault.answer).end();
  else if (registry === undefined) download(hostname, pathname, response, fault !== undefined);
  else pull(registry, pathname, request, response);
}).listen(443, address);
