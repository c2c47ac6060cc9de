import type { z } from "zod";
import { ifAccepted } from "./acceptedParts";
import { contains, parseCidr, parseIpv4 } from "./cidr";
import { nameOf } from "./hosts/hosts";
import type { Problem } from "./problems";
import type { ClusterRecord } from "./record/record";
import { error, hostsOf, warning, type RuleProblem } from "./rules";
import type { ClusterConfig } from "./schema";
import { about, port, requiredGroup, text, type DeepReadonly } from "./schemaHelpers";
import type { ClusterSpec } from "./types";
import { checkAddressOrName, checkDnsName } from "./validators/addresses";

/** Section `endpoint`. */
export const endpointSchema = requiredGroup({
  address: text(checkAddressOrName).meta(
    about(
      "The VIP: a free address in the load balancers' subnet. With an external load balancer, its address or DNS name.",
    ),
  ),
  dnsName: text(checkDnsName).meta(
    about("Name in every API server's certificate, which HAProxy and clients verify."),
  ),
  port: port().default(6443).meta(about("Port of the API at that address.")),
}).meta(about("The control plane endpoint, at which all clients and nodes reach the API."));

/** The address through which everything reaches the API. */
export type EndpointSpec = DeepReadonly<z.output<typeof endpointSchema>>;

/** Bits of the network in which the VIP is expected beside the load balancers. */
const NEIGHBOUR_BITS = 24;

/** The address is free, and Keepalived can move it. */
export function* endpointRule(config: ClusterConfig): Generator<RuleProblem> {
  const path = "endpoint.address";
  const { address } = config.endpoint;
  const external = config.loadBalancer.mode === "external";
  const owner = config.hosts.findIndex((host) => ifAccepted(() => host.address) === address);
  if (owner >= 0) {
    const cure = external
      ? "give the load balancer's own address"
      : "choose a free address beside the load balancers'";
    yield error(path, address, `is ${nameOf(config.hosts, owner)}'s own address`, cure);
    return;
  }
  if (external) return;
  const vip = parseIpv4(address);
  if (vip === undefined) {
    const cure = "write the VIP here and the name in endpoint.dnsName";
    yield error(path, address, "is a name, but Keepalived moves an address", cure);
    return;
  }
  // Only warnings, as the config has no netmasks. `ha init` and the checks of a new load balancer have them, and refuse.
  const balancers = hostsOf(config, "loadbalancer");
  const far = balancers.filter((host) => !sameNetwork(host.address, vip));
  if (far.length > 0) {
    const all = far.length === balancers.length;
    const where = all
      ? `in no load balancer's /${NEIGHBOUR_BITS}`
      : `outside the /${NEIGHBOUR_BITS} of ${far.map((host) => host.address).join(" and ")}`;
    yield warning(
      path,
      address,
      `is ${where}, and VRRP can't move an address beyond a layer-2 network`,
      all
        ? "choose an address of their network, or go on if that network is larger"
        : "put all load balancers into one subnet or write loadBalancer.mode: external; go on if the subnet is larger",
    );
  } else if (/\.(0|255)$/.test(address)) {
    const message = `is the ${address.endsWith(".0") ? "network" : "broadcast"} address of a /${NEIGHBOUR_BITS}`;
    yield warning(path, address, message, "choose another address, or go on if the subnet is larger");
  }
}

/** The load balancers change before the API servers get new certificates, and HAProxy uses none whose certificate lacks the name. */
export function unverifiableName(
  { settings }: ClusterRecord,
  { endpoint: { dnsName }, loadBalancer }: Pick<ClusterSpec, "endpoint" | "loadBalancer">,
): Problem[] {
  const { "endpoint.dnsName": was = dnsName, "controlPlane.extraSans": others = "" } = settings;
  if (loadBalancer.mode === "external" || [was, ...others.split(", ")].includes(dnsName)) return [];
  return [
    {
      path: "endpoint.dnsName",
      value: dnsName,
      message: "is not in the API servers' certificates yet, so HAProxy would refuse them all",
      cure: `keep ${was} here, add ${dnsName} to controlPlane.extraSans and run \`pulumi up\`; then change it`,
    },
  ];
}

/** Whether an address is in the /24 of a host. */
export function sameNetwork(text: string, address: number): boolean {
  const network = parseCidr(`${text}/${NEIGHBOUR_BITS}`);
  return network !== undefined && contains(network, address);
}
