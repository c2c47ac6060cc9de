import { AdvisedError, seenIn } from "../host/advisedError";
import { runPhase } from "../host/phases";
import { UnreachableError, type Remote } from "../host/remote";
import { retry } from "../host/retry";
import { ensureScript } from "../host/scriptFile";
import type { HostPart, JoinState, Survey } from "./observation";

/** Seconds for which a host may still boot after a loss of power. */
const BOOT_SECONDS = 30;

/** Asks a host how it differs from the config that it has staged. @param script that config's, if the caller has it @throws if it does not answer */
export async function survey(remote: Remote, script?: string): Promise<Survey> {
  await awaitLogin(remote);
  // Someone may have run `up` with another copy of the state since this one copied its script.
  if (script !== undefined) await ensureScript(remote, remote.host.role, script);
  const said = await runPhase(remote, "survey").catch(async (error: unknown) => {
    await requireBuilt(remote);
    throw error;
  });
  const { parts, unfinished, programs, room, api, kubelet, containerd, etcd } = said;
  const words = (text = ""): string[] => text.split(" ").filter(Boolean);
  return {
    name: remote.host.name,
    parts: words(parts) as HostPart[],
    unfinished: words(unfinished) as HostPart[],
    programs: words(programs),
    roomChanges: room !== undefined,
    usesOwnApi: said["own_api"] !== undefined,
    versions: { api, kubelet, containerd, etcd },
    etcdCluster: said["etcd_cluster"],
  };
}

/** The parts that a run has left in the middle of a change (host/scripts/trial.sh). */
export async function unfinishedParts(remote: Remote): Promise<HostPart[]> {
  const names = await remote.run("ls /var/lib/ha-kubernetes/before").catch(() => "");
  return names.split("\n").filter(Boolean) as HostPart[];
}

/** Reads the marks of node/scripts/node.sh and etcd/scripts/etcd.sh; undefined if the host does not answer. */
export async function joinStateOf(remote: Remote): Promise<JoinState | undefined> {
  const marks = await remote.run("ls /var/lib/ha-kubernetes || true").catch(() => undefined);
  const has = (mark: string): boolean => marks?.split("\n").includes(mark) === true;
  if (marks === undefined) return undefined;
  if (has(remote.host.role === "etcd" ? "etcd-served" : "built")) return "done";
  return has("kubeadm-started") ? "begun" : "none";
}

async function requireBuilt(remote: Remote): Promise<void> {
  const { name } = remote.host;
  const state = await joinStateOf(remote);
  if (state === "none" || state === "begun")
    throw new AdvisedError({
      seen: `${name} is not part of the cluster, although this state has built it. Likely cause: someone has removed it with another copy of the state`,
      next: `get the newest config and state; or write \`lost: true\` into its entry and run pulumi up, delete the entry and run pulumi up, then add it again`,
    });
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
