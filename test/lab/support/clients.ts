import { strict as assert } from "node:assert";
import { withWebApp, type Shape } from "../../../lab/labHosts";
import * as probes from "../../../lab/probes/clients";
import { closeSample, openSample, SAMPLE } from "../../../lab/probes/sample";
import { withCluster } from "./cluster";
import { kubectl } from "./kubectl";
import { failingUp, lab, progress } from "./lab";

/** Address of w1, at which clients call the Service while masters change. */
export const WORKER = "192.168.10.111";

/** Requests a second of each client. The benchmarks' 20 saturate two CPUs, and double the time of a change. */
const RATE = 5;

/** Brings up a cluster of this shape with the sample web-app before the tests of a suite, and opens the sample to the clients. */
export function withSampleCluster(shape: Shape): void {
  withCluster(withWebApp(shape));
  before(() => openSample(lab));
  after(() => closeSample(lab));
}

/** Runs kubectl in the sample's namespace. */
export const inSample = (...args: string[]) => kubectl("-n", SAMPLE, ...args);

/** Worker on which the first pod of the sample runs. */
export const busyWorker = () => inSample("get", "pods", "-o", "jsonpath={.items[0].spec.nodeName}");

/**
 * Runs `work` while clients call the cluster. Fails if a request to the Service failed, or if an acknowledged write or its event was lost.
 * Gaps are only printed: `npm run bench` judges them.
 *
 * @param node address of the node at whose port the clients call the Service; m1 by default
 */
export async function withClients<T>(work: () => Promise<T>, node?: string) {
  const measured = await withClientsDuringFaults(work, node);
  assert.deepEqual(measured.experience.service.failures, []);
  return measured;
}

/** The same for work in which hosts die: failed requests are only printed too. Fails if an acknowledged write or its event was lost. */
export async function withClientsDuringFaults<T>(work: () => Promise<T>, node?: string) {
  const measured = await probes.withClients(lab, progress, work, { node, rate: RATE });
  const { lostWrites, watch } = measured.experience;
  assert.deepEqual({ lostWrites, wrongEvents: watch.wrong }, { lostWrites: 0, wrongEvents: [] });
  return measured;
}

/** Runs an `up` that must fail because of a dead host, while clients call the cluster; returns its errors. */
export async function failingUpWithClients(node?: string): Promise<string> {
  return (await withClientsDuringFaults(failingUp, node)).result;
}
