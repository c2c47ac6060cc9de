import { timeOf, type Event } from "../../observe/inspectedObjects";
import type { Kube } from "../../observe/kube";
import type { PodObject } from "../../observe/objects";
import { LOCAL_PATH_NAMESPACE } from "../../spec/wellKnown";
import type { Finding } from "./findings";
import { EVENTS, stateOf } from "./judgeNetwork";
import { fail, ok } from "./verdicts";

/** Whether the check pod with a volume runs. @param path of the namespace with the check pods */
export async function checkVolume(
  kube: Kube,
  path: string,
  storageClass: string,
  pods: readonly PodObject[],
): Promise<Finding> {
  const state = stateOf(pods.find(({ metadata }) => metadata.name === "volume"));
  if (state === "Running") return ok("volume", `a claim of class ${storageClass} was bound and mounted`);
  const causes = await whyNoVolume(kube, path).catch(() => []);
  const seen = `a pod with a claim of class ${storageClass} does not run: ${[state, ...causes].join("; ")}`;
  return fail("volume", seen, `kubectl get storageclass ${storageClass}; ${EVENTS}`);
}

/** The last warning about the claim, and the state of the helper pod that makes a local volume: its provisioner reports only a timeout. */
async function whyNoVolume(kube: Kube, path: string): Promise<string[]> {
  const [warnings, pods] = await Promise.all([
    kube.list<Event>(`${path}/events`, { fieldSelector: "type=Warning,involvedObject.name=volume" }),
    kube.list<PodObject>(`/api/v1/namespaces/${LOCAL_PATH_NAMESPACE}/pods`),
  ]);
  const last = warnings.sort((a, b) => timeOf(a) - timeOf(b)).at(-1);
  const helper = pods.find(({ metadata }) => metadata.name.startsWith("helper-pod-create"));
  return [
    ...(last?.message ? [last.message] : []),
    ...(helper ? [`${LOCAL_PATH_NAMESPACE}/${helper.metadata.name}: ${stateOf(helper)}`] : []),
  ];
}
