import { AdvisedError, seenIn } from "../host/advisedError";
import { runPhase } from "../host/phases";
import type { Remote } from "../host/remote";
import { retry } from "../host/retry";
import { etcdRole } from "../spec/hosts/etcdHosts";
import { hasRole, rolesOf, scriptRoles } from "../spec/hosts/roles";
import { quorum } from "../spec/quorum";
import { timeoutOf } from "../spec/timeoutFactor";
import { API_SERVER_PORT, HAPROXY_SOCKET } from "../spec/wellKnown";
import { etcdctl } from "./etcdMember";
import { namesOf, type Hosts } from "./hosts";

/** What a host does for the cluster, and others have to do during its turn. `node`: it is Ready, with its pod network. */
export type Duty = "etcd" | "api" | "node" | "vip";

/** Seconds for which a command that can wait does so for other hosts, such as one that has just joined. */
export const GATE_SECONDS = 120;

/** Seconds for which a duty must fail on a host before its restart counts as harmless: a busy host fails single checks too. */
const DOWN_SECONDS = 30;

/** All duties of a host. A dedicated worker has none, as disruption budgets protect its pods. */
export function dutiesOf(remote: Remote, hosts: Hosts): Duty[] {
  return [
    ...(hosts.members.includes(remote) ? ["etcd" as const] : []),
    ...(hosts.masters.includes(remote) ? ["api" as const, "node" as const] : []),
    ...(hasRole(remote.host, "loadbalancer") ? ["vip" as const] : []),
  ];
}

/**
 * The gate before every turn of a host: the others must be able to do these duties alone.
 *
 * @param seconds for which the others may still be getting ready. A duty that the host itself fails meanwhile needs nobody else: its turn
 * disturbs no client, and may repair it.
 * @throws if they can't
 */
export async function gate(
  remote: Remote,
  duties: readonly Duty[],
  hosts: Hosts,
  seconds = 0,
): Promise<void> {
  const pass = (duty: Duty): Promise<void> => {
    let worked = Date.now();
    return retry(seconds, async () => {
      const reason = await whyNotWithout(remote, duty, hosts);
      if (reason === undefined) return;
      if (seconds > 0 && (await problemOf(remote, duty)) === undefined) worked = Date.now();
      if (seconds > 0 && Date.now() - worked > timeoutOf(hosts.access, DOWN_SECONDS) * 1000) return;
      throw new AdvisedError({
        seen: `refused: ${remote.host.name} can't be taken out of service, as ${reason}`,
        next: "ha health",
      });
    });
  };
  const failure = (await Promise.allSettled(duties.map(pass))).find(({ status }) => status === "rejected");
  if (failure?.status === "rejected") throw failure.reason;
}

/** @throws if a host does not do all of its work */
export async function checkWorks(remote: Remote, hosts: Hosts): Promise<void> {
  for (const role of scriptRoles(rolesOf(remote.host))) {
    if (role === etcdRole(hosts.access.topology)) await etcdctl(remote, "endpoint health");
    if (role !== "etcd") await runPhase(remote, "ready", {}, { role });
  }
}

/** @throws unless a node is Ready, and its pod network and control plane work */
export async function checkNode(remote: Remote): Promise<void> {
  await runPhase(remote, "ready", { probe: "yes" });
}

/** Those of the hosts that do a duty now. */
export async function thoseThatDo(duty: Duty, remotes: readonly Remote[]): Promise<Remote[]> {
  const problems = await Promise.all(remotes.map((remote) => problemOf(remote, duty)));
  return remotes.filter((_, i) => problems[i] === undefined);
}

/** The hosts, those that fail a duty first: their turns need nobody else, and the others' turns need them. */
export async function brokenFirst(duty: Duty, remotes: readonly Remote[]): Promise<Remote[]> {
  const working = await thoseThatDo(duty, remotes);
  return [...remotes.filter((remote) => !working.includes(remote)), ...working];
}

