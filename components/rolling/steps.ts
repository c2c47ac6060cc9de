/** The order of every change that restarts something on a running cluster: upgrades, settings, certificates. */
import { AdvisedError } from "../host/advisedError";
import { runCommand, runPhase } from "../host/phases";
import type { Remote } from "../host/remote";
import { minorsBetween } from "../spec/versionNumbers";
import { BACKUP_PROGRAM } from "../spec/wellKnown";
import {
  batchesOf,
  goesBack,
  inOrder,
  needsDrain,
  nodeOf,
  raised,
  replacesStaticPods,
  upgradeBegins,
  wholeNodes,
  workersAtOnce,
  type Change,
} from "./change";
import type { Facts } from "./facts";
import { dutiesOf, thoseThatDo, type Duty } from "./gate";
import { drainObstacles, obstaclesOf, pathObstacles, refusal } from "./obstacles";
import type { Survey } from "./survey";
import { takeTurn, uncordon, workingMaster } from "./turn";

/** Brings the hosts to the config. `stage` has put binaries and images on all of them. Each step does only what the survey has left. */
export async function rollOut(change: Change): Promise<void> {
  const before = await refuseObstacles(change);
  await takeSnapshot(change, before);
  await uncordonFinishedNodes(change, before);
  await changeEtcd(change);
  // A kubelet must never be newer than an API server, so they go first when an upgrade is taken back.
  await changeNodes(change, before, (node) => goesBack(change, node));
  const whole = wholeNodes(change, before);
  await changeControlPlanes(change, (node) => !whole.includes(node));
  const facts = await withNodes(change, before);
  if (facts !== before) await uncordonFinishedNodes(change, facts);
  await changeNodes(change, facts, (node) => !goesBack(change, node), whole);
  await publishAndUpgradeAddOns(change);
}

async function refuseObstacles(change: Change): Promise<Facts> {
  const { cluster, hosts, surveys, progress } = change;
  const drained = surveys.filter((one) => needsDrain(change, one)).map(({ remote }) => remote.host.name);
  const asked = { upgrades: raised(change).length > 0, drains: drained.length > 0 };
  // External etcd may be all that a program builds.
  const facts =
    hosts.masters.length === 0 ? {} : await progress.stage("checks", () => change.readFacts(asked));
  const unfinished = surveys.filter((one) => one.unfinished.length > 0).map(({ remote }) => remote.host.name);
  // Later a rerun must go on, or back, and the gate guards each turn.
  const begins = upgradeBegins(change, facts);
  const unread = begins && facts.problem !== undefined && unfinished.length === 0;
  const obstacles = [
    ...pathObstacles(cluster, surveys, facts),
    ...(unread
      ? [`the cluster's state can't be read: ${facts.problem}. Safe path: repair it first (ha health)`]
      : []),
    ...(begins ? obstaclesOf(cluster, facts, unfinished) : []),
    ...drainObstacles(facts, (node) => drained.includes(node)),
  ];
  if (obstacles.length > 0) throw new Error(refusal(obstacles));
  return facts;
}

async function takeSnapshot(change: Change, facts: Facts): Promise<void> {
  const { cluster, hosts, progress } = change;
  if (!upgradeBegins(change, facts)) return;
  const [member = hosts.members[0]] = await thoseThatDo("etcd", hosts.members);
  if (!member) return;
  const hostProxy = cluster.etcd.backup !== undefined;
  const file = `/var/lib/ha-kubernetes/before-upgrade-${new Date().toISOString().replaceAll(/[-:]|\.\d+/g, "")}.db`;
  const command = hostProxy
    ? `${BACKUP_PROGRAM} take`
    : `set -a; . /etc/etcd/etcdctl.env; etcdctl --command-timeout=600s snapshot save ${file} >&2 && echo ${file}`;
  const name = await progress.stage("snapshot of etcd", () => runCommand(member, command, { hostProxy }));
  change.warn(`the snapshot from before this upgrade is ${name}, on ${member.host.name}`);
}

/** An interrupted run may have left a node cordoned that needs no further turn. Its room is needed for the pods of the next. */
async function uncordonFinishedNodes({ hosts, surveys }: Change, facts: Facts): Promise<void> {
  const waits = (remote: Remote): boolean =>
    surveys.some((one) => one.remote === remote && one.parts.includes("node"));
  await uncordon(
    hosts.nodes.filter((remote) => nodeOf(remote, facts)?.cordoned === true && !waits(remote)),
    hosts,
  );
}

/** The facts again if the API did not answer at first, as the turns so far may have repaired it. */
async function withNodes({ hosts, readFacts }: Change, facts: Facts): Promise<Facts> {
  if (facts.nodes || hosts.masters.length === 0) return facts;
  const again = await readFacts({ upgrades: false, drains: false });
  if (again.problem !== undefined)
    throw new AdvisedError({ seen: `the nodes can't be read: ${again.problem}`, next: "ha health" });
  return again;
}

