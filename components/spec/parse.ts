import { acceptedParts, isGroup } from "./acceptedParts";
import { ADD_ONS, KEYED_ADD_ONS, pinnedVersion, type AddOn, type AddOnVersions } from "./addOnVersions";
import { artifactsRules, artifactSource } from "./artifactSource";
import { asTyped } from "./asTyped";
import type { ChosenVersions } from "./availableVersions";
import { backupRule, backupSpec } from "./backup";
import { changesSince } from "./changes";
import { controlPlaneSpec, FAST_FAILOVER, NODE_SETTINGS } from "./controlPlane";
import { endpointRule } from "./endpoint";
import { etcdSpec } from "./etcd";
import { etcdBackupRules } from "./etcdBackup";
import { hostRules, hostSpecs } from "./hosts/hosts";
import { originsOf } from "./hosts/origins";
import { kubeletRules, kubeletSpec } from "./kubelet";
import { loadBalancerRule, preferredFirst } from "./loadBalancer";
import { logsRules, logsSpec } from "./logs";
import { metallbRules } from "./metallb";
import { monitoringRules, monitoringSpec } from "./monitoring";
import { networkRules, networkSpec } from "./network";
import { caFingerprints, type OwnCas } from "./ownCas";
import { uninstallable } from "./ownChecksums";
import { ConfigError } from "./problems";
import { DEFAULT_VERSIONS } from "./programVersions";
import { proxyRule } from "./proxy";
import { readRecord, type BuiltWith } from "./record/builtWith";
import { caughtUp } from "./upgradePath";
import { keptAddOns } from "./record/keptAddOns";
import type { ClusterRecord } from "./record/record";
import { dockerHubRule, registriesRule } from "./registries";
import { removedFlagsRule } from "./removedFlags";
import { rotationSpec } from "./rotation";
import { applyRules, topologyOf, type Rule } from "./rules";
import { samplesRules, samplesSpec } from "./samples";
import { clusterSchema, servicesSchema, type ClusterConfig, type ServicesConfig } from "./schema";
import { readConfig } from "./schemaErrors";
import { addOnsIn, type ServiceInputs } from "./services";
import { storageRules, storageSpec } from "./storage";
import type { ClusterSpec, Role, ServicesSpec } from "./types";
import { urlsRule } from "./urls";
import { versionRule, versionsOfPatch } from "./versions";

/** Rules of the sections about services. */
const SERVICE_RULES: readonly Rule[] = [
  ...storageRules,
  ...monitoringRules,
  ...logsRules,
  ...samplesRules,
  backupRule,
];

/** Every rule, in the order in which its problems are printed. */
const CLUSTER_RULES: readonly Rule[] = [
  ...hostRules,
  loadBalancerRule,
  endpointRule,
  ...networkRules,
  ...metallbRules,
  ...kubeletRules,
  ...artifactsRules,
  urlsRule,
  proxyRule,
  registriesRule,
  dockerHubRule,
  versionRule,
  removedFlagsRule,
  ...etcdBackupRules,
  ...SERVICE_RULES,
];

/** What is known of the cluster beside its config. */
export interface ParseOptions {
  /**
   * Settings that the living cluster was built with, exported by an earlier run; `{}` if they are not known.
   * Counts below the profile's range, and one master or etcd member above it, are then warnings, as a host may be on
   * its way out or in. A change that `up` can't carry over is a problem.
   *
   * Default: the cluster is about to be created.
   */
  readonly builtWith?: BuiltWith;
  /**
   * The operator's own CAs, as they are given to `HaCluster`; on a living cluster a change of them is a problem.
   *
   * Default: CAs are neither recorded nor compared.
   */
  readonly ownCas?: OwnCas;
  /**
   * Whether a running cluster may get another name. Only for a program that names its resources by the result's `name`, which stays the first one.
   *
   * Default: another name is a problem.
   */
  readonly renames?: boolean;
  /**
   * Versions for a cluster without a record, where its config names none.
   *
   * Default: the pinned ones.
   */
  readonly firstVersions?: ChosenVersions;
  /**
   * The version of Kubernetes that the cluster was seen to run. It counts if it is later than the record's.
   *
   * Default: the record's.
   */
  readonly runningVersion?: string | undefined;
}

