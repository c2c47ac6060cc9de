import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import type { ApiObject } from "../../../components/observe/objects";
import { now, type Ended } from "./answers";
import type { ProbeClient } from "./client";

/** The status of an acknowledged write. */
export const CREATED = 201;

/** A write that has ended, or its event in the watch. Times are in seconds since 1970. */
export type Sample = Write | { readonly event: number; readonly at: number };

/** A write that has ended. */
export interface Write extends Ended {
  readonly number: number;
}

/** Where and how often a writer writes. */
export interface Writing {
  readonly namespace: string;
  /** Writes a second, however slow the answers are. */
  readonly rate: number;
  /** The resource version after which the watch begins. */
  readonly version: string;
}

/** Path of a namespace's ConfigMaps. */
export function configMaps(namespace: string): string {
  return `/api/v1/namespaces/${namespace}/configmaps`;
}

/** Creates the ConfigMaps write-1, write-2 and so on, and watches them until the client is closed. Returns a function that ends the writes. */
export function startWriter(
  client: ProbeClient,
  { namespace, rate, version }: Writing,
  record: (sample: Sample) => void,
): () => Promise<unknown> {
  const path = configMaps(namespace);
  const writes: Promise<void>[] = [];
  const write = async (number: number): Promise<void> => {
    const start = now();
    const object = { metadata: { name: `write-${number}` }, data: { number: String(number) } };
    const { status, body } = await client.send("POST", path, object);
    record({ number, status, start, end: now(), error: status === CREATED ? "" : body.trim().slice(0, 300) });
  };
  const timer = setInterval(() => writes.push(write(writes.length + 1)), 1000 / rate);
  // It ends with an error when the client is closed.
  watch(client, path, version, record).catch(() => undefined);
  return () => {
    clearInterval(timer);
    return Promise.all(writes);
  };
}

/** After a refusal or a broken connection it goes on from the last event, as the clients of Kubernetes do. */
async function watch(
  client: ProbeClient,
  path: string,
  version: string,
  record: (sample: Sample) => void,
): Promise<never> {
  for (let last = version; ; await sleep(100)) {
    const stream = client.open("GET", `${path}?watch=1&resourceVersion=${last}`).end();
    const lines = createInterface({ input: stream }).on("error", () => undefined);
    lines.on("line", (line) => {
      const { resourceVersion = last, name = "" } = addedIn(line) ?? {};
      last = resourceVersion;
      if (name.startsWith("write-")) record({ event: Number(name.slice("write-".length)), at: now() });
    });
    await new Promise((resolve) => stream.on("error", () => undefined).once("close", resolve));
  }
}

/** Undefined for any other line, such as a refusal or one that was cut off. */
function addedIn(line: string): ApiObject["metadata"] | undefined {
  try {
    const { type, object } = JSON.parse(line) as { type?: string; object: ApiObject };
    return type === "ADDED" ? object.metadata : undefined;
  } catch {
    return undefined;
  }
}

/** The writes among the samples. */
export function writesIn(samples: readonly Sample[]): Write[] {
  return samples.filter((sample) => "number" in sample);
}

/** The acknowledged ones. */
export function acknowledged(samples: readonly Sample[]): Write[] {
  return writesIn(samples).filter(({ status }) => status === CREATED);
}

/** The times of the watch's events. */
export function eventTimes(samples: readonly Sample[]): number[] {
  return samples.flatMap((sample) => ("event" in sample ? sample.at : []));
}

/** Numbers of the acknowledged writes of which the watch got no event, or several. */
export function wrongEvents(samples: readonly Sample[]): number[] {
  const counts = new Map<number, number>();
  for (const sample of samples)
    if ("event" in sample) counts.set(sample.event, (counts.get(sample.event) ?? 0) + 1);
  return acknowledged(samples).flatMap(({ number }) => (counts.get(number) === 1 ? [] : number));
}
