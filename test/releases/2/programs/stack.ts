// Frozen from f5279d2 by test/releases/freeze.ts. If it fails, fix the package, not this file.
import * as pulumi from "@pulumi/pulumi";
import {
  accessTo,
  builtWith,
  ConfigError,
  HaCluster,
  parseCluster,
  previewHosts,
  secretNames,
  warnOfUnreachableHosts,
  withKeys,
  type Access,
  type BuiltWith,
  type ClusterKeys,
  type ClusterSpec,
  type ExistingCa,
} from "../../../../components";

// The SDK formats a stack trace for each of its promises. With V8's default of ten frames that takes a fifth of the program's time.
Error.stackTraceLimit = 4;

const config = new pulumi.Config("ha-kubernetes");

/** Secret config key in which `ha adopt` puts the keys of a living cluster whose Pulumi state was lost. */
const ADOPTED_KEYS = "adoptedKeys";

export = async () => {
  const { builtWith: before, access } = await earlierRun();
  const ownCas = {
    clusterCa: existingCa("clusterCa"),
    frontProxyCa: existingCa("frontProxyCa"),
    etcdCa: existingCa("etcdCa"),
  };
  const cluster = checked(() => parseCluster(config.requireObject("cluster"), { builtWith: before, ownCas }));
  const adopted = adoptedKeys(before);
  const sshKey = privateKey(cluster.sshPrivateKeySecret);
  if (access) await previewHosts(cluster, access.hosts, sshKey);
  const warned = access && warnOfUnreachableHosts(cluster, access.hosts, sshKey);
  const ha = new HaCluster(cluster.name, {
    cluster,
    privateKey: sshKey,
    ...(adopted && withKeys(adopted)),
    ...Object.fromEntries(Object.entries(ownCas).filter(([, ca]) => ca !== undefined)),
    secrets: namedSecrets(cluster),
  });
  // Only here, as the connections take up to ten seconds, in which Pulumi works already.
  await warned;
  return {
    kubeconfig: ha.kubeconfig,
    endpoint: ha.endpoint,
    statsPassword: ha.statsPassword,
    ...(ha.grafanaPassword && { grafanaPassword: ha.grafanaPassword }),
    ...(ha.backupRepositoryPassword && { backupRepositoryPassword: ha.backupRepositoryPassword }),
    // For the command `ha`.
    access: pulumi.secret(
      pulumi.all([ha.clusterId, sshKey]).apply(([clusterId, key]) => accessTo(cluster, clusterId, key)),
    ),
    // Recorded only after the checks have passed: until then every setting may still change.
    builtWith: ha.findings.apply(() => ({
      ...builtWith(cluster, before),
      ...(adopted && { [ADOPTED_KEYS]: "yes" }),
    })),
  };
};

/** Settings and hosts of this stack's cluster; undefined before its first complete `up`. */
async function earlierRun(): Promise<{ builtWith?: BuiltWith; access?: Access }> {
  const name = `${pulumi.getOrganization()}/${pulumi.getProject()}/${pulumi.getStack()}`;
  const stack = new pulumi.StackReference(name);
  const [builtWith, access]: { value?: unknown; secretValue?: unknown }[] = await Promise.all(
    ["builtWith", "access"].map((output) => stack.getOutputDetails(output)),
  );
  return { builtWith: builtWith?.value as BuiltWith, access: access?.secretValue as Access };
}

/** Keys of the living cluster that this stack has adopted, if any. They must stay in the stack's config. */
function adoptedKeys(before: BuiltWith | undefined): pulumi.Output<ClusterKeys> | undefined {
  const keys = config.getSecretObject<ClusterKeys>(ADOPTED_KEYS);
  if (keys === undefined && before?.[ADOPTED_KEYS] !== undefined)
    throw new pulumi.RunError(
      `the secret ${ADOPTED_KEYS} is gone from the stack's config: without the cluster's keys, up would build a new cluster. ` +
        "Next: ha adopt",
    );
  return keys;
}

/** Private ssh key from the secret that the config names. A preview, such as that of a pull request, runs without it. */
function privateKey(name: string | undefined): pulumi.Output<string> | undefined {
  const key = name === undefined ? undefined : config.getSecret(name);
  if (name !== undefined && key === undefined) {
    const problem = `ssh.privateKey names the secret ${name}, which the stack does not have. Next: pulumi config set --secret ${name} < KEYFILE`;
    if (!pulumi.runtime.isDryRun()) throw new pulumi.RunError(problem);
    void pulumi.log.warn(problem);
  }
  return key;
}

/** Values of the secrets that the config names, by key. One error lists all missing ones; a preview runs without them. */
function namedSecrets(cluster: ClusterSpec): Record<string, pulumi.Output<string>> {
  const named = [...secretNames(cluster)];
  const missing = named.filter(([name]) => config.getSecret(name) === undefined);
  if (missing.length > 0) {
    const problem =
      `secrets that the config names are not in the stack: ${missing.map(([name, place]) => `${name} (${place})`).join(", ")}. ` +
      `Next: ${missing.map(([name]) => `pulumi config set --secret ${name}`).join("; ")}`;
    if (!pulumi.runtime.isDryRun()) throw new pulumi.RunError(problem);
    void pulumi.log.warn(problem);
  }
  return Object.fromEntries(named.map(([name]) => [name, config.getSecret(name) ?? pulumi.secret("")]));
}

/** The operator's own CA, if the stack's config has one. */
function existingCa(name: string): (ExistingCa & { certPem: string }) | undefined {
  const keyPem = config.getSecret(`${name}Key`);
  return keyPem && { certPem: config.require(`${name}Cert`), keyPem };
}

/** Logs the config's warnings, and reports all of its errors at once, without a stack trace. */
function checked(parse: () => ClusterSpec): ClusterSpec {
  try {
    const spec = parse();
    for (const { path, value, message, cure } of spec.warnings) {
      void pulumi.log.warn(`${path} (${value}): ${message}. ${cure}`);
    }
    return spec;
  } catch (error) {
    throw error instanceof ConfigError ? new pulumi.RunError(error.message) : error;
  }
}
