import { readFileSync } from "node:fs";
import { Agent, request, type RequestOptions } from "node:https";
import { parse } from "yaml";
import type { Answer } from "./latency";

// Sends reads and writes to the API at a constant rate, however slow the answers are, as the many clients of a cluster do. Runs in the
// lab's network.
// usage: loadGenerator.ts KUBECONFIG SECONDS; prints all answers as JSON.

/** Milliseconds between two reads, and between two writes: 5 a second, as 20 take most of a machine with two CPUs. */
const EVERY_MS = 200;

interface Kubeconfig {
  readonly clusters: readonly [{ cluster: { server: string; "certificate-authority-data": string } }];
  readonly users: readonly [{ user: { "client-certificate-data": string; "client-key-data": string } }];
}

const [kubeconfig = "", seconds = "60"] = process.argv.slice(2);
const {
  clusters: [{ cluster }],
  users: [{ user }],
} = parse(readFileSync(kubeconfig, "utf8")) as Kubeconfig;
const pem = (text: string) => Buffer.from(text, "base64");
const agent = new Agent({
  keepAlive: true,
  ca: pem(cluster["certificate-authority-data"]),
  cert: pem(user["client-certificate-data"]),
  key: pem(user["client-key-data"]),
});

function send(path: string, options: RequestOptions = {}, body = ""): Promise<Answer> {
  const at = performance.now();
  return new Promise((resolve) => {
    const end = (ok: boolean) => resolve({ at, ms: performance.now() - at, ok });
    const sent = request(`${cluster.server}${path}`, { agent, timeout: 10_000, ...options }, (answer) => {
      answer.resume().once("end", () => end((answer.statusCode ?? 500) < 300));
    });
    sent.once("timeout", () => sent.destroy(new Error("no answer"))).once("error", () => end(false));
    sent.end(body);
  });
}

const CONFIG_MAP = "/api/v1/namespaces/default/configmaps/backup-bench";
const patch = { method: "PATCH", headers: { "content-type": "application/apply-patch+yaml" } };
const write = (n: number) =>
  send(
    `${CONFIG_MAP}?fieldManager=bench`,
    patch,
    JSON.stringify({
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "backup-bench" },
      data: { n: String(n) },
    }),
  );

async function main(): Promise<void> {
  const reads: Promise<Answer>[] = [];
  const writes: Promise<Answer>[] = [];
  const start = performance.now();
  await new Promise<void>((resolve) => {
    const timer = setInterval(() => {
      // If a busy processor delayed this timer, the missed requests are sent now: real clients would have sent them.
      const due = (performance.now() - start) / EVERY_MS;
      while (reads.length < due) {
        reads.push(send("/readyz"));
        writes.push(write(writes.length));
      }
      if (due * EVERY_MS > Number(seconds) * 1000) {
        clearInterval(timer);
        resolve();
      }
    }, EVERY_MS / 2);
  });
  process.stdout.write(
    JSON.stringify({ reads: await Promise.all(reads), writes: await Promise.all(writes) }),
  );
  await send(CONFIG_MAP, { method: "DELETE" });
  agent.destroy();
}

void main();
