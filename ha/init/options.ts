import { existsSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { parsePrivateKey } from "sshpk";
import type { ValueError } from "../../components/spec/problems";
import { PROFILES } from "../../components/spec/profiles";
import { checkAddressOrName, checkDnsName, checkIpv4 } from "../../components/spec/validators/addresses";
import { checkLabel, checkUser } from "../../components/spec/validators/names";
import { messageOf } from "../shared/errors";
import type { StackSelection } from "../shared/stack";
import { readSite } from "./from/from";
import { FEWEST_HOSTS, MOST_HOSTS, proposeRoles } from "./roles";
import { parsePort, parseTarget, type Endpoint, type Setting, type Site, type SiteHost } from "./site";

/** The options of `ha init`. */
export interface InitOptions extends StackSelection {
  readonly from?: string;
  readonly vip?: string;
  readonly loadBalancer?: string;
  readonly dnsName?: string;
  readonly name?: string;
  readonly user?: string;
  readonly port?: string;
  readonly jump?: string;
  readonly identity?: string;
  readonly knownHosts?: string;
  readonly state?: string;
  readonly workflow?: true;
  readonly protect?: true;
  readonly yes?: true;
  readonly dryRun?: true;
}

/** The site of the command line, which wins over the file of `--from`. All of it is checked before a host is contacted. */
export function siteOf(
  addresses: readonly string[],
  options: InitOptions,
): Site & { readonly endpoint: Endpoint } {
  const site: Site =
    options.from === undefined
      ? { hosts: [], settings: [], lost: [], loginNotes: [], leftOut: [] }
      : readSite(options.from);
  const [user, port] = [options.user, parsePort(options.port, "--port")];
  const jump = options.jump === undefined ? undefined : parseTarget(options.jump);
  const typed = addresses
    .flatMap((text) => text.split(",").filter((part) => part.trim() !== ""))
    .map(parseTarget);
  const hosts: SiteHost[] = [
    ...site.hosts.map((host) => ({
      ...host,
      ssh: { address: host.ssh.address, user: user ?? host.ssh.user, port: port ?? host.ssh.port },
      jump: jump ?? host.jump,
    })),
    ...typed.map((ssh) => ({
      ssh: { address: ssh.address, user: ssh.user ?? user, port: ssh.port ?? port },
      jump,
      roles: [],
      settings: [],
    })),
  ];
  checkHosts(hosts, options.from);
  const typedEndpoint = endpointOf(options);
  const endpoint = typedEndpoint ?? site.endpoint;
  if (endpoint === undefined)
    throw new Error(
      "the API needs an address. Next: add --vip with a free address in the hosts' subnet, or --load-balancer with that of your own",
    );
  check("the VIP", endpoint.address, endpoint.external ? checkAddressOrName : checkIpv4);
  if (hosts.some((host) => [host.address, host.ssh.address].includes(endpoint.address)))
    throw new Error(
      `the VIP ${endpoint.address} is a host's own. Next: add --vip with a free address in the hosts' subnet`,
    );
  const { dnsName } = options;
  if (dnsName !== undefined) check("--dns-name", dnsName, checkDnsName);
  const overriding: Setting[] = [
    { from: "--protect", path: ["protect"], value: options.protect },
    { from: "--dns-name", path: ["endpoint", "dnsName"], value: dnsName },
    { from: "--load-balancer", path: ["endpoint", "port"], value: typedEndpoint?.port },
  ].filter(({ value }) => value !== undefined);
  return { ...site, hosts, endpoint, settings: [...site.settings, ...overriding] };
}

function endpointOf({ vip, loadBalancer }: InitOptions): Endpoint | undefined {
  if (vip !== undefined) return { address: vip.replace(/\/\d+$/, ""), external: false };
  if (loadBalancer === undefined) return undefined;
  const { address, port } = parseTarget(loadBalancer);
  return { address, port, external: true };
}

function checkHosts(hosts: readonly SiteHost[], from: string | undefined): void {
  checkSize(hosts, from);
  const seen = new Set<string>();
  for (const { ssh, jump } of hosts) {
    for (const { address, user } of jump ? [ssh, jump] : [ssh]) {
      check("the ssh address", address.toLowerCase(), checkAddressOrName);
      if (user !== undefined) check("the user", user, checkUser);
    }
    const id = `${ssh.address}:${ssh.port ?? 22}`;
    if (seen.has(`${id} ${jump?.address}`)) throw new Error(`the host ${id} is named twice`);
    seen.add(`${id} ${jump?.address}`);
  }
  if (hosts.length < FEWEST_HOSTS)
    throw new Error(
      `a cluster needs ${FEWEST_HOSTS} hosts or more, not ${hosts.length}. Next: name ${from === undefined ? "their addresses" : `more addresses beside --from ${from}`}`,
    );
}

function checkSize(hosts: readonly SiteHost[], from: string | undefined): void {
  const { max } = PROFILES.large.workers;
  // The number of workers does not depend on the hosts' sizes.
  const workers = (): number =>
    proposeRoles(
      hosts.map(({ roles }) => ({ roles, cpus: 0, memoryGiB: 0 })),
      false,
    ).roles.filter((roles) => roles.includes("worker")).length;
  if (hosts.length > MOST_HOSTS || (hosts.length > max && workers() > max))
    throw new Error(
      `${from ?? "the command line"} has ${hosts.length} hosts, and a cluster has at most ${max} workers. Next: name only the hosts of one cluster`,
    );
}

function check(what: string, value: string, validate: (text: string) => ValueError | undefined): void {
  const wrong = validate(value);
  if (wrong) throw new Error(`${what} "${value}" ${wrong.message}. Next: ${wrong.cure}`);
}

/** The cluster's name: that of `--name`, else the first of the others that can be made one. */
export function clusterName({ name }: InitOptions, ...others: (string | undefined)[]): string {
  if (name !== undefined) check("--name", name, checkLabel);
  const made = others.map((text) => text?.toLowerCase().replace(/[^a-z0-9]+/g, "-"));
  return name ?? made.find((text) => text !== undefined && checkLabel(text) === undefined) ?? "kubernetes";
}

/** The known_hosts files to search; by default those of ssh. */
export function knownHostsFiles({ knownHosts }: InitOptions): string[] {
  if (knownHosts === undefined) return [join(homedir(), ".ssh", "known_hosts"), "/etc/ssh/ssh_known_hosts"];
  if (!existsSync(knownHosts)) throw new Error(`--known-hosts ${knownHosts} does not exist`);
  return [knownHosts];
}

/** The private key of `--identity`; undefined for the ssh agent. */
export function privateKeyOf({ identity }: InitOptions): string | undefined {
  if (identity === undefined) {
    if (process.env["SSH_AUTH_SOCK"]) return undefined;
    throw new Error(
      'no ssh agent runs. Next: eval "$(ssh-agent)"; ssh-add, or name a key file by --identity',
    );
  }
  try {
    const key = readFileSync(identity, "utf8");
    parsePrivateKey(key, "auto");
    return key;
  } catch (error) {
    throw new Error(
      `--identity ${identity} is no private key without a passphrase (${messageOf(error)}). Next: ssh-add KEY, and leave out --identity`,
      { cause: error },
    );
  }
}
