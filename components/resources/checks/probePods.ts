import { randomInt } from "node:crypto";
import { join } from "node:path";
import { scriptOf } from "../../host/oneOff";
import { retry, type Clock } from "../../host/retry";
import { readNodes } from "../../observe/apiObjects";
import { ageOf } from "../../observe/inspectedObjects";
import { attempt, timeThere, type Inspector } from "../../observe/inspector";
import { ApiError } from "../../observe/kube";
import type { ApiObject, PodObject } from "../../observe/objects";
import { dontRetainVolumeOf } from "../../steps/testVolumes";
import type { Expected } from "./expected";
import type { Finding } from "./findings";
import { isAnswered, judgeNetwork, judgeProbePods, type Dial } from "./judgeNetwork";
import { MANAGED_BY, OWNER, probeObjects } from "./probeObjects";
import { fail, isFailure } from "./verdicts";
import { checkVolume } from "./volumeCheck";

/** Nodes that take part. All pairs connect in both directions: ten nodes make 90 connections. */
const NODES = 10;

/** Seconds after which the namespace of a killed run is deleted; no run takes that long. */
const LEFTOVER = 900;

/** Seconds that the first try waits for connections, and the last. agnhost gives up after 5 s, and only then reports why. */
const DIAL = { first: 2, last: 7 };

/** Checks the pod network from within pods, in a namespace of their own. */
export class ProbePods {
  private readonly namespace = `${OWNER}-${randomInt(10_000_000, 100_000_000)}`;
  private readonly path = `/api/v1/namespaces/${this.namespace}`;
  private nodes: string[] = [];
  private created = false;
  private dials: Dial[] = [];
  private findings: Finding[] = [];
  private dialSeconds = DIAL.first;

  constructor(
    private readonly from: Inspector,
    private readonly expected: Expected,
    private readonly clock: Clock,
  ) {}

  /** One try; the first ones create the pods. @param elapsed seconds since the checks began */
  async check(elapsed: number): Promise<Finding[]> {
    const findings = await attempt(this.probe(elapsed));
    if (!(findings instanceof Error)) return findings;
    const seen = `the check pods can't be ${this.created ? "read" : "made"}: ${findings.message}`;
    return [fail("pod-network", seen, "kubectl auth can-i create pods; kubectl get events -A")];
  }

  /** Deletes all that was created, also a volume whose class retains it. What is left, a later run deletes. */
  async remove(): Promise<void> {
    const { kube } = this.from;
    const remove = async (): Promise<void> => {
      if (this.expected.retains) await dontRetainVolumeOf(kube, `${this.path}/persistentvolumeclaims/volume`);
      await kube.delete(this.path);
    };
    if (this.nodes.length > 0) await attempt(retry(10, remove, 1000, this.clock));
  }

  private async probe(elapsed: number): Promise<Finding[]> {
    const { expected, from } = this;
    if (this.nodes.length === 0) {
      const all = await readNodes(from.kube);
      const ready = all.filter(({ state }) => state === "ready").map(({ name }) => name);
      if (ready.length === 0 || (ready.length < all.length && elapsed < expected.deadline / 2))
        return [
          fail(
            "pod-network",
            `only ${ready.length} of ${all.length} nodes are Ready`,
            "kubectl describe nodes",
          ),
        ];
      // Spread evenly, so that control plane nodes and workers of a large cluster take part.
      this.nodes = ready.filter((_, i) => (i * NODES) % ready.length < NODES);
    }
    if (!this.created) await this.create();
    const pods = await from.kube.list<PodObject>(`${this.path}/pods`);
    const waiting = judgeProbePods(pods, this.nodes.length + 2);
    if (waiting.length === 0 && (this.findings.length === 0 || this.findings.some(isFailure)))
      this.findings = await this.connect(pods, elapsed >= expected.deadline - 10);
    const { storageClass } = expected;
    const isLate = elapsed >= Math.min(expected.pull, expected.deadline / 2);
    const volume = storageClass ? [await checkVolume(from.kube, this.path, storageClass, pods, isLate)] : [];
    return [...volume, ...(waiting.length > 0 ? waiting : this.findings)];
  }

