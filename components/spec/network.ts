import { z } from "zod";
import { ifAccepted } from "./acceptedParts";
import { bgpRule, bgpSchema } from "./bgp";
import { cidrSize, contains, nodeBlocks, overlaps, parseCidr, parseIpv4 } from "./cidr";
import { nameOf } from "./hosts/hosts";
import type { Problem } from "./problems";
import type { ProfileName } from "./profiles";
import type { ClusterRecord } from "./record/record";
import { error, nodeCount, plural, warning, type Rule, type RuleProblem } from "./rules";
import type { ClusterConfig } from "./schema";
import { about, text, type DeepReadonly } from "./schemaHelpers";
import { checkCidr, checkDnsName } from "./validators/addresses";

/** Pod network of the examples in Kubernetes' own docs (Flannel's default): 65536 addresses. */
export const DEFAULT_POD_CIDR = "10.244.0.0/16";

/** Tunnels between nodes that each CNI offers. */
const ENCAPSULATIONS = {
  calico: ["None", "VXLAN", "VXLANCrossSubnet", "IPIP", "IPIPCrossSubnet"],
  "kube-router": ["None", "IPIP", "IPIPCrossSubnet"],
  none: [],
} as const;

/**
 * How pods of different nodes reach each other.
 *
 * Calico: VXLAN between subnets only, without BGP, whose full mesh is tested to 100 nodes (kops#6047).
 * kube-router: its own default, IP-in-IP between subnets only (--overlay-type in its user guide).
 */
const DEFAULT_ENCAPSULATION = {
  calico: "VXLANCrossSubnet",
  "kube-router": "IPIPCrossSubnet",
  none: "None",
} as const;

/**
 * Bits of each node's part of the pod network. /24, kube-controller-manager's default: 256 nodes of 254 addresses. /25: 512 nodes of
 * 126 addresses, so that the 505 nodes of the large profile fit the default pod network, and 110 pods fit a node.
 */
export const NODE_CIDR_MASK_SIZE: Record<ProfileName, number> = {
  compact: 24,
  small: 24,
  medium: 24,
  large: 25,
};

/** Section `network`. */
export const networkSchema = z
  .strictObject({
    cni: z
      .enum(["calico", "kube-router", "none"])
      .default("calico")
      .meta(
        about(
          "Pod network; kube-router is for small sites, `none` for [your own](networks.md#your-own-pod-network).",
        ),
      ),
    podCidr: text(checkCidr)
      .default(DEFAULT_POD_CIDR)
      .meta(about("Addresses of pods; can't be changed later.")),
    serviceCidr: text(checkCidr)
      // kubeadm's own default, and the largest that the API server accepts.
      .default("10.96.0.0/12")
      .meta(about("Addresses of Services, a /12 to a /28; can't be changed later.")),
    dnsDomain: text(checkDnsName).default("cluster.local").meta(about("DNS domain of Services.")),
    proxyMode: z
      .enum(["iptables", "ipvs", "nftables", "none"])
      // kube-proxy's own default; nftables wants kernel 5.13 (pkg/util/kernel) and Calico's nftables dataplane.
      .default("iptables")
      .meta(
        about(
          "How kube-proxy programs Services; ipvs is deprecated upstream since 1.35 (KEP-5495). With `cni: none`, `none` [leaves kube-proxy out](networks.md#without-kube-proxy).",
        ),
      ),
    encapsulation: z
      .enum(ENCAPSULATIONS.calico)
      .optional()
      .meta(
        about(
          "Tunnel between nodes; `None` needs all nodes in one layer-2 network or routes to the pods.",
          `calico ${DEFAULT_ENCAPSULATION.calico}, kube-router ${DEFAULT_ENCAPSULATION["kube-router"]}`,
        ),
      ),
    // From the least that IPv6 and QUIC need, with room for a tunnel, to the most that switches offer.
    mtu: z
      .int()
      .min(1330)
      .max(9216)
      .optional()
      .meta(about("MTU of the network between the hosts; pods get it less the tunnel's header.", "detected")),
    bgp: bgpSchema,
  })
  .prefault({})
  .meta(about("Pod and Service networks."));

