import { briefly, lastWarning, type Event } from "../../observe/inspectedObjects";
import type { Kube } from "../../observe/kube";
import type { ApiObject, PodObject } from "../../observe/objects";
import { LOCAL_PATH_NAMESPACE } from "../../spec/wellKnown";
import type { Finding } from "./findings";
import { EVENTS, stateOf } from "./judgeNetwork";
import { fail, ok } from "./verdicts";

/**
 * Whether the check pod with a volume runs.
 *
 * @param path of the namespace with the check pods
 * @param isLate whether it has taken so long that the cause is worth three more requests
 */
export async function checkVolume(
  kube: Kube,
  path: string,
  storageClass: string,
  pods: readonly PodObject[],
  isLate: boolean,
): Promise<Finding> {
  const state = stateOf(pods.find(({ metadata }) => metadata.name === "volume"));
  if (state === "Running") return ok("volume", `a claim of class ${storageClass} was bound and mounted`);
  const causes = isLate ? await whyNoVolume(kube, path).catch(() => []) : [];
  const seen = `a pod with a claim of class ${storageClass} does not run: ${[state, ...causes].join("; ")}`;
  return fail("volume", seen, `kubectl get storageclass ${storageClass}; ${EVENTS}`);
}

/** The last warning about the pod or its claim, and the state of the helper pod that makes a local volume: its provisioner reports only a timeout. */
async function whyNoVolume(kube: Kube, path: string): Promise<string[]> {
  const [warnings, claim] = await Promise.all([
    kube.list<Event>(`${path}/events`, { fieldSelector: "type=Warning,involvedObject.name=volume" }),
    kube.get<ApiObject>(`${path}/persistentvolumeclaims/volume`),
  ]);
  const name = `helper-pod-create-pvc-${claim?.metadata.uid}`;
  const helper = await kube.get<PodObject>(`/api/v1/namespaces/${LOCAL_PATH_NAMESPACE}/pods/${name}`);
  return briefly(lastWarning(warnings), helper && `${LOCAL_PATH_NAMESPACE}/${name}: ${stateOf(helper)}`);
}
