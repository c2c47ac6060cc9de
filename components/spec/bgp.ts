import { z } from "zod";
import { error, type RuleProblem } from "./rules";
import type { ClusterConfig } from "./schema";
import { about, text } from "./schemaHelpers";
import { checkIpv4 } from "./validators/addresses";

/** The first private AS number (RFC 6996), and the default of both pod networks. */
const DEFAULT_ASN = 64512;

const asn = z.int().min(1).max(4_294_967_294);

/** Key `network.bgp`. */
export const bgpSchema = z
  .strictObject({
    asn: asn.default(DEFAULT_ASN).meta(about("AS number of the nodes.")),
    peers: z
      .array(
        z.strictObject({
          address: text(checkIpv4).meta(about("Address of the router.")),
          asn: asn.meta(about("Its AS number.")),
        }),
      )
      .meta(about("Routers to which every node announces its pods' addresses.")),
  })
  .optional()
  .meta(about("[BGP with your routers](networks.md#mtu-and-bgp).", "off"));

/** Peers and AS numbers with which the pod network starts. */
export function* bgpRule({ network: { bgp, cni }, hosts }: ClusterConfig): Generator<RuleProblem> {
  if (bgp === undefined) return;
  if (cni === "kube-router" && !isPrivate(bgp.asn)) {
    const cure = "write 64512 to 65534, or 4200000000 or more";
    yield error("network.bgp.asn", bgp.asn, "is not a private AS number, which kube-router needs", cure);
  }
  for (const [i, peer] of bgp.peers.entries()) {
    const path = `network.bgp.peers[${i}]`;
    if (isReserved(peer.asn))
      yield error(`${path}.asn`, peer.asn, "is a reserved AS number", "write the router's own");
    if (bgp.peers.findIndex(({ address }) => address === peer.address) < i)
      yield error(`${path}.address`, peer.address, "is a peer already", "list each router once");
    if (hosts.some(({ address }) => address === peer.address))
      yield error(`${path}.address`, peer.address, "is a host of the cluster", "list only your routers");
  }
}

function isPrivate(number: number): boolean {
  return (number >= DEFAULT_ASN && number <= 65_534) || number >= 4_200_000_000;
}

/** AS_TRANS, and the numbers that IANA keeps back or has for documentation. */
function isReserved(number: number): boolean {
  return (
    number === 23_456 || (number >= 64_496 && number < DEFAULT_ASN) || (number > 65_534 && number < 131_072)
  );
}
