import { byVersion, minorOf, minorsBetween } from "../spec/versionNumbers";
import type { ClusterSpec } from "../spec/types";
import type { Facts } from "./facts";
import type { Survey } from "./survey";

/** Minor versions by which a kubelet may be older than the API servers: https://kubernetes.io/releases/version-skew-policy/ */
const SKEW = 3;

type Cluster = Pick<ClusterSpec, "hosts" | "lostHosts" | "versions" | "upgrade">;

/** Hosts of the config that don't work, each with what is wrong. An upgrade does not begin with one. */
export function unhealthyHosts(
  { hosts, lostHosts }: Cluster,
  { nodes, voters = [], apiServers }: Facts,
): Map<string, string> {
  const lost = new Set(lostHosts.map(({ name }) => name));
  const problems = [
    ...[...hosts.masters, ...hosts.workers].flatMap(({ name }) => {
      const node = nodes?.find((one) => one.name === name);
      return (node?.problems ?? []).map((problem) => [name, problem] as const);
    }),
    ...hosts.masters
      .filter(({ address }) => apiServers?.down.includes(address))
      .map(({ name }) => [name, "has no ready API server"] as const),
    ...voters
      .filter(({ name, healthy }) => !healthy && !lost.has(name))
      .map(({ name }) => [name, "has no healthy etcd member"] as const),
  ];
  return new Map(problems);
}

/** Why an upgrade can't go well in the cluster as it is, each reason with the safe path. @param unfinished hosts that a run left in mid-change */
export function obstaclesOf(cluster: Cluster, facts: Facts, unfinished: readonly string[]): string[] {
  const { kubernetes } = cluster.versions;
  const { nodes = [], apiServers } = facts;
  // The rerun is what repairs such a host.
  const unhealthy = [...unhealthyHosts(cluster, facts)].filter(([name]) => !unfinished.includes(name));
  const old = nodes.filter(({ kubelet }) => minorsBetween(kubelet, kubernetes) > SKEW);
  const removed = (apiServers?.deprecated ?? [])
    .filter(({ removed_release: minor }) => minor !== "" && minorsBetween(minor, kubernetes) >= 0)
    .map(({ group, version, resource }) => `${resource}.${version}${group && `.${group}`}`)
    .filter(
      (name, i, all) =>
        all.indexOf(name) === i && cluster.upgrade?.ignoreRemovedApis?.includes(name) !== true,
    );
  return [
    ...unhealthy.map(
      ([name, problem]) =>
        `${name} ${problem}. Safe path: repair it first (ha health); if it is permanently lost, write \`lost: true\` into its entry`,
    ),
    ...old.map(
      ({ name, kubelet }) =>
        `${name} has kubelet ${kubelet}, and API servers of ${minorOf(kubernetes)} support none that is more than ${SKEW} minor versions older. Safe path: upgrade or delete that node first`,
    ),
    ...removed.map(
      (name) =>
        `${minorOf(kubernetes)} no longer serves ${name}, which was requested since an API server last started. Safe path: find its clients in the audit log ` +
        `(k8s.io/removed-release) and update them, then add ${name} to upgrade.ignoreRemovedApis`,
    ),
  ];
}

/** A new host would join with a version that the cluster does not run yet, and a leaving one would keep the old one to the end. */
export function hostsObstacles(moving: readonly string[]): string[] {
  if (moving.length === 0) return [];
  return [
    `hosts join or leave in the same edit as the upgrade: ${moving.join(", ")}. Safe path: write the old version again and run pulumi up for the hosts, ` +
      "then upgrade; or change the hosts after the upgrade",
  ];
}

/** What would stop a drain for certain. A budget may open again in time. */
export function drainObstacles({ workloads }: Facts, isDrained: (node: string) => boolean): string[] {
  const lone = (workloads?.lone ?? []).filter(({ node }) => isDrained(node)).map(({ pod }) => pod);
  if (lone.length === 0) return [];
  return [
    `nothing would start these pods on another node, as they have no controller: ${lone.join(", ")}. Safe path: delete them first`,
  ];
}

/**
 * Why the hosts can't go from their versions to the config's. The config is checked against the stack's record too, but that knows no
 * half-done upgrade, and a program may keep none.
 */
export function pathObstacles(
  { versions }: Cluster,
  surveys: readonly Survey[],
  { published }: Facts,
): string[] {
  const installed = (program: keyof Survey["versions"]): string[] =>
    surveys.flatMap((one) => one.versions[program] ?? []);
  const { kubernetes, etcd, containerd } = versions;
  const behind = [...installed("api"), ...(published ? [published] : [])].find(
    (version) => minorsBetween(version, kubernetes) > 1,
  );
  const members = installed("etcd");
  const runtimes = installed("containerd");
  const etcdBehind = members.find((version) => minorsBetween(version, etcd) > 1);
  // A member that an earlier release has put back shows the old version.
  const etcdAhead =
    surveys.some(({ etcdCluster = etcd }) => minorsBetween(etcdCluster, etcd) < 0) ||
    (members.length > 0 && members.every((version) => minorsBetween(version, etcd) < 0));
  const newestEtcd = members.toSorted(byVersion).at(-1);
  return [
    ...(behind
      ? [
          `${kubernetes} skips a minor version, as the cluster runs ${behind}. Safe path: one minor version with each pulumi up`,
        ]
      : []),
    ...(published && minorsBetween(published, kubernetes) < 0
      ? [
          `the upgrade to ${published} is complete, and Kubernetes can't go back to ${kubernetes}. Safe path: write ${published} again`,
        ]
      : []),
    ...(etcdBehind
      ? [
          `etcd ${etcd} skips a minor version, as a member runs ${etcdBehind}. Safe path: one minor version with each pulumi up`,
        ]
      : []),
    ...(etcdAhead
      ? [
          `all etcd members have run ${newestEtcd}, whose data ${etcd} can't read. Safe path: write ${newestEtcd} again`,
        ]
      : []),
    ...(runtimes.length > 0 && runtimes.every((version) => minorsBetween(version, containerd) < 0)
      ? [
          `all nodes run containerd ${runtimes[0]}, which can't go back to ${containerd}. Safe path: write ${runtimes[0]} again`,
        ]
      : []),
  ];
}

/** The text of an error with all obstacles. */
export function refusal(obstacles: readonly string[]): string {
  return [
    "this change is refused, and this run has restarted nothing:",
    ...obstacles.map((one) => `- ${one}`),
  ].join("\n");
}
