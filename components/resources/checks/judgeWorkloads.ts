/** Findings of `ha health` that `up` leaves out. Those about the users' workloads only warn, as the cluster itself works. */
import * as api from "../../observe/inspectedObjects";
import type { Objects, UserWorkloads } from "../../observe/inspection";
import type { Read } from "../../observe/inspector";
import { conditionOf, unreadyNodes, type Budget, type Metadata, type PodObject } from "../../observe/objects";
import type { Finding } from "./findings";
import { fail, listed, ok, warn } from "./verdicts";

/** The check of events warns if the same one came this often, the last time within these minutes. */
const EVENTS = { count: 10, minutes: 15 };

/** Usage of a node's memory or CPUs, in percent, from which on the check warns. */
const USAGE = 90;

/** Seconds in which a new pod may still start, and a new claim may still get its volume. */
const START = 120;

const nameOf = ({ namespace, name }: Metadata): string => (namespace ? `${namespace}/${name}` : name);

/** Judges what the users run, the DNS, the nodes' resources and the alerts. */
export function judgeWorkloads(seen: UserWorkloads, objects: Objects, now: number): Finding[] {
  const ifRead = <T>(check: string, kinds: string, part: Read<T>, judge: (read: T) => Finding): Finding =>
    part instanceof Error
      ? warn(check, `can't be read: ${part.message}`, `kubectl get ${kinds} -A`)
      : judge(part);
  return [
    ifRead("dns", "services", seen.dns, dns),
    ifRead("pods", "pods", seen.pods, (all) => pods(all, objects, now)),
    ifRead("volumes", "pv", seen.volumes, (all) =>
      ifRead("volumes", "pvc", seen.claims, (claims) => volumes(all, claims, now)),
    ),
    ifRead("budgets", "pdb", seen.budgets, budgets),
    ifRead(
      "webhooks",
      "validatingwebhookconfigurations,mutatingwebhookconfigurations,apiservices",
      seen.backends,
      webhooks,
    ),
    ifRead("events", "events", seen.events, (all) => events(all, now)),
    resources(objects),
    ...(seen.alerts ? [alerts(seen.alerts)] : []),
  ];
}

function dns({
  address = "the Service kube-dns",
  name,
  known,
}: Exclude<UserWorkloads["dns"], Error>): Finding {
  if (known) return ok("dns", `${address} knows ${name}`);
  const seen = known === undefined ? `no server answers at ${address}` : `${address} does not know ${name}`;
  return fail("dns", seen, "ha repair dns");
}

function pods(all: readonly PodObject[], { nodes, pods: own }: Objects, now: number): Finding {
  const down = unreadyNodes(nodes);
  const bad = all.filter(
    (pod) => api.ageOf(pod, now) >= START && !down.includes(pod.spec.nodeName ?? "") && faultOf(pod),
  );
  const first = bad[0]?.metadata;
  const count = all.length + own.filter(({ status }) => status?.phase === "Running").length;
  if (!first) return ok("pods", `${count} run in all namespaces`);
  const seen = listed(bad.map((pod) => `${nameOf(pod.metadata)} is ${faultOf(pod)}`));
  return warn("pods", seen, `kubectl -n ${first.namespace} describe pod ${first.name}`);
}

function faultOf(pod: PodObject): string | undefined {
  const { phase, containerStatuses: all = [] } = pod.status ?? {};
  if (pod.metadata.deletionTimestamp) return "Terminating";
  const reason = api.containersOf(pod).find(({ state }) => state?.waiting)?.state?.waiting?.reason;
  if (reason || phase !== "Running") return reason ?? phase;
  const ready = all.filter((container) => container.ready).length;
  const isReady = ready === all.length && conditionOf(pod, "ContainersReady") !== "False";
  return isReady ? undefined : `Running with ${ready}/${all.length} ready`;
}

function volumes(all: readonly api.Phased[], claims: readonly api.Phased[], now: number): Finding {
  const inPhase = (objects: readonly api.Phased[], ...phases: string[]): api.Phased[] =>
    objects.filter(({ status }) => phases.includes(status?.phase ?? ""));
  const lost = inPhase([...all, ...claims], "Lost", "Failed").map(
    (one) => `${nameOf(one.metadata)} is ${one.status?.phase}`,
  );
  if (lost.length > 0) return warn("volumes", listed(lost), "kubectl describe pv,pvc -A | less");
  const waiting = inPhase(claims, "Pending").flatMap((claim) =>
    api.ageOf(claim, now) < START ? [] : claim.metadata,
  );
  if (waiting[0]) {
    const next = `kubectl -n ${waiting[0].namespace} describe pvc ${waiting[0].name}`;
    return warn("volumes", `claims without a volume: ${listed(waiting.map(nameOf))}`, next);
  }
  const released = inPhase(all, "Released").length;
  const kept = released > 0 ? `; ${released} released volumes still keep their data` : "";
  return ok("volumes", `${inPhase(claims, "Bound").length} claims are bound${kept}`);
}

