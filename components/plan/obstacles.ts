/** Why versions and settings can't change. */
import type { Observation, Survey } from "../observe/observation";
import { byVersion, minorOf, minorsBetween } from "../spec/versionNumbers";
import { nameOf, type Membership } from "./membership";
import { drainRefusals } from "./pods";
import { isUpgraded, kubeletStep, needsDrain, noHostHas, upgradeBegins } from "./restarts";
import type { Refusal } from "./step";
import { isNode, joinLater, namesIn, type Wanted } from "./wanted";

/** Minor versions by which a kubelet may be older than the API servers: https://kubernetes.io/releases/version-skew-policy/ */
const SKEW = 3;

/** All reasons against the restarts of the surveyed hosts, each with its safe path. */
export function restartRefusals(wanted: Wanted, seen: Observation): Refusal[] {
  const { surveys = [] } = seen;
  if (surveys.length === 0) return [];
  const drained = namesIn(surveys.filter((survey) => needsDrain(wanted, survey)));
  return [
    ...[...pathObstacles(wanted, seen), ...kubeletsAhead(wanted, seen)].map((text) => ({ text })),
    // Later a rerun must go on, or back, and the gate guards each step.
    ...(upgradeBegins(wanted, seen) ? upgradeObstacles(wanted, seen) : []),
    ...drainRefusals(seen, drained),
  ];
}

/** Hosts of the config that don't work, each with what is wrong. An upgrade does not begin with one. */
export function unhealthyHosts({ hosts, lost, unbuilt }: Wanted, seen: Observation): Map<string, string> {
  const { nodes = [], apiServers = [], members = [] } = seen;
  const own = new Set(namesIn(hosts));
  const problems = [
    ...nodes.filter(({ state }) => state !== "ready").map(({ name }) => [name, "is not Ready"] as const),
    ...nodes.filter(({ diskFull }) => diskFull).map(({ name }) => [name, "has a full disk"] as const),
    ...apiServers
      .filter(({ version }) => version === undefined)
      .map(({ name }) => [name, "has no ready API server"] as const),
  ].filter(([name]) => own.has(name));
  const down = members
    .filter(({ healthy, learner }) => !healthy && !learner)
    .map((member) => [nameOf(member), "has no healthy etcd member"] as const);
  const excused = new Set([...namesIn(lost), ...unbuilt]);
  return new Map([...problems, ...down].filter(([name]) => !excused.has(name)));
}

/** Why hosts can't join or leave in the same run in which versions change. */
export function orderRefusals(wanted: Wanted, seen: Observation, membership: Membership): Refusal[] {
  const skewed = [...skewedJoins(wanted, seen, membership), ...skewedDepartures(wanted, seen, membership)];
  return skewed.length > 0 ? skewed : changesDuringUpgrade(wanted, seen, membership);
}

/**
 * Hosts join before anything restarts: a control plane with the version in kubeadm's configuration, a kubelet with the config's. In the middle of
 * an upgrade either may let a node meet an API server that is older than its kubelet.
 */
function skewedJoins(
  wanted: Wanted,
  { surveys = [], notes }: Observation,
  { joining }: Membership,
): Refusal[] {
  const { kubernetes } = wanted.versions;
  const published = notes?.published ?? kubernetes;
  const isLater = (version: string | undefined): boolean =>
    minorsBetween(published, version ?? published) > 0;
  const servers = surveys.flatMap(({ versions }) => versions.api ?? []);
  // A kubelet whose change was killed may have the servers' version, and not have reported it.
  const kubeletOf = ({ versions, unfinished }: Survey): string | undefined =>
    (unfinished.includes("node") ? servers.find(isLater) : undefined) ?? versions.kubelet;
  const ahead = surveys.find((one) => one.versions.api === undefined && isLater(kubeletOf(one)));
  const areMixed = isLater(kubernetes) && servers.some(isLater) && !servers.every(isLater);
  return joining.flatMap(({ name, role }) => {
    const later = joinLater(wanted, name);
    if (role === "master" && ahead) {
      const kubelet = kubeletOf(ahead);
      const text =
        `${name} would join with an API server of ${published}, but ${ahead.name} has kubelet ${kubelet} already. ` +
        `Safe path: finish the upgrade to ${kubelet}: with that version and no later edit of the settings, ${later}`;
      return [{ text }];
    }
    const isReinstalled = wanted.known.some((host) => host.name === name);
    if (role === "master" && isReinstalled && isLater(kubernetes) && servers.some(isLater)) {
      const text =
        `${name} would join with kubelet ${kubernetes} and an API server of ${published}. ` +
        `Safe path: write ${published} again and run pulumi up, then upgrade`;
      return [{ text }];
    }
    const text = `${name} would join with kubelet ${kubernetes}, but API servers still run ${published}. Safe path: ${later}`;
    return role === "worker" && isReinstalled && areMixed ? [{ text }] : [];
  });
}

/** Hosts leave after all restarts, and get none. When an upgrade is taken back, the kubelet of such a worker would stay ahead of the API servers. */
function skewedDepartures(
  { versions }: Wanted,
  { nodes = [], surveys = [] }: Observation,
  { departures }: Membership,
): Refusal[] {
  const isLater = (version = versions.kubernetes): boolean => minorsBetween(versions.kubernetes, version) > 0;
  if (!surveys.some((survey) => isLater(survey.versions.api))) return [];
  return nodes
    .filter(({ state, controlPlane, kubelet }) => state !== "silent" && !controlPlane && isLater(kubelet))
    .filter(({ name }) => departures.leaving.includes(name))
    .map(({ name, kubelet }) => ({
      text:
        `${name} would keep kubelet ${kubelet} while the API servers go back to ${versions.kubernetes}. ` +
        `Safe path: put the entry of ${name} back and run pulumi up, then delete it again`,
    }));
}

