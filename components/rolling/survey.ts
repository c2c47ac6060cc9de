import { AdvisedError, seenIn } from "../host/advisedError";
import { runPhase } from "../host/phases";
import { UnreachableError, type Remote } from "../host/remote";
import { retry } from "../host/retry";
import type { Hosts } from "./hosts";

/** A part of a host that restarts in a turn of its own. `node`: container runtime and kubelet. */
export type Part = "etcd" | "control-plane" | "node";

/** Where a host stands, as it says itself by phase `survey`. No other record of a rolling change exists. */
export interface Survey {
  readonly remote: Remote;
  /** Parts that differ from the config. */
  readonly parts: readonly Part[];
  /** Those of them that an earlier run left in the middle of a change. */
  readonly unfinished: readonly Part[];
  /** Programs of the control plane that have to restart. */
  readonly programs: readonly string[];
  /** Whether the kubelet gets settings by which fewer pods may fit. */
  readonly roomChanges: boolean;
  /** Whether the kubelet of a control plane node uses only that node's API server, as kubeadm sets it up. */
  readonly usesOwnApi: boolean;
  /** Versions that are installed. */
  readonly versions: Readonly<Partial<Record<"api" | "kubelet" | "containerd" | "etcd", string>>>;
  /** Version on which etcd's members have agreed, if this host has one that answers. No member of an earlier minor version can start. */
  readonly etcdCluster?: string | undefined;
}

/** Seconds for which a host may still boot after a loss of power. */
const BOOT_SECONDS = 30;

/** Asks hosts where they stand. @throws if one does not answer */
export function survey(remotes: readonly Remote[], hosts: Hosts): Promise<Survey[]> {
  return hosts.each(async (remote) => {
    await awaitLogin(remote);
    const said = await runPhase(remote, "survey");
    const { parts, unfinished, programs, room, api, kubelet, containerd, etcd } = said;
    const words = (text = ""): string[] => text.split(" ").filter(Boolean);
    return {
      remote,
      parts: words(parts) as Part[],
      unfinished: words(unfinished) as Part[],
      programs: words(programs),
      roomChanges: room !== undefined,
      usesOwnApi: said["own_api"] !== undefined,
      versions: { api, kubelet, containerd, etcd },
      etcdCluster: said["etcd_cluster"],
    };
  }, remotes);
}

async function awaitLogin(remote: Remote): Promise<void> {
  const problem = await retry(BOOT_SECONDS, async () => {
    try {
      await remote.run("true");
      return undefined;
    } catch (error) {
      remote.close();
      if (error instanceof UnreachableError) throw error;
      return error;
    }
  }).catch((error: unknown) => error);
  if (problem === undefined) return;
  throw problem instanceof UnreachableError
    ? new AdvisedError({
        seen: seenIn(problem),
        next: "start the host or, if it is permanently lost, write `lost: true` into its entry; then pulumi up again",
      })
    : (problem as Error);
}
