/** The look at a running cluster before the program's first resource. It prints the plan that `up` then runs, or refuses it. */
import * as pulumi from "@pulumi/pulumi";
import { plainKey } from "../host/connection";
import { hasEngine } from "../host/hasEngine";
import { retry } from "../host/retry";
import { readImages } from "../observe/addOns";
import { backendsDown } from "../observe/backends";
import { Hosts } from "../observe/hosts";
import { generationsOn } from "../observe/keys";
import type { Observation } from "../observe/observation";
import { RunningCluster } from "../observe/runningCluster";
import { announcementOf, type Announcement } from "../plan/announcement";
import { forecast, type Forecast } from "../plan/forecast";
import { editOf, recordedHosts, wantedAfter } from "../plan/fromConfig";
import { refusalText, type Plan } from "../plan/plan";
import { forgottenCounters } from "../plan/rotationRefusals";
import type { Refusal } from "../plan/step";
import { storedHosts } from "../resources/change/storedState";
import { allHosts } from "../spec/hosts/roles";
import type { ClusterRecord } from "../spec/record/record";
import { timeoutOf } from "../spec/timeoutFactor";
import type { ClusterSpec, HostSpec } from "../spec/types";
import { lookAhead } from "../steps/converge";
import { refusalsOfAddOns, refusalsOfSettings } from "./editRefusals";

/** Seconds for which `up` waits for an etcd member or load balancer whose failure would refuse the change. */
const HEALTH_SECONDS = 30;

/** What a stack remembers of its last complete `up`. */
export interface Memory {
  readonly hosts?: readonly HostSpec[] | undefined;
  readonly record?: ClusterRecord | undefined;
}

type Look = Forecast & { readonly read: Observation };

/**
 * Prints the plan. What can't be read is listed and passes, as previews in CI often reach no host, and this `up` may repair the cluster: each part
 * of the plan looks again before it runs.
 *
 * @param privateKey private ssh key; default: the ssh agent of SSH_AUTH_SOCK
 * @param only picks the plan's reasons that count; by default all do, and those of the add-ons
 * @throws a RunError with every reason and its safe path
 */
export async function previewPlan(
  spec: ClusterSpec,
  memory: Memory,
  privateKey?: pulumi.Input<string>,
  only?: (plan: Plan) => readonly Refusal[],
): Promise<Announcement> {
  const refusalsOf = only ?? (({ refusals }: Plan): Refusal[] => Object.values(refusals).flat());
  const previews = pulumi.runtime.isDryRun();
  const before = memory.hosts ?? (memory.record ? recordedHosts(memory.record, spec) : []);
  const goal = { ...wantedAfter(spec, before), stored: storedHosts };
  const edit = editOf(spec, memory.record);
  const built = new Set(before.map(({ name }) => name));
  // New hosts have nothing to tell, and may be placeholders. The config may have newer ssh settings than the memory.
  const listed = new Set([...allHosts(spec), ...spec.lostHosts].map(({ name }) => name));
  const hosts = [
    ...allHosts(spec).filter(({ name }) => built.has(name)),
    ...(memory.hosts ?? []).filter(({ name }) => !listed.has(name)),
  ];
  const cluster = hasEngine() ? await reach(spec, hosts, privateKey) : undefined;
  try {
    let look: Look = { ...forecast(goal, edit), read: {} };
    const settle = async (running: RunningCluster): Promise<void> => {
      look = await lookAhead(running, goal, edit);
      const reasons = refusalsOf(look.plan);
      if (reasons.length > 0 && reasons.every(({ mayPass }) => mayPass)) throw new Unsettled();
    };
    if (cluster)
      await retry(previews ? 0 : timeoutOf(spec, HEALTH_SECONDS), () => settle(cluster)).catch(
        (error: unknown) => {
          if (!(error instanceof Unsettled)) throw error;
        },
      );
    const { plan, lines, notChecked, read } = look;
    const ofEdit = [
      ...(cluster && memory.record ? await refusalsOfSettings(cluster, spec, memory.record, read) : []),
      ...(cluster && read.nodes && !only ? await refusalsOfAddOns(cluster, spec) : []),
    ];
    const unread =
      notChecked.length === 0
        ? []
        : [`Not checked: ${notChecked.join("; ")}`, `Reason: ${read.problem ?? "no host was asked"}`];
    if (lines.length > 0) await pulumi.log.info([...lines, ...unread].join("\n"));
    if (cluster && previews && read.nodes) await warnOfBackendsDown(cluster);
    const inUse = await generationsOn(cluster && (read.nodes || !previews) ? cluster.hosts.masters : []);
    const refusals = [
      ...refusalsOf(plan),
      ...ofEdit.map((text) => ({ text })),
      ...forgottenCounters(spec.rotation?.generations ?? {}, inUse),
    ];
    if (refusals.length > 0) throw new pulumi.RunError(refusalText(refusals));
    return announcementOf(look);
  } finally {
    cluster?.close();
  }
}

