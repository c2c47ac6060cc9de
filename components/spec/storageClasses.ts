import type { StorageSpec } from "./types";

/** Names of the storage classes that a config can switch on. */
export const STORAGE_CLASSES = ["ceph-rbd-ssd", "local-path", "nfs-client"] as const;

/** Classes that are on; the first one is the default unless the config names another. */
export function classesOn({
  ceph,
  localPath,
  nfs,
}: Pick<StorageSpec, "ceph" | "nfs"> & {
  localPath: { enabled: boolean };
}): (typeof STORAGE_CLASSES)[number][] {
  const on = {
    "ceph-rbd-ssd": ceph !== undefined,
    "local-path": localPath.enabled,
    "nfs-client": nfs !== undefined,
  };
  return STORAGE_CLASSES.filter((name) => on[name]);
}

/**
 * Class of a database's volumes, where the default one won't do: Prometheus corrupts its samples on NFS.
 *
 * @see https://prometheus.io/docs/prometheus/latest/storage/#local-storage
 */
export function databaseClass(storage: StorageSpec): "fast-ssd" | undefined {
  const fast = storage.ceph !== undefined || storage.localPath.enabled;
  return storage.defaultClass === "nfs-client" && fast ? "fast-ssd" : undefined;
}
