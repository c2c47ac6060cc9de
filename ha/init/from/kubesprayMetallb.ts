import { isGroup } from "../../../components/spec/acceptedParts";
import type { Carried } from "./carried";
import { Keys } from "./keys";

/** A pool of addresses in an inventory. */
interface Pool {
  readonly from: string;
  readonly addresses: unknown[];
  readonly layer2: boolean;
  /** Whether only Services that ask for the pool get its addresses. */
  readonly reserved: boolean;
}

const isOff = (text: string | undefined): boolean => /^(false|no|off)$/i.test(text ?? "");

/** Takes the addresses that MetalLB announces in layer 2 and gives to any Service. Returns whether there are any. */
export function readMetallb(keys: Keys, carried: Carried): boolean {
  const pools = poolsOf(keys).filter(({ addresses }) => addresses.length > 0);
  for (const { from, addresses, layer2, reserved } of pools) {
    if (!layer2) carried.lose("MetalLB's addresses that are not announced in layer 2", from);
    else if (reserved) carried.leave(from, "is reserved, and any Service may get those of metallb.addresses");
    else carried.takeItems(from, "metallb.addresses", addresses);
  }
  const taken = pools.filter(({ layer2, reserved }) => layer2 && !reserved);
  if (taken.length > 1)
    carried.leave(
      "MetalLB's pools",
      "they become one with the name default, so Services must ask for no other",
    );
  return taken.length > 0;
}

/** Kubespray's earlier releases had one pool in variables of its own, and a protocol in each further one. */
function poolsOf(keys: Keys): Pool[] {
  const inLayer2 = keys.list("metallb_config.layer2");
  const named = (path: string): Pool[] => {
    const group = keys.get(path);
    return Object.entries(isGroup(group) ? group : {}).map(([name, entry]) => {
      const pool = new Keys(entry);
      return {
        from: `${path}.${name}`,
        addresses: pool.list("ip_range"),
        layer2: inLayer2.includes(name) || pool.text("protocol") === "layer2",
        reserved: isOff(pool.text("auto_assign")),
      };
    });
  };
  const first = {
    from: "metallb_ip_range",
    addresses: keys.list("metallb_ip_range"),
    layer2: keys.text("metallb_protocol") !== "bgp",
    reserved: isOff(keys.text("metallb_auto_assign")),
  };
  const current = named("metallb_config.address_pools");
  return current.length > 0 ? current : [first, ...named("metallb_additional_address_pools")];
}
