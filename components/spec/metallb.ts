import { z } from "zod";
import { ifAccepted } from "./acceptedParts";
import type { Versioned } from "./addOnVersions";
import { cidrSize, formatIpv4, parseCidr, parseIpv4 } from "./cidr";
import { sameNetwork } from "./endpoint";
import { addressesInUse } from "./network";
import type { ValueError } from "./problems";
import { error, hostsOf, warning, type Rule, type RuleProblem } from "./rules";
import type { ClusterConfig } from "./schema";
import { about, text, type DeepReadonly } from "./schemaHelpers";
import { checkCidr, checkIpv4 } from "./validators/addresses";

/** Section `metallb`. */
export const metallbSchema = z
  .strictObject({
    addresses: z
      .array(text(checkRange))
      .min(1)
      .meta(
        about(
          "Free addresses in the workers' subnet. Each item is an address, a range `FIRST-LAST` or a network `ADDRESS/BITS`.",
        ),
      ),
  })
  .optional()
  .meta(about("[Services of type LoadBalancer](traffic.md), by MetalLB in layer 2.", "off"));

/** Section `metallb`, with the version of its add-on. */
export type MetallbSpec = DeepReadonly<NonNullable<z.output<typeof metallbSchema>>> & Versioned;

/** Rules of section `metallb`. */
export const metallbRules: readonly Rule[] = [free, nearWorkers, withoutIpvs];

/** Addresses as numbers, both ends included. */
interface Range {
  readonly first: number;
  readonly last: number;
}

/** Most addresses of one item, a /20. A larger one is more likely a slip, such as .10 for .100 in the third number, than free in one subnet. */
const MOST_ADDRESSES = 4096;

/** The label by which MetalLB passes a node over. */
const EXCLUDED = "node.kubernetes.io/exclude-from-external-load-balancers";

/** An item of `addresses` as FIRST-LAST, since MetalLB takes no single address. */
export function asRange(item: string): string {
  const { first, last } = rangeOf(item);
  return `${formatIpv4(first)}-${formatIpv4(last)}`;
}

function endsOf(item: string): string[] {
  return item.split("-").map((end) => end.trim());
}

/** The addresses of an item or a network. What is no address becomes NaN, which overlaps nothing. */
function rangeOf(item: string): Range {
  const network = parseCidr(item);
  if (network) return { first: network.first, last: network.first + cidrSize(network) - 1 };
  const [first = NaN, last = first] = endsOf(item).map((end) => parseIpv4(end) ?? NaN);
  return { first, last };
}

function overlap(a: Range, b: Range): boolean {
  return a.first <= b.last && b.first <= a.last;
}

function checkRange(item: string): ValueError | undefined {
  const { first, last } = rangeOf(item);
  if (endsOf(item).length > 2 || Number.isNaN(first + last))
    return {
      message: item.includes(":")
        ? "is not IPv4, which this version needs"
        : "is no address, range or network",
      cure: "write it like 192.168.10.240, 192.168.10.240-192.168.10.249 or 192.168.10.240/29",
    };
  const [from, to] = [formatIpv4(first), formatIpv4(last)];
  if (first > last) return { message: "ends before it begins", cure: `write ${to}-${from}` };
  if (last - first >= MOST_ADDRESSES)
    return {
      message: `has ${last - first + 1} addresses, and ${MOST_ADDRESSES} are allowed`,
      cure: "list only addresses that are free in the workers' subnet; each Service needs one",
    };
  if (item.includes("/") && checkCidr(item))
    return {
      message: `would begin at ${from}, as it has bits set behind its prefix`,
      cure: "write the first and the last address, as FIRST-LAST",
    };
  if (last - first < 2 && [from, to].every((end) => /\.(0|255)$/.test(end)))
    return {
      message: "has no address that Services get",
      cure: "choose one that ends neither in .0 nor in .255",
    };
  const unusable = checkIpv4(from) ?? checkIpv4(to);
  return unusable && { ...unusable, cure: "choose free addresses in the workers' subnet" };
}

/** No address has another use, which a Service would take over, or is listed twice, which MetalLB refuses. */
function* free(config: ClusterConfig): Generator<RuleProblem> {
  const items = config.metallb?.addresses ?? [];
  if (items.length === 0) return;
  const { network } = config;
  const taken = [
    ...addressesInUse(config),
    ["network.podCidr", ifAccepted(() => network.podCidr)],
    ["network.serviceCidr", ifAccepted(() => network.serviceCidr)],
    ...(ifAccepted(() => network.bgp?.peers.map(({ address }) => ["the BGP peer", address])) ?? []),
  ];
  for (const i of items.keys()) {
    const [path, item] = [`metallb.addresses[${i}]`, ifAccepted(() => items[i])];
    if (item === undefined) continue;
    const used = taken.filter(([, other = ""]) => overlap(rangeOf(item), rangeOf(other)));
    const more = used.length > 1 ? ` and ${used.length - 1} more in use` : "";
    if (used[0])
      yield error(
        path,
        item,
        `overlaps ${used[0].join(" ")}${more}`,
        "list only addresses that nothing else uses",
      );
    taken.push([path, item]);
  }
}

/** Any worker may be chosen to announce an address, and ARP ends at a router. Only a warning, as the config has no netmasks. */
function* nearWorkers(config: ClusterConfig): Generator<RuleProblem> {
  for (const [i, item] of (config.metallb?.addresses ?? []).entries()) {
    const workers = hostsOf(config, "worker").filter(({ labels }) => labels?.[EXCLUDED] === undefined);
    const far = workers.filter(({ address }) => !sameNetwork(address, rangeOf(item).first));
    const path = `metallb.addresses[${i}]`;
    if (workers.length === 0)
      yield warning(
        path,
        item,
        "has no worker that may announce it",
        `delete the label ${EXCLUDED} of a worker`,
      );
    if (far[0] === undefined) continue;
    const all = far.length === workers.length;
    const others = far.length > 1 ? ` and ${far.length - 1} more` : "";
    yield warning(
      path,
      item,
      `is outside the /24 of ${all ? "every worker" : `the worker ${far[0].name}${others}`}, and clients don't find an address that a worker of another subnet announces`,
      `${all ? "choose addresses of the workers' subnet" : `give those workers the label ${EXCLUDED}`}, or go on if the subnet is larger`,
    );
  }
}

/** In this mode every node has the Services' addresses on an interface, and answers ARP for them. */
function* withoutIpvs({ metallb, network }: ClusterConfig): Generator<RuleProblem> {
  if (metallb === undefined || network.proxyMode !== "ipvs") return;
  const message = "lets every node answer for the addresses of section metallb, so they would not fail over";
  yield error("network.proxyMode", "ipvs", message, "write nftables or iptables");
}
