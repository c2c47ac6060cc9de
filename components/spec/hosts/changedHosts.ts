import type { Problem } from "../problems";
import type { ClusterRecord, RecordedHost } from "../record/record";
import type { ClusterSpec, HostSpec, Role } from "../types";
import { allHosts, roleNames } from "./roles";

/** Labels of the hosts of each role, in messages and docs. */
export const HOST_LISTS = {
  master: "hosts (control plane)",
  etcd: "hosts (etcd)",
  worker: "hosts (workers)",
  loadbalancer: "hosts (load balancers)",
} as const satisfies Record<Role, string>;

/** Changes of the hosts that `up` can't carry over to a living cluster. */
export function changedHosts(
  { hosts: before, format }: ClusterRecord,
  { hosts, lostHosts }: Pick<ClusterSpec, "hosts" | "lostHosts">,
): Problem[] {
  const lost = new Set(lostHosts.map(({ name }) => name));
  const old = before.filter(({ name }) => !lost.has(name));
  const byName = new Map(old.map((host) => [host.name, host]));
  const byAddress = new Map(old.map((host) => [host.address, host]));
  return [
    ...allHosts({ hosts }).flatMap((host) => {
      const known = byName.get(host.name);
      return known ? changedHost(host, known) : takenAddress(host, byAddress.get(host.address));
    }),
    ...(format === 1 ? leftUnguarded(old, Object.values(hosts).flat()) : []),
    ...allExchanged("master", before, hosts.masters, lost),
    ...allExchanged("etcd", before, hosts.etcd, lost),
    ...allExchanged("loadbalancer", before, hosts.loadBalancers, lost),
  ];
}

/** Hosts of format 1 that have left the config: they still have that format's script, whose wipe asks for no drain and no quorum. */
function leftUnguarded(before: readonly RecordedHost[], hosts: readonly HostSpec[]): Problem[] {
  return before
    .filter((old) => !hosts.some(({ name }) => name === old.name))
    .map(({ name }) => ({
      path: `hosts (${name})`,
      value: "",
      message: "has left the config, but the release that built the cluster can't remove it safely",
      cure: "put its entry back, with `lost: true` if it is dead, and run `pulumi up`; then delete the entry",
    }));
}

/** A host keeps its address and roles: `up` would build the new host, then wipe the old one, which may be the same machine. */
function changedHost(host: HostSpec, old: RecordedHost): Problem[] {
  const { name, address } = host;
  const path = `hosts (${name})`;
  if (address !== old.address) {
    const message = `was ${old.address} when the cluster was built, and a host keeps its address`;
    const cure = "take the change back, or add the host under another name";
    return [{ path, value: address, message, cure }];
  }
  if (roleNames(host) === roleNames(old)) return [];
  const message = `was ${roleNames(old)} when the cluster was built, and a host keeps its roles`;
  const cure = "take the change back, or delete the host's entry, run `pulumi up`, and add it again";
  return [{ path, value: roleNames(host), message, cure }];
}

/** A host that was renamed, or that has the address of another one: `up` would add it, then wipe the machine at that address. */
function takenAddress({ name, address }: HostSpec, owner: RecordedHost | undefined): Problem[] {
  if (!owner) return [];
  const message = `is the address of ${owner.name}, which has not left the cluster`;
  const cure =
    `write the name ${owner.name} again; for another machine, first delete the entry of ${owner.name} and run \`pulumi up\`, ` +
    "or keep it with `lost: true` if it is dead";
  return [{ path: `hosts (${name})`, value: address, message, cure }];
}

/**
 * Refuses to exchange all hosts of a role at once: new masters and members of etcd join through one that stays, and while both load balancers
 * change, clients can't reach the API. A pair of load balancers that is dead anyway may be replaced.
 */
function allExchanged(
  role: Exclude<Role, "worker">,
  before: readonly RecordedHost[],
  hosts: readonly HostSpec[],
  lost: ReadonlySet<string>,
): Problem[] {
  const old = before.filter((host) => host.role === role).map(({ name }) => name);
  const living = old.filter((name) => !lost.has(name));
  const needed = role === "loadbalancer" ? living : old;
  if (needed.length === 0 || hosts.length === 0 || hosts.some(({ name }) => needed.includes(name))) return [];
  const message = "has none of the hosts that the cluster runs on";
  const cure =
    living.length > 0
      ? `keep ${living.at(-1)} for now, and replace it with the next pulumi up`
      : "read docs/operations/disaster-recovery.md";
  const value = hosts.map(({ name, address }) => `${name} ${address}`).join(", ");
  return [{ path: HOST_LISTS[role], value, message, cure }];
}
