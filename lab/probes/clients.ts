import { gapsOf } from "../../ha/drill/probes/answers";
import type { Progress } from "../../ha/shared/progress";
import type { Lab } from "../lab";
import type { Answers } from "./answers";
import { ApiProbe, READYZ, textOf } from "./apiProbe";
import { ApiWriter, type Watched } from "./apiWriter";
import { IdleMeter, idleShare, percent, type Ticks } from "./idle";
import { sampleUrl } from "./sample";

/** Experience of a cluster's clients. */
export interface Experience {
  /** Answers to GET /readyz through the VIP. */
  readonly api: Answers;
  /** Answers of the sample web-app, through a Service. */
  readonly service: Answers;
  /** Answers to the writes. */
  readonly writes: Answers;
  /** Number of acknowledged writes that were lost afterwards. */
  readonly lostWrites: number;
  readonly watch: Watched;
  /** Share of the machine's CPU time that was idle. */
  readonly idle?: number;
}

/** Where and how often the clients call. */
export interface ClientOptions {
  /** Address of the node at whose port the clients call the Service; m1 by default. */
  readonly node?: string;
  /** Requests a second of each client; 20 by default. */
  readonly rate?: number;
}

/**
 * Runs `work` while clients call the API and the sample web-app, write and watch. Fails if they get hardly any answers, as then nothing was measured.
 */
export async function withClients<T>(
  lab: Lab,
  progress: Progress,
  work: () => Promise<T>,
  { node, rate }: ClientOptions = {},
): Promise<{ result: T; experience: Experience }> {
  const writer = await ApiWriter.start(lab, "default", rate);
  const probes = await Promise.all([
    ApiProbe.start(lab, READYZ, rate),
    ApiProbe.start(lab, sampleUrl(node), rate),
  ]);
  const cpus = new IdleMeter();
  try {
    const result = await work();
    const [api, service] = await Promise.all([probes[0].stop(), probes[1].stop()]);
    const watch = await writer.watched();
    writer.stop();
    const lostWrites = (await writer.lost()).length;
    const writes = writer.answers();
    const experience = { api, service, writes, lostWrites, watch, idle: idleShare(cpus.samples) };
    for (const [server, { failures }] of Object.entries({ API: api, Service: service, writes }))
      for (const failure of failures) progress.say(`${server}: ${failure}`);
    for (const stall of stallsOf(writer, cpus.samples)) progress.say(stall);
    progress.say(describe(experience));
    if (Math.min(api.answers, service.answers) <= 50) throw new Error("the clients got hardly any answers");
    return { result, experience };
  } finally {
    for (const probe of probes) probe.kill();
    writer.stop();
    cpus.stop();
  }
}

/** A line for each second or more in which no write was acknowledged. */
function stallsOf(writer: ApiWriter, samples: readonly Ticks[]): string[] {
  return gapsOf(writer.written().map(({ at }) => at))
    .filter(({ from, to }) => to - from >= 1)
    .map(({ from, to }) => {
      const idle = percent(idleShare(samples, from, to));
      return `no write for ${(to - from).toFixed(2)} s from ${new Date(from * 1000).toISOString()}; CPUs idle: ${idle}`;
    });
}

/** The experience in one sentence. */
export function describe({ api, service, writes, lostWrites, watch, idle }: Experience): string {
  return [
    `API: ${textOf(api)}`,
    `Service: ${textOf(service)}`,
    `writes: ${textOf(writes)}, ${lostWrites} acknowledged ones lost`,
    `watch: longest gap ${watch.gap.toFixed(2)} s, ${watch.wrong.length} events missing or repeated`,
    `CPUs idle: ${percent(idle)}`,
  ].join("; ");
}
