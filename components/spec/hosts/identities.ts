import { ifAccepted } from "../acceptedParts";
import { error, warning, type Rule, type RuleProblem } from "../rules";
import type { ClusterConfig } from "../schema";
import type { HostConfig } from "./hosts";

/** Rules by which each host is a machine of its own, with a name of its own. */
export const identityRules: readonly Rule[] = [sameSshAddress, sameHostKey, nameOfApi, workerInApi];

/** Hosts that are not lost and share a value with an earlier one: the index of each, the value, and the index of the first. */
function* repeats(
  hosts: readonly HostConfig[],
  read: (host: HostConfig) => string,
): Generator<[index: number, value: string, first: number]> {
  const seen = new Map<string, number>();
  for (const [i, host] of hosts.entries()) {
    const value = ifAccepted(() => (host.lost === true ? undefined : read(host)));
    if (value === undefined) continue;
    const first = seen.get(value);
    if (first === undefined) seen.set(value, i);
    else yield [i, value, first];
  }
}

/** Hosts behind one NAT address differ by their ports, and those behind jump hosts may share a private address. */
function* sameSshAddress({ hosts, ssh: common }: ClusterConfig): Generator<RuleProblem> {
  const route = ({ address, ssh }: HostConfig): string => {
    const jump = ssh.jump ?? common.jump;
    const via = jump ? ` through ${jump.address}:${jump.port}` : "";
    return `${ssh.address ?? address}:${ssh.port ?? common.port}${via}`;
  };
  for (const [i, value, first] of repeats(hosts, route))
    // Two equal values of `address` are reported as such.
    if (hosts[i]?.address !== hosts[first]?.address)
      yield error(
        `hosts[${i}].ssh.address`,
        value,
        `is also where hosts[${first}] is reached`,
        "give each host its own ssh.address or ssh.port",
      );
}

/** Only before the cluster is built, when a new key costs nothing. */
function* sameHostKey({ hosts }: ClusterConfig, living: boolean): Generator<RuleProblem> {
  if (living) return;
  for (const [i, value, first] of repeats(hosts, ({ ssh }) => ssh.hostKey))
    yield warning(
      `hosts[${i}].ssh.hostKey`,
      value,
      `is also the key of hosts[${first}]: the line was copied, or the machines are clones, which may share their machine-id too`,
      "on a clone: rm /etc/ssh/ssh_host_* /etc/machine-id; ssh-keygen -A; systemd-machine-id-setup; reboot, and pin its new key",
    );
}

/** approver.sh gives no node a certificate for a name of the API. Names without a dot are not judged, as running clusters may have them. */
function* nameOfApi({ hosts, endpoint, controlPlane }: ClusterConfig): Generator<RuleProblem> {
  const names = new Set([endpoint.address, endpoint.dnsName, ...controlPlane.extraSans]);
  for (const [i, { name }] of hosts.entries())
    if (name.includes(".") && names.has(name))
      yield error(
        `hosts[${i}].name`,
        name,
        "is also a name of the API, for which no kubelet gets a certificate",
        "take it out of endpoint and controlPlane.extraSans: an API server's certificate has its node's name anyway",
      );
}

/** The same for a worker's address or short name. It is no error, as running clusters may have them. */
function* workerInApi({ hosts, controlPlane }: ClusterConfig): Generator<RuleProblem> {
  for (const { name, address, role } of hosts)
    for (const word of role.includes("worker") && !role.includes("master") ? [name, address] : [])
      if (controlPlane.extraSans.includes(word))
        yield warning(
          "controlPlane.extraSans",
          word,
          `belongs to the worker ${name}, whose kubelet then gets no new certificate: its logs and metrics fail within a year`,
          "take it out",
        );
}
