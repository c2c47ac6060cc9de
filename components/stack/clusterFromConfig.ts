import * as pulumi from "@pulumi/pulumi";
import { accessTo, type Access } from "../access";
import { HaCluster } from "../cluster";
import type { HaClusterArgs } from "../clusterArgs";
import { valueOf } from "../host/outputs";
import { requirePrerequisites } from "../host/prerequisites";
import { ownStack } from "../resources/change/storedState";
import { NewHostsCheck } from "../resources/hostCheck/newHostsCheck";
import { requireReleasedVip } from "../resources/loadbalancer/releasedVip";
import { withKeysStillUsed } from "../resources/pki/clusterKeys";
import { RELEASE } from "../release";
import { versionsInUse, versionWarnings } from "../spec/advisories";
import type { ChosenVersions } from "../spec/availableVersions";
import { CA_NAMES } from "../spec/ownCas";
import { parseCluster, type ParseOptions } from "../spec/parse";
import { asAdopted, builtWith, readRecord, type BuiltWith } from "../spec/record/builtWith";
import type { ClusterSpec } from "../spec/types";
import { firstVersions } from "./firstVersions";
import { PendingValues } from "./pendingValues";
import { previewPlan, runningImages } from "./preview";
import { runningVersion } from "./runningVersion";
import { previewRotation } from "./rotationPreview";
import { StackConfig, withoutStackTrace } from "./stackConfig";
import { warnOfUnreachableHosts } from "./unreachableHosts";

/** Arguments of {@link clusterFromConfig}. */
export interface ClusterFromConfigArgs extends Pick<HaClusterArgs, "calicoChart" | "cephChart" | "nfsChart"> {
  /** The cluster, if the program computes it; addresses and host keys may be Outputs. Default: the key `ha-kubernetes:cluster` of the stack's config, which `ha adopt` needs. */
  cluster?: unknown;
  /** A check of the program's own, which throws to refuse the config before any resource is made. */
  validate?: (spec: ClusterSpec) => void;
}

/** Outputs that the stack must export under these names. The next run and the command `ha` read them. */
export interface ClusterOutputs
  extends
    Pick<HaCluster, "kubeconfig" | "endpoint" | "statsPassword">,
    Partial<Pick<HaCluster, "grafanaPassword" | "backupRepositoryPassword">> {
  /** Hosts and ssh key, for the command `ha`; secret. */
  readonly access: pulumi.Output<Access>;
  /** The record of the cluster, with which the next run compares the config. */
  readonly builtWith: pulumi.Output<BuiltWith>;
  /** Version of this package that ran the last complete `up`; for people, so a program may leave it out. */
  readonly release?: pulumi.Output<string>;
}

/** Result of {@link clusterFromConfig}. */
export interface StackCluster {
  /** The component. Resources of the program go into the cluster by its `provider`. */
  readonly cluster: HaCluster;
  /** The checked config. */
  readonly spec: ClusterSpec;
  /** Outputs for the stack. */
  readonly outputs: ClusterOutputs;
}

/**
 * Builds the cluster of the running stack, with every guard: it compares the config with the record of the last `up`, refuses changes that
 * would harm the running cluster, and reads CAs and secrets from the stack's config. A stack has one such cluster, and must export `outputs`.
 */