/** The checked, complete and frozen cluster of a config; throws a ConfigError with every problem at once. */
export function parseCluster(
  input: unknown,
  { builtWith, ownCas, renames = false, firstVersions = {}, runningVersion }: ParseOptions = {},
): ClusterSpec {
  const record = builtWith && caughtUp(readRecord(builtWith), runningVersion);
  const { config, errors: ofSchema } = readConfig(clusterSchema, withRunningVersion(input, record));
  const ofRules = applyRules(CLUSTER_RULES, config, record !== undefined);
  const ofCas = ownCas ? caFingerprints(ownCas) : { fingerprints: {}, problems: [] };
  const first = renames ? record?.settings.name : undefined;
  const spec =
    ofSchema.length === 0
      ? complete(
          { ...config, name: first ?? config.name },
          ofCas.fingerprints,
          record,
          config.name,
          firstVersions,
        )
      : undefined;
  const ofChanges = spec && record ? changesSince(record, spec) : [];
  const errors = [
    ...ofSchema,
    ...ofRules.errors,
    ...ofCas.problems,
    ...ofChanges,
    ...(spec ? uninstallable(spec) : []),
  ];
  if (spec === undefined || errors.length > 0) throw new ConfigError(errors, ofRules.warnings);
  return deepFreeze({ ...spec, warnings: ofRules.warnings });
}

/**
 * The checked, complete and frozen services of a config without hosts, for a cluster that another tool built. The config has the cluster's
 * `name`, the `profile` nearest to its size, and the settings of `storage`, `monitoring`, `logs`, `samples`, `backup` and the add-ons' `versions` that differ from the
 * defaults. Rules that count hosts are left out. Throws a ConfigError with every problem at once.
 */
export function parseServices(input: unknown): ServicesSpec {
  const { config, errors: ofSchema } = readConfig(servicesSchema, input);
  // A rule ends where it asks for hosts, as they are missing here.
  const withoutHosts = acceptedParts(
    clusterSchema,
    asTyped(clusterSchema, { ...(isGroup(input) ? input : {}), hosts: undefined }),
  );
  // Nothing tells whether these services run already.
  const ofRules = applyRules([...SERVICE_RULES, (parts) => urlsRule(parts, true)], withoutHosts, false);
  const errors = [...ofSchema, ...ofRules.errors];
  if (errors.length > 0) throw new ConfigError(errors, "services");
  return deepFreeze({ ...servicesSpec(config), warnings: ofRules.warnings });
}

/** A running cluster whose config names no version keeps its own, whatever the default of this release is. */
function withRunningVersion(input: unknown, record: ClusterRecord | undefined): unknown {
  const running = record?.settings.kubernetesVersion;
  if (running === undefined || !isGroup(input)) return input;
  return { ...input, kubernetesVersion: input["kubernetesVersion"] ?? running };
}

