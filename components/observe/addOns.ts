/** Reads which add-ons a running cluster has. */
import { METALLB_NAMESPACE, TRUSTED_NAMESPACES } from "../spec/wellKnown";
import type { Kube } from "./kube";
import type { ApiObject, Controller, NodeObject } from "./objects";

/** Calico in a running cluster. */
export interface CalicoFacts {
  /** Version of the last rollout that its operator has finished; empty if there was none. */
  readonly version: string;
  /** KIND/NAME of each AdminNetworkPolicy and BaselineAdminNetworkPolicy. */
  readonly adminPolicies: readonly string[];
}

/** Reads Calico's version, and the policies that later ones don't enforce. */
export async function readCalico(kube: Kube): Promise<CalicoFacts> {
  const group = "policy.networking.k8s.io";
  const policies = async (kind: string, plural: string): Promise<string[]> => {
    const definition = await kube.get<{ spec: { versions: { name: string; served: boolean }[] } }>(
      `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${plural}.${group}`,
    );
    const version = definition?.spec.versions.find(({ served }) => served)?.name;
    const all =
      version === undefined ? [] : await kube.list<ApiObject>(`/apis/${group}/${version}/${plural}`);
    return all.map(({ metadata }) => `${kind}/${metadata.name}`);
  };
  const [installation, ...found] = await Promise.all([
    kube.get<{ status?: { calicoVersion?: string } }>("/apis/operator.tigera.io/v1/installations/default"),
    policies("AdminNetworkPolicy", "adminnetworkpolicies"),
    policies("BaselineAdminNetworkPolicy", "baselineadminnetworkpolicies"),
  ]);
  return {
    version: installation?.status?.calicoVersion?.replace(/^v/, "") ?? "",
    adminPolicies: found.flat(),
  };
}

/** The nodes' runtimes, and the images in the package's namespaces. */
export async function readImages(kube: Kube): Promise<string[]> {
  const nodes = await kube.list<NodeObject>("/api/v1/nodes");
  const lists = ["deployments", "daemonsets", "statefulsets"].map((kind) =>
    kube.list<Controller>(`/apis/apps/v1/${kind}`),
  );
  const containers = (await Promise.all(lists))
    .flat()
    .filter(({ metadata }) => [...TRUSTED_NAMESPACES, METALLB_NAMESPACE].includes(metadata.namespace ?? ""))
    .flatMap(({ spec: { template } }) => [
      template.spec?.containers ?? [],
      template.spec?.initContainers ?? [],
    ]);
  return [
    ...nodes.flatMap(({ status }) => status?.nodeInfo?.containerRuntimeVersion ?? []),
    ...containers.flat().map(({ image }) => image),
  ];
}
