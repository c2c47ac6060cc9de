import { z } from "zod";
import { ifAccepted } from "../acceptedParts";
import { error, type Rule, type RuleProblem } from "../rules";
import type { ClusterConfig } from "../schema";
import { about, hostKey, port, requiredGroup, text, type DeepReadonly } from "../schemaHelpers";
import { jumpSchema, type SshConfig } from "../ssh";
import { checkAddressOrName, checkIpv4 } from "../validators/addresses";
import { checkLabelValue, checkNodeName, checkUser } from "../validators/names";
import { capacity } from "./capacity";
import { counts } from "./counts";
import { identityRules } from "./identities";
import { labelKeys, labelRules } from "./labels";
import { placement } from "./placement";
import { mixedRoles, roleSchema } from "./roleSchema";
import { scriptRoles } from "./roles";

const hostSchema = z.strictObject({
  name: text(checkNodeName).meta(
    about(
      "Name of the node, with or without dots, at most 63 characters. Resources and certificates carry it, so another name is another host.",
    ),
  ),
  address: text(checkIpv4).meta(about("IPv4 address by which the other hosts reach it.")),
  role: roleSchema,
  rack: text(checkLabelValue)
    .optional()
    .meta(about("The host's rack; used to check that no rack holds a quorum.")),
  zone: text(checkLabelValue).optional().meta(about("Zone, which becomes `topology.kubernetes.io/zone`.")),
  ...labelKeys,
  cpus: z.int().min(1).optional().meta(about("CPUs, for the capacity warnings only.", "not checked")),
  memoryGiB: z
    .number()
    .positive()
    .optional()
    .meta(about("Memory in GiB, for the capacity warnings only.", "not checked")),
  lost: z
    .boolean()
    .optional()
    .meta(
      about(
        "The host is permanently lost. `pulumi up` removes it from the cluster without contacting it; afterwards you can delete its entry.",
        "false",
      ),
    ),
  ssh: requiredGroup({
    address: text(checkAddressOrName)
      .optional()
      .meta(about("IPv4 address or DNS name for ssh, such as that of a management network.", "`address`")),
    hostKey: hostKey().meta(
      about("Public host key, `TYPE BASE64` (ssh-ed25519 or ecdsa-sha2-nistp256/384/521); always checked."),
    ),
    port: port().optional().meta(about("ssh port of this host.", "`ssh.port`")),
    user: text(checkUser).optional().meta(about("User on this host.", "`ssh.user`")),
    jump: jumpSchema.meta(about("Jump host for this host.", "`ssh.jump`")),
  }).meta(about("How this host is reached.")),
});

/** Section `hosts`. */
export const hostsSchema = z
  .array(hostSchema)
  .meta(about("All hosts of the cluster. They can be added, replaced and removed later."));

/** One host in the config. */
export type HostConfig = z.output<typeof hostSchema>;

/** One host in one of its roles, and how it is reached. `otherRoles`: its further roles, if it has any. */
export type HostSpec = DeepReadonly<ReturnType<typeof hostSpec>>;

/** A host once for each role that has a script on it. */
export function hostSpecs(host: HostConfig, common: SshConfig): HostSpec[] {
  return scriptRoles(host.role).map((role) => hostSpec(host, role, common));
}

/** A host in one role, with the common ssh settings where it has none of its own. */
function hostSpec(
  { cpus: _cpus, memoryGiB: _memoryGiB, lost, ssh, ...host }: HostConfig,
  role: HostConfig["role"][number],
  common: SshConfig,
) {
  const otherRoles = host.role.filter((other) => other !== role);
  const jump = ssh.jump ?? common.jump;
  return {
    ...host,
    role,
    ...(otherRoles.length > 0 && { otherRoles }),
    ...(lost === true && { lost }),
    ssh: {
      address: ssh.address ?? host.address,
      port: ssh.port ?? common.port,
      user: ssh.user ?? common.user,
      hostKey: ssh.hostKey,
      ...(jump && { jump: { ...jump, user: jump.user ?? common.user } }),
    },
  };
}

/** Rules of section `hosts`. */
export const hostRules: readonly Rule[] = [
  mixedRoles,
  counts,
  duplicates("name"),
  duplicates("address"),
  ...identityRules,
  lostHosts,
  placement,
  capacity,
  ...labelRules,
];

const NOT_BUILT =
  "delete the host's entry; after ha adopt, follow docs/operations/interrupted-up.md#a-host-is-lost-too";

/** Only a running cluster can have lost hosts. */
function* lostHosts({ hosts }: ClusterConfig, living: boolean): Generator<RuleProblem> {
  if (living) return;
  for (const [i, { lost }] of hosts.entries())
    if (lost === true) yield error(`hosts[${i}].lost`, lost, "in a cluster that is not built yet", NOT_BUILT);
}

/** No two hosts share a name or an address. A replacement may have the address of a lost host. */
function duplicates(key: "name" | "address"): Rule {
  return function* ({ hosts }) {
    const seen = new Map<string, number>();
    for (const [i, host] of hosts.entries()) {
      if (key === "address" && host.lost === true) continue;
      const value = ifAccepted(() => host[key]);
      if (value === undefined) continue;
      const first = seen.get(value);
      if (first === undefined) seen.set(value, i);
      else
        yield error(
          `hosts[${i}].${key}`,
          value,
          `is also the ${key} of hosts[${first}]`,
          `give each host its own ${key}`,
        );
    }
  };
}

/** How a message calls the host at an index: its name, or its path if the name can't be read. */
export function nameOf(hosts: readonly HostConfig[], i: number): string {
  return ifAccepted(() => hosts[i]?.name) ?? `hosts[${i}]`;
}
