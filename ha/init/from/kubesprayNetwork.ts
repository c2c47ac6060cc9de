import { numberOf, type Carried } from "./carried";
import { Keys } from "./keys";

/** Kubespray's networks, where the inventory names none. */
const NETWORKS = [
  ["kube_pods_subnet", "network.podCidr", "10.233.64.0/18"],
  ["kube_service_addresses", "network.serviceCidr", "10.233.0.0/18"],
] as const;

/** Takes the pod and Service networks. @param unresolved variables that the inventory sets to something that can't be read */
export function readNetwork(keys: Keys, carried: Carried, unresolved: ReadonlySet<string>): void {
  for (const [name, path, value] of NETWORKS) {
    if (keys.peek(name) !== undefined) carried.take(name, path, keys.text(name));
    else if (!unresolved.has(name)) carried.takeDefault(`Kubespray's default ${name}`, path, value);
  }
  // Kubespray's cluster_name is the default of the DNS domain, not a name.
  const clusterName = keys.text("cluster_name");
  carried.take("dns_domain", "network.dnsDomain", keys.text("dns_domain") ?? clusterName);

  const plugin = keys.text("kube_network_plugin") ?? "calico";
  const mode = keys.text("kube_proxy_mode");
  if (keys.isOn("kube_proxy_remove")) {
    carried.takeCniWithoutProxy("kube_network_plugin", plugin, "kube_proxy_remove");
  } else {
    carried.takeCni("kube_network_plugin", plugin);
    carried.takeProxyMode(`${mode ? "" : "Kubespray's default "}kube_proxy_mode`, mode ?? "ipvs");
  }
  if (plugin === "calico") readTunnel(keys, carried);
  if (plugin === "calico" && keys.isOn("peer_with_router")) readPeers(keys, carried);

  const prefix = keys.text("kube_network_node_prefix") ?? "24";
  if (prefix !== "24")
    carried.leave(
      "kube_network_node_prefix",
      `the profile sets each node's part of the pod network, a /24 (large: a /25), instead of a /${prefix}`,
    );
  if (keys.get("calico_mtu") !== undefined)
    carried.leave("calico_mtu", "the pods' MTU is detected; to fix it, write the hosts' MTU as network.mtu");
}

/** Kubespray's default is VXLAN between all nodes; the other tunnel, and none, need the backend bird. */
function readTunnel(keys: Keys, carried: Carried): void {
  const [ipip, vxlan] = [keys.text("calico_ipip_mode"), keys.text("calico_vxlan_mode")];
  keys.get("calico_network_backend");
  if (ipip !== undefined && ipip !== "Never") carried.takeTunnel("calico_ipip_mode", "IPIP", ipip);
  else carried.takeTunnel("calico_vxlan_mode", "VXLAN", vxlan ?? "Always");
}

function readPeers(keys: Keys, carried: Carried): void {
  const peers = keys.list("peers").map((entry) => {
    const peer = new Keys(entry);
    return { address: peer.text("router_id"), asn: numberOf(peer.text("as")) };
  });
  const asn = numberOf(keys.text("global_as_num"));
  if (peers.length === 0)
    carried.lose("BGP with your routers, until you write network.bgp", "peer_with_router");
  else carried.take("peers", "network.bgp", { ...(asn !== undefined && { asn }), peers });
}
