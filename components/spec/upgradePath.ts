import type { Problem } from "./problems";
import type { OwnProgram } from "./programVersions";
import type { ClusterRecord } from "./record/record";
import type { ClusterSpec } from "./types";
import { byVersion, minorOf, minorsBetween } from "./versionNumbers";
import { newestOf } from "./versions";

type Cluster = Pick<ClusterSpec, "versions">;

/**
 * The version that every member of etcd needs before the first one gets a later minor version.
 *
 * @see https://etcd.io/docs/v3.7/upgrades/upgrade_3_7/
 */
const ETCD_FLOORS: Partial<Record<string, string>> = { "3.7": "3.6.11" };

/** Programs that take only steps of one minor version, and none back; each with its key in the config. */
const STEPWISE = {
  kubernetes: "kubernetesVersion",
  etcd: "versions.etcd",
  containerd: "versions.containerd",
  calico: "versions.calico",
} as const;

/** Versions of a running cluster, as far as they are recorded. */
export function runningVersions({
  settings,
  versions,
}: ClusterRecord): Partial<Record<OwnProgram | "kubernetes", string>> {
  return { kubernetes: settings.kubernetesVersion, ...versions };
}

/** The record with the version of Kubernetes that another copy of the state has upgraded the cluster to. */
export function caughtUp(record: ClusterRecord, running: string | undefined): ClusterRecord {
  const { kubernetesVersion = running } = record.settings;
  if (running === undefined || minorsBetween(kubernetesVersion ?? running, running) <= 0) return record;
  return { ...record, settings: { ...record.settings, kubernetesVersion: running } };
}

/** Changes of versions that a running cluster can't take in one `up`. */
export function pathProblems(record: ClusterRecord, cluster: Cluster): Problem[] {
  const running = runningVersions(record);
  const steps = (Object.keys(STEPWISE) as (keyof typeof STEPWISE)[]).flatMap((program) => {
    const [from, to] = [running[program], cluster.versions[program]];
    return from === undefined || from === to ? [] : [{ program, from, to }];
  });
  return steps.flatMap(({ program, from, to }) => {
    const problem = stepProblem(program, from, to);
    return problem ? [{ path: STEPWISE[program], value: to, ...problem }] : [];
  });
}

function stepProblem(
  program: keyof typeof STEPWISE,
  from: string,
  to: string,
): Pick<Problem, "message" | "cure"> | undefined {
  const minors = minorsBetween(from, to);
  if (minors < 0)
    return {
      message: `is an earlier minor version than the cluster's ${from}, and upstream supports no such downgrade`,
      cure: `write "${from}" again; to go back, move the workloads to a new cluster (docs/operations/backup.md)`,
    };
  if (minors > 1) {
    const next = minorOf(from).replace(/\d+$/, (minor) => String(Number(minor) + 1));
    const version = program === "kubernetes" ? newestOf(next) : undefined;
    return {
      message: `skips a minor version, as the cluster runs ${from}`,
      cure: `write ${version ? `"${version}"` : `a version ${next}.x`} and run pulumi up first`,
    };
  }
  const floor = program === "etcd" && minors === 1 ? ETCD_FLOORS[minorOf(to)] : undefined;
  return floor !== undefined && byVersion(from, floor) < 0
    ? {
        message: `needs all members at ${floor} or later, and they run ${from}`,
        cure: `write "${floor}" or a later patch release, and run pulumi up first`,
      }
    : undefined;
}
