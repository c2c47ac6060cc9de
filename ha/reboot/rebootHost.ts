import { etcdctl, moveLead } from "../etcd/etcdMember";
import type { Hosts } from "../shared/hosts";
import { runPhase } from "../shared/phases";
import type { Progress } from "../shared/progress";
import { answersBySsh, RemoteError, type Remote } from "../../components/host/remote";
import { seenIn } from "../../components/host/advisedError";
import { quorum } from "../../components/spec/quorum";
import { retry } from "../shared/retry";
import { hasRole, roleNames, rolesOf, scriptRoles } from "../../components/spec/hosts/roles";
import { etcdRole } from "../../components/spec/hosts/etcdHosts";
import type { HostSpec, Role } from "../../components/spec/types";

/** Seconds to wait for the first answer by ssh, as an interrupted run may have rebooted the host a moment ago. */
const ANSWER_SECONDS = 120;

/** Seconds within which a host must answer by ssh again: large servers test their hardware for minutes when they start. */
const BOOT_SECONDS = 900;

/** Seconds within which a host that answers must do its work again: a node starts its pod network first. */
const READY_SECONDS = 300;

/** File on a host that is about to reboot. The reboot deletes it, as /run is in memory. */
const MARK = "/run/ha-kubernetes-reboots";

/**
 * Reboots a host, and waits until it does its work again. After an interruption it can be run again.
 *
 * @throws if too few other hosts could do its work meanwhile
 */
export async function rebootHost(remote: Remote, hosts: Hosts, progress: Progress): Promise<void> {
  const { name } = remote.host;
  await progress.stage(`${name} answers by ssh`, () => retry(ANSWER_SECONDS, () => startOf(remote)));
  // Before the other hosts are checked: if two runs begin at the same time, at least one of them sees the other's mark.
  await remote.run(`touch ${MARK}`);
  const isNode = hosts.nodes.includes(remote);
  let peer: Remote | undefined;
  // Looks for a master each time, as another run may reboot the last one.
  const onMaster = async (phase: "drain" | "uncordon") => {
    const others = hosts.masters.filter((master) => master !== remote);
    await runPhase(await answering(peer ? [peer, ...others] : others), phase, { node: name });
  };
  try {
    [peer] = await readyPeers(remote, hosts);
    if (isNode) {
      await progress.stage(`${name} drained`, () => onMaster("drain"));
      // Asked again, as another host may have failed while this one was drained.
      [peer] = await readyPeers(remote, hosts);
    }
    if (peer && hosts.members.includes(remote)) await moveLead(remote, peer, progress);
  } catch (error) {
    // The host stays in service. If that fails too, the first error says more.
    await Promise.allSettled([remote.run(`rm -f ${MARK}`), isNode && onMaster("uncordon")]);
    throw error;
  }
  await restart(remote, hosts, progress);
  if (isNode) await progress.stage(`${name} uncordoned`, () => onMaster("uncordon"));
}

/**
 * The other hosts that do the work of the host's main role; none for a worker, whose pods are protected by their disruption budgets.
 *
 * @throws if there are too few for one of its roles: etcd needs more than half of its members, and the API one master and one load balancer
 */
export async function readyPeers({ host }: Remote, hosts: Hosts): Promise<Remote[]> {
  const [main = []] = await Promise.all(rolesOf(host).map((role) => readyInRole(host, role, hosts)));
  return main;
}

async function readyInRole(host: HostSpec, role: Role, hosts: Hosts): Promise<Remote[]> {
  if (role === "worker") return [];
  const sameRole = hosts.all.filter((other) => hasRole(other.host, role));
  const needed = role === etcdRole(hosts.access.topology) ? quorum(sameRole.length) : 1;
  const reasons: string[] = [];
  const check = async (other: Remote) => {
    try {
      await checkReady(other, [role], hosts);
      return [other];
    } catch (error) {
      reasons.push(seenIn(error));
      return [];
    }
  };
  const others = sameRole.filter((other) => other.host.name !== host.name);
  const ready = (await hosts.each(check, others)).flat();
  if (ready.length >= needed) return ready;
  const names = ready.map((other) => other.host.name).join(", ") || "none";
  throw new Error(
    `refused: while ${host.name} reboots, at least ${needed} of the other hosts with the role ${roleNames({ role })} must work, and these do: ${names}` +
      `${reasons.map((reason) => `; ${reason}`).join("")}. Next: ha health`,
  );
}

/** @throws if a host does not do its work in these roles, or is about to reboot */
async function checkReady(remote: Remote, roles: readonly Role[], hosts: Hosts): Promise<void> {
  if (await remote.run(`find ${MARK} 2>/dev/null || true`))
    throw new Error(
      `${remote.host.name}: another \`ha reboot\` is about to reboot it, or was interrupted and has to run again`,
    );
  for (const role of scriptRoles(roles)) {
    if (role === etcdRole(hosts.access.topology)) await etcdctl(remote, "endpoint health");
    if (role !== "etcd") await runPhase(remote, "ready", {}, { role });
  }
}

/** The first of these masters that answers by ssh. */
async function answering(masters: readonly Remote[]): Promise<Remote> {
  for (const master of masters) {
    // Its last connection may have ended with a reboot.
    master.close();
    if (await answersBySsh(master)) return master;
  }
  throw new Error("no control plane node answers by ssh. Next: ha health");
}

/**
 * Reboots a host after its pods have moved, and waits until it does its work again. A master first ends its API server, and a load
 * balancer hands on the VIP.
 */
async function restart(remote: Remote, hosts: Hosts, progress: Progress): Promise<void> {
  const { name, role } = remote.host;
  await progress.stage(`${name} rebooted`, async () => {
    const before = await retry(ANSWER_SECONDS, () => startOf(remote));
    if (role !== "loadbalancer" && hasRole(remote.host, "loadbalancer"))
      await runPhase(remote, "hand_over", {}, { role: "loadbalancer" });
    try {
      const hasPhase = role === "master" || role === "loadbalancer";
      await (hasPhase ? runPhase(remote, "reboot") : remote.run("systemctl reboot"));
    } catch (error) {
      // The reboot may cut the connection before the command has ended.
      if (!(error instanceof RemoteError) || error.code !== undefined) throw error;
    }
    await retry(BOOT_SECONDS, async () => {
      if ((await startOf(remote)) === before)
        throw new Error(`${name} was told to reboot, but still runs. Next: look at its console`);
    });
  });
  await progress.stage(`${name} works again`, () =>
    retry(READY_SECONDS, () => checkReady(remote, rolesOf(remote.host), hosts)),
  );
}

/**
 * A text that differs after each boot: the kernel's id of the boot and, as containers share their kernel, the start of process 1. Opens a new
 * connection, as the old one may have ended with the host.
 */
function startOf(remote: Remote): Promise<string> {
  remote.close();
  return remote.run("cat /proc/sys/kernel/random/boot_id; cut -d ' ' -f 22 /proc/1/stat");
}
