/** Carries out one fault while clients call the cluster. */
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { AdvisedError, seenIn } from "../../components/host/advisedError";
import { Remote, RemoteError } from "../../components/host/remote";
import { retry, until } from "../../components/host/retry";
import { routeThrough } from "../../components/observe/apiConnection";
import { readWorkloads } from "../../components/observe/apiObjects";
import type { ApiObject } from "../../components/observe/objects";
import { servicesOf } from "../../components/plan/gate";
import { hasRole } from "../../components/spec/hosts/roles";
import { timeoutOf } from "../../components/spec/timeoutFactor";
import type { HostSpec } from "../../components/spec/types";
import { MONITORING_NAMESPACE } from "../../components/spec/wellKnown";
import type { HaRun } from "../shared/hosts";
import { hostOf, NONE, observerOf, OF, type Expectation, type Fault, type Situation } from "./faults";
import { clientChecks, metAfter, SERVICE_RATE, timelineOf, type Recording } from "./judge";
import type { Marks } from "./marks";
import { createObjects, DRILL } from "./objects";
import { now, type Ended } from "./probes/answers";
import { ProbeClient } from "./probes/client";
import { acknowledged, configMaps, startWriter, writesIn, wrongEvents, type Sample } from "./probes/writer";
import { check, verdictOf, type Result } from "./result";
import { Sessions } from "./session";
import { problemOf, requireSpare } from "./situation";
import { PROBE_SECONDS, spared, States, type Setting } from "./states";

/** Seconds for which a fault lasts at least, so that the load balancers and the clients have noticed it. */
const LEAST_SECONDS = 15;

/** Seconds for which the clients are measured before the fault, and after the recovery. */
const MARGIN = 3;

/** Seconds in which the preferred load balancer takes the VIP back, unless it is set not to. */
const VIP_RETURNS = 15;

/** All that must happen during a fault, with its alert if the cluster has Prometheus. */
export function expectationsOf({ expected, alert }: Fault, seen: Situation, marks: Marks): Expectation[] {
  const monitored = seen.workloads.pods.some(
    ({ namespace, owner }) => namespace === MONITORING_NAMESPACE && owner?.name === "prometheus",
  );
  if (!alert || !monitored) return [...expected];
  const holds = (state: string): boolean => state === "firing";
  const seconds = alert.seconds + marks.alert;
  return [...expected, { what: `the alert ${alert.name} fires`, of: alert.name, holds, seconds }];
}

/** Seconds after which the hosts end a fault by themselves. */
export function timeLimitOf(fault: Fault, seen: Situation, marks: Marks): number {
  const longest = Math.max(
    LEAST_SECONDS,
    ...expectationsOf(fault, seen, marks).map(({ seconds }) => seconds),
  );
  return Math.ceil(longest + (fault.linger ?? 0) + 15);
}

/** @throws if the drill can't be carried out; the fault has ended then, and the objects are being deleted */
export async function runFault(
  run: HaRun,
  fault: Fault,
  seen: Situation,
  marks: Marks,
): Promise<Omit<Result, "drill">> {
  const { hosts, kube, etcd } = run.cluster;
  const { sshPrivateKey: key, endpoint } = hosts.access;
  const namespace = `${DRILL}-${randomBytes(3).toString("hex")}`;
  const master = spared(hosts.masters, fault);
  const observer = new Remote(observerOf(fault, seen) ?? master, key);
  const kubeconfig = await hosts.named(master.name).run("cat /etc/kubernetes/admin.conf");
  const client = new ProbeClient(routeThrough(observer, kubeconfig, endpoint.address, endpoint.port));
  const sessions = new Sessions(key);
  try {
    await sessions.start(master, ["delete_afterwards", PROBE_SECONDS, namespace]);
    const url = await run.progress.stage("start the drill's pods", () =>
      createObjects(kube, namespace, fault, timeoutOf(run, marks.recovery)),
    );
    const from = seen.members.find(({ leads }) => leads);
    const to = seen.members.find((member) => hostOf(member, seen) === fault.leader);
    if (from && to && from !== to) await etcd.moveLeader(from, to);
    const outage = new Outage({ run, seen, fault, namespace, sessions, client }, marks);
    return await outage.measure(observer.host, url);
  } finally {
    client.close();
    observer.end();
    await sessions.end();
  }
}

class Outage {
  private readonly samples: Sample[] = [];
  private readonly requests: Ended[] = [];
  private readonly states: States;
  private readonly expected: readonly Expectation[];
  /** Writes a second. The long faults have fewer, as each write leaves an object to delete. */
  private readonly rate: number;
  private readonly notes: string[] = [];