/**
 * Logs the plan for a change of hosts, in previews only: hosts that join and leave, votes in etcd, pods that have to move, disruption budgets that
 * keep them, and claims that go. A control plane node is asked by ssh; what can't be read is listed. Without a change of hosts it does nothing.
 *
 * @param before hosts of the cluster's last complete `up`
 * @param privateKey private ssh key; default: the ssh agent of SSH_AUTH_SOCK
 * @throws a RunError with the safe order, if etcd would lose its quorum, the API its last load balancer, or a claim its data
 */
export async function previewHosts(
  cluster: ClusterSpec,
  before: readonly HostSpec[],
  privateKey?: pulumi.Input<string>,
): Promise<void> {
  const names = (hosts: readonly HostSpec[]): string =>
    hosts
      .map(({ name }) => name)
      .toSorted()
      .join();
  if (pulumi.runtime.isDryRun() && names(before) !== names(allHosts(cluster)))
    await previewPlan(cluster, { hosts: before }, privateKey, ({ refusals }) => refusals.hosts);
}

/**
 * Shows what a change of versions or settings restarts, and refuses one that can't go well, also in `up` before anything is staged. A control
 * plane node is asked by ssh; what can't be read is listed.
 *
 * @param privateKey private ssh key; default: the ssh agent of SSH_AUTH_SOCK
 * @throws a RunError with every obstacle and its safe path
 */
export async function previewRollingChange(
  cluster: ClusterSpec,
  record: ClusterRecord,
  privateKey?: pulumi.Input<string>,
): Promise<void> {
  if (editOf(cluster, record).changes.length > 0 || cluster.network.cni === "calico")
    await previewPlan(cluster, { record }, privateKey, ({ refusals }) => [
      ...refusals.restarts,
      ...refusals.together,
    ]);
}

/** The runtimes and the add-ons' images of a running cluster, separated by spaces; empty if no control plane node answers. */
export async function runningImages(
  spec: ClusterSpec,
  privateKey: pulumi.Input<string> | undefined,
): Promise<string> {
  if (!hasEngine()) return "";
  const cluster = await reach(spec, spec.hosts.masters, privateKey, 20);
  const images = await cluster.inTime(readImages(cluster.kube)).catch((): string[] => []);
  cluster.close();
  return images.join(" ");
}

class Unsettled extends Error {}

/** The clients of a running cluster. @param connectSeconds by default only 4 in a preview, which in CI often can't reach any host */
export async function reach(
  { topology, endpoint, timeoutFactor }: ClusterSpec,
  hosts: readonly HostSpec[],
  privateKey: pulumi.Input<string> | undefined,
  connectSeconds = pulumi.runtime.isDryRun() ? 4 : 10,
): Promise<RunningCluster> {
  const sshPrivateKey = await plainKey(privateKey);
  const access = { topology, endpoint, timeoutFactor, hosts, sshPrivateKey, connectSeconds };
  return new RunningCluster(new Hosts(access), { patience: 0, deadline: 60 });
}

/** Webhooks and APIServices without endpoints may make `up` fail, or keep evicted pods from being created again. It is only a hint. */
async function warnOfBackendsDown(cluster: RunningCluster): Promise<void> {
  const lines = await cluster.inTime(backendsDown(cluster.kube)).catch((): string[] => []);
  await Promise.all(lines.map((line) => pulumi.log.warn(`${line}. Next: ha health`)));
}
