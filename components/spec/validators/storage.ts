import type { ValueError } from "../problems";

/** Validates a folder on the hosts that no other program uses. */
export function checkFolder(text: string): ValueError | undefined {
  if (!/^(\/[-\w.]+)+$/.test(text) || text.split("/").some((part) => part === "." || part === "..")) {
    return {
      message: "is not an absolute path of letters, digits, - _ and . without a slash at its end",
      cure: "write it like /var/lib/local-path",
      meant: withoutLastSlash(text),
    };
  }
  return !SYSTEM_FOLDERS.test(text)
    ? undefined
    : {
        message: "is a directory of the host's system",
        cure: "choose one that holds nothing else, such as /var/lib/local-path",
      };
}

function withoutLastSlash(path: string): string {
  return path.replace(/\/+$/, "");
}

/** Folders whose content the system or Kubernetes itself owns. */
const SYSTEM_FOLDERS =
  /^\/(bin|boot|dev|etc|lib|lib64|proc|root|run|sbin|sys|usr)(\/|$)|^\/(home|media|mnt|opt|srv|tmp|var|var\/lib)$|^\/var\/lib\/(kubelet|containerd|etcd|cni)(\/|$)/;

/** Validates the path of an NFS export. */
export function checkShare(text: string): ValueError | undefined {
  return /^(\/|(\/[-\w.]+)+)$/.test(text) && !text.split("/").some((part) => part === "." || part === "..")
    ? undefined
    : {
        message: "is not an absolute path of letters, digits, - _ and . without a slash at its end",
        cure: "write it like /srv/kubernetes",
        meant: withoutLastSlash(text),
      };
}

/** Validates a mount option. */
export function checkMountOption(text: string): ValueError | undefined {
  return /^[a-z][a-z0-9_]*(=[^\s,]+)?$/.test(text)
    ? undefined
    : { message: "is not one mount option", cure: "write each as a line of its own, such as nfsvers=4.1" };
}

/** Validates the name of a bucket (S3's rules for buckets, without dots, which break TLS). */
export function checkBucket(text: string): ValueError | undefined {
  return /^[a-z0-9](?:[a-z0-9-]{1,61}[a-z0-9])$/.test(text)
    ? undefined
    : {
        message: "is not the name of a bucket (3 to 63 lower case letters, digits and hyphens)",
        cure: "write it like cluster-backups",
      };
}

/** Validates a folder in a bucket. */
export function checkPrefix(text: string): ValueError | undefined {
  return /^[\w.-]+(\/[\w.-]+)*$/.test(text)
    ? undefined
    : {
        message: "is not a directory in a bucket (letters, digits, - _ and ., no slash at either end)",
        cure: "write it like clusters/prod",
        meant: withoutLastSlash(text).replace(/^\//, ""),
      };
}

/** Validates the id of a Ceph cluster. */
export function checkFsid(text: string): ValueError | undefined {
  return /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(text)
    ? undefined
    : {
        message: "is not the fsid of a Ceph cluster (a UUID in lower case)",
        cure: "ceph fsid",
        meant: text.toLowerCase(),
      };
}

/** Validates the name of a pool of Ceph. */
export function checkCephName(text: string): ValueError | undefined {
  return CEPH_NAME.test(text)
    ? undefined
    : { message: "is not the name of a pool", cure: "copy it from ceph osd pool ls" };
}

/** Validates the name of a user of Ceph. */
export function checkCephUser(text: string): ValueError | undefined {
  if (text.startsWith("client.")) {
    return {
      message: "begins with its type, which the driver puts there itself",
      cure: `write ${text.slice(7)}`,
      meant: text.slice(7),
    };
  }
  return CEPH_NAME.test(text)
    ? undefined
    : { message: "is not the name of a user", cure: "copy it from ceph auth ls, without client." };
}

const CEPH_NAME = /^[A-Za-z0-9_][-\w.]*$/;
