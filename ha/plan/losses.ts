/** What an edit costs although `up` accepts it. A reviewer must not have to work that out from the steps. */
import { etcdHosts } from "../../components/spec/hosts/etcdHosts";
import { allHosts, workerNodes } from "../../components/spec/hosts/roles";
import { tolerated } from "../../components/spec/quorum";
import { plural } from "../../components/spec/rules";
import { addOnNamespaces } from "../../components/spec/services";
import type { ClusterSpec, HostSpec } from "../../components/spec/types";

/** Something that the cluster has before an edit, and not after it. */
export interface Loss {
  readonly of: "high availability" | "data";
  readonly text: string;
}

/** The losses on the way from one config to another. */
export function lossesOf(base: ClusterSpec, spec: ClusterSpec): Loss[] {
  return [
    ...lostAvailability(base, spec).map((text): Loss => ({ of: "high availability", text })),
    ...lostData(base, spec).map((text): Loss => ({ of: "data", text })),
  ];
}

/** The plan's last line, as Pulumi wipes hosts after the planner's steps. */
export function wipeLines(base: ClusterSpec, spec: ClusterSpec): string[] {
  const { wiped } = departures(base, spec);
  return wiped.length > 0 ? [`At the end, up wipes ${namesOf(wiped)}`] : [];
}

/** The namespaces of the add-ons that are on only in the first config. */
export function namespacesOnlyOf(one: ClusterSpec, other: ClusterSpec): string[] {
  return addOnNamespaces(one).filter((name) => !addOnNamespaces(other).includes(name));
}

function lostAvailability(base: ClusterSpec, spec: ClusterSpec): string[] {
  const fall = (
    noun: string,
    hosts: (cluster: ClusterSpec) => readonly HostSpec[],
    effect: string,
    spare = (count: number): number => count - 1,
  ): string[] => {
    const [had, has] = [hosts(base).length, hosts(spec).length];
    return has > 0 && has < had && spare(has) === 0
      ? [`the ${noun} go from ${had} to ${has}: the failure of a single host then ${effect}`]
      : [];
  };
  const stacked = spec.topology === "stacked";
  return [
    ...fall(stacked ? "control plane nodes" : "etcd members", etcdHosts, "stops etcd and the API", tolerated),
    ...(stacked ? [] : fall("control plane nodes", ({ hosts }) => hosts.masters, "stops the API")),
    ...fall("load balancers", ({ hosts }) => hosts.loadBalancers, "takes the API's address away"),
    ...fall("workers", workerNodes, "stops all workloads"),
  ];
}

function lostData(base: ClusterSpec, spec: ClusterSpec): string[] {
  const { wiped, givenUp } = departures(base, spec);
  const ofHosts = (verb: string, all: readonly HostSpec[]): string[] => {
    const hosts = all.filter(({ role }) => role !== "loadbalancer");
    const data = [
      ...(hosts.some(({ role }) => role !== "etcd") ? ["any local volumes"] : []),
      ...(hosts.some((host) => isAmong(etcdHosts(base), host)) ? ["the copy of etcd's data"] : []),
    ];
    return hosts.length > 0 ? [`up ${verb} ${namesOf(hosts)}, with ${data.join(" and ")} there`] : [];
  };
  const expired = (noun: string, section: "monitoring" | "logs"): string[] => {
    const [was, now] = [base[section], spec[section]];
    return was.enabled && now.enabled && now.retentionDays < was.retentionDays
      ? [`${noun} that are older than ${plural(now.retentionDays, "day")} are deleted`]
      : [];
  };
  return [
    ...ofHosts("wipes", wiped),
    ...ofHosts("gives up", givenUp),
    ...namespacesOnlyOf(base, spec).map(
      (name) =>
        `up deletes the namespace ${name} with all that is in it, including the data of local volumes`,
    ),
    ...expired("metrics", "monitoring"),
    ...expired("logs", "logs"),
  ];
}

function departures(base: ClusterSpec, spec: ClusterSpec): Record<"wiped" | "givenUp", HostSpec[]> {
  const staying = allHosts(spec);
  const gone = allHosts(base).filter((host) => !isAmong(staying, host));
  return {
    wiped: gone.filter((host) => !isAmong(spec.lostHosts, host)),
    givenUp: gone.filter((host) => isAmong(spec.lostHosts, host)),
  };
}

function isAmong(hosts: readonly HostSpec[], { name }: HostSpec): boolean {
  return hosts.some((host) => host.name === name);
}

function namesOf(hosts: readonly HostSpec[]): string {
  return hosts.map(({ name }) => name).join(", ");
}
