/** The order of every change that restarts something on a running cluster: upgrades, settings, certificates. */
import type { HostPart, Node, Observation, Service, Survey } from "../observe/observation";
import { etcdRole } from "../spec/hosts/etcdHosts";
import { minorsBetween } from "../spec/versionNumbers";
import { servicesOf } from "./gate";
import type { Action, Restart, Step } from "./step";
import type { Host, Wanted } from "./wanted";

/** A host with its survey. */
type Surveyed = Survey & { readonly host: Host };

/** Brings the surveyed hosts to the config. Without the nodes, which a drain needs, it ends after the control planes, which may repair the API. */
export function restartSteps(wanted: Wanted, seen: Observation): Step[] {
  const order = new Order(wanted, seen);
  const whole = wholeNodes(wanted, seen, order.surveyed);
  const goesBack = (node: Survey): boolean => kubeletStep(wanted, node) < 0;
  const early: Step[] = [
    ...(upgradeBegins(wanted, seen) ? [{ do: "snapshot" } as const] : []),
    ...etcdSteps(order),
    // A kubelet must never be newer than an API server, so they go first when an upgrade is taken back.
    ...nodeSteps(order, goesBack, []),
    ...controlPlaneSteps(order, (node) => !whole.includes(node)),
  ];
  if (!seen.nodes) return early;
  const all = [...early, ...nodeSteps(order, (node) => !goesBack(node), whole)];
  const publishes =
    order.surveyed.some(({ host }) => host.role === "master") && needsPublishing(wanted, seen);
  if (!publishes) return all;
  const publish = { do: "publish" } as const;
  // After a restore only kubeadm's configuration has the old version. It keeps out new control plane nodes, which the gate may need.
  const { kubernetes } = wanted.versions;
  const goesFirst =
    all.length > 0 &&
    (seen.notes?.published ?? kubernetes) !== kubernetes &&
    isUpgraded(wanted, seen) &&
    wanted.hosts.every(({ name }) => (order.nodes.get(name)?.kubelet ?? kubernetes) === kubernetes) &&
    order.surveyed.every(({ unfinished }) => unfinished.length === 0);
  return goesFirst ? [publish, ...all, publish] : [...all, publish];
}

/** Whether the API servers and kubelets of the surveyed hosts have the config's version. */
export function isUpgraded({ versions: { kubernetes } }: Wanted, { surveys = [] }: Observation): boolean {
  return surveys.every(({ versions: { api = kubernetes, kubelet = kubernetes } }) =>
    [api, kubelet].every((version) => version === kubernetes),
  );
}

/** Whether kubeadm's configuration in the cluster, kube-proxy or CoreDNS may be behind the config. */
export function needsPublishing({ republish, versions }: Wanted, { notes }: Observation): boolean {
  if (republish === true || notes?.addOnsBehind === true) return true;
  return (notes?.published ?? versions.kubernetes) !== versions.kubernetes;
}

/** Whether Kubernetes or etcd gets another version, and no host has it yet. The way back to the cluster's own version is no upgrade. */
export function upgradeBegins(wanted: Wanted, seen: Observation): boolean {
  const { kubernetes, etcd } = wanted.versions;
  return (
    noHostHas("etcd", etcd, seen) ||
    (noHostHas("api", kubernetes, seen) && kubernetes !== seen.notes?.published)
  );
}

/** Whether hosts have this program, and none in this version. */
export function noHostHas(
  program: "api" | "etcd",
  version: string | undefined,
  { surveys = [] }: Observation,
): boolean {
  const installed = surveys.flatMap(({ versions }) => versions[program] ?? []);
  return version !== undefined && installed.length > 0 && !installed.includes(version);
}

/** Pods move first if their kubelet or runtime gets another minor version, as upstream asks, or if the kubelet might refuse some of them. */
export function needsDrain(wanted: Wanted, survey: Survey): boolean {
  const [now, next] = [survey.versions.containerd, wanted.versions.containerd];
  const runtimeChanges = now !== undefined && next !== undefined && minorsBetween(now, next) !== 0;
  return (
    survey.parts.includes("node") &&
    (survey.roomChanges || runtimeChanges || kubeletStep(wanted, survey) !== 0)
  );
}

/** Minor versions by which a node's kubelet changes; negative for a step back. */
export function kubeletStep({ versions: { kubernetes } }: Wanted, { versions }: Survey): number {
  return minorsBetween(versions.kubelet ?? kubernetes, kubernetes);
}

/** Workers that change at the same time: a tenth, at least one. */
export function workersAtOnce({ hosts, upgrade }: Pick<Wanted, "hosts" | "upgrade">): number {
  const workers = hosts.filter(({ role }) => role === "worker");
  return upgrade?.workersAtOnce ?? Math.max(1, Math.floor(workers.length / 10));
}

/** The first one goes alone, so that a bad change reaches no other. */
export function batchesOf<T>([first, ...rest]: readonly T[], size: number): T[][] {
  const batches = Array.from({ length: Math.ceil(rest.length / size) }, (_, i) =>
    rest.slice(i * size, (i + 1) * size),
  );
  return first === undefined ? [] : [[first], ...batches];
}

/** One member at a time. A stacked member takes its node's API server with it. */
function etcdSteps(order: Order): Restart[] {
  const peers = order.memberHosts.map(({ address }) => address).join(",");
  return order.of("etcd").map(({ name, host }) =>
    order.restart({
      hosts: [name],
      action: { phase: "change_etcd", title: "etcd", parameters: { peers } },
      interrupts: host.role === "master" ? ["etcd", "api"] : ["etcd"],
      programs: host.role === "master" ? ["etcd", "kube-apiserver"] : ["etcd"],
    }),
  );
}

