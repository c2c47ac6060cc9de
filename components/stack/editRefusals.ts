/** Edits that are no steps of the plan, but would harm the cluster as it is. */
import * as pulumi from "@pulumi/pulumi";
import { seenIn } from "../host/advisedError";
import { retry } from "../host/retry";
import { readCalico, readChangingNamespaces } from "../observe/addOns";
import type { Observation } from "../observe/observation";
import type { RunningCluster } from "../observe/runningCluster";
import { calicoObstacles, dropsAdminPolicies } from "../plan/calico";
import { namespaceRefusals } from "../plan/namespaces";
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

/** Why add-ons can't be switched on or off. */
export async function refusalsOfAddOns(cluster: RunningCluster, spec: ClusterSpec): Promise<string[]> {
  const wanted = addOnNamespaces(spec);
  // This run may be the one that repairs the API.
  const seen = await cluster
    .inTime(retry(10, () => readChangingNamespaces(cluster.kube, wanted)))
    .catch(async (error: unknown) => {
      await pulumi.log.info(`Not checked: the add-ons' namespaces. Reason: ${seenIn(error)}`);
      return [];
    });
  // Reading the state is slow.
  return seen.some(({ foreign }) => foreign.length > 0)
    ? namespaceRefusals(seen, wanted, await storedNamespaces())
    : [];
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