/** A new host would join with a version that the cluster does not run yet, and a leaving one would keep the old one to the end. */
function changesDuringUpgrade(wanted: Wanted, seen: Observation, membership: Membership): Refusal[] {
  const { kubernetes, etcd } = wanted.versions;
  const published = seen.notes?.published ?? kubernetes;
  const { joining, departures, leavingMembers } = membership;
  // A host that was reinstalled may be what the upgrade waits for.
  const added = joining.filter(
    (host) => host.role !== "loadbalancer" && !wanted.known.some(({ name }) => name === host.name),
  );
  if ((published !== kubernetes && !isUpgraded(wanted, seen)) || noHostHas("etcd", etcd, seen)) {
    const moving = [...new Set([...namesIn(added), ...departures.leaving, ...leavingMembers.map(nameOf)])];
    const hasBegun = published !== kubernetes && !noHostHas("api", kubernetes, seen);
    const path =
      hasBegun && added.length === 0
        ? "put their entries back and finish the upgrade, which has begun; then delete them again"
        : "write the old version again and run pulumi up for the hosts, then upgrade; or change the hosts after the upgrade";
    const text = `hosts join or leave in the same edit as the upgrade: ${moving.join(", ")}. Safe path: ${path}`;
    return moving.length > 0 ? [{ text }] : [];
  }
  const nodes = namesIn(added.filter(isNode));
  const text =
    `${nodes.join(", ")} would join with ${published}, which the cluster's own configuration still has. Likely cause: an upgrade or a restore was interrupted. ` +
    "Safe path: first run pulumi up without the new hosts";
  return published !== kubernetes && nodes.length > 0 ? [{ text }] : [];
}

/** Why an upgrade can't go well in the cluster as it is. */
function upgradeObstacles(wanted: Wanted, seen: Observation): Refusal[] {
  const { kubernetes } = wanted.versions;
  const { nodes = [], deprecatedApis = [], surveys = [], problem } = seen;
  // The rerun is what repairs such a host.
  const unfinished = namesIn(surveys.filter((survey) => survey.unfinished.length > 0));
  const unhealthy = [...unhealthyHosts(wanted, seen)].filter(([name]) => !unfinished.includes(name));
  const old = nodes.filter(({ kubelet }) => minorsBetween(kubelet, kubernetes) > SKEW);
  const removed = new Set(
    namesIn(deprecatedApis.filter(({ removedIn }) => minorsBetween(removedIn, kubernetes) >= 0)),
  );
  for (const name of wanted.upgrade?.ignoreRemovedApis ?? []) removed.delete(name);
  const unread = problem !== undefined && unfinished.length === 0;
  return [
    ...(unread
      ? [{ text: `the cluster's state can't be read: ${problem}. Safe path: repair it first (ha health)` }]
      : []),
    ...unhealthy.map(([name, what]) => ({
      text: `${name} ${what}. Safe path: repair it first (ha health); if it is permanently lost, write \`lost: true\` into its entry`,
    })),
    ...old.map(({ name, kubelet }) => ({
      text: `${name} has kubelet ${kubelet}, and API servers of ${minorOf(kubernetes)} support none that is more than ${SKEW} minor versions older. Safe path: upgrade or delete that node first`,
    })),
    ...[...removed].map((name) => ({
      text:
        `${minorOf(kubernetes)} no longer serves ${name}, which was requested since an API server last started. Safe path: find its clients in the audit log ` +
        `(k8s.io/removed-release) and update them, then add ${name} to upgrade.ignoreRemovedApis`,
    })),
  ];
}

/** In a program that uses `ControlPlane` and `Workers` by themselves, the workers may get the lock first. */
function kubeletsAhead(wanted: Wanted, { surveys = [], notes }: Observation): string[] {
  const { kubernetes } = wanted.versions;
  const published = notes?.published ?? kubernetes;
  const isEarly =
    surveys.every(({ versions }) => versions.api === undefined) &&
    surveys.some((survey) => kubeletStep(wanted, survey) > 0) &&
    minorsBetween(published, kubernetes) > 0;
  const masters = namesIn(wanted.hosts.filter(({ role }) => role === "master"));
  // If all of them have to join again, a rerun would find none to upgrade either.
  const next =
    masters.length > 0 && masters.every((name) => wanted.unbuilt.includes(name))
      ? `write ${published} again and run pulumi up, then upgrade`
      : "pulumi up again";
  return isEarly
    ? [`the control plane still runs ${published}, so no kubelet may have ${kubernetes} yet. Next: ${next}`]
    : [];
}

/**
 * Why the hosts can't go from their versions to the config's. The config is checked against the stack's record too, but that knows no
 * half-done upgrade, and a program may keep none.
 */
function pathObstacles({ versions }: Wanted, { surveys = [], notes }: Observation): string[] {
  const published = notes?.published;
  const installed = (program: keyof Survey["versions"]): string[] =>
    surveys.flatMap((one) => one.versions[program] ?? []);
  const { kubernetes, etcd = "", containerd = "" } = versions;
  const behind = [...installed("api"), ...(published ? [published] : [])].find(
    (version) => minorsBetween(version, kubernetes) > 1,
  );
  const members = etcd === "" ? [] : installed("etcd");
  const runtimes = containerd === "" ? [] : installed("containerd");
  const etcdBehind = members.find((version) => minorsBetween(version, etcd) > 1);
  // A member that an earlier release has put back shows the old version.
  const etcdAhead =
    members.length > 0 &&
    (surveys.some(({ etcdCluster = etcd }) => minorsBetween(etcdCluster, etcd) < 0) ||
      members.every((version) => minorsBetween(version, etcd) < 0));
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
