import { formatRange, PROFILE_NAMES, PROFILES, type Profile, type Range, type Topology } from "../profiles";
import { isEven, quorum, tolerated } from "../quorum";
import { error, hostsOf, onHosts, plural, topologyOf, type RuleProblem } from "../rules";
import type { ClusterConfig } from "../schema";
import { isAllowedCount } from "./allowedCounts";
import { etcdRole } from "./etcdHosts";

/** Numbers of hosts; with stacked topology the masters are the etcd members. */
type Counts = Readonly<Record<"masters" | "workers" | "etcdMembers", number>>;

const NOUNS = { masters: "control plane node", workers: "worker", etcdMembers: "etcd member" } as const;

/** Topology and numbers of hosts against the profile. */
export function* counts(config: ClusterConfig, living: boolean): Generator<RuleProblem> {
  const profile = PROFILES[config.profile];
  const topology = topologyOf(config);
  if (!profile.topologies.includes(topology)) {
    const message = `is not offered by profile ${config.profile}`;
    yield error("topology", topology, message, `write ${profile.topologies.join(" or ")}`);
    return;
  }
  const stacked = topology === "stacked";
  const etcd = hostsOf(config, "etcd").filter(({ role }) => !role.includes("master")).length;
  const masters = hostsOf(config, "master").length;
  const workers = hostsOf(config, "worker").length;
  const seen: Counts = { masters, workers, etcdMembers: hostsOf(config, etcdRole(topology)).length };
  yield* inRange(config, "masters", seen, topology, living);
  yield* inRange(config, "workers", seen, topology, living);
  if (!stacked) yield* inRange(config, "etcdMembers", seen, topology, living);
  if (stacked && etcd > 0) {
    const message = "with role etcd, but stacked topology runs etcd on the control plane nodes";
    yield onHosts("error", plural(etcd, "host"), message, "delete them, or write topology: external");
  }
  yield* evenMembers(profile, seen, stacked, living);
}

function* inRange(
  config: ClusterConfig,
  counted: keyof Counts,
  counts: Counts,
  topology: Topology,
  living: boolean,
): Generator<RuleProblem> {
  const range = PROFILES[config.profile][counted];
  const count = counts[counted];
  if (within(count, range)) return;
  const seen = plural(count, NOUNS[counted]);
  const message = `where profile ${config.profile} has ${formatRange(range)}`;
  const missing = range.min - count;
  const change =
    missing > 0
      ? `add ${plural(missing, NOUNS[counted])}`
      : `delete ${plural(count - range.max, NOUNS[counted])}`;
  if (isAllowedCount(counted, count, PROFILES[config.profile], living)) {
    const reason =
      missing > 0
        ? "the cluster has less redundancy than its profile promises"
        : "the profile allows one more only for a replacement";
    yield onHosts("warning", seen, message, `${change} soon: ${reason}`);
    return;
  }
  if (living && count === 0) {
    const cure = "put one back: all can be replaced, but not by one pulumi up";
    yield onHosts("error", seen, "would leave nothing to run the cluster or to repair it from", cure);
    return;
  }
  // A living cluster can't become large, because each node's part of the pod network would have another size.
  const other = PROFILE_NAMES.find(
    (name) => fits(PROFILES[name], counts, topology) && !(living && name === "large"),
  );
  yield onHosts(
    "error",
    seen,
    message,
    other === undefined ? change : `${change}, or write profile: ${other}`,
  );
}

/** Whether a profile takes the hosts as they are. */
function fits(profile: Profile, { masters, workers, etcdMembers }: Counts, topology: Topology): boolean {
  return (
    profile.topologies.includes(topology) &&
    within(masters, profile.masters) &&
    within(workers, profile.workers) &&
    within(etcdMembers, profile.etcdMembers)
  );
}

/** Even numbers within the range; outside of it the range has been reported already. */
function* evenMembers(
  profile: Profile,
  { masters, etcdMembers }: Counts,
  stacked: boolean,
  living: boolean,
): Generator<RuleProblem> {
  if (isEven(etcdMembers) && within(etcdMembers, profile.etcdMembers)) {
    const message = `are an even number: the quorum is ${quorum(etcdMembers)}, so they survive the loss of ${tolerated(etcdMembers)}, as ${etcdMembers - 1} do`;
    const cure = `use ${etcdMembers - 1} or ${etcdMembers + 1}`;
    const allowed = isAllowedCount("etcdMembers", etcdMembers, profile, living);
    yield onHosts(allowed ? "warning" : "error", plural(etcdMembers, "etcd member"), message, cure);
  }
  if (!stacked && isEven(masters) && within(masters, profile.masters)) {
    const message = "are an even number, which is allowed with external etcd, but not tried";
    yield onHosts("warning", plural(masters, NOUNS.masters), message, `use ${masters - 1} or ${masters + 1}`);
  }
}

function within(count: number, { min, max }: Range): boolean {
  return count >= min && count <= max;
}
