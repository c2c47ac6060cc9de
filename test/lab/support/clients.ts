import { strict as assert } from "node:assert";
import * as probes from "../../../lab/probes/clients";
import { createWebService } from "../../../lab/probes/webService";
import { kubectl } from "./kubectl";
import { lab, progress } from "./lab";

/** Address of w1, at which clients call the Service while masters change. */
export const WORKER = "192.168.10.111";

/** Creates the Service `web` before the tests of a suite, and deletes it after them. */
export function withWebService(): void {
  before(() => createWebService(lab));
  after(() => kubectl("delete", "deployment/web", "service/web", "pdb/web", "--ignore-not-found"));
}

/** Worker on which the first pod of the Service `web` runs. */
export const busyWorker = () =>
  kubectl("get", "pods", "-l", "app=web", "-o", "jsonpath={.items[0].spec.nodeName}");

/**
 * Runs `work` while clients call the cluster. Fails if the API had a gap of a second, if a request to the Service failed, or if an acknowledged
 * write or its event was lost.
 *
 * @param node address of the node at whose port the clients call the Service; m1 by default
 */
export async function withClients<T>(work: () => Promise<T>, node?: string) {
  const measured = await withClientsDuringFaults(work, node);
  const { api, service } = measured.experience;
  assert.deepEqual(service.failures, []);
  assert(api.gap < 1, `gap of the API ${api.gap} s`);
  return measured;
}

/** The same for work in which hosts die: gaps and failed requests are only printed. Fails if an acknowledged write or its event was lost. */
export async function withClientsDuringFaults<T>(work: () => Promise<T>, node?: string) {
  const measured = await probes.withClients(lab, progress, work, node);
  const { lostWrites, watch } = measured.experience;
  assert.deepEqual({ lostWrites, wrongEvents: watch.wrong }, { lostWrites: 0, wrongEvents: [] });
  return measured;
}
