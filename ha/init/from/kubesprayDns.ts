import type { Carried } from "./carried";
import { Keys, textOf } from "./keys";

const ZONES = ["nodelocaldns_external_zones", "coredns_external_zones"];

const LOST = {
  upstream_dns_servers: "your upstream DNS servers; CoreDNS asks the resolvers of its host",
  dns_etchosts: "your own host names in the cluster's DNS",
  coredns_rewrite_block: "the rewriting of names by CoreDNS",
  coredns_additional_configs: "your additions to CoreDNS's config",
  nodelocaldns_additional_configs: "your additions to the DNS cache's config",
};

/** Variables that decide which names a pod can resolve. The config has no key for any of them. */
export const DNS_VARIABLES: readonly string[] = [...ZONES, ...Object.keys(LOST)];

/** Tells in words what the site's DNS loses. */
export function readDns(keys: Keys, carried: Carried): void {
  for (const name of ZONES.filter((one) => keys.get(one) !== undefined)) {
    const zones = keys.list(name).flatMap((entry) => new Keys(entry).list("zones"));
    const named = zones.flatMap((zone) => textOf(zone) ?? []).join(", ") || "some zones";
    carried.lose(`the forwarding of DNS queries for ${named}; CoreDNS asks the resolvers of its host`, name);
  }
  for (const [name, lost] of Object.entries(LOST)) if (keys.get(name) !== undefined) carried.lose(lost, name);
}