function budgets(all: readonly Budget[]): Finding {
  const tight = all.flatMap(({ metadata, status = {} }) => {
    const { expectedPods = 0, disruptionsAllowed, currentHealthy, desiredHealthy } = status;
    const numbers = `${currentHealthy} of ${expectedPods} healthy, ${desiredHealthy} must stay`;
    return expectedPods > 0 && disruptionsAllowed === 0 ? `${nameOf(metadata)} (${numbers})` : [];
  });
  if (tight.length === 0) return ok("budgets", "every PodDisruptionBudget allows an eviction");
  const seen = `no pod may be evicted, so a drain would wait for ever: ${listed(tight)}`;
  return warn("budgets", seen, "more replicas or a smaller minAvailable; kubectl get pdb -A");
}

function webhooks(down: readonly string[]): Finding {
  if (!down[0]) return ok("webhooks", "the Services of all webhooks and APIServices have endpoints");
  const namespace = / in Service ([a-z0-9-]+)\//.exec(down[0])?.[1] ?? "NAMESPACE";
  const next = `kubectl -n ${namespace} get pods,endpointslices; if its program was uninstalled, delete that webhook configuration or APIService`;
  return warn("webhooks", listed(down), next);
}

/** Single warnings are normal. The checks of pods name a pod without a node, and unlike its events they stop when it has one. */
function events(all: readonly api.Event[], now: number): Finding {
  const times = ({ series, count = 1 }: api.Event): number => series?.count ?? count;
  const recent = all.filter(
    (event) => event.reason !== "FailedScheduling" && api.timeOf(event) >= now - EVENTS.minutes * 60_000,
  );
  const often = recent.filter((event) => times(event) >= EVENTS.count).sort((a, b) => times(b) - times(a));
  if (often.length === 0)
    return ok(
      "events",
      `${recent.length} warnings in the last ${EVENTS.minutes} minutes, none again and again`,
    );
  const seen = often
    .slice(0, 3)
    .map((one) => `${one.reason} of ${nameOf(one.involvedObject)} (${times(one)} times)`);
  const next = "kubectl get events -A --field-selector=type=Warning --sort-by=.lastTimestamp";
  return warn("events", `again and again: ${listed(seen)}`, next);
}

/** Whether a node reports a lack of memory, disk space or process ids, or uses nearly all of its memory or CPUs. */
function resources({ nodes, usage }: Objects): Finding {
  const short = nodes.flatMap(({ metadata, status }) =>
    (status?.conditions ?? []).flatMap((one) =>
      one.type !== "Ready" && one.status === "True" ? `${metadata.name} ${one.type}` : [],
    ),
  );
  if (short[0]) return warn("resources", listed(short), `kubectl describe node ${short[0].split(" ")[0]}`);
  if (!Array.isArray(usage)) return ok("resources", "no node is short of memory, disk or processes");
  const percent = (kind: string, { metadata, usage: used }: api.Usage): number => {
    const whole = nodes.find((node) => node.metadata.name === metadata.name)?.status?.allocatable?.[kind];
    return Math.floor((quantity(used[kind]) * 100) / quantity(whole)) || 0;
  };
  const high = usage.flatMap((one) =>
    Object.entries({ cpu: "CPUs", memory: "memory" }).flatMap(([kind, word]) =>
      percent(kind, one) < USAGE ? [] : `${one.metadata.name} uses ${percent(kind, one)}% of its ${word}`,
    ),
  );
  if (high.length > 0)
    return warn("resources", listed(high), "kubectl top pods -A --sort-by=memory; or add a worker");
  const most = (kind: string): number => Math.max(0, ...usage.map((one) => percent(kind, one)));
  return ok(
    "resources",
    `the busiest node uses ${most("cpu")} % of its CPUs, the fullest ${most("memory")} % of its memory`,
  );
}

/** The number of a quantity of Kubernetes, such as 250m or 4Gi. */
function quantity(text = ""): number {
  const [, prefix = " ", binary] = /([numkKMGT])(i)?$/.exec(text) ?? [];
  return parseFloat(text) * (binary ? 1024 : 1000) ** ("num kMGT".indexOf(prefix.replace("K", "k")) - 3);
}

function alerts(names: Read<readonly string[]>): Finding {
  if (names instanceof Error)
    return warn("alerts", `Prometheus can't be asked: ${names.message}`, "kubectl -n monitoring get pods");
  if (names.length === 0) return ok("alerts", "none fires");
  const firing = [...new Set(names)].sort().map((name) => {
    const count = names.filter((other) => other === name).length;
    return count > 1 ? `${name} (${count})` : name;
  });
  const next = "kubectl -n monitoring port-forward prometheus-0 9090, then http://localhost:9090/alerts";
  return warn("alerts", `firing: ${listed(firing)}`, next);
}
