import assert from "node:assert/strict";
import type { Clock } from "../../../components/host/retry";
import type { Answer, ApiConnection } from "../../../components/observe/apiConnection";
import type { Inspector } from "../../../components/observe/inspector";
import { Kube } from "../../../components/observe/kube";
import type { Observation } from "../../../components/observe/observation";
import { expectedOf, type Parameters } from "../../../components/resources/checks/expected";
import type { Finding } from "../../../components/resources/checks/findings";
import { runChecks, checkOnce } from "../../../components/resources/checks/runChecks";

/** The cluster's time, which is far from this machine's. */
export const NOW = Date.parse("2020-06-01T00:00:00Z");

export const ago = (seconds: number): string => new Date(NOW - seconds * 1000).toISOString();

/** An object in kube-system, or one named NAMESPACE/NAME. */
export function object(
  id: string,
  { metadata = {}, ...rest }: Record<string, object | string | number> = {},
) {
  const [name = "", namespace = "kube-system"] = id.split("/").reverse();
  return { ...rest, metadata: { name, namespace, creationTimestamp: ago(3600), ...(metadata as object) } };
}

export function node(name: string, ready = "True", { message = "", version = "v1.36.4", spec = {} } = {}) {
  return object(name, {
    metadata: { labels: name.startsWith("m") ? { "node-role.kubernetes.io/control-plane": "" } : {} },
    spec,
    status: {
      conditions: [{ type: "Ready", status: ready, message }],
      nodeInfo: { kubeletVersion: version },
      allocatable: { cpu: "2", memory: "4Gi" },
    },
  });
}

/** A pod on m1 with one container. @param state "Ready", a phase, or why it waits, as "REASON" or "REASON: MESSAGE" */
export function pod(id: string, state = "Ready", { metadata = {}, spec = {}, status = {} } = {}) {
  const ready = state === "Ready";
  const [reason = "", message] = state.split(/: (.*)/s);
  const phase = ready
    ? "Running"
    : ["Running", "Pending", "Failed", "Succeeded"].find((one) => one === state);
  const container = {
    name: "c",
    image: "a/b:0",
    ready,
    state: phase ? { running: {} } : { waiting: { reason, message } },
  };
  const conditions = [{ type: "Ready", status: ready ? "True" : "False" }];
  return object(id, {
    metadata,
    spec: { nodeName: "m1", ...spec },
    status: { phase: phase ?? "Pending", conditions, containerStatuses: [container], ...status },
  });
}

export const lease = (name: string, age = 0) =>
  object(name, { spec: { holderIdentity: "m1_1234", renewTime: ago(age), leaseDurationSeconds: 15 } });

export const member = (leads = 0): string =>
  `{"health":"true"}\netcd_server_has_leader 1\netcd_server_is_leader ${leads}\n`;

const NODES = ["m1", "m2", "w1"];

/** A healthy cluster, with the answers of its API and of the commands on a control plane node. Its time passes only in pauses. */
export class FakeCluster implements Inspector, Clock {
  /** Objects by the last part of their path. */
  objects: Record<string, ReturnType<typeof object>[]> = {
    nodes: NODES.map((name) => node(name)),
    pods: ["m1", "m2"].flatMap((name) =>
      ["apiserver", "controller-manager", "scheduler"].map((part) => pod(`kube-${part}-${name}`)),
    ),
    leases: [lease("kube-controller-manager"), lease("kube-scheduler")],
    services: [object("kube-dns", { spec: { clusterIP: "10.96.0.10" } })],
  };
  /** Answers that are no objects, by a part of their path. */
  answers: Record<string, Answer> = {};
  /** Output of commands, by a part of them. */
  outputs: Record<string, string | Error> = {
    "date +%s": String(NOW / 1000),
    "10.0.0.1:2379": member(1),
    "10.0.0.2:2379": member(),
    "10.0.0.3:2379": member(),
    " logs ": NODES.map((name) => `[pod/peer-${name}/agnhost] Started`).join("\n"),
    "/agnhost connect": "REFUSED\ncommand terminated with exit code 1",
    "/dev/tcp/": "128",
  };
  /** States of check pods that don't run, by their name. */
  probes: Record<string, string> = {};
  /** Connections that fail, as "NODE HOST", in each try; the last entry holds for all later ones. */
  refused: string[][] = [[]];
  /** The connections of each try. */
  readonly dialled: string[][] = [];
  /** Requests as "METHOD PATH BODY". */
  readonly requests: string[] = [];
  observation: Observation = {};
  seconds = 0;
  readonly kubeconfig = "admin.conf";
  readonly kube = new Kube(() => {
    const send: ApiConnection["send"] = (method, path, body) =>
      Promise.resolve(this.answer(method, path, body));
    return Promise.resolve({ send, close: (): void => undefined } as ApiConnection);
  }, 0);

