/** One look at a whole cluster: the planner's observation, with the details that the final checks and `ha health` judge. */
import { scriptOf } from "../host/oneOff";
import { inParallel } from "../host/parallel";
import { shellQuote } from "../host/quote";
import { API_SERVER_PORT, MONITORING_NAMESPACE, OWN_NAMESPACE } from "../spec/wellKnown";
import { nodeOf } from "./apiObjects";
import { backendsDown } from "./backends";
import { certificateOf, CERTIFICATES_SCRIPT, certificatesIn, type Certificate } from "./certificates";
import type * as api from "./inspectedObjects";
import { attempt, relayed, timeThere, type Inspector, type Read } from "./inspector";
import type { ApiObject, Budget, Lease, NodeObject, PodObject } from "./objects";
import type { Observation } from "./observation";

/** What to look at. */
export interface Scope {
  /** HOST:PORT of the API. */
  readonly endpoint: string;
  /** Addresses of the control plane nodes, and of etcd's members. */
  readonly masters: readonly string[];
  readonly etcd: readonly string[];
  /** Paths of etcd's CA, and of a client's certificate and key. */
  readonly etcdFiles: Readonly<Record<"cacert" | "cert" | "key", string>>;
  /** The cluster's own namespaces. */
  readonly namespaces: readonly string[];
  readonly domain: string;
  /** Multiplies timeouts. */
  readonly factor: number;
  readonly wants: Readonly<Record<"certificates" | "labels" | "metrics" | "workloads", boolean>>;
}

/** What the API has. A part that was not asked for is undefined. */
export type Objects = Awaited<ReturnType<typeof readObjects>>;

/** What the cluster's users run. */
export type UserWorkloads = Awaited<ReturnType<typeof readUserWorkloads>>;

/** A whole cluster. */
export interface Inspection {
  /** Its time before the first request, as a slow answer must not make a Lease look old. */
  readonly now: number;
  readonly observation: Observation;
  /** Milliseconds in which the API has answered at the endpoint, and at each control plane node. */
  readonly api: readonly Read<number>[];
  /** Health and metrics of each member; none without a client certificate. */
  readonly etcd: readonly string[];
  readonly certificates: readonly Certificate[] | undefined;
  readonly objects: Read<Objects>;
}

/** Reads all parts in parallel. @throws if no control plane node runs commands */
export async function inspect(from: Inspector, scope: Scope): Promise<Inspection> {
  const now = await timeThere(from);
  const answers = async (server: string): Promise<number> => {
    const start = Date.now();
    await from.run(from.readyz(server, 10 * scope.factor));
    return Date.now() - start;
  };
  const servers = [scope.endpoint, ...scope.masters.map((address) => `${address}:${API_SERVER_PORT}`)];
  // Three at a time leave room for the other commands in the ten sessions of a login.
  const [observed, api, etcd, certificates, objects] = await Promise.all([
    from.observe(),
    inParallel(servers, (server) => attempt(answers(server)), 3),
    inParallel(scope.etcd, (address) => askMember(from, scope, address), 3),
    scope.wants.certificates ? readCertificates(from, scope, now) : undefined,
    attempt(readObjects(from, scope)),
  ]);
  const nodes =
    objects instanceof Error ? { problem: objects.message } : { nodes: objects.nodes.map(nodeOf) };
  return { now, observation: { ...observed, ...nodes }, api, etcd: etcd.flat(), certificates, objects };
}

async function askMember(from: Inspector, { etcdFiles, factor }: Scope, address: string): Promise<string[]> {
  const files = Object.entries(etcdFiles).map(([option, path]) => `--${option} ${shellQuote(path)}`);
  const url = shellQuote(`https://${address}:2379`);
  const curl = `curl -sS --fail-early -m ${5 * factor} -w '\\n' ${files.join(" ")} ${url}/health ${url}/metrics`;
  const text = await attempt(
    from.run(
      `[ ! -r ${shellQuote(etcdFiles.key)} ] || ${curl} 2>&1 | sed -nE '1p; /^etcd_(server|mvcc_db)_|^process_start|^etcd_(disk|network)_.*_seconds_(sum|count)/p'`,
    ),
  );
  return text instanceof Error ? [text.message] : text === "" ? [] : [text];
}

async function readCertificates(from: Inspector, { endpoint }: Scope, now: number): Promise<Certificate[]> {
  const served = `timeout 5 openssl s_client -connect ${shellQuote(endpoint)} </dev/null 2>/dev/null || true`;
  const call = `certificates_here ${shellQuote(from.kubeconfig)}; ${served}`;
  const text = await from.run("bash -s", scriptOf([CERTIFICATES_SCRIPT], call));
  return [...certificatesIn(text), ...certificateOf(`the API server's at ${endpoint}`, text, now)];
}