  constructor(
    private readonly setting: Setting,
    private readonly marks: Marks,
  ) {
    this.states = new States(setting);
    this.expected = expectationsOf(setting.fault, setting.seen, marks);
    this.rate = setting.fault.pod ? 3 : 10;
  }

  async measure(observer: HostSpec, url: string): Promise<Omit<Result, "drill">> {
    const { run, fault, namespace, sessions, client } = this.setting;
    const { samples, requests, states, rate } = this;
    const list = await run.cluster.kube.get<ApiObject>(configMaps(namespace));
    const version = list?.metadata.resourceVersion ?? "";
    const endWrites = startWriter(client, { namespace, rate, version }, (sample) => samples.push(sample));
    try {
      await run.progress.stage(`clients call from ${observer.name}`, () => this.warmUp(observer, url));
      const { cut, healed } = await this.cutOff();
      const from = cut - MARGIN;
      const recovery = await run.progress.stage("the cluster recovers", () => this.recover(healed));
      await sleep(MARGIN * 1000);
      const to = now();
      await endWrites();
      await until(this.marks.silentMember, () => Promise.resolve(wrongEvents(samples).length === 0));
      sessions.require();
      const { changes } = states;
      const recording = { from, cut, healed, to, changes, rate, samples, requests, lost: await this.lost() };
      return this.judge(recording, recovery, fault);
    } finally {
      states.stop();
      await endWrites();
    }
  }

  /** Waits until all clients get answers, and nothing that the fault should cause is there already. */
  private async warmUp(observer: HostSpec, url: string): Promise<void> {
    const { run, fault, sessions } = this.setting;
    await sessions.start(
      observer,
      ["follow", PROBE_SECONDS, "requests", url, 1 / SERVICE_RATE, this.marks.request],
      (line) => {
        const [status = 0, seconds = 0] = line.split(" ").map(Number);
        const error = status === 200 ? "" : status === 0 ? "no answer" : `status ${status}`;
        if (/^\d{3} /.test(line)) this.requests.push({ status, start: now() - seconds, end: now(), error });
      },
    );
    await this.states.start(this.expected.find(({ of }) => of === fault.alert?.name)?.of);
    if (fault.minority) this.states.set(OF.read, "answered");
    const notYet = (): string | undefined => {
      sessions.require();
      const writes = writesIn(this.samples);
      for (const [name, all] of Object.entries({ "writes through the VIP": writes, [url]: this.requests })) {
        const recent = all.filter(({ end }) => end > now() - MARGIN - 1);
        const failed = recent.find(({ error }) => error !== "");
        if (failed || recent.length < 5 || recent.length === all.length)
          return `${name}: ${failed?.error ?? "too few answers"}`;
      }
      const early = this.expected.find(({ of, holds }) => {
        const state = this.states.of(of);
        return state === undefined || state === "pending" || holds(state);
      });
      return early && `${early.of} is ${this.states.of(early.of) ?? "unknown"} before the fault`;
    };
    if (!(await until(timeoutOf(run, this.marks.recovery), () => Promise.resolve(notYet() === undefined))))
      throw new AdvisedError({ seen: `no fault was caused, because of ${notYet()}`, next: "ha health" });
  }

  private async cutOff(): Promise<{ cut: number; healed: number }> {
    const { run, seen, fault, sessions } = this.setting;
    const { hosts, kube } = run.cluster;
    // Again, as the preparation has taken its time.
    await requireSpare(run, fault, { ...seen, workloads: await readWorkloads(kube) });
    await run.lock?.renew();
    // It may lead through a host that is cut off.
    kube.close();
    const limit = timeLimitOf(fault, seen, this.marks);
    const faults = new Sessions(hosts.access.sshPrivateKey);
    const begin = async (name: string): Promise<number> => {
      const { host } = hosts.named(name);
      const ports = [...new Set([22, ...seen.hosts.flatMap(({ ssh }) => [ssh.port, ssh.jump?.port ?? 22])])];
      const vip = hasRole(host, "loadbalancer") ? hosts.access.endpoint.address : "";
      await faults.start(host, ["cut_off", limit, host.address, vip, fault.packets, ports.join(",")]);
      return now();
    };
    try {
      const cut = Math.min(...(await Promise.all(fault.hosts.map(begin))));
      run.progress.say(`the fault has begun, and ends within ${limit} s`);
      if (fault.minority) void this.readOnMinority();
      const settled = (expectation: Expectation): boolean =>
        metAfter(expectation, this.states.changes, cut) !== undefined || now() - cut > expectation.seconds;
      await run.progress.stage(fault.title, async () => {
        await until(limit, () => {
          for (const one of [faults, sessions]) one.require();
          return Promise.resolve(now() - cut > LEAST_SECONDS && this.expected.every(settled));
        });
        await sleep((fault.linger ?? 0) * 1000);
        faults.require();
      });
      if (fault.pod === "volume") this.notes.push(this.aboutVolume());
      return { cut, healed: now() };
    } finally {
      await faults.end();
    }
  }