/** Why a host does not do a duty; undefined if it does. A host that is shutting down does none. */
async function problemOf(remote: Remote, duty: Duty): Promise<string | undefined> {
  const { name, address } = remote.host;
  const checks: Record<Duty, () => Promise<unknown>> = {
    etcd: () => etcdctl(remote, "endpoint health"),
    api: () =>
      remote.run(
        `curl -fsS -m 5 --cacert /etc/kubernetes/pki/ca.crt https://${address}:${API_SERVER_PORT}/readyz`,
      ),
    node: () => checkNode(remote),
    vip: () => runPhase(remote, "ready", {}, { role: "loadbalancer" }),
  };
  try {
    if ((await remote.run("systemctl is-system-running || true")) === "stopping")
      return `${name}: it shuts down`;
    await checks[duty]();
    return undefined;
  } catch (error) {
    // The next check needs a new connection, if this one has ended with its host.
    await remote.run("true").catch(() => remote.close());
    return seenIn(error).split("\n").at(-1);
  }
}

/** Why the other hosts can't do a duty without this one; undefined if they can. */
async function whyNotWithout(remote: Remote, duty: Duty, hosts: Hosts): Promise<string | undefined> {
  const balancers = hosts.all.filter(({ host }) => hasRole(host, "loadbalancer"));
  const all = { etcd: hosts.members, api: hosts.masters, node: hosts.masters, vip: balancers }[duty];
  const others = all.filter((other) => other !== remote);
  const problems = await Promise.all(others.map((other) => problemOf(other, duty)));
  const working = others.filter((_, i) => problems[i] === undefined);
  const reasons = problems.flatMap((problem) => (problem === undefined ? [] : [`; ${problem}`])).join("");
  const [first] = working;
  if (duty === "etcd") {
    const { voters, healthy } = first ? await strangersAt(first, all) : { voters: 0, healthy: 0 };
    const needed = quorum(all.length + voters);
    if (working.length + healthy >= needed) return undefined;
    return `etcd needs ${needed} other members for its quorum, and these work: ${namesOf(working) || "none"}${reasons}`;
  }
  const what = { api: "API server", node: "control plane node", vip: "load balancer" }[duty];
  if (!first) return `no other ${what} is ready${reasons}`;
  return duty === "api" ? unknownTo(balancers, remote) : undefined;
}

/** Voting members of etcd whose hosts have left the config, and how many of them are healthy. They count until they are removed. */
async function strangersAt(
  member: Remote,
  known: readonly Remote[],
): Promise<{ voters: number; healthy: number }> {
  const { members } = JSON.parse(await etcdctl(member, "member list -w json")) as {
    members: { isLearner?: boolean; peerURLs: string[] }[];
  };
  const addresses = members
    .filter(({ isLearner }) => isLearner !== true)
    .map(({ peerURLs: [url = ""] }) => new URL(url).hostname)
    .filter((address) => !known.some(({ host }) => host.address === address));
  const health = addresses.map((address) => etcdctl(member, "endpoint health", `https://${address}:2379`));
  return {
    voters: addresses.length,
    healthy: (await Promise.allSettled(health)).filter(({ status }) => status === "fulfilled").length,
  };
}

/** Names a load balancer that uses only this API server: it takes two checks to use one again that has just restarted. */
async function unknownTo(balancers: readonly Remote[], { host }: Remote): Promise<string | undefined> {
  const ask = `echo 'show stat apiservers 4 -1' | timeout 2 socat - UNIX-CONNECT:${HAPROXY_SOCKET} | cut -d , -f 2,18`;
  for (const balancer of balancers) {
    const used = [...(await balancer.run(ask).catch(() => "")).matchAll(/^(.*),UP/gm)].map(
      ([, name]) => name,
    );
    if (used.length === 1 && used[0] === host.name) return `${balancer.host.name} sends all requests to it`;
  }
  return undefined;
}
