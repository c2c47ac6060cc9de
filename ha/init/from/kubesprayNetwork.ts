import { numberOf, type Carried } from "./carried";
import { Keys } from "./keys";

/** Kubespray's networks, where the inventory names none. */
const NETWORKS = [
  ["kube_pods_subnet", "network.podCidr", "10.233.64.0/18"],
  ["kube_service_addresses", "network.serviceCidr", "10.233.0.0/18"],
] as const;

/** The switch of each pod network with which Kubespray leaves kube-proxy out (its kubeadm_init_phases_skip). */
const REPLACES_PROXY = new Map([
  ["cilium", "cilium_kube_proxy_replacement"],
  ["calico", "calico_bpf_enabled"],
  ["kube-router", "kube_router_run_service_proxy"],
]);

/** What Cilium does besides connecting pods, so that the change to Calico does not tell its loss. */
const OF_CILIUM = {
  cilium_l2announcements: "Cilium's announcements of Services' addresses, until you write metallb.addresses",
  cilium_loadbalancer_ip_pools: "Cilium's addresses for Services, until you write metallb.addresses",
  cilium_enable_bgp_control_plane: "Cilium's announcements by BGP",
  cilium_encryption_enabled: "the encryption of pod traffic by Cilium",
  cilium_gateway_api_enabled: "Cilium's controller for the Gateway API",
  cilium_enable_host_firewall: "Cilium's firewall for hosts",
  cilium_enable_hubble: "Hubble, which shows the traffic of pods",
};

/** The variables for those features. */
export const CILIUM_VARIABLES: readonly string[] = Object.keys(OF_CILIUM);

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
  // "strict" is the word of Cilium's earlier releases.
  const [noProxy] = ["kube_proxy_remove", REPLACES_PROXY.get(plugin)].filter(
    (name) => name !== undefined && (keys.isOn(name) || keys.text(name) === "strict"),
  );
  if (noProxy !== undefined) {
    carried.takeCniWithoutProxy("kube_network_plugin", plugin, noProxy);
  } else {
    carried.takeCni("kube_network_plugin", plugin);
    carried.takeProxyMode(`${mode ? "" : "Kubespray's default "}kube_proxy_mode`, mode ?? "ipvs");
  }
  for (const [name, lost] of Object.entries(OF_CILIUM)) {
    const used = keys.isOn(name) || Array.isArray(keys.get(name));
    if (used && plugin === "cilium") carried.lose(lost, name);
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
