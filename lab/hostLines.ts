import * as hosts from "./hosts/hosts";
import type { Lab } from "./lab";
import { hostsOf, weightOf, type Shape } from "./labHosts";
import { editConfig, writeKnownHosts, type Config } from "./stackConfig";

/** Lines of hosts that were deleted from the config, by name. */
const deleted = new Map<string, Config["hosts"][number]>();

/** Deletes the lines of a host from the config. */
export async function deleteLines(lab: Lab, name: string): Promise<void> {
  await editConfig(lab, (cluster) => {
    for (const host of cluster.hosts) if (host.name === name) deleted.set(name, host);
    cluster.hosts = cluster.hosts.filter((host) => host.name !== name);
  });
}

/** Restores the lines of a host, at the end of the list. */
export async function restoreLines(lab: Lab, name: string): Promise<void> {
  const host = deleted.get(name);
  if (!host) throw new Error(`no lines of ${name} were deleted`);
  await editConfig(lab, (cluster) => cluster.hosts.push(host));
}

/** Writes `lost: true` into the lines of a host, or takes it back. */
export async function setLost(lab: Lab, name: string, lost = true): Promise<void> {
  await editConfig(lab, (cluster) => {
    for (const host of cluster.hosts) if (host.name === name) Object.assign(host, { lost });
  });
}

/** Boots a host of this shape that does not run yet, and adds its lines to the config. @param address by default that of the shape */
export async function addHost(lab: Lab, name: string, shape: Shape, address?: string): Promise<void> {
  const all = hostsOf(shape);
  const usual = all.find((candidate) => candidate.name === name);
  if (!usual) throw new Error(`the shape has no host ${name}`);
  const host = { ...usual, address: address ?? usual.address };
  const keys = await hosts.keys(
    lab,
    all.map((other) => other.name),
  );
  await writeKnownHosts(lab, shape);
  await hosts.up(lab, [{ ...host, weight: weightOf(host) }]);
  const { sshAddress, ...lines } = host;
  const hostKey = keys[name]?.split(" ").slice(0, 2).join(" ");
  await editConfig(lab, (cluster) =>
    cluster.hosts.push({
      ...lines,
      ssh: { ...(sshAddress !== undefined && { address: sshAddress }), hostKey },
    }),
  );
}