export async function clusterFromConfig(
  { cluster: written, validate, ...charts }: ClusterFromConfigArgs = {},
  opts?: pulumi.ComponentResourceOptions,
): Promise<StackCluster> {
  await requirePrerequisites();
  const config = new StackConfig();
  const { builtWith: before, access, release, backupPassword } = await earlierRun();
  const ownCas = {
    clusterCa: config.ownCa("clusterCa", !before),
    frontProxyCa: config.ownCa("frontProxyCa", !before),
    etcdCa: config.ownCa("etcdCa", !before),
  };
  const pending = new PendingValues();
  const input = (await pending.resolve(written, access)) ?? config.cluster();
  const remembered = { builtWith: before, ownCas, renames: true };
  const options = { ...remembered, runningVersion: await runningVersion(input, remembered, access) };
  const first = before ? {} : await versionsOfSite(input, parsed(input, options), config, charts);
  const spec = pending.announced(parsed(input, { ...options, firstVersions: first }));
  for (const name of CA_NAMES) if (spec.rotation?.raised.includes(name)) config.ownCa(name, true);
  validate?.(spec);
  logWarnings([...spec.warnings, ...versionWarnings(versionsInUse(readRecord(builtWith(spec))), new Date())]);
  const adopted = config.adoptedKeys(readRecord(before ?? {}).adopted);
  const privateKey = config.privateKey(spec);
  if (access) await requireReleasedVip(spec, access.hosts, privateKey);
  const memory = { hosts: access?.hosts, record: before && readRecord(before) };
  const announced = (before ?? access) && (await previewPlan(spec, memory, privateKey));
  const rotationSeen = spec.rotation && access && (await previewRotation(spec, access.hosts, privateKey));
  const warned = access && warnOfUnreachableHosts(spec, access.hosts, privateKey, access);
  const newHosts = new NewHostsCheck(spec, access?.hosts);
  const args = {
    ...config.charts(spec.versions),
    ...charts,
    cluster: spec,
    privateKey,
    announced,
    rotationSeen,
    earlierBackupPassword: backupPassword,
    ...(adopted && withKeysStillUsed(spec, adopted, (await valueOf(adopted))?.generations)),
    ...Object.fromEntries(Object.entries(ownCas).filter(([, ca]) => ca !== undefined)),
    secrets: config.secrets(spec),
  };
  const cluster = new HaCluster(spec.name, args, newHosts.holding(pending.ordering(opts)));
  // Only here, as the connections take up to ten seconds, in which Pulumi works already.
  await Promise.all([warned, newHosts.run(cluster.clusterId, privateKey)]);
  const { kubeconfig, endpoint, statsPassword, grafanaPassword } = cluster;
  // The backups stay in the bucket when `backup` leaves the config, and nothing else has their password.
  const backupRepositoryPassword = cluster.backupRepositoryPassword ?? backupPassword;
  /** An output that describes the cluster. It changes only after the checks have passed, and stays as it was if the run has left out a step. */
  const recorded = <T>(now: pulumi.Output<T>, earlier: T | undefined): pulumi.Output<T> =>
    pulumi.runtime.isDryRun()
      ? now
      : (cluster.complete.apply((complete) => (complete ? now : earlier)) as pulumi.Output<T>);
  const afterChecks = <T>(value: T): pulumi.Output<T> => cluster.findings.apply(() => value);
  const hosts = pulumi.all([cluster.clusterId, privateKey]).apply(([id, key]) => accessTo(spec, id, key));
  const outputs: ClusterOutputs = {
    kubeconfig,
    endpoint,
    statsPassword,
    ...(grafanaPassword && { grafanaPassword }),
    ...(backupRepositoryPassword && { backupRepositoryPassword }),
    access: pulumi.secret(recorded(hosts, access)),
    builtWith: recorded(afterChecks(builtWith(spec, adopted ? asAdopted(before) : before)), before),
    release: recorded(afterChecks(RELEASE), release),
  };
  return { cluster, spec, outputs };
}

/** Record and hosts of this stack's cluster; undefined before its first complete `up`. */
async function earlierRun(): Promise<{
  builtWith?: BuiltWith;
  access?: Access;
  release?: string;
  backupPassword?: pulumi.Output<string>;
}> {
  const stack = new pulumi.StackReference(ownStack());
  const output = async (key: string): Promise<unknown> => {
    const details: { value?: unknown; secretValue?: unknown } = await stack.getOutputDetails(key);
    return details.value ?? details.secretValue;
  };
  const [record, access, release, password] = await Promise.all(
    ["builtWith", "access", "release", "backupRepositoryPassword"].map(output),
  );
  return {
    builtWith: record as BuiltWith | undefined,
    access: access as Access | undefined,
    release: release as string | undefined,
    backupPassword: typeof password === "string" ? pulumi.secret(password) : undefined,
  };
}

/** The versions that suit the site of a stack without a record. @param cluster its config, with the pinned versions */
async function versionsOfSite(
  input: unknown,
  cluster: ClusterSpec,
  config: StackConfig,
  { calicoChart }: ClusterFromConfigArgs,
): Promise<ChosenVersions> {
  const { versions } = input as { versions?: { calico?: unknown } | null };
  return firstVersions(cluster, {
    directory: config.chartsDirectory(),
    chart: calicoChart,
    namesCalico: Boolean(versions?.calico),
    running: config.adoptedKeys(false) && (await runningImages(cluster, config.privateKey(cluster))),
  });
}

/** Reports all errors of the config at once, without a stack trace. */
function parsed(input: unknown, options: ParseOptions): ClusterSpec {
  return withoutStackTrace(() => parseCluster(input, options));
}

/** Shows the warnings of a config in Pulumi's output. */
export function logWarnings(warnings: ClusterSpec["warnings"]): void {
  for (const { path, value, message, cure } of warnings)
    void pulumi.log.warn(`${path} (${value}): ${message}. ${cure}`);
}
