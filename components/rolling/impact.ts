import { etcdHosts } from "../spec/hosts/etcdHosts";
import type { Program, Restarts } from "../spec/restarts";
import { plural } from "../spec/rules";
import type { ClusterSpec, HostSpec } from "../spec/types";
import type { Facts } from "./facts";
import { workersAtOnce } from "./change";

/** Workers that get a line of their own. */
const LISTED = 10;

/** Describes a rolling change in a few lines: what restarts on each host, the pods that move, and the budgets that keep some. */
export function impactOf(
  cluster: ClusterSpec,
  { changes, programs, drains }: Restarts,
  { workloads, problem }: Facts,
): string[] {
  const { etcd, masters, workers } = cluster.hosts;
  const restartsOn = (host: HostSpec): string[] => {
    const has: Program[] = [
      ...(etcdHosts(cluster).includes(host) ? ["etcd" as const] : []),
      ...(masters.includes(host)
        ? (["kube-apiserver", "kube-controller-manager", "kube-scheduler"] as const)
        : []),
      ...(etcd.includes(host) ? [] : (["kubelet", "containerd", "kube-proxy"] as const)),
    ];
    return has.filter((program) => programs.includes(program));
  };
  const line = (title: string, hosts: readonly HostSpec[]): string[] => {
    const [first] = hosts;
    if (!first || restartsOn(first).length === 0) return [];
    const pods = hosts.reduce((sum, { name }) => sum + (workloads?.pods[name] ?? 0), 0);
    const drain =
      drains && !etcd.includes(first)
        ? `; drained${workloads ? `, ${plural(pods, "pod")} to move` : ""}`
        : "";
    return [`  ${title}: ${restartsOn(first).join(", ")}${drain}`];
  };
  const atOnce = workersAtOnce(cluster);
  const rest = workers.slice(LISTED);
  const budgets = workloads?.budgets ?? [];
  return [
    `Rolling change of ${changes.join("; ")}`,
    `Restarts, one host at a time${atOnce > 1 ? `, workers ${atOnce} at a time` : ""}:`,
    ...[...etcd, ...masters, ...workers.slice(0, LISTED)].flatMap((host) => line(host.name, [host])),
    ...line(`${rest.length} more workers`, rest),
    ...(budgets.length > 0 ? [`Disruption budgets that allow no eviction now: ${budgets.join(", ")}`] : []),
    ...(problem === undefined
      ? []
      : [`Not checked: health, removed APIs, pods and budgets. Reason: ${problem}`]),
  ];
}