async function readObjects(from: Inspector, scope: Scope) {
  const { kube } = from;
  const { wants, namespaces } = scope;
  const own = async <T>(group: string, kind: string): Promise<T[]> =>
    (await Promise.all(namespaces.map((name) => kube.list<T>(`${group}/namespaces/${name}/${kind}`)))).flat();
  const setsOf = async (kind: string): Promise<api.PodSet[]> =>
    (await own<api.PodSet>("/apis/apps/v1", `${kind}s`)).map((set) => ({ ...set, kind }));
  const readUsage = async (): Promise<api.Usage[]> =>
    (JSON.parse(await relayed(kube, "/apis/metrics.k8s.io/v1beta1/nodes")) as { items: api.Usage[] }).items;
  // First alone: if the API does not answer, nothing else is tried.
  const nodes = await kube.list<NodeObject>("/api/v1/nodes");
  const [leases, pods, sets, tokens, labels, usage, workloads] = await Promise.all([
    kube.list<Lease>("/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"),
    own<PodObject>("/api/v1", "pods"),
    Promise.all(["daemonset", "deployment", "statefulset"].map(setsOf)),
    attempt(readTokens(from)),
    wants.labels ? attempt(readPendingLabels(from)) : undefined,
    wants.metrics ? attempt(readUsage()) : undefined,
    wants.workloads ? readUserWorkloads(from, scope) : undefined,
  ]);
  return { nodes, leases, pods, sets: sets.flat(), tokens, labels, usage, workloads };
}

/** The tokens of joins, without their secrets. */
async function readTokens({ kube }: Inspector): Promise<{ id: string; expires: string }[]> {
  const secrets = await kube.list<ApiObject & { data?: { expiration?: string } }>(
    "/api/v1/namespaces/kube-system/secrets",
    { fieldSelector: "type=bootstrap.kubernetes.io/token" },
  );
  return secrets.map(({ metadata, data }) => ({
    id: metadata.name.replace("bootstrap-token-", ""),
    expires: atob(data?.expiration ?? ""),
  }));
}

/** The nodes whose labels or taints differ from the config, as the program that keeps them sees it. */
async function readPendingLabels(from: Inspector): Promise<string[] | "no config"> {
  if (!(await from.kube.get(`/api/v1/namespaces/${OWN_NAMESPACE}/configmaps/node-labels`)))
    return "no config";
  const command = `KUBECONFIG=${shellQuote(from.kubeconfig)} /usr/local/sbin/ha-kubernetes-node-labels pending`;
  return (await from.run(command)).split("\n").filter(Boolean);
}

async function readUserWorkloads(from: Inspector, scope: Scope) {
  const list = <T>(path: string, fieldSelector = ""): Promise<Read<T[]>> =>
    attempt(from.kube.list<T>(path, { fieldSelector }));
  const others = scope.namespaces.map((name) => `,metadata.namespace!=${name}`).join("");
  const [alerts, dns, pods, volumes, claims, budgets, events, backends] = await Promise.all([
    scope.namespaces.includes(MONITORING_NAMESPACE) ? attempt(readAlerts(from, scope)) : undefined,
    attempt(askDns(from, scope)),
    list<PodObject>("/api/v1/pods", `status.phase!=Succeeded,status.phase!=Failed${others}`),
    list<api.Phased>("/api/v1/persistentvolumes"),
    list<api.Phased>("/api/v1/persistentvolumeclaims"),
    list<Budget>("/apis/policy/v1/poddisruptionbudgets"),
    list<api.Event>("/api/v1/events", "type=Warning"),
    attempt(backendsDown(from.kube, true)),
  ]);
  return { alerts, dns, pods, volumes, claims, budgets, events, backends };
}

/** The name of each alert that fires. It asks from within Prometheus' pod, as a network policy refuses other clients. */
async function readAlerts(from: Inspector, { factor }: Scope): Promise<string[]> {
  const query = `promtool query instant http://localhost:9090 'ALERTS{alertstate="firing", alertname!="Watchdog"}'`;
  const text = await from.run(
    `timeout ${20 * factor} ${await from.kubectl()} -n ${MONITORING_NAMESPACE} exec prometheus-0 -- ${query}`,
  );
  return [...text.matchAll(/alertname="([^"]*)"/g)].map(([, name = ""]) => name);
}

/** Asks the cluster's DNS by TCP for a name that always exists. `known` is undefined without an answer. */
async function askDns(from: Inspector, { domain }: Scope) {
  const path = "/api/v1/namespaces/kube-system/services/kube-dns";
  const address = (await from.kube.get<{ spec: { clusterIP: string } }>(path))?.spec.clusterIP;
  const name = `kubernetes.default.svc.${domain}`;
  const labels = name.split(".").flatMap((label) => [label.length, ...Buffer.from(label)]);
  // The length, then a request by RFC 1035 with one question: type A, class IN.
  const request = [0, name.length + 18, 0, 0, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, ...labels, 0, 0, 1, 0, 1];
  const ask = `exec 8<>/dev/tcp/${address}/53 && base64 -d >&8 && head -c 6 <&8 | tail -c 1 | od -An -tu1`;
  const flags =
    address &&
    (await from.run(`timeout 5 bash -c ${shellQuote(ask)} || true`, Buffer.from(request).toString("base64")));
  return { address, name, known: flags ? Number(flags) % 16 === 0 : undefined };
}
