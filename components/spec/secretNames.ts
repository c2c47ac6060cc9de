import type { ClusterSpec, ReceiversSpec, ServicesSpec } from "./types";

/** Names of the secret config keys that a cluster and its services need, each with the key of the config that names it. */
export function secretNames(
  cluster: Omit<ServicesSpec, "warnings"> & Partial<Pick<ClusterSpec, "etcd" | "proxy" | "registries">>,
): Map<string, string> {
  const { etcd, storage, monitoring, logs, backup } = cluster;
  return new Map([
    // The checked cluster has the remote store in a group of its own, the config has not.
    ...secretsIn("etcd.backup", etcd?.backup?.store),
    ...secretsIn("proxy", cluster.proxy),
    ...secretsIn("registries", cluster.registries),
    ...secretsIn("storage", storage),
    ...secretsIn("monitoring", monitoring),
    ...secretsIn("logs", logs),
    ...secretsIn("backup", backup),
  ]);
}

/** Names of the secret config keys that receivers of alerts need, each with the key of the config that names it. */
export function receiverSecretNames(receivers: ReceiversSpec): Map<string, string> {
  return new Map(secretsIn("monitoring.receivers", receivers));
}

/** The value of the secret that the config key `path` names; throws if `secrets` lacks it. */
export function givenSecret<T>(
  secrets: Readonly<Record<string, T>> | undefined,
  name: string,
  path: string,
): T {
  const value = secrets?.[name];
  if (value === undefined) {
    throw new Error(`${path} names the secret ${name}, which is not given. Next: give it in \`secrets\``);
  }
  return value;
}

/** Every key that ends in "Secret" names a secret; a group that is switched off needs none. */
function secretsIn(path: string, value: unknown): [name: string, path: string][] {
  if (typeof value === "string") return path.endsWith("Secret") ? [[value, path]] : [];
  if (typeof value !== "object" || value === null || ("enabled" in value && value.enabled === false))
    return [];
  return Object.entries(value).flatMap(([key, part]) => secretsIn(`${path}.${key}`, part));
}