/** Addresses and CNI of the pod and Service networks. */
export type NetworkSpec = DeepReadonly<ReturnType<typeof networkSpec>>;

/** The section with every default. */
export function networkSpec(network: z.output<typeof networkSchema>, profile: ProfileName) {
  return {
    ...network,
    encapsulation: network.encapsulation ?? DEFAULT_ENCAPSULATION[network.cni],
    nodeCidrMaskSize: NODE_CIDR_MASK_SIZE[profile],
    /** Replicas of Typha at the profile's largest size. It sets nothing, as Calico's operator scales Typha. */
    typha: profile === "large" ? 4 : 3,
  };
}

/** Rules of section `network`. */
export const networkRules: readonly Rule[] = [
  apart,
  (config) => outsideOfHosts(config, "podCidr"),
  (config) => outsideOfHosts(config, "serviceCidr"),
  serviceSize,
  podSize,
  choices,
  ownNetwork,
  bgpRule,
];

/** Pod and Service networks share no address. */
function* apart({ network: { podCidr, serviceCidr } }: ClusterConfig): Generator<RuleProblem> {
  const [pods, services] = [parseCidr(podCidr), parseCidr(serviceCidr)];
  if (pods === undefined || services === undefined || !overlaps(pods, services)) return;
  const message = `overlaps network.serviceCidr ${serviceCidr}`;
  yield error("network.podCidr", podCidr, message, "choose two networks apart from each other");
}

/** A network holds no address that hosts must reach beside pods and Services. */
function* outsideOfHosts(config: ClusterConfig, key: "podCidr" | "serviceCidr"): Generator<RuleProblem> {
  const text = config.network[key];
  const network = parseCidr(text);
  const inside = addressesInUse(config).filter(([, used]) => {
    const address = parseIpv4(used);
    return network !== undefined && address !== undefined && contains(network, address);
  });
  const [first] = inside;
  if (first === undefined) return;
  const more = inside.length === 1 ? "" : ` and ${inside.length - 1} more addresses in use`;
  const cure = "choose a network that nothing outside the cluster uses";
  yield error(`network.${key}`, text, `holds ${first.join(" ")}${more}`, cure);
}

/** Addresses and names of hosts, each after its owner. */
export function addressesInUse({ endpoint, ssh, hosts }: ClusterConfig): [owner: string, address: string][] {
  const all: [string, () => string | undefined][] = [
    ["the API endpoint", () => endpoint.address],
    ["the jump host", () => ssh.jump?.address],
    ...hosts.flatMap((host, i): [string, () => string | undefined][] => [
      [`${nameOf(hosts, i)}'s address`, () => host.address],
      [`${nameOf(hosts, i)}'s ssh address`, () => host.ssh.address],
      [`${nameOf(hosts, i)}'s jump host`, () => host.ssh.jump?.address],
    ]),
  ];
  return all.flatMap(([owner, read]): [string, string][] => {
    const address = ifAccepted(read);
    return address === undefined ? [] : [[owner, address]];
  });
}

/** Most bits behind the prefix of the Service network (kubeadm constants.go, MaximumBitsForServiceSubnet; the API server agrees). */
const SERVICE_BITS_MAX = 20;

/** Fewest addresses of the Service network (kubeadm constants.go, MinimumAddressesInServiceSubnet). */
const SERVICE_ADDRESSES_MIN = 10;

/** The Service network has a size that Kubernetes accepts. */
function* serviceSize({ network: { serviceCidr } }: ClusterConfig): Generator<RuleProblem> {
  const services = parseCidr(serviceCidr);
  if (services === undefined) return;
  const refuse = (message: string) =>
    error("network.serviceCidr", serviceCidr, message, "choose a /12 to a /28");
  if (32 - services.prefix > SERVICE_BITS_MAX)
    yield refuse(`is larger than a /${32 - SERVICE_BITS_MAX}, which the API server refuses`);
  if (cidrSize(services) < SERVICE_ADDRESSES_MIN)
    yield refuse(`has fewer than ${SERVICE_ADDRESSES_MIN} addresses, which kubeadm refuses`);
}

