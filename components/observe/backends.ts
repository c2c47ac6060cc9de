/** The Services that API servers call, and the pods behind them and behind the cluster's other own parts. */
import { CRITICAL_NAMESPACES } from "../spec/wellKnown";
import type { Kube } from "./kube";
import type { ApiObject, Controller, NodeObject, PodObject, ServiceObject, Webhook } from "./objects";

/** A webhook or APIService that a Service answers. */
export interface Backend {
  /** For people. */
  readonly what: string;
  readonly service: { readonly namespace: string; readonly name: string };
  /** Whether requests fail without it. */
  readonly closed: boolean;
  readonly hook?: Webhook;
}

/** The objects by which a drain finds the last replica of something that the cluster needs. */
export interface Replicas {
  /** Only those without which requests fail. */
  readonly backends: readonly Backend[];
  readonly nodes: readonly NodeObject[];
  readonly namespaces: readonly ApiObject[];
  readonly services: readonly ServiceObject[];
  readonly pods: readonly PodObject[];
  readonly controllers: Readonly<Record<"Deployment" | "ReplicaSet" | "StatefulSet", readonly Controller[]>>;
}

type Target = Backend["service"] | null | undefined;

/** All backends. @param conversions also the conversion webhooks of custom resources, which means a download of megabytes */
export async function readBackends(kube: Kube, conversions: boolean): Promise<Backend[]> {
  const backend = (service: Target, rest: Omit<Backend, "service">): Backend[] =>
    service ? [{ ...rest, service }] : [];
  const admission = async (kind: string): Promise<Backend[]> => {
    const path = `/apis/admissionregistration.k8s.io/v1/${kind}s`;
    return (await kube.list<ApiObject & { webhooks?: Webhook[] }>(path)).flatMap(
      ({ metadata, webhooks = [] }) =>
        webhooks.flatMap((hook) =>
          backend(hook.clientConfig.service, {
            what: `webhook ${hook.name} (${kind} ${metadata.name})`,
            closed: hook.failurePolicy !== "Ignore",
            hook,
          }),
        ),
    );
  };
  type Definition = ApiObject & {
    spec: { conversion?: { webhook?: Partial<Pick<Webhook, "clientConfig">> } };
  };
  const [validating, mutating, apis, definitions] = await Promise.all([
    admission("validatingwebhookconfiguration"),
    admission("mutatingwebhookconfiguration"),
    kube.list<ApiObject & { spec: { service?: Target } }>("/apis/apiregistration.k8s.io/v1/apiservices"),
    conversions ? kube.list<Definition>("/apis/apiextensions.k8s.io/v1/customresourcedefinitions") : [],
  ]);
  return [
    ...validating,
    ...mutating,
    ...apis.flatMap(({ metadata, spec }) =>
      backend(spec.service, { what: `APIService ${metadata.name}`, closed: true }),
    ),
    ...definitions.flatMap(({ metadata, spec }) =>
      backend(spec.conversion?.webhook?.clientConfig?.service, {
        what: `conversion webhook of ${metadata.name}`,
        closed: true,
      }),
    ),
  ];
}

/** Reads the namespaces of these backends, and the cluster's own. */
export async function readReplicas(kube: Kube, all: readonly Backend[]): Promise<Replicas> {
  const backends = all.filter(({ closed }) => closed);
  const names = new Set([...CRITICAL_NAMESPACES, ...backends.map(({ service }) => service.namespace)]);
  const inAll = async <T>(group: string, kind: string): Promise<T[]> =>
    (await Promise.all([...names].map((name) => kube.list<T>(inNamespace(group, name, kind))))).flat();
  const [nodes, namespaces, services, pods, Deployment, ReplicaSet, StatefulSet] = await Promise.all([
    kube.list<NodeObject>("/api/v1/nodes"),
    kube.list<ApiObject>("/api/v1/namespaces"),
    inAll<ServiceObject>("api/v1", "services"),
    inAll<PodObject>("api/v1", "pods"),
    inAll<Controller>("apis/apps/v1", "deployments"),
    inAll<Controller>("apis/apps/v1", "replicasets"),
    inAll<Controller>("apis/apps/v1", "statefulsets"),
  ]);
  return {
    backends,
    nodes,
    namespaces,
    services,
    pods,
    controllers: { Deployment, ReplicaSet, StatefulSet },
  };
}

/** A sentence for each Service of webhooks and APIServices that has no ready endpoint. */
export async function backendsDown(kube: Kube, conversions = false): Promise<string[]> {
  const groups = new Map<string, Backend[]>();
  for (const backend of await readBackends(kube, conversions)) {
    const key = JSON.stringify([backend.service.namespace, backend.service.name, backend.closed]);
    groups.set(key, [...(groups.get(key) ?? []), backend]);
  }
  const describe = async ([first, ...more]: readonly Backend[]): Promise<string[]> => {
    if (!first || (await isServed(kube, first.service))) return [];
    const { what, service, closed } = first;
    return [
      `${what}${more.length > 0 ? ` and ${more.length} more` : ""}: no ready endpoint in Service ${service.namespace}/${service.name}, ` +
        `so ${closed ? "its requests fail" : "it is skipped"}`,
    ];
  };
  return (await Promise.all([...groups.values()].map(describe))).flat();
}

async function isServed(kube: Kube, { namespace, name }: Backend["service"]): Promise<boolean> {
  type Slice = ApiObject & { endpoints?: { conditions?: { ready?: boolean } }[] | null };
  const [services, slices] = await Promise.all([
    kube.list<ServiceObject>(inNamespace("api/v1", namespace, "services")),
    kube.list<Slice>(inNamespace("apis/discovery.k8s.io/v1", namespace, "endpointslices")),
  ]);
  return (
    services.some(({ metadata, spec }) => metadata.name === name && spec.type === "ExternalName") ||
    slices.some(
      ({ metadata, endpoints }) =>
        metadata.labels?.["kubernetes.io/service-name"] === name &&
        endpoints?.some(({ conditions }) => conditions?.ready !== false) === true,
    )
  );
}

/** The API does not validate the namespace of a backend. One that no namespace can have has no objects. */
function inNamespace(group: string, namespace: string, kind: string): string {
  return `/${group}/namespaces/${/^[a-z0-9-]+$/.test(namespace) ? namespace : "-"}/${kind}`;
}
