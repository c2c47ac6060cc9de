import type { Progress } from "../../ha/shared/progress";
import type { Lab } from "../lab";
import { ApiProbe, textOf, type Answers } from "./apiProbe";
import { ApiWriter, type Watched } from "./apiWriter";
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
}

/**
 * Runs `work` while clients call the API and the sample web-app, write and watch. Fails if they get hardly any answers, as then nothing was measured.
 *
 * @param node address of the node at whose port the clients call the Service; m1 by default
 */
export async function withClients<T>(
  lab: Lab,
  progress: Progress,
  work: () => Promise<T>,
  node?: string,
): Promise<{ result: T; experience: Experience }> {
  const writer = await ApiWriter.start(lab, "default");
  const probes = await Promise.all([ApiProbe.start(lab), ApiProbe.start(lab, sampleUrl(node))]);
  try {
    const result = await work();
    const [api, service] = await Promise.all([probes[0].stop(), probes[1].stop()]);
    const watch = await writer.watched();
    writer.stop();
    const lostWrites = (await writer.lost()).length;
    const writes = writer.answers();
    const experience = { api, service, writes, lostWrites, watch };
    for (const [server, { failures }] of Object.entries({ API: api, Service: service, writes }))
      for (const failure of failures) progress.say(`${server}: ${failure}`);
    progress.say(describe(experience));
    if (Math.min(api.answers, service.answers) <= 50) throw new Error("the clients got hardly any answers");
    return { result, experience };
  } finally {
    for (const probe of probes) probe.kill();
    writer.stop();
  }
}

/** The experience in one sentence. */
export function describe({ api, service, writes, lostWrites, watch }: Experience): string {
  return [
    `API: ${textOf(api)}`,
    `Service: ${textOf(service)}`,
    `writes: ${textOf(writes)}, ${lostWrites} acknowledged ones lost`,
    `watch: longest gap ${watch.gap.toFixed(2)} s, ${watch.wrong.length} events missing or repeated`,
  ].join("; ");
}