  private async create(): Promise<void> {
    const { kube } = this.from;
    for (const [path, object] of probeObjects(this.namespace, this.nodes, this.expected.storageClass)) {
      await kube.create(path, object).catch((error: unknown) => {
        if (!(error instanceof ApiError && error.status === 409)) throw error;
      });
    }
    const now = await timeThere(this.from);
    for (const old of await kube.list<ApiObject>("/api/v1/namespaces", {
      labelSelector: `${MANAGED_BY}=${OWNER}`,
    })) {
      const { name } = old.metadata;
      // By its name too, as an account that may label namespaces need not be one that may delete them.
      if (
        name.startsWith(OWNER) &&
        name !== this.namespace &&
        ageOf(old, now) >= LEFTOVER * this.expected.factor
      )
        await attempt(kube.delete(`/api/v1/namespaces/${name}`));
    }
    this.created = true;
  }

  private async connect(pods: readonly PodObject[], isLast: boolean): Promise<Finding[]> {
    const { from, nodes, namespace, expected } = this;
    const address = (pod: string): string =>
      pods.find(({ metadata }) => metadata.name === pod)?.status?.podIP ?? "";
    const service = await from.kube.get<{ spec: { clusterIP: string } }>(`${this.path}/services/service`);
    const all = this.dialsOf(address, service?.spec.clusterIP ?? "");
    // Only what has failed is tried again, as on busy hosts other connections fail each time.
    const isOpen = (i: number): boolean => !(this.dials[i] && isAnswered(this.dials[i]));
    const open = all.filter((_, i) => isOpen(i));
    const seconds = (isLast ? DIAL.last : Math.min(this.dialSeconds++, DIAL.last)) * expected.factor;
    const kubectl = await from.kubectl();
    const paths = open.map((dial) => `${this.path}/pods/peer-${dial.from}:8080/proxy/dial?${dial.query}`);
    const script = scriptOf(
      [join(__dirname, "scripts/dial.sh")],
      `dial ${seconds} ${kubectl} <<'END'\n${paths.join("\n")}\nEND`,
    );
    const inPods = (words: string): Promise<string> =>
      from.run(`timeout ${20 * expected.factor} ${kubectl} -n ${namespace} 2>&1 ${words} || true`);
    const [output, logs, denied] = await Promise.all([
      open.length > 0 ? from.run("bash -s", script) : "",
      inPods("logs -l role=peer --prefix --tail=1 --ignore-errors"),
      inPods(
        `exec peer-${nodes[0]} -- /agnhost connect ${address("guarded")}:8080 --timeout=1s && echo CONNECTED`,
      ),
    ]);
    const answerTo = (dial: Dial): string | undefined =>
      new RegExp(`^${open.indexOf(dial) + 1}:(.*)`, "m").exec(output)?.[1];
    this.dials = all.map((dial, i) => ({
      ...dial,
      answer: isOpen(i) ? answerTo(dial) : this.dials[i]?.answer,
    }));
    return judgeNetwork(expected, { nodes, dials: this.dials, logs, denied });
  }

  private dialsOf(address: (pod: string) => string, service: string): Dial[] {
    const name = `service.${this.namespace}.svc.${this.expected.domain}`;
    // More than fits one frame, to find paths that lose large packets.
    const large = `echo?msg=${"0".repeat(2000)}`;
    return this.nodes.flatMap((from, i) => {
      const dial = (
        check: Dial["check"],
        to: string,
        host: string,
        port: number,
        request = "hostname",
      ): Dial => {
        return { check, from, to, query: `host=${host}&port=${port}&request=${request}` };
      };
      return [
        ...this.nodes
          .filter((to) => to !== from)
          .map((to) => dial("pod-network", to, address(`peer-${to}`), 8080, large)),
        dial("service", service, service, 80),
        dial("dns", "kubernetes.default", "kubernetes.default", 443, "/"),
        dial("dns", name, name, 80),
        ...(i > 0 ? [dial("network-policy", "guarded", address("guarded"), 8080)] : []),
      ];
    });
  }
}
