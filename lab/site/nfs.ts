import { mkdtemp, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { inLabNetwork, type Lab } from "../lab";
import { startInNetns, waitForAnswer } from "../netnsServer";
import { outcomeOf } from "../run";
import { siteDirectory } from "./certificates";
import { INSIDE, needPrograms } from "./server";

/** A running NFS server. */
export interface Nfs {
  /** For `storage.nfs.server`. */
  readonly server: string;
  /** For `storage.nfs.share`. */
  readonly share: string;
  /** The share's directory on this machine. */
  readonly directory: string;
}

/** Starts Debian's NFS-Ganesha on the lab's bridge, with one share; it ends with the lab's network namespace. */
export async function serveNfs(lab: Lab): Promise<Nfs> {
  await needPrograms(lab, { "ganesha.nfsd": "nfs-ganesha-vfs" });
  const own = await siteDirectory(lab, "nfs");
  const [share, directory, config] = ["/srv/kubernetes", await mkdtemp(join(own, "share-")), join(own, "ganesha.conf")];
  await writeFile(
    config,
    `NFS_CORE_PARAM { Bind_Addr = ${INSIDE}; Protocols = 4; Enable_NLM = false; Enable_RQUOTA = false; Enable_UDP = false; }
NFSV4 { Graceless = true; RecoveryRoot = "${own}"; }
NFS_KRB5 { Active_krb5 = false; }
EXPORT { Export_Id = 1; Path = "${directory}"; Pseudo = "${share}"; Access_Type = RW; Squash = no_root_squash; SecType = sys; FSAL { Name = VFS; } }
`,
  );
  startInNetns(lab, "ganesha.nfsd", ["-F", "-f", config, "-L", join(own, "log"), "-p", join(own, "pid")]);
  const connect = inLabNetwork(lab, "bash", "-c", `exec 3<>/dev/tcp/${INSIDE}/2049`);
  await waitForAnswer(`the NFS server at ${INSIDE}`, async () => (await outcomeOf("nsenter", connect)).code === 0);
  return { server: INSIDE, share, directory };
}