/** Most bits between pod network and node network (kubeadm constants.go, PodSubnetNodeMaskMaxDiff). */
const NODE_MASK_DIFF_MAX = 16;

/** The pod network has a size that kubeadm accepts, and room for every node. */
function* podSize(config: ClusterConfig): Generator<RuleProblem> {
  const { podCidr } = config.network;
  const pods = parseCidr(podCidr);
  if (pods === undefined) return;
  const mask = NODE_CIDR_MASK_SIZE[config.profile];
  const largest = mask - NODE_MASK_DIFF_MAX;
  if (pods.prefix < largest) {
    const message = `is larger than a /${largest}, which kubeadm refuses with a /${mask} for each node`;
    yield error("network.podCidr", podCidr, message, `choose a /${largest} or smaller`);
  }
  const nodes = nodeCount(config);
  const blocks = nodeBlocks(pods, mask);
  if (nodes > blocks) {
    const least = mask - Math.ceil(Math.log2(nodes));
    const message = `has room for ${plural(blocks, "node")} with a /${mask} each, and there are ${nodes}`;
    yield error("network.podCidr", podCidr, message, `choose a /${least} or larger`);
  }
}

/** Settings of a pod network that the package does not install would have no effect. */
function* ownNetwork({ network }: ClusterConfig): Generator<RuleProblem> {
  if (network.cni !== "none") return;
  for (const key of ["encapsulation", "mtu", "bgp"] as const) {
    if (network[key] === undefined) continue;
    const cure = "delete it, and set it in your own pod network";
    yield error(`network.${key}`, network[key], "has no effect with network.cni: none", cure);
  }
}

/** Nodes to which kube-router's full BGP mesh is known to hold (kops#6047, the same mesh as Calico's). */
const MESH_NODES_MAX = 100;

/** Choices that don't go together or are going away. */
function* choices(config: ClusterConfig): Generator<RuleProblem> {
  const { cni, encapsulation, proxyMode } = config.network;
  const offered: readonly string[] = ENCAPSULATIONS[cni];
  if (cni !== "none" && encapsulation !== undefined && !offered.includes(encapsulation)) {
    const cure = `write one of ${offered.join(", ")}, or leave it out`;
    yield error("network.encapsulation", encapsulation, `is not offered by ${cni}`, cure);
  }
  if (proxyMode === "none" && cni !== "none") {
    const cure = "delete it, or write network.cni: none and install a pod network that replaces kube-proxy";
    yield error("network.proxyMode", proxyMode, `would leave Services unreachable with ${cni}`, cure);
  }
  if (proxyMode === "ipvs") {
    const message = "is deprecated since Kubernetes 1.35 and off by default from 1.40 on (KEP-5495)";
    yield warning("network.proxyMode", proxyMode, message, "write nftables or iptables");
  }
  const nodes = nodeCount(config);
  if (cni === "kube-router" && nodes > MESH_NODES_MAX) {
    const message = `connects each of ${nodes} nodes with each by BGP, which is known to hold to ${MESH_NODES_MAX}`;
    yield warning("network.cni", cni, message, "write calico");
  }
}

/** kube-proxy and a pod network that replaces it would both forward Services for a while, or neither would. */
export function kubeProxyChange(
  { settings }: ClusterRecord,
  { network }: { network: NetworkSpec },
): Problem[] {
  const { "network.proxyMode": was = network.proxyMode } = settings;
  if ((was === "none") === (network.proxyMode === "none")) return [];
  return [
    {
      path: "network.proxyMode",
      value: network.proxyMode,
      message: `was ${was}, and up can't ${was === "none" ? "add" : "remove"} kube-proxy on a running cluster`,
      cure: "take the change back, or build a new cluster beside this one",
    },
  ];
}
