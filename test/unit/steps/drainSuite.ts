import assert from "node:assert/strict";
import { retry } from "../../../components/host/retry";
import type { Kube } from "../../../components/observe/kube";
import { drain, type Drain } from "../../../components/steps/drain";
import { cordon, reopen } from "../../../components/steps/nodes";
import { Controllers } from "../node/controllers";

const NODES = ["n1", "n2", "n3"];
export const HOSTNAME = "kubernetes.io/hostname";
export const HOOKS = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations";
export const API_SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices";
const inSystem = (group: string, kind: string): string => `/${group}/namespaces/kube-system/${kind}`;
export const PODS = inSystem("api/v1", "pods");
export const QUOTAS = inSystem("api/v1", "resourcequotas");
export const BUDGETS = inSystem("apis/policy/v1", "poddisruptionbudgets");
export const containers = [{ name: "pod", image: "pod" }];
export const soon = <T>(check: () => Promise<T>): Promise<T> => retry(90, check, 100);

/** Gives the calling suite a real control plane with three empty nodes, and the functions that fill and drain them. */
export function drainSuite(use: (cluster: Controllers) => void) {
  let cluster: Controllers;
  let kube: Kube;
  Controllers.forSuite((made) => {
    [cluster, kube] = [made, made.api.kube];
    use(made);
  });
  before(async () => {
    for (const name of NODES) await cluster.addNode(name);
  });
  afterEach(async () => {
    cluster.broken = [];
    const workloads = ["deployments", "replicasets", "statefulsets"].map((kind) =>
      inSystem("apis/apps/v1", kind),
    );
    // No garbage collector runs.
    await soon(async () => {
      for (const path of [
        HOOKS,
        API_SERVICES,
        inSystem("api/v1", "services"),
        QUOTAS,
        BUDGETS,
        ...workloads,
        PODS,
      ])
        await kube.delete(`${path}?labelSelector=app`);
      assert.deepEqual(await cluster.pods(), []);
    });
    await soon(admitsPods);
    for (const name of NODES) await reopen(kube, name);
  });

  const metadata = (app: string) => ({ name: app, labels: { app } });
  const admitsPods = () =>
    kube.create(`${PODS}?dryRun=All`, { metadata: metadata("probe"), spec: { containers } });
  /** Without rules it is never called. */
  const addWebhook = (name: string, more: object = {}) =>
    kube.create(HOOKS, {
      metadata: metadata(name),
      webhooks: [
        {
          name: `${name}.example.com`,
          admissionReviewVersions: ["v1"],
          sideEffects: "None",
          clientConfig: { service: { namespace: "kube-system", name } },
          ...more,
        },
      ],
    });
  /** Adds a webhook for all new pods, whose Service does not exist. */
  async function breakCreation(): Promise<void> {
    await addWebhook("dead", {
      rules: [{ operations: ["CREATE"], apiGroups: [""], apiVersions: ["v1"], resources: ["pods"] }],
    });
    await soon(() => assert.rejects(admitsPods(), /dead/));
  }
  /** Nodes of the ready pods. */
  const places = async (app = ""): Promise<string> =>
    (await cluster.pods())
      .filter(({ metadata: { name } }) => name.startsWith(app))
      .filter(
        ({ metadata: { deletionTimestamp }, status }) =>
          deletionTimestamp === undefined && status.phase === "Running",
      )
      .map(({ spec }) => spec.nodeName ?? "")
      .toSorted()
      .join();
  /** Starts a workload whose pods are on these nodes at first. Its Service has no cluster IP, so that the API server connects to nothing. */
  async function start(app: string, nodes: string[], spec: object = {}, kind = "deployments"): Promise<void> {
    const others = NODES.filter((name) => !nodes.includes(name));
    const labelSelector = { matchLabels: { app } };
    const spread = { maxSkew: 1, topologyKey: HOSTNAME, whenUnsatisfiable: "ScheduleAnyway", labelSelector };
    for (const name of others) await cordon(kube, name);
    await kube.create(inSystem("api/v1", "services"), {
      metadata: metadata(app),
      spec: { clusterIP: "None", selector: { app } },
    });
    const template = {
      metadata: { labels: { app } },
      spec: { containers, topologySpreadConstraints: [spread], ...spec },
    };
    await kube.create(inSystem("apis/apps/v1", kind), {
      metadata: metadata(app),
      spec: { replicas: nodes.length, selector: labelSelector, template },
    });
    await soon(async () => assert.equal(await places(app), nodes.join()));
    for (const name of others) await reopen(kube, name);
  }
  async function run(node: string, more: Partial<Drain> = {}): Promise<void> {
    await cordon(kube, node);
    await drain(kube, {
      nodes: [node],
      purpose: "rebooted",
      command: "ha reboot",
      seconds: 60,
      replicaSeconds: 60,
      ...more,
    });
  }
  /** Fails unless a drain is refused for this reason, and ends no pod. Returns the error's message. */
  async function refused(node: string, reason: RegExp): Promise<string> {
    const names = async () =>
      (await cluster.pods()).map(({ metadata: { name, deletionTimestamp } }) => deletionTimestamp ?? name);
    const before = await names();
    const message = await run(node, { seconds: 0 }).then(
      () => "it was drained",
      (error: unknown) => (error as Error).message,
    );
    assert.match(message, reason);
    assert.deepEqual(await names(), before);
    return message;
  }

  return { metadata, admitsPods, addWebhook, breakCreation, places, start, run, refused };
}
