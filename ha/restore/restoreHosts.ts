import type { Hosts } from "../shared/hosts";
import { runPhase } from "../../components/host/phases";
import { answersBySsh, type Remote } from "../../components/host/remote";
import { Etcd } from "../../components/observe/etcd";
import { nameOf } from "../../components/plan/membership";
import { quorum } from "../../components/spec/quorum";
import type { MemberData, Snapshot } from "../backup/snapshots";

const IF_LOST = "if they are permanently lost, follow docs/operations/disaster-recovery.md";

/** Hosts that take part in a restore, and names of those that don't. */
export interface ReachableHosts {
  readonly members: readonly Remote[];
  /** Masters that have a control plane. */
  readonly masters: readonly Remote[];
  /** Names of the members and masters that are unreachable or excluded by `--without`. */
  readonly leftOut: readonly string[];
}

/** Options by which the operator agrees to a restore. */
export interface Consent {
  /** Don't ask for confirmation. */
  readonly yes?: boolean;
  /** Names of masters and members to leave out, separated by commas. */
  readonly without?: string;
}

/**
 * Finds the members and masters that are reachable by ssh. The others are left out: in the restored etcd they are members that are down.
 *
 * @throws if less than a majority of the members is reachable, or if `yes` is set and `without` does not name each unreachable host
 */
export async function reachableHosts(
  hosts: Hosts,
  { yes, without: names }: Consent,
): Promise<ReachableHosts> {
  const without = (names?.split(",") ?? []).filter((name) => !hosts.access.departed?.includes(name));
  const { members, masters } = hosts;
  const all = [...new Set([...members, ...masters])];
  const unknown = without.filter((name) => !all.some(({ host }) => host.name === name));
  if (unknown.length > 0)
    throw new Error(
      `--without names hosts that are neither control plane nodes nor etcd hosts: ${unknown.join(", ")}. Next: ha restore --help`,
    );
  const answers = await hosts.each(
    async (remote) => !without.includes(remote.host.name) && (await answersBySsh(remote)),
    all,
  );
  const answered = (remote: Remote) => answers[all.indexOf(remote)] === true;
  const reachable = {
    members: members.filter(answered),
    masters: masters.filter(answered),
    leftOut: all.filter((remote) => !answered(remote)).map(({ host }) => host.name),
  };
  if (reachable.members.length < quorum(members.length))
    throw new Error(
      `only ${reachable.members.length} of ${members.length} etcd hosts are reachable, without ${reachable.leftOut.join(", ")}: ` +
        `a restored etcd needs more than half. Next: start those hosts; ${IF_LOST}`,
    );
  if (reachable.masters.length === 0)
    throw new Error(`no control plane node answers. Next: start one; ${IF_LOST}`);
  if (yes && reachable.leftOut.length > without.length)
    throw new Error(
      `no answer by ssh: ${reachable.leftOut.filter((name) => !without.includes(name)).join(", ")}. ` +
        `Next: start them, or continue without them: ha restore --yes --without ${reachable.leftOut.join(",")}`,
    );
  const installed = await withControlPlane(hosts, reachable.masters);
  if (hosts.access.topology === "external") return { ...reachable, masters: installed };
  if (installed.length < quorum(members.length))
    throw new Error(
      "most control plane nodes were reinstalled, so there is no etcd to restore into. Next: docs/operations/disaster-recovery.md",
    );
  return { ...reachable, masters: installed, members: installed };
}

/** @throws if etcd has a healthy member on a host that this stack does not know: it would be left out, and go on serving the old data */
export async function refuseUnknownMembers(
  hosts: Hosts,
  etcd: Pick<Etcd, "members"> = new Etcd(hosts),
): Promise<void> {
  const unknown = (await etcd.members().catch(() => []))
    .filter(({ address, healthy }) => healthy && !hosts.members.some(({ host }) => host.address === address))
    .map(nameOf);
  if (unknown.length > 0)
    throw new Error(
      `etcd has members on ${unknown.join(", ")}, which neither this config nor this stack's state knows; nothing was changed. ` +
        "Likely cause: someone has run pulumi up with another copy of the state. Next: get the newest config, and run ha restore again",
    );
}

/** Masters with a control plane: a reinstalled host has none until the next `pulumi up`. */
async function withControlPlane(hosts: Hosts, masters: readonly Remote[]): Promise<Remote[]> {
  const states = await hosts.each(
    (master) => master.run("[ ! -e /var/lib/ha-kubernetes/built ] || echo installed"),
    masters,
  );
  return masters.filter((_, i) => states[i] === "installed");
}

/** Finds the data and the snapshots on a member's host. @param reachable false for a host that is left out of the restore */
export async function surveyMember(member: Remote, reachable: boolean): Promise<MemberData> {
  if (!reachable) return { host: member.host.name, data: "left out", snapshots: [] };
  const { data, quorum, revision, keys, restored, unused, started, snapshots } = await runPhase(
    member,
    "restore_survey",
  );
  return {
    host: member.host.name,
    data: data === "living" || data === "stopped" ? data : "none",
    quorum: quorum === "true",
    ...(revision && { revision: Number(revision) }),
    ...(keys && { keys: Number(keys) }),
    ...(restored && { restored: Number(restored) }),
    ...(unused && { unused }),
    ...(started && { started }),
    snapshots: (JSON.parse(snapshots ?? "[]") as Omit<Snapshot, "where">[]).map((snapshot) => ({
      ...snapshot,
      where: ["host"],
    })),
  };
}
