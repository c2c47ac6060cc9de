/** Follows who holds the VIP, etcd's leadership and the leases, and the states of nodes, pods and alerts. */
import { setTimeout as sleep } from "node:timers/promises";
import { isReady, type Lease, type NodeObject, type PodObject } from "../../components/observe/objects";
import { hasRole } from "../../components/spec/hosts/roles";
import type { HostSpec } from "../../components/spec/types";
import { MONITORING_NAMESPACE } from "../../components/spec/wellKnown";
import type { HaRun } from "../shared/hosts";
import { hostOf, NONE, OF, type Fault, type Situation } from "./faults";
import { hitPods, whyItWaits } from "./objects";
import { now } from "./probes/answers";
import type { ProbeClient } from "./probes/client";
import type { Change } from "./result";
import type { Sessions } from "./session";
import { holdersOf, hostnames, LEASES } from "./situation";

/** Seconds after which the probes on hosts end in any case. */
export const PROBE_SECONDS = 7200;

/** What a drill has for its probes. */
export interface Setting {
  readonly run: HaRun;
  readonly seen: Situation;
  readonly fault: Fault;
  readonly namespace: string;
  readonly sessions: Sessions;
  readonly client: ProbeClient;
}

/** The states of things over time, in seconds since 1970. */
export class States {
  readonly changes: Change[] = [];
  /** Why the drill's newest pod does not run. */
  waiting = "";
  private stopped = false;
  private firstPod: string | undefined;

  constructor(private readonly setting: Setting) {}

  set(of: string, state: string): void {
    if (this.of(of) !== state) this.changes.push({ at: now(), of, state });
  }

  /** The present state. */
  of(thing: string): string | undefined {
    return this.changes.findLast(({ of }) => of === thing)?.state;
  }

  /** @param alert the name of an alert to follow too */
  async start(alert: string | undefined): Promise<void> {
    const { run, seen, fault, sessions } = this.setting;
    const { members, masters, access } = run.cluster.hosts;
    const follow = (host: HostSpec, call: readonly string[], onLine: (line: string) => void): Promise<void> =>
      sessions.start(host, ["follow", PROBE_SECONDS, ...call], onLine);
    const holders = new Set<string>(seen.vip);
    for (const host of seen.hosts.filter((one) => hasRole(one, "loadbalancer")))
      await follow(host, ["vip", access.endpoint.address], (line) => {
        if (line === "yes") holders.add(host.name);
        if (line === "no") holders.delete(host.name);
        this.set(OF.vip, [...holders].sort().join(" + ") || NONE);
      });
    const witness = spared(members, fault);
    await follow(witness, ["leader", witness.address], (line) => {
      const leader = seen.members.find(({ id }) => id === line);
      this.set(OF.etcd, leader ? hostOf(leader, seen) : NONE);
    });
    const nodes = await hostnames(run);
    void (async () => {
      // Not one after the other, as a request may hang for seconds.
      for (; !this.stopped; await sleep(1000)) void this.readApi(nodes);
    })();
    if (alert === undefined) return;
    const query = `ALERTS{alertname="${alert}",node=~"${fault.hosts.join("|")}"}`;
    await follow(
      spared(masters, fault),
      ["alert", MONITORING_NAMESPACE, await this.prometheus(), query],
      (line) => this.set(alert, line),
    );
  }

  stop(): void {
    this.stopped = true;
  }

  /** A replica that the fault does not hit. */
  private async prometheus(): Promise<string> {
    const { run, fault } = this.setting;
    const pods = await run.cluster.kube.list<PodObject>(`/api/v1/namespaces/${MONITORING_NAMESPACE}/pods`);
    const found = pods.find(
      (pod) =>
        /^prometheus-\d+$/.test(pod.metadata.name) &&
        isReady(pod) &&
        !fault.hosts.includes(pod.spec.nodeName ?? ""),
    );
    if (!found) throw new Error(`no Prometheus is ready outside ${fault.hosts.join(", ")}. Next: ha health`);
    return found.metadata.name;
  }

  private async readApi(hostnames: ReadonlyMap<string, string>): Promise<void> {
    const { client, fault, namespace } = this.setting;
    const [node] = fault.hosts;
    const [leases, object, pods] = await Promise.all([
      fault.leader === undefined ? undefined : client.get<{ items: Lease[] }>(LEASES),
      fault.pod && client.get<NodeObject>(`/api/v1/nodes/${node}`),
      fault.pod && client.get<{ items: PodObject[] }>(hitPods(namespace)),
    ]);
    if (leases)
      for (const [program, holder = NONE] of Object.entries(holdersOf(leases.items, hostnames)))
        this.set(program, holder);
    if (object) this.set(`node ${node}`, isReady(object) ? "Ready" : "NotReady");
    const pod = pods?.items.find(({ metadata }) => !metadata.deletionTimestamp);
    if (pod) this.notePod(pod);
  }

  private notePod(pod: PodObject): void {
    this.firstPod ??= pod.metadata.name;
    const ready = isReady(pod);
    this.waiting = whyItWaits(pod);
    if (pod.metadata.name === this.firstPod)
      return this.set(OF.pod, ready ? `on ${pod.spec.nodeName}` : "down");
    this.set(OF.pod, ready ? `new on ${pod.spec.nodeName}` : "new, waits");
    // The message of the init container names the pod that first wrote to the volume.
    const writer = pod.status?.initContainerStatuses?.[0]?.state?.terminated?.message;
    if (writer !== undefined) this.set(OF.data, writer.trim() === this.firstPod ? "intact" : "lost");
  }
}

/** The last of these hosts that a fault does not hit. The gate has made sure that there is one. */
export function spared(remotes: readonly { host: HostSpec }[], { hosts }: Fault): HostSpec {
  const found = remotes.findLast(({ host }) => !hosts.includes(host.name));
  if (!found) throw new Error(`the cluster can't do without ${hosts.join(", ")}`);
  return found.host;
}
