import type { Lab } from "../lab";
import { vegetaOf } from "../tools";
import { startClient, type Client } from "./client";

/** Requests a second by default. */
export const RATE = 20;

/** Seconds after which a request has failed. A lost packet is sent again after one second (RFC 6298). */
export const TIMEOUT = 3;

/** Requests of a client: either GET requests of one URL, or an endless list of others. */
export interface Requests {
  readonly url: string;
  /** Requests a second, however slow the answers are. */
  readonly rate: number;
  readonly posts?: {
    /** File with a client certificate and its key, in PEM. */
    readonly identity: string;
    /** Makes the body of each request from its number, which begins with 1. */
    readonly body: (number: number) => object;
  };
}

/** A request that has ended. */
export interface Ended {
  /** HTTP status; 0 without an answer. */
  readonly status: number;
  /** Start and end, in seconds since 1970. */
  readonly start: number;
  readonly end: number;
  /** Reason of a failure. */
  readonly error: string;
  readonly url: string;
}

/** Sends request after request with the load generator Vegeta; {@link endedRequests} reads the client's lines. */
export async function startRequests(lab: Lab, { url, rate, posts }: Requests): Promise<Client> {
  // Further threads would spin for work at real-time priority, on the CPUs of the cluster.
  const vegeta = `GOMAXPROCS=1 GOGC=400 ${await vegetaOf(lab)}`;
  const attack = `attack -rate=${rate}/s -duration=0 -timeout=${TIMEOUT}s -insecure -max-body=0`;
  // GET requests have new connections, as new clients do. Writers share one connection of HTTP/2, as the clients of Kubernetes do. With
  // HTTP/1.1 a write is lost if it is sent just as an API server ends and closes its idle connections (RFC 9112, section 9.5).
  const how = posts
    ? `-lazy -format=json -cert=${posts.identity} -key=${posts.identity}`
    : "-keepalive=false -http2=false";
  const input = posts ? targets(url, posts.body) : [`GET ${url}\n`];
  return startClient(lab, `${vegeta} ${attack} ${how} | ${vegeta} encode --to json`, input);
}

/** Vegeta's targets, one per line. The query of a URL names its request, as Vegeta's results have no other part of it. */
function* targets(url: string, body: (number: number) => object): Generator<string> {
  for (let number = 1; ; number++) {
    const text = Buffer.from(JSON.stringify(body(number))).toString("base64");
    const header = { "Content-Type": ["application/json"] };
    yield `${JSON.stringify({ method: "POST", url: `${url}?fieldManager=${number}`, header, body: text })}\n`;
  }
}

/** The parts of Vegeta's results that are used; the latency in nanoseconds. */
interface VegetaResult {
  readonly code: number;
  readonly timestamp: string;
  readonly latency: number;
  readonly error: string;
  readonly url: string;
}

/** Reads Vegeta's results, one in JSON per line. */
export function endedRequests(lines: readonly string[]): Ended[] {
  return lines.map((line) => {
    const { code, timestamp, latency, error, url } = JSON.parse(line) as VegetaResult;
    const start = Date.parse(timestamp) / 1000;
    return { status: code, start, end: start + latency / 1e9, error, url };
  });
}
