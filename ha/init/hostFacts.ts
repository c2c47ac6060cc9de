import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Remote } from "../../components/host/remote";
import { contains, parseCidr, parseIpv4 } from "../../components/spec/cidr";
import type { Architecture } from "../../components/spec/types";
import type { SiteHost } from "./site";

const ARCHITECTURES: Partial<Record<string, Architecture>> = { x86_64: "amd64", aarch64: "arm64" };

/** An address of a host. */
export interface Network {
  readonly device: string;
  readonly address: string;
  /** The address with its prefix. */
  readonly cidr: string;
}

/** What a host says about itself. */
export interface HostFacts {
  readonly hostname: string;
  readonly architecture: Architecture;
  readonly cpus: number;
  readonly memoryGiB: number;
  readonly networks: readonly Network[];
  /** The interface of the default route. */
  readonly defaultDevice: string | undefined;
}

/** Reads a host's name, size and addresses. As root, so that a missing sudo shows now. */
export async function readFacts(remote: Remote): Promise<HostFacts> {
  const output = await remote.run(readFileSync(join(__dirname, "scripts", "describe-host.sh"), "utf8"));
  const all = (name: string): string[] =>
    [...output.matchAll(new RegExp(`^${name}=(.*)$`, "gm"))].map(([, value = ""]) => value);
  const [machine] = all("machine");
  if (machine === undefined)
    throw new Error(
      `${remote.host.name} runs no commands for ${remote.host.ssh.user}. Next: name another login by --user`,
    );
  const architecture = ARCHITECTURES[machine];
  if (architecture === undefined)
    throw new Error(`${remote.host.name} is ${machine}, where a host must be amd64 or arm64`);
  return {
    hostname: all("hostname")[0] ?? "",
    architecture,
    cpus: Number(all("cpus")[0]),
    // Up, because the kernel's own share is missing from MemTotal: a host of 8 GiB reports 7.7.
    memoryGiB: Math.ceil(Number(all("memoryKiB")[0]) / 2 ** 20),
    networks: all("network").map((line) => {
      const [device = "", cidr = ""] = line.split(" ");
      return { device, cidr, address: cidr.replace(/\/.*/, "") };
    }),
    defaultDevice: all("defaultDevice")[0],
  };
}

/**
 * The address by which the other hosts reach a host: the one that its source names, else one in the subnet of the API's address, else that of
 * ssh, else that of the default route.
 */
export function nodeAddress(host: SiteHost, facts: HostFacts, endpoint: string): string {
  // A VIP that a host holds at the moment is not its own.
  const networks = facts.networks.filter(
    ({ address, cidr }) => address !== endpoint || !cidr.endsWith("/32"),
  );
  const named = host.address ?? host.device;
  const api = parseIpv4(endpoint);
  const isNearApi = ({ cidr }: Network): boolean => {
    const subnet = parseCidr(cidr);
    return subnet !== undefined && api !== undefined && contains(subnet, api);
  };
  const rank = (network: Network): number =>
    4 * Number(isNearApi(network)) +
    2 * Number(network.address === host.ssh.address) +
    Number(network.device === facts.defaultDevice);
  const [best] = networks
    .filter(({ address, device }) => named === undefined || named === address || named === device)
    .sort((a, b) => rank(b) - rank(a));
  if (best) return best.address;
  const has = networks.map(({ device, address }) => `${address} on ${device}`).join(", ") || "none";
  throw new Error(
    `${host.ssh.address} has no IPv4 address${named === undefined ? "" : ` for ${named}`}; it has: ${has}`,
  );
}