/** The config with every default; undefined for a version that is not supported, which a rule reports. */
function complete(
  config: ClusterConfig,
  fingerprints: ClusterSpec["caFingerprints"],
  record: ClusterRecord | undefined,
  newName: string,
  first: ChosenVersions,
): Omit<ClusterSpec, "warnings"> | undefined {
  const { name, profile, architecture, endpoint, loadBalancer, ignorePreflightErrors, ssh } = config;
  const versions = versionsOfPatch(config.kubernetesVersion);
  if (versions === undefined) return undefined;
  const listed = config.hosts.flatMap((host) => hostSpecs(host, ssh));
  const byRole = (role: Role) => listed.filter((host) => host.role === role && host.lost !== true);
  const [etcd, masters, before] = [byRole("etcd"), byRole("master"), record?.hosts ?? []];
  return {
    name,
    ...(newName !== name && { newName }),
    profile,
    topology: topologyOf(config),
    architecture,
    versions: { ...versions, ...programsOf(first), ...record?.versions, ...programsOf(config.versions) },
    ...(config.upgrade && { upgrade: config.upgrade }),
    ...(config.rotation && { rotation: rotationSpec(config.rotation, record) }),
    artifacts: artifactSource(config.artifacts),
    ...(config.proxy && { proxy: config.proxy }),
    ...(config.trustedCas && { trustedCas: config.trustedCas }),
    ...(config.registries && { registries: config.registries }),
    endpoint,
    loadBalancer,
    network: networkSpec(config.network, profile),
    etcd: {
      ...etcdSpec(config.etcd, name),
      ...(config.controlPlane.fastFailover === true && FAST_FAILOVER.etcd),
    },
    controlPlane: controlPlaneSpec(config.controlPlane, profile),
    node: NODE_SETTINGS[profile],
    kubelet: kubeletSpec(config.kubelet, record),
    ...servicesSpec(config, { ...first, ...keptAddOns(record, config) }),
    caFingerprints: fingerprints,
    ...(ssh.privateKey !== undefined && { sshPrivateKeySecret: ssh.privateKey }),
    ignorePreflightErrors,
    ...(config.protect !== undefined && { protect: config.protect }),
    ...(config.timeoutFactor !== undefined && { timeoutFactor: config.timeoutFactor }),
    hosts: {
      etcd,
      masters,
      workers: byRole("worker"),
      loadBalancers: preferredFirst(byRole("loadbalancer"), before),
    },
    living: record !== undefined,
    ...(record?.format !== undefined && { recordFormat: record.format }),
    origins: originsOf([etcd, masters], before),
    lostHosts: listed.filter(({ lost }) => lost === true),
  };
}

/** The keys of section `versions` that are not those of add-ons. */
function programsOf(versions: ClusterConfig["versions"] = {}): Partial<ClusterSpec["versions"]> {
  return Object.fromEntries(Object.entries(versions).filter(([key]) => key in DEFAULT_VERSIONS));
}

/** The services of a config with every default. @param kept versions of add-ons that hold where the config names none */
function servicesSpec(
  config: ServicesConfig & Pick<ClusterConfig, "metallb">,
  kept: AddOnVersions = {},
): ServiceInputs {
  const { name, profile, storage, monitoring, logs, samples, backup, metallb } = config;
  const pinned = {
    storage: storageSpec(storage),
    monitoring: monitoringSpec(monitoring, profile),
    logs: logsSpec(logs, profile),
    samples: samplesSpec(samples),
    ...(backup && { backup: backupSpec(backup, name) }),
    ...(metallb && { metallb }),
  };
  // Only of add-ons that are on, as the record has no others, and the next run must come to the same result.
  const on = addOnsIn(pinned);
  const wanted: AddOnVersions = { ...kept, ...config.versions };
  const differing = (addOns: readonly AddOn[]): AddOnVersions =>
    Object.fromEntries(
      addOns.flatMap((addOn) => {
        const version = wanted[addOn] ?? pinnedVersion(addOn);
        return addOn in on && version !== pinnedVersion(addOn) ? [[addOn, version]] : [];
      }),
    );
  const versions = differing(KEYED_ADD_ONS);
  const versioned = Object.keys(versions).length > 0 && { versions };
  return {
    storage: { ...pinned.storage, ...versioned },
    monitoring: { ...pinned.monitoring, ...versioned },
    logs: { ...pinned.logs, ...versioned },
    samples: samplesSpec(samples, differing(ADD_ONS)),
    ...(pinned.backup && { backup: { ...pinned.backup, ...versioned } }),
    ...(metallb && { metallb: { ...metallb, ...versioned } }),
  };
}

function deepFreeze<T>(value: T): T {
  if (typeof value === "object" && value !== null && !Object.isFrozen(value)) {
    Object.freeze(value);
    for (const part of Object.values(value)) deepFreeze(part);
  }
  return value;
}
