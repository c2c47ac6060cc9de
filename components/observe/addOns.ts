/** Reads which add-ons a running cluster has. */
import { ADD_ON_NAMESPACES } from "../spec/services";
import { CEPH_NAMESPACE, FIELD_MANAGER, NFS_NAMESPACE, MANAGED_NAMESPACES } from "../spec/wellKnown";
import type { Kube } from "./kube";
import type { ApiObject, Controller, Labels, NodeObject } from "./objects";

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

/** The volumes of Ceph that a driver which knows only this cluster can't mount. It lists them only if the package's class has another id. */
export async function readOtherCephVolumes(
  kube: Kube,
  clusterId: string,
): Promise<{ name: string; clusterId: string }[]> {
  const own = await kube.get<{ parameters?: Labels }>("/apis/storage.k8s.io/v1/storageclasses/ceph-rbd-ssd");
  const earlier = own?.parameters?.["clusterID"] ?? clusterId;
  if (earlier === clusterId) return [];
  const volumes = await kube.list<ApiObject & { spec: { csi?: { volumeAttributes?: Labels } } }>(
    "/api/v1/persistentvolumes",
  );
  return volumes
    .filter(({ spec }) => spec.csi?.volumeAttributes?.["clusterID"] === earlier)
    .map(({ metadata }) => ({ name: metadata.name, clusterId: earlier }));
}

/** The nodes' runtimes, and the images in the package's namespaces. */
export async function readImages(kube: Kube): Promise<string[]> {
  const nodes = await kube.list<NodeObject>("/api/v1/nodes");
  const lists = ["deployments", "daemonsets", "statefulsets"].map((kind) =>
    kube.list<Controller>(`/apis/apps/v1/${kind}`),
  );
  const containers = (await Promise.all(lists))
    .flat()
    .filter(({ metadata }) => MANAGED_NAMESPACES.includes(metadata.namespace ?? ""))
    .flatMap(({ spec: { template } }) => [
      template.spec?.containers ?? [],
      template.spec?.initContainers ?? [],
    ]);
  return [
    ...nodes.flatMap(({ status }) => status?.nodeInfo?.containerRuntimeVersion ?? []),
    ...containers.flat().map(({ image }) => image),
  ];
}

/** A namespace of an add-on. */
export interface NamespaceFacts {
  readonly name: string;
  /** KIND/NAME of the workloads and claims there that are not the add-on's. */
  readonly foreign: readonly string[];
}

const COLLECTIONS = {
  deployments: "/apis/apps/v1",
  statefulsets: "/apis/apps/v1",
  daemonsets: "/apis/apps/v1",
  cronjobs: "/apis/batch/v1",
  persistentvolumeclaims: "/api/v1",
};

/** The add-ons that are Helm releases. Each has the name of its namespace. */
const HELM_RELEASES = [CEPH_NAMESPACE, NFS_NAMESPACE];

/** The claims of the add-ons' StatefulSets, which outlive them. */
const OWN_CLAIM = /^persistentvolumeclaims\/data-(prometheus|alertmanager|loki|victoria-logs|mysql)-\d+$/;

/** The namespaces that exist, and that the package would take over or has no more use for. @param wanted those of the add-ons that are on */
export async function readChangingNamespaces(
  kube: Kube,
  wanted: readonly string[],
): Promise<NamespaceFacts[]> {
  const changing = (await kube.list<ApiObject>("/api/v1/namespaces")).filter(
    (one) =>
      ADD_ON_NAMESPACES.includes(one.metadata.name) && wanted.includes(one.metadata.name) !== isOwn(one),
  );
  const factsOf = async (namespace: ApiObject): Promise<NamespaceFacts> => {
    const { name } = namespace.metadata;
    const lists = Object.entries(COLLECTIONS).map(async ([kind, group]) =>
      (await kube.list<ApiObject>(`${group}/namespaces/${name}/${kind}`)).flatMap((one) => {
        const id = `${kind}/${one.metadata.name}`;
        const ofAddOn =
          OWN_CLAIM.test(id) ||
          (HELM_RELEASES.includes(name) && one.metadata.annotations?.["meta.helm.sh/release-name"] === name);
        return isOwn(one) || (isOwn(namespace) && ofAddOn) ? [] : id;
      }),
    );
    return { name, foreign: (await Promise.all(lists)).flat() };
  };
  return Promise.all(changing.map(factsOf));
}

function isOwn({ metadata }: ApiObject): boolean {
  return metadata.annotations?.[FIELD_MANAGER[0]] === FIELD_MANAGER[1];
}
