import { strict as assert } from "node:assert";
import { alertRules } from "../../../components/addons/monitoring/prometheus";
import { kubectl } from "./kubectl";

/** Alerts about a host's load and disk: all hosts of the lab report those of the machine. */
export const HOST_LOAD = ["NodeHighCPU", "NodeHighMemory", "NodeDiskAlmostFull", "WorkersOvercommitted"];

/**
 * Alerts that the load of the tests may cause: the VIP moves if the machine stands still for 0.8 s, all etcd members share its disk, and
 * all API servers share its processors.
 */
const CAUSED_BY_LOAD = [...HOST_LOAD, "VIPMoved", "etcdHighFsyncDuration", "APIServerHighLatency"];

/** All rule files of a lab with all services. */
export const RULES = Object.values(alertRules([{ job: "velero" }, { job: "log-collector" }]));

/** A series in the result of a query. */
export interface Sample {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: number;
}

/** Queries a Prometheus of the lab from within its pod, as the network policy refuses other clients. */
export async function query(expression: string, replica = "prometheus-0"): Promise<Sample[]> {
  const answer = await kubectl(
    ...["-n", "monitoring", "exec", replica, "--"],
    ...["promtool", "query", "instant", "--format=json", "http://localhost:9090", expression],
  );
  const series = JSON.parse(answer) as { metric: Record<string, string>; value: [number, string] }[];
  return series.map(({ metric, value: [, value] }) => ({ metric, value: Number(value) }));
}

/** The different values of a label, sorted. */
export function labels(samples: readonly Sample[], name: string): string[] {
  return [...new Set(samples.map(({ metric }) => metric[name] ?? ""))].sort();
}

/** Fails unless the watchdog is the only alert that fires, apart from those that the load of the tests may cause. */
export async function assertOnlyWatchdogFires(): Promise<void> {
  const firing = await query('ALERTS{alertstate="firing"}');
  const ours = firing.filter(({ metric }) => !CAUSED_BY_LOAD.includes(metric["alertname"] ?? ""));
  assert.deepEqual(labels(ours, "alertname"), ["Watchdog"], JSON.stringify(ours.map(({ metric }) => metric)));
}

/** All scrape targets of Prometheus. Fails if one of them is down. */
export async function targetsUp(): Promise<Sample[]> {
  const up = await query("up");
  assert.deepEqual(
    up.filter(({ value }) => value !== 1).map(({ metric }) => `${metric["job"]} ${metric["instance"]}`),
    [],
  );
  return up;
}

/** Fails unless all scrape targets of a compact cluster with all services exist and are up. */
export async function assertTargets(): Promise<void> {
  const nodes = 3;
  const up = await targetsUp();
  const count = (job: string) => up.filter(({ metric }) => metric["job"] === job).length;
  assert.deepEqual(Object.fromEntries(labels(up, "job").map((job) => [job, count(job)])), {
    alertmanager: 3,
    apiserver: 3,
    cadvisor: nodes,
    coredns: 2,
    etcd: 3,
    haproxy: nodes,
    "kube-controller-manager": 3,
    "kube-proxy": nodes,
    "kube-router": nodes,
    "kube-scheduler": 3,
    "kube-state-metrics": 1,
    kubelet: nodes,
    "log-collector": nodes,
    "node-agent": 3,
    "node-exporter": nodes,
    prometheus: 2,
    velero: 1,
    "victoria-logs": 1,
  });
}
