import { setTimeout as sleep } from "node:timers/promises";
import { TIMEOUT } from "../../ha/drill/probes/answers";
import type { Lab } from "../lab";
import { answersOf, type Answers } from "./answers";
import type { Client } from "./client";
import { endedRequests, RATE, startRequests } from "./requests";

/** Milliseconds to wait for a last answer: longer than a failover of the API. */
const LAST_ANSWER_MS = 15_000;

/** The API's health check, through the VIP. */
export const READYZ = "https://192.168.10.100:6443/readyz";

/** A client that sends each request on a new connection. */
export class ApiProbe {
  private constructor(private readonly client: Client) {}

  /** Begins with the requests, by default to the API through the VIP; resolves with the first answer. */
  static async start(lab: Lab, url = READYZ, rate = RATE): Promise<ApiProbe> {
    return new ApiProbe(await startRequests(lab, url, rate));
  }

  /**
   * Ends the requests and gives their answers. It first waits for a request that began so late that all requests before this call have ended.
   * Otherwise those that hang would be missing, and output that this process reads a second late would look like a gap.
   */
  async stop(): Promise<Answers> {
    const now = Date.now() / 1000;
    const before = this.client.lines().length;
    const requests = (first = 0) => endedRequests(this.client.lines().slice(first));
    const isComplete = () =>
      requests(before).some(({ status, start }) => status === 200 && start > now + TIMEOUT);
    for (const end = Date.now() + LAST_ANSWER_MS; !isComplete() && Date.now() < end;) await sleep(100);
    const silence = isComplete() ? [] : [Date.now() / 1000];
    this.kill();
    return answersOf(requests(), 200, silence);
  }

  /** Ends the requests at once. */
  kill(): void {
    this.client.stop();
  }
}

/** The answers as a part of a sentence. */
export function textOf({ gap, failed, answers }: Answers): string {
  return `longest gap ${gap.toFixed(2)} s, ${failed} of ${answers + failed} requests failed`;
}