/** One node at a time, and only the programs that change. */
function controlPlaneSteps(order: Order, chosen: (node: Surveyed) => boolean): Restart[] {
  return order
    .of("control-plane")
    .filter(chosen)
    .map(({ name, programs }) => {
      const action = { phase: "change_control_plane", title: programs.join(", ") } as const;
      return order.restart({ hosts: [name], action, interrupts: ["api"], programs });
    });
}

/**
 * Container runtime and kubelet: of the control plane nodes one at a time, then of one worker, then of the others in batches.
 *
 * @param whole nodes whose control plane changes too
 */
function nodeSteps(order: Order, chosen: (node: Surveyed) => boolean, whole: readonly Surveyed[]): Restart[] {
  const { wanted } = order;
  const cordoned = ({ name }: Surveyed): boolean => order.nodes.get(name)?.cordoned === true;
  const nodes = order
    .of("node")
    .filter(chosen)
    .toSorted((a, b) => Number(cordoned(b)) - Number(cordoned(a)));
  const withRole = (role: Host["role"]): Surveyed[] => nodes.filter(({ host }) => host.role === role);
  const batches = [
    ...batchesOf(withRole("master"), 1),
    ...batchesOf(withRole("worker"), workersAtOnce(wanted)),
  ];
  return batches.map((batch, i) => {
    const drain = batch.filter((node) => needsDrain(wanted, node) || cordoned(node)).map(({ name }) => name);
    const restartsPods = batch.some((node) => replacesStaticPods(wanted, node));
    const affected: Record<Service, boolean> = {
      api: true,
      etcd: restartsPods,
      node: drain.length > 0,
      vip: false,
    };
    const interrupts = batch.flatMap(({ host }) => servicesOf(host, wanted)).filter((one) => affected[one]);
    const together = batch.find((node) => whole.includes(node))?.programs;
    const title = [...(together ?? []), "kubelet and containerd"].join(", ");
    const action: Action = { phase: together ? "change_whole_node" : "change_node", title };
    const own = new Set(batch.flatMap(({ nodePrograms = ["kubelet", "containerd"] }) => nodePrograms));
    const works = ({ name }: Surveyed): boolean => {
      const node = order.nodes.get(name);
      return node?.state === "ready" && node.diskFull !== true;
    };
    return order.restart({
      hosts: batch.map(({ name }) => name),
      action,
      interrupts,
      drain,
      follows: (batches[i - 1] ?? []).filter(works).map(({ name }) => name),
      programs: [...interrupts.filter((one) => one === "etcd"), ...(together ?? []), ...own],
    });
  });
}

/** A kubelet of another minor version replaces the static pods, etcd among them. Otherwise they keep running while it restarts. */
function replacesStaticPods(wanted: Wanted, survey: Survey): boolean {
  return survey.unfinished.includes("node") || kubeletStep(wanted, survey) !== 0;
}

/**
 * The control plane nodes whose control plane changes together with their kubelet, which would restart it a second time. No kubelet meets an
 * older API server that way, as long as each uses its own. That step needs the API, for its drain.
 *
 * @see https://github.com/kubernetes/enhancements/issues/4471
 */
function wholeNodes(wanted: Wanted, { nodes }: Observation, surveyed: readonly Surveyed[]): Surveyed[] {
  const controlPlane = surveyed.filter(({ host }) => host.role === "master");
  if (!nodes || !controlPlane.every(({ usesOwnApi }) => usesOwnApi)) return [];
  return controlPlane.filter(
    (one) =>
      one.parts.includes("control-plane") &&
      !one.unfinished.includes("control-plane") &&
      one.parts.includes("node") &&
      replacesStaticPods(wanted, one) &&
      kubeletStep(wanted, one) >= 0,
  );
}

/** The order of the hosts. It follows etcd's leadership through the plan, which moves before its member restarts. */
class Order {
  readonly surveyed: readonly Surveyed[];
  readonly memberHosts: readonly Host[];
  readonly nodes: ReadonlyMap<string, Node>;
  private leader: Host | undefined;

  constructor(
    readonly wanted: Wanted,
    private readonly seen: Observation,
  ) {
    const surveys = new Map(seen.surveys?.map((survey) => [survey.name, survey]));
    this.surveyed = wanted.hosts.flatMap((host) => {
      const survey = surveys.get(host.name);
      return survey ? [{ ...survey, host }] : [];
    });
    this.memberHosts = wanted.hosts.filter(({ role }) => role === etcdRole(wanted.topology));
    this.nodes = new Map(seen.nodes?.map((node) => [node.name, node]));
    const leading = seen.members?.find(({ leads }) => leads);
    this.leader = this.memberHosts.find(({ address }) => address === leading?.address);
  }

  /** The hosts on which a part has to change: first those on which it is unfinished or down, last etcd's leader. */
  of(part: HostPart): Surveyed[] {
    const { members, apiServers } = this.seen;
    const isDown = ({ name, address }: Host): boolean =>
      (part === "etcd"
        ? members?.some((member) => member.address === address && !member.healthy)
        : apiServers?.some((server) => server.name === name && server.version === undefined)) === true;
    const rank = ({ host, unfinished }: Surveyed): number =>
      unfinished.includes(part) || isDown(host) ? 0 : host === this.leader ? 2 : 1;
    return this.surveyed.filter(({ parts }) => parts.includes(part)).toSorted((a, b) => rank(a) - rank(b));
  }

  /** The next step of the plan. */
  restart(step: Omit<Restart, "do">): Restart {
    if (step.interrupts.includes("etcd") && step.hosts.includes(this.leader?.name ?? ""))
      this.leader = this.memberHosts.find((host) => host !== this.leader);
    return { do: "restart", ...step };
  }
}
