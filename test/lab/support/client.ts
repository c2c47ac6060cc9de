import { readFile } from "node:fs/promises";
import { CHECK_IMAGE } from "../../../components/spec/artifacts";
import { vegetaOf } from "../../../lab/tools";
import { apply, kubectl, kubectlOnM1, createNamespace, pipe, waitFor } from "./kubectl";
import { lab } from "./lab";
import { scaled } from "./timeouts";

/** Default namespace of the clients. */
const NAMESPACE = "clients";

/** Writable folder of a client, for {@link installVegeta}. */
const TOOLS = "/tools";

/**
 * CPU request of pods that send requests continuously. It sets the pod's share of a busy node's processors: with 10m the client itself gets
 * no CPU time for more than 10 s, and its requests count as failed.
 */
export const CLIENT_CPU = "200m";

/** CPU request of pods that send single requests. Three hosts with all services may have no room for {@link CLIENT_CPU}. */
export const IDLE_CPU = "20m";

/** The manifest of a pod with a shell and clients such as wget and nslookup. */
export function clientPod(name: string, namespace: string, cpu = CLIENT_CPU): string {
  return `
apiVersion: v1
kind: Pod
metadata: {name: ${name}, namespace: ${namespace}}
spec:
  automountServiceAccountToken: false
  terminationGracePeriodSeconds: 1
  securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
  # On a control plane node, because tests drain workers.
  nodeSelector: {node-role.kubernetes.io/control-plane: ""}
  tolerations: [{operator: Exists}]
  containers:
    - name: client
      image: ${CHECK_IMAGE}
      args: [netexec, --http-port=8080, --udp-port=-1]
      resources: {requests: {cpu: ${cpu}, memory: 16Mi}, limits: {memory: 128Mi}}
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumeMounts: [{name: tools, mountPath: ${TOOLS}}]
  volumes: [{name: tools, emptyDir: {}}]
---
`;
}

/** Creates client pods in a namespace of their own; returns a function that deletes them. */
export async function createClients(
  names: readonly string[],
  namespace = NAMESPACE,
  labels: Readonly<Record<string, string>> = {},
  cpu = CLIENT_CPU,
): Promise<() => Promise<unknown>> {
  await createNamespace(namespace, labels);
  await apply(names.map((name) => clientPod(name, namespace, cpu)).join(""));
  await waitFor(180, "-n", namespace, "--for=condition=Ready", "pod", "--all");
  return () => kubectl("delete", "namespace", namespace, "--wait=false", "--ignore-not-found");
}

/** Runs a shell command in a client, or with the option `-c` in a container of another pod; returns its output. */
export function execInClient(
  pod: string,
  command: string,
  namespace = NAMESPACE,
  ...options: string[]
): Promise<string> {
  return kubectlOnM1("-n", namespace, "exec", pod, ...options, "--", "sh", "-c", command);
}

/** Result of a series of requests. */
export interface RequestResult {
  readonly requests: number;
  readonly failed: number;
  /** Seconds that the slowest answer took. */
  readonly slowest: number;
  readonly errors: readonly string[];
}

/** Requests of {@link sendRequests} per second. */
export const RATE = 20;

/** Seconds after which the requests end if the test does not end them; longer than any test takes on a quiet machine. */
const MAX_SECONDS = 1200;

/**
 * Requests a page {@link RATE} times a second, without waiting for earlier answers; each request has its own DNS lookup and connection.
 * Returns a function that ends the requests and returns their result. A request fails after 10 s: while the pods of a drained worker start
 * elsewhere, answers take two seconds on the lab's busy machine, but a request to a deleted pod would never end.
 */
export function sendRequests(client: string, url: string): () => Promise<RequestResult> {
  return attack(client, url, `-rate=${RATE}/s -timeout=10s -keepalive=false -dns-ttl=-1`);
}

/**
 * Requests a page as fast as possible by four clients, compressed for each request, to load the server. Returns the same as {@link
 * sendRequests}.
 */
export function generateLoad(client: string, url: string): () => Promise<RequestResult> {
  return attack(client, url, '-rate=0 -max-workers=4 -timeout=5s -header="Accept-Encoding: gzip"');
}

function attack(client: string, url: string, how: string): () => Promise<RequestResult> {
  const vegeta = `${VEGETA} attack -duration=${scaled(MAX_SECONDS)}s ${how}`;
  const report = execInClient(
    client,
    `echo 'GET ${url}' | sh -c 'echo $$ >${TOOLS}/pid; exec ${vegeta}' | ${VEGETA} report -type=json`,
  );
  return async () => {
    // After SIGINT, Vegeta waits for the answers to the requests that it has sent.
    await execInClient(client, `kill -INT $(cat ${TOOLS}/pid)`);
    const { requests, success, latencies, errors } = JSON.parse(await report) as VegetaReport;
    const failed = Math.round(requests * (1 - success));
    return { requests, failed, slowest: latencies.max / 1e9, errors };
  };
}

/** Installs the load generator Vegeta in a client. */
export async function installVegeta(client: string): Promise<void> {
  const install = `cat >${VEGETA} && chmod +x ${VEGETA}`;
  await pipe(await readFile(await vegetaOf(lab)), client, NAMESPACE, "sh", "-c", install);
}

const VEGETA = `${TOOLS}/vegeta`;

/** The parts of Vegeta's report that are used; latencies in nanoseconds. */
interface VegetaReport {
  readonly requests: number;
  readonly success: number;
  readonly latencies: { readonly max: number };
  readonly errors: readonly string[];
}
