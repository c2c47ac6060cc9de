import { z } from "zod";
import { directoryKeys, oneDirectory, withFolder } from "./directoryKeys";
import { error, type RuleProblem } from "./rules";
import type { ClusterConfig } from "./schema";
import { about, secretName, text, type DeepReadonly } from "./schemaHelpers";
import { classesOn, STORAGE_CLASSES } from "./storageClasses";
import { checkAddressOrName, checkHostAndPort } from "./validators/addresses";
import {
  checkCephName,
  checkCephUser,
  checkFolder,
  checkFsid,
  checkMountOption,
  checkShare,
} from "./validators/storage";

const cephSchema = z.strictObject({
  clusterId: text(checkFsid).meta(about("Its fsid, as `ceph fsid` prints it.")),
  monitors: z
    .array(text((value) => checkHostAndPort(value, "192.168.10.51:6789")))
    .min(1)
    .meta(about("Its monitors, host:port with the port of messenger v1.")),
  pool: text(checkCephName).meta(about("Pool of block devices (RBD) for the volumes.")),
  user: text(checkCephUser)
    // As in Ceph's own docs (docs.ceph.com, rbd-kubernetes).
    .default("kubernetes")
    .meta(about("Ceph user that creates and maps volumes, without `client.` before it.")),
  keySecret: secretName("cephKey").meta(about("Name of the secret config key that holds the user's key.")),
});

const nfsSchema = z.strictObject({
  server: text(checkAddressOrName).meta(about("Address or name of the NFS server.")),
  share: text(checkShare).meta(about("Exported path, in which each volume is a directory.")),
  mountOptions: z
    .array(text(checkMountOption))
    // Version 4.1 needs one port (2049) and no daemon for locks, and holds locks over a restart of the server (RFC 8881); without it
    // client and server may agree on version 3.
    .default(["nfsvers=4.1"])
    .meta(about("Options of the mounts.")),
});

/** Where Linux keeps the data of programs (FHS 3.0, 5.8), and no other program's own. */
const LOCAL_PATH = "/var/lib/local-path";

/** Section `storage`. */
export const storageSchema = z
  .strictObject({
    localPath: z
      .strictObject({
        enabled: z
          .boolean()
          .default(true)
          .meta(about("Class `local-path`, and `fast-ssd` if Ceph is not configured.")),
        ...directoryKeys(
          checkFolder,
          about(
            "Directory for local volumes on every worker, ideally a dedicated disk.",
            `\`${LOCAL_PATH}\``,
          ),
        ),
      })
      .check(oneDirectory)
      .prefault({})
      .meta(about("Volumes on the workers' own disks; each stays on its worker.")),
    ceph: cephSchema.optional().meta(about("Class `ceph-rbd-ssd`: volumes on your Ceph cluster.", "none")),
    nfs: nfsSchema
      .optional()
      .meta(about("Class `nfs-client`: directories on your NFS server (ReadWriteMany).", "none")),
    defaultClass: z
      .enum(STORAGE_CLASSES)
      .optional()
      .meta(about("The default StorageClass; it must be enabled.", "the first enabled: Ceph, local, NFS")),
  })
  .prefault({})
  .meta(about("Volumes for workloads."));

/** A Ceph cluster that exists already. */
export type CephSpec = DeepReadonly<z.output<typeof cephSchema>>;

/** An NFS server that exists already. */
export type NfsSpec = DeepReadonly<z.output<typeof nfsSchema>>;

/** Volumes of the cluster's workloads; without a `defaultClass`, claims that name no class wait for ever. */
export type StorageSpec = DeepReadonly<
  Omit<z.output<typeof storageSchema>, "localPath"> & { localPath: { enabled: boolean; folder: string } }
>;

/** The section with every default. */
export function storageSpec(storage: z.output<typeof storageSchema>): StorageSpec {
  const defaultClass = storage.defaultClass ?? classesOn(storage)[0];
  return {
    ...storage,
    localPath: withFolder(storage.localPath, LOCAL_PATH),
    ...(defaultClass && { defaultClass }),
  };
}

/** Port of Ceph's messenger v2 (IANA, docs.ceph.com, msgr2): the kernel's client speaks v1 unless each map tells it otherwise. */
const MESSENGER_V2_PORT = ":3300";

/** The kernel can map volumes by Ceph's monitors. */
function* monitors({ storage }: ClusterConfig): Generator<RuleProblem> {
  const all = storage.ceph?.monitors ?? [];
  for (const [i, monitor] of all.entries()) {
    const path = `storage.ceph.monitors[${i}]`;
    const first = all.indexOf(monitor);
    if (first < i)
      yield error(path, monitor, `is also storage.ceph.monitors[${first}]`, "delete one of them");
    if (monitor.endsWith(MESSENGER_V2_PORT)) {
      const message = "is the port of messenger v2, by which the kernel maps no volume";
      yield error(path, monitor, message, `write ${monitor.slice(0, -MESSENGER_V2_PORT.length)}:6789`);
    }
  }
}

/** Settings that switch each class on. */
const SWITCHES = {
  "ceph-rbd-ssd": "storage.ceph",
  "local-path": "storage.localPath.enabled: true",
  "nfs-client": "storage.nfs",
} as const;

/** The default class is on. */
function* defaultClass({ storage }: ClusterConfig): Generator<RuleProblem> {
  const classes = classesOn(storage);
  const chosen = storage.defaultClass;
  if (chosen === undefined || classes.includes(chosen)) return;
  const others = classes.length === 0 ? "" : `, or write ${classes.join(" or ")}`;
  yield error(
    "storage.defaultClass",
    chosen,
    "is a class that is not on",
    `set ${SWITCHES[chosen]}${others}`,
  );
}

/** Rules of section `storage`. */
export const storageRules = [monitors, defaultClass];
