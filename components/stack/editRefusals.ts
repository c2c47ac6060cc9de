/** Edits that are no steps of the plan, but would harm the cluster as it is. */
import * as pulumi from "@pulumi/pulumi";
import { seenIn } from "../host/advisedError";
import { retry } from "../host/retry";
import { readCalico, readChangingNamespaces, readOtherCephVolumes } from "../observe/addOns";
import type { Observation } from "../observe/observation";
import type { RunningCluster } from "../observe/runningCluster";
import { cephRefusals, namespaceRefusals } from "../plan/addOns";
import { calicoObstacles, dropsAdminPolicies } from "../plan/calico";
import { quotaRefusals } from "../plan/quota";
import { storedNamespaces } from "../resources/change/storedState";
import { GIB } from "../spec/profiles";
import type { ClusterRecord } from "../spec/record/record";
import { addOnNamespaces } from "../spec/services";
import type { ClusterSpec } from "../spec/types";

/** Why Calico's version or etcd's quota can't change. */
export async function refusalsOfSettings(
  cluster: RunningCluster,
  spec: ClusterSpec,
  record: ClusterRecord,
  read: Observation,
): Promise<string[]> {
  const quotaGiB = spec.etcd.quotaBytes / GIB;
  const lowers = read.members !== undefined && quotaGiB < Number(record.settings["etcd.quotaGiB"]);
  return [
    ...(await calicoRefusals(cluster, spec, record, read)),
    ...(lowers ? quotaRefusals(quotaGiB, await cluster.etcd.largestDatabase()) : []),
  ];
}

/** Why add-ons can't be switched on or off, or be changed. What can't be read passes, as this run may be the one that repairs the API. */
export async function refusalsOfAddOns(cluster: RunningCluster, spec: ClusterSpec): Promise<string[]> {
  const [wanted, { ceph }] = [addOnNamespaces(spec), spec.storage];
  const look = async (): Promise<string[]> => {
    const seen = await readChangingNamespaces(cluster.kube, wanted);
    // Reading the state is slow.
    const stored = seen.some(({ foreign }) => foreign.length > 0) ? await storedNamespaces() : [];
    const volumes = ceph ? await readOtherCephVolumes(cluster.kube, ceph.clusterId) : [];
    return [...namespaceRefusals(seen, wanted, stored), ...cephRefusals(volumes)];
  };
  return cluster.inTime(retry(10, look)).catch(async (error: unknown) => {
    await pulumi.log.warn(
      `Not checked: whether an edit of the add-ons harms your workloads. Reason: ${seenIn(error)}`,
    );
    return [];
  });
}

/** A preview leaves to `up` what it can't read. */
async function calicoRefusals(
  cluster: RunningCluster,
  { network, versions }: ClusterSpec,
  record: ClusterRecord,
  read: Observation,
): Promise<string[]> {
  if (network.cni !== "calico") return [];
  const recorded = record.versions?.calico;
  const facts = read.nodes
    ? await cluster.inTime(readCalico(cluster.kube)).catch((error: unknown) => ({ problem: seenIn(error) }))
    : { problem: read.problem ?? "no answer" };
  if (!("problem" in facts && pulumi.runtime.isDryRun()))
    return calicoObstacles(recorded, versions.calico, facts);
  if (dropsAdminPolicies(recorded, versions.calico))
    await pulumi.log.info(
      `Not checked: AdminNetworkPolicies, which Calico ${versions.calico} does not enforce. Reason: ${facts.problem}`,
    );
  return [];
}
