import { z } from "zod";
import type { Access } from "../../components/access";
import { asTyped } from "../../components/spec/asTyped";
import { hostSpecs, hostsSchema } from "../../components/spec/hosts/hosts";
import { sshSchema } from "../../components/spec/ssh";

/** Only what a login needs, so that a mistake elsewhere in the config does not bring the old settings back. */
const loginSchema = z.object({ ssh: z.unknown().optional(), hosts: z.array(z.unknown()) });

/**
 * The access data with the ssh key and settings of a stack's config. What the config lacks, or has with a mistake, stays as the last `up` stored it.
 *
 * @param cluster the config's cluster, in JSON; undefined if the program computes it
 * @param secret the value of a secret of the config
 */
export function withConfiguredSsh(
  access: Access,
  cluster: string | undefined,
  secret: (name: string) => string | undefined,
): Access {
  const written = loginSchema.safeParse(parsed(cluster)).data;
  const common = written && sshSchema.safeParse(asTyped(sshSchema, written.ssh)).data;
  if (!written || !common) return access;
  const configured = written.hosts.flatMap((entry) => {
    const host = hostsSchema.element.safeParse(asTyped(hostsSchema.element, entry)).data;
    return host ? hostSpecs(host, common) : [];
  });
  const hosts = access.hosts.map((host) => ({
    ...host,
    ssh:
      configured.find(({ name, address }) => name === host.name && address === host.address)?.ssh ?? host.ssh,
  }));
  const { sshPrivateKey: stored, ...rest } = access;
  // A config that names no key asks for the ssh agent.
  const key = common.privateKey === undefined ? undefined : (secret(common.privateKey) ?? stored);
  return { ...rest, hosts, ...(key !== undefined && { sshPrivateKey: key }) };
}

function parsed(json: string | undefined): unknown {
  try {
    return JSON.parse(json ?? "");
  } catch {
    return undefined;
  }
}