  /** A failure of ssh says nothing about the member. */
  private async readOnMinority(): Promise<void> {
    const { etcd, hosts } = this.setting.run.cluster;
    await etcd.checkOn(hosts.named(this.setting.fault.hosts[0] ?? "")).catch((error: unknown) => {
      const ofSsh = error instanceof RemoteError ? error.code === undefined : error instanceof AdvisedError;
      if (!ofSsh) this.states.set(OF.read, "refused");
    });
  }

  private aboutVolume(): string {
    const subject = `With the class ${this.setting.seen.defaultClass}, a pod whose node fails`;
    return this.states.of(OF.pod)?.startsWith("new on")
      ? `${subject} starts on another node, with its volume.`
      : `${subject} did not start elsewhere while the node was down: ${this.states.waiting || "it was not replaced"}`;
  }

  /** Seconds until the hosts did all their work again, with one holder of the VIP; undefined if they did not in time. */
  private async recover(healed: number): Promise<number | undefined> {
    const { run, seen, fault } = this.setting;
    const { hosts } = run.cluster;
    const { states } = this;
    const whole = async (): Promise<void> => {
      const vip = states.of(OF.vip);
      if (vip === NONE || vip?.includes(" + ")) throw new Error(`holders of the VIP: ${vip}`);
      if (fault.pod === "volume" && states.of(OF.data) === undefined) throw new Error(states.waiting);
      for (const name of fault.hosts) {
        const { host } = hosts.named(name);
        const services = host.role === "worker" ? (["node"] as const) : servicesOf(host, hosts.access);
        const problem = await problemOf(run, services, [name]);
        if (problem !== undefined) throw new Error(problem);
      }
      if (fault.minority) states.set(OF.read, "answered");
    };
    try {
      await retry(this.marks.recovery, whole, 1000);
    } catch (error) {
      this.notes.push(`The cluster has not recovered: ${seenIn(error)}`);
      return undefined;
    }
    const seconds = now() - healed;
    await until(VIP_RETURNS, () => Promise.resolve(states.of(OF.vip) === seen.vip[0]));
    return seconds;
  }

  private async lost(): Promise<number> {
    const { run, namespace } = this.setting;
    const objects = await run.cluster.kube.list<{ data?: { number?: string } }>(configMaps(namespace));
    const found = new Set(objects.map(({ data }) => Number(data?.number)));
    return acknowledged(this.samples).filter(({ number }) => !found.has(number)).length;
  }

  private judge(recording: Recording, recovery: number | undefined, fault: Fault): Omit<Result, "drill"> {
    const { marks } = this;
    const { cut, healed, changes } = recording;
    const hits = (wanted: HostSpec["role"]): boolean =>
      fault.packets === "all" &&
      this.setting.seen.hosts.some(({ name, role }) => fault.hosts.includes(name) && role === wanted);
    if (hits("etcd"))
      this.notes.push(
        "API servers keep calling a silent member of external etcd for up to 40 s; those calls time out.",
      );
    const checks = [
      ...this.expected.map((one) => check(one.what, metAfter(one, changes, cut, healed), one.seconds, "s")),
      ...clientChecks(recording, {
        gap: hits("master") || hits("etcd") ? marks.controlPlane : marks.vip,
        watch: hits("etcd") ? marks.silentMember : undefined,
        service: fault.pod === "service" ? marks.notReady : undefined,
      }),
      ...(fault.pod === "volume"
        ? [check("files missing on the volume", { intact: 0, lost: 1 }[this.states.of(OF.data) ?? ""], 0, "")]
        : []),
      check("recovery after the fault's end", recovery, marks.recovery, "s"),
    ];
    const timeline = timelineOf(recording);
    return { title: fault.title, verdict: verdictOf(checks), checks, notes: this.notes, timeline };
  }
}