  now = (): number => NOW + this.seconds * 1000;
  sleep = (ms: number): Promise<void> => Promise.resolve(void (this.seconds += ms / 1000));
  kubectl = (): Promise<string> => Promise.resolve("kubectl");
  readyz = (server: string): string => `readyz ${server}`;
  observe = (): Promise<Observation> => Promise.resolve(this.observation);

  /** Adds objects, in place of those with their names. */
  add(kind: string, ...objects: ReturnType<typeof object>[]): this {
    this.remove(kind, ...objects.map(({ metadata }) => metadata.name)).objects[kind]?.push(...objects);
    return this;
  }

  remove(kind: string, ...names: string[]): this {
    this.objects[kind] = (this.objects[kind] ?? []).filter(({ metadata }) => !names.includes(metadata.name));
    return this;
  }

  run(command: string, input = ""): Promise<string> {
    const dials = [...input.matchAll(/peer-(\w+):8080\/proxy\/dial\?host=([^&]*)/g)].map(
      ([, from, to]) => `${from} ${to}`,
    );
    if (dials.length > 0) {
      const refused = this.refused[this.dialled.push(dials) - 1] ?? this.refused.at(-1)!;
      const failure = String.raw`{"errors":["Get \"http://x/echo?msg=0\": dial tcp: i/o timeout"]}`;
      const answers = dials.map(
        (dial, i) => `${i + 1}:${refused.includes(dial) ? failure : '{"responses":["x"]}'}`,
      );
      return Promise.resolve(answers.join("\n"));
    }
    const [, output = ""] =
      Object.entries(this.outputs).find(([part]) => (command + input).includes(part)) ?? [];
    return output instanceof Error ? Promise.reject(output) : Promise.resolve(output);
  }

  /** The findings of the final checks, or with `fast` those of one look. */
  async findings(parameters: Parameters = {}): Promise<Finding[]> {
    const expected = expectedOf({ endpoint: "10.0.0.100:6443", ...parameters });
    if (expected.fast) return (await checkOnce(this, expected)).findings;
    return runChecks(this, expected, () => undefined, this);
  }

  private answer(method: string, url: string, body?: object): Answer {
    const { pathname: path, searchParams } = new URL(url, "https://api");
    this.requests.push(`${method} ${path} ${JSON.stringify(body ?? "")}`);
    const [, given] = Object.entries(this.answers).find(([part]) => path.includes(part)) ?? [];
    if (given) return given;
    const [, namespace, kind = "", name] =
      /\/v1\w*(?:\/namespaces\/([^/]+))?\/([^/]+)(?:\/(.*))?/.exec(path) ?? [];
    if (method === "POST" && namespace) this.schedule(namespace, kind, body as ReturnType<typeof object>);
    const items = (this.objects[kind] ?? []).filter(
      ({ metadata }) =>
        metadata.namespace === (namespace ?? metadata.namespace) &&
        !`${searchParams.get("fieldSelector")},`.includes(`namespace!=${metadata.namespace},`),
    );
    const found =
      method !== "GET"
        ? {}
        : name
          ? items.find((one) => one.metadata.name === name)
          : { items, metadata: {} };
    return { status: found ? 200 : 404, body: JSON.stringify(found ?? {}) };
  }

  private schedule(namespace: string, kind: string, { metadata: { name } }: ReturnType<typeof object>): void {
    const id = `${namespace}/${name}`;
    const nodeName = name.replace("peer-", "");
    if (["pods", "deployments"].includes(kind))
      this.add(
        "pods",
        pod(id, this.probes[name], { spec: { nodeName }, status: { podIP: `at-${nodeName}` } }),
      );
    else this.add(kind, object(id, { spec: { clusterIP: "10.96.7.7", volumeName: "pvc-1" } }));
  }
}

/** Parameters of checks that look only once. */
export const FAST = { fast: "yes" };

/** What is wrong; how the finding begins, as "VERDICT CHECK: SEEN -> NEXT", or a pattern for it; the fault; parameters. */
export type Case = [string, string | RegExp, (cluster: FakeCluster) => unknown, Parameters?];

/** A test for each case. */
export function itFinds(common: Parameters, cases: readonly Case[]): void {
  for (const [title, expected, change, parameters] of cases) {
    it(title, async () => {
      const cluster = new FakeCluster();
      change(cluster);
      const lines = (await cluster.findings({ ...common, ...parameters })).map(
        ({ verdict, check, seen, next }) => `${verdict} ${check}: ${seen} -> ${next}`,
      );
      const fits = (line: string) =>
        typeof expected === "string" ? line.startsWith(expected) : expected.test(line);
      assert.ok(lines.some(fits), lines.join("\n"));
    });
  }
}

export const notOk = (findings: readonly Finding[]): string[] =>
  findings.flatMap(({ verdict, check }) => (verdict === "ok" ? [] : `${verdict} ${check}`));
