import { TIMEOUT, type Ended } from "../../ha/drill/probes/answers";
import type { Lab } from "../lab";
import { vegetaOf } from "../tools";
import { startClient, type Client } from "./client";

/** Requests a second by default. */
export const RATE = 20;

/** Sends GET requests, however slow the answers are, with the load generator Vegeta; {@link endedRequests} reads the client's lines. */
export async function startRequests(lab: Lab, url: string, rate: number): Promise<Client> {
  // Further threads would spin for work at real-time priority, on the CPUs of the cluster.
  const vegeta = `GOMAXPROCS=1 GOGC=400 ${await vegetaOf(lab)}`;
  const attack = `attack -rate=${rate}/s -duration=0 -timeout=${TIMEOUT}s -insecure -max-body=0`;
  // Each has a new connection, as a new client has.
  const how = "-keepalive=false -http2=false";
  return startClient(lab, `echo GET ${url} | ${vegeta} ${attack} ${how} | ${vegeta} encode --to json`);
}

/** The parts of Vegeta's results that are used; the latency in nanoseconds. */
interface VegetaResult {
  readonly code: number;
  readonly timestamp: string;
  readonly latency: number;
  readonly error: string;
}

/** Reads Vegeta's results, one in JSON per line. */
export function endedRequests(lines: readonly string[]): Ended[] {
  return lines.map((line) => {
    const { code, timestamp, latency, error } = JSON.parse(line) as VegetaResult;
    const start = Date.parse(timestamp) / 1000;
    return { status: code, start, end: start + latency / 1e9, error };
  });
}