/** One member at a time. A stacked member takes its node's API server with it. */
async function changeEtcd(change: Change): Promise<void> {
  const peers = change.hosts.members.map(({ host }) => host.address).join(",");
  for (const { remote } of await inOrder(change, "etcd")) {
    const duties: Duty[] = change.hosts.masters.includes(remote) ? ["etcd", "api"] : ["etcd"];
    await takeTurn(change, {
      remotes: [remote],
      duties,
      act: () => act(change, remote, "change_etcd", "etcd", { peers }),
    });
  }
}

/** One node at a time, and only the programs that change. */
async function changeControlPlanes(change: Change, chosen: (node: Survey) => boolean): Promise<void> {
  for (const { remote, programs } of await inOrder(change, "control-plane", chosen)) {
    const restart = (): Promise<void> => act(change, remote, "change_control_plane", programs.join(", "));
    await takeTurn(change, { remotes: [remote], duties: ["api"], act: restart });
  }
}

/**
 * Container runtime and kubelet: of the control plane nodes one at a time, then of one worker, then of the others in batches.
 *
 * @param whole nodes whose control plane changes too
 */
async function changeNodes(
  change: Change,
  facts: Facts,
  chosen: (node: Survey) => boolean,
  whole: readonly Survey[] = [],
): Promise<void> {
  const { cluster, hosts } = change;
  const drained = ({ remote }: Survey): boolean => nodeOf(remote, facts)?.cordoned === true;
  const nodes = (await inOrder(change, "node", chosen)).toSorted(
    (a, b) => Number(drained(b)) - Number(drained(a)),
  );
  const isMaster = ({ remote }: Survey): boolean => hosts.masters.includes(remote);
  const workers = nodes.filter((node) => !isMaster(node));
  const batches = [
    ...nodes.filter(isMaster).map((master) => [master]),
    ...batchesOf(workers, workersAtOnce(cluster)),
  ];
  if (nodes.some((node) => minorsBetween(node.versions.kubelet ?? "", cluster.versions.kubernetes) > 0))
    await requireControlPlane(change);
  for (const [i, batch] of batches.entries()) {
    const toDrain = batch
      .filter((node) => needsDrain(change, node) || drained(node))
      .map(({ remote }) => remote);
    const all = batch.flatMap(({ remote }) => dutiesOf(remote, hosts));
    const needed = {
      api: true,
      etcd: batch.some((node) => replacesStaticPods(change, node)),
      node: toDrain.length > 0,
      vip: false,
    };
    await takeTurn(change, {
      remotes: batch.map(({ remote }) => remote),
      duties: all.filter((duty) => needed[duty]),
      follows: (batches[i - 1] ?? [])
        .map(({ remote }) => remote)
        .filter((remote) => nodeOf(remote, facts)?.problems.length === 0),
      drain: { nodes: toDrain, purpose: "changed" },
      act: (remote) => {
        const programs = whole.find((node) => node.remote === remote)?.programs;
        return programs
          ? act(change, remote, "change_whole_node", `${programs.join(", ")}, kubelet and containerd`)
          : act(change, remote, "change_node", "kubelet and containerd");
      },
    });
  }
}

/** kubeadm's configuration in the cluster, kube-proxy and CoreDNS. From here on an upgrade can't be taken back. */
async function publishAndUpgradeAddOns({ hosts, surveys, progress }: Change): Promise<void> {
  if (!surveys.some(({ remote }) => hosts.masters.includes(remote))) return;
  await progress.stage("kubeadm's configuration and add-ons", async () =>
    runPhase(await workingMaster(hosts), "publish"),
  );
}

async function act(
  { progress, warn }: Change,
  remote: Remote,
  phase: "change_etcd" | "change_control_plane" | "change_node" | "change_whole_node",
  what: string,
  parameters: Readonly<Record<string, string>> = {},
): Promise<void> {
  const { name } = remote.host;
  const { replaced } = await progress.stage(`${name}: ${what}`, () => runPhase(remote, phase, parameters));
  if (replaced)
    warn(
      `${name}: edits by hand were replaced in ${replaced}; the edited files are in /var/lib/ha-kubernetes/replaced`,
    );
}

/** In a program that uses `ControlPlane` and `Workers` by themselves, the workers may get the lock first. */
async function requireControlPlane({ cluster, hosts, surveys }: Change): Promise<void> {
  if (surveys.some(({ remote }) => hosts.masters.includes(remote))) return;
  const { kubernetes } = cluster.versions;
  for (const master of hosts.masters) {
    const version = await master.run(
      "sed -n 's/^ *image: .*:v//p' /etc/kubernetes/manifests/kube-apiserver.yaml",
    );
    if (minorsBetween(version, kubernetes) > 0)
      throw new Error(
        `${master.host.name} still runs ${version}, so no kubelet may have ${kubernetes} yet. Next: pulumi up again`,
      );
  }
}
