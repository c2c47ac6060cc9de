/** The objects of the cluster that name a key, or depend on one. */
import { seenIn } from "../host/advisedError";
import type { Key } from "../spec/rotation";
import { MANAGED_NAMESPACES } from "../spec/wellKnown";
import type { HostKeys, KeysInCluster, KeysSeen } from "./keyFacts";
import { caIds, keysOfSecrets, keysOn, signerOfToken } from "./keys";
import type { Kube } from "./kube";
import type { ApiObject, Controller, Labels, PodObject } from "./objects";
import type { RunningCluster } from "./runningCluster";

/** The ConfigMap from which a joining node takes the cluster's CA. */
export const CLUSTER_INFO = "/api/v1/namespaces/kube-public/configmaps/cluster-info";

/** Its annotation "ID TIME": since then every new pod gets that CA. */
export const ANNOUNCED = "ha-kubernetes.io/ca-announced";

/** The ConfigMap from which aggregated API servers take the CAs of their clients. API servers add theirs, and take none out. */
export const DELEGATION = "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication";

/** Its fields. */
export const DELEGATED = {
  clusterCa: "client-ca-file",
  frontProxyCa: "requestheader-client-ca-file",
} as const;

/** Where the add-ons run that don't follow a key by themselves. Calico's CNI plugin has a token for a day, which calico-node writes when it starts. */
const ADD_ONS = { clusterCa: MANAGED_NAMESPACES, serviceAccountKey: ["calico-system"] };

const RBAC = "/apis/rbac.authorization.k8s.io/v1";

/** A ConfigMap or a Secret. */
export interface WithData extends ApiObject {
  readonly data?: Labels;
}

/** A Deployment, DaemonSet or StatefulSet, with its path. */
export interface Workload extends Controller {
  readonly path: string;
}

/** The annotation of a pod template by which it restarts for a key. */
export function restartedFor(key: Key): string {
  return `ha-kubernetes.io/${key}`;
}

/** Looks at these keys on these hosts, and in the cluster. It does not throw. */
export async function observeKeys(
  cluster: RunningCluster,
  keys: readonly Key[],
  names: readonly string[],
): Promise<KeysSeen> {
  const hosts = await cluster.hosts.each(
    keysOn,
    names.map((name) => cluster.hosts.named(name)),
  );
  return cluster.inTime(keysInCluster(cluster, keys, hosts)).then(
    (inCluster) => ({ hosts, cluster: inCluster }),
    (error: unknown) => ({ hosts, problem: seenIn(error).replaceAll("\n", "; ") }),
  );
}

/** The workloads that have to restart for a key. */
export async function addOnsOf(kube: Kube, key: keyof typeof ADD_ONS): Promise<Workload[]> {
  const found: Workload[] = [];
  for (const namespace of ADD_ONS[key])
    for (const kind of ["daemonsets", "deployments", "statefulsets"]) {
      const path = `/apis/apps/v1/namespaces/${namespace}/${kind}`;
      for (const one of await kube.list<Controller>(path))
        found.push({ ...one, path: `${path}/${one.metadata.name}` });
    }
  return found.filter(({ spec }) => spec.template.spec?.automountServiceAccountToken !== false);
}

/** Lists of all pods or Secrets are read only while they matter. */
async function keysInCluster(
  cluster: RunningCluster,
  keys: readonly Key[],
  hosts: readonly HostKeys[],
): Promise<KeysInCluster> {
  const { kube } = cluster;
  const several = (key: Key): boolean =>
    keys.includes(key) && hosts.some((host) => (host.keys[key]?.trusted.length ?? 0) > 1);
  const marks = async (key: keyof typeof ADD_ONS, matter = several(key)): Promise<string[]> =>
    (matter ? await addOnsOf(kube, key) : []).map(
      ({ spec }) => spec.template.metadata?.annotations?.[restartedFor(key)] ?? "",
    );
  const [info, delegation] = [await kube.get<WithData>(CLUSTER_INFO), await kube.get<WithData>(DELEGATION)];
  const [announced, since] = info?.metadata.annotations?.[ANNOUNCED]?.split(" ") ?? [];
  const [, joinCas = ""] = /certificate-authority-data: *(\S+)/.exec(info?.data?.["kubeconfig"] ?? "") ?? [];
  const delegated = (key: keyof typeof DELEGATED): string[] =>
    caIds(delegation?.data?.[DELEGATED[key]] ?? "");
  // The pods of a restored snapshot may have started with the CA in it, before the controller-manager wrote the new one.
  const restored = async (): Promise<boolean> => {
    for (const namespace of since === undefined ? [] : ADD_ONS.clusterCa)
      if ((await podsBefore(kube, since ?? "", `/namespaces/${namespace}`)).length > 0) return true;
    return false;
  };
  return {
    admins: await admins(kube),
    secrets: several("encryptionKey") ? await secrets(cluster) : [],
    joinCas: caIds(atob(joinCas)),
    announced,
    delegated: { clusterCa: delegated("clusterCa"), frontProxyCa: delegated("frontProxyCa") },
    addOns: {
      clusterCa: await marks("clusterCa", several("clusterCa") || (await restored())),
      serviceAccountKey: await marks("serviceAccountKey"),
    },
    oldPods: several("clusterCa") && since !== undefined ? await podsBefore(kube, since) : [],
    tokens: keys.includes("serviceAccountKey") ? await tokens(kube) : [],
  };
}

async function admins(kube: Kube): Promise<string[]> {
  const paths = [
    `${RBAC}/clusterrolebindings/kubeadm:cluster-admins`,
    `${RBAC}/namespaces/kube-system/rolebindings/ha-kubernetes:joiner`,
  ];
  const bindings = await Promise.all(paths.map((path) => kube.get<{ subjects?: { name: string }[] }>(path)));
  const generations = bindings
    .flatMap((binding) => binding?.subjects ?? [])
    .flatMap(({ name }) =>
      /^(kubeadm:cluster-admins|ha-kubernetes:joiner)$/.test(name)
        ? "0"
        : (/^kubeadm:ha-kubernetes:\w+:(\d+)$/.exec(name)?.[1] ?? []),
    );
  return [...new Set(generations)];
}

async function secrets(cluster: RunningCluster): Promise<string[]> {
  const member = (await cluster.etcd.members()).find(({ healthy }) => healthy);
  if (!member) throw new Error("no etcd member is healthy");
  return keysOfSecrets(await cluster.controlPlaneNode(), member.address);
}

async function podsBefore(kube: Kube, time: string, scope = ""): Promise<string[]> {
  const names: string[] = [];
  const running = { fieldSelector: "status.phase!=Succeeded,status.phase!=Failed" };
  for await (const page of kube.pages<PodObject>(`/api/v1${scope}/pods`, running))
    for (const { metadata, spec } of page)
      if (
        metadata.creationTimestamp !== undefined &&
        metadata.creationTimestamp < time &&
        metadata.deletionTimestamp === undefined &&
        JSON.stringify(spec.volumes ?? []).includes('"kube-root-ca.crt"')
      )
        names.push(`${metadata.namespace}/${metadata.name}`);
  return names;
}

async function tokens(kube: Kube): Promise<KeysInCluster["tokens"]> {
  const found = await kube.list<WithData>("/api/v1/secrets", {
    fieldSelector: "type=kubernetes.io/service-account-token",
  });
  return found.flatMap(({ metadata: { namespace, name }, data }) =>
    data?.["token"] === undefined
      ? []
      : [{ name: `${namespace}/${name}`, signer: signerOfToken(atob(data["token"])) }],
  );
}
