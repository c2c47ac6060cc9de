import * as pulumi from "@pulumi/pulumi";
import { plainKey } from "../host/connection";
import { hasEngine } from "../host/hasEngine";
import { Remote } from "../host/remote";
import type { ClusterRecord } from "../spec/record/record";
import { restartsSince } from "../spec/restarts";
import type { ClusterSpec, HostSpec } from "../spec/types";
import { movingHosts } from "../spec/upgradePath";
import { checkCalicoStep } from "./calicoStep";
import { readFacts, type Facts } from "./facts";
import { impactOf } from "./impact";
import { drainObstacles, hostsObstacles, obstaclesOf, refusal, unhealthyHosts } from "./obstacles";

/**
 * Shows in a preview what a change of versions or settings restarts, and refuses one that can't go well, also in `up` before anything is staged.
 * A running control plane node is asked by ssh; what can't be read is listed.
 *
 * @param privateKey private ssh key; default: the ssh agent of SSH_AUTH_SOCK
 * @throws a RunError with every obstacle and its safe path
 */
export async function previewRollingChange(
  cluster: ClusterSpec,
  record: ClusterRecord,
  privateKey?: pulumi.Input<string>,
): Promise<void> {
  await checkCalicoStep(cluster, record, privateKey);
  const restarts = restartsSince(record, cluster);
  if (restarts.programs.length === 0) return;
  const { upgrades, drains } = restarts;
  const asks = (upgrades.length > 0 || drains) && hasEngine();
  const key = plainKey(privateKey);
  const facts: Facts = asks ? await readFacts(cluster, key, { upgrades: upgrades.length > 0, drains }) : {};
  if (pulumi.runtime.isDryRun()) await pulumi.log.info(impactOf(cluster, restarts, facts).join("\n"));
  // The hosts may be through with an upgrade whose checks failed, and this run may be the one that repairs it.
  const due = upgrades.filter(
    (program) => program !== "kubernetes" || facts.published !== cluster.versions.kubernetes,
  );
  if (upgrades.length > 0 && due.length === 0) return;
  // Once the first host has the new version, a rerun must go on, and the gate guards each turn.
  const begins =
    due.length > 0 &&
    !(due.includes("kubernetes") && facts.apiServers?.versions.includes(cluster.versions.kubernetes));
  const unhealthy = unhealthyHosts(cluster, facts);
  const hosts = [...cluster.hosts.etcd, ...cluster.hosts.masters, ...cluster.hosts.workers].filter(
    ({ name }) => unhealthy.has(name),
  );
  const isDrained = (name: string): boolean =>
    upgrades.length === 0 ||
    facts.nodes?.find((node) => node.name === name)?.kubelet !== cluster.versions.kubernetes;
  const obstacles = [
    ...(due.length > 0 ? hostsObstacles(movingHosts(record, cluster)) : []),
    ...(begins ? obstaclesOf(cluster, facts, await unfinished(hosts, await key)) : []),
    ...drainObstacles(facts, isDrained),
  ];
  if (obstacles.length > 0) throw new pulumi.RunError(refusal(obstacles));
}

/** Names of those hosts that a run has left in the middle of a change: see host/scripts/trial.sh. */
async function unfinished(hosts: readonly HostSpec[], key: string | undefined): Promise<string[]> {
  const ask = async (host: HostSpec): Promise<string[]> => {
    const remote = new Remote(host, key, 4000);
    const parts = await remote.run("ls /var/lib/ha-kubernetes/before").catch(() => "");
    remote.close();
    return parts === "" ? [] : [host.name];
  };
  return (await Promise.all(hosts.map(ask))).flat();
}
