import { strict as assert } from "node:assert";
import { kubectlIn } from "../../../lab/kubectl";
import { lab } from "./lab";
import { eventually, scaled } from "./timeouts";

/** Number of masters and workers in the lab. */
export const NODES = 6;

/** Runs kubectl as administrator, through the VIP. */
export function kubectl(...args: string[]): Promise<string> {
  return runKubectl([`--request-timeout=${scaled(10)}s`, ...args]);
}

/**
 * Runs a long kubectl command on the API server of m1. A connection through the VIP would break with the load balancer or the API server
 * behind it, which is not what these tests are about.
 */
export function kubectlOnM1(...args: string[]): Promise<string> {
  return runKubectl(["--server=https://192.168.10.101:6443", ...args]);
}

/** Creates or changes objects. */
export function apply(yaml: string, ...options: string[]): Promise<string> {
  return runKubectl(["apply", "--server-side", ...options, "-f", "-"], yaml);
}

/** Creates a namespace and waits for its default service account, without which no pod can be created. */
export async function createNamespace(
  name: string,
  labels: Readonly<Record<string, string>> = {},
): Promise<void> {
  await apply(JSON.stringify({ apiVersion: "v1", kind: "Namespace", metadata: { name, labels } }));
  await waitFor(60, "-n", name, "--for=create", "serviceaccount/default");
}

/** Posts an object to a path of the API. */
export function create(path: string, object: object): Promise<string> {
  return runKubectl(["create", "--raw", path, "-f", "-"], JSON.stringify(object));
}

/** Waits up to {@link scaled} seconds for a condition, such as `--for=condition=Ready pod/x`. */
export function waitFor(seconds: number, ...args: string[]): Promise<string> {
  return runKubectl(["wait", `--timeout=${scaled(seconds)}s`, ...args]);
}

/** Runs a command in a pod with `input` as its standard input. */
export function pipe(input: Buffer, pod: string, namespace: string, ...command: string[]): Promise<string> {
  return runKubectl(["-n", namespace, "exec", "-i", pod, "--", ...command], input);
}

function runKubectl(args: string[], input?: string | Buffer): Promise<string> {
  return kubectlIn(lab, args, input);
}

/** Names of all nodes, or of those that match a label selector. */
export async function nodeNames(selector = ""): Promise<string[]> {
  return (
    await kubectl("get", "nodes", `--selector=${selector}`, "-o", "jsonpath={.items[*].metadata.name}")
  ).split(" ");
}

/** Number of nodes that are Ready. */
export async function readyNodes(): Promise<number> {
  return (await kubectl("get", "nodes", "--no-headers")).match(/ Ready /g)?.length ?? 0;
}

/** Waits until this number of nodes is Ready; by default all masters and workers of the lab. */
export function waitForNodes(count = NODES, seconds = 60): Promise<void> {
  return eventually(seconds, async () => assert.equal(await readyNodes(), count));
}
