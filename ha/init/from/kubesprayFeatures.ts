import type { Carried } from "./carried";
import type { Keys } from "./keys";
import { DNS_VARIABLES } from "./kubesprayDns";
import { readMetallb } from "./kubesprayMetallb";
import { CILIUM_VARIABLES } from "./kubesprayNetwork";

/** What Kubespray installs and the new cluster lacks: its switch, the variables that only tune it, and what the site loses. */
const FEATURES: readonly (readonly [on: string, tuning: RegExp, lost: string])[] = [
  ["metallb_enabled", /^metallb_/, "MetalLB, until you write metallb.addresses"],
  [
    "kube_vip_services_enabled",
    /^kube_vip_/,
    "kube-vip's addresses for Services, until you write metallb.addresses",
  ],
  [
    "kube_vip_bgp_enabled",
    /^kube_vip_/,
    "the announcement of the VIP by BGP; Keepalived moves it within one subnet",
  ],
  ["ingress_nginx_enabled", /^ingress_(nginx|publish)_/, "the ingress controller ingress-nginx"],
  ["ingress_alb_enabled", /^alb_ingress_/, "the ingress controller for AWS load balancers"],
  ["gateway_api_enabled", /^gateway_api_/, "the resource types of the Gateway API"],
  ["cert_manager_enabled", /^cert_manager_/, "cert-manager, which issues certificates for workloads"],
  ["argocd_enabled", /^argocd_/, "Argo CD"],
  ["dashboard_enabled", /^dashboard_/, "the Kubernetes dashboard"],
  ["registry_enabled", /^registry_(?!host$)/, "the image registry in the cluster"],
  ["local_volume_provisioner_enabled", /^local_volume_provisioner_/, "volumes on whole local disks"],
  ["cephfs_provisioner_enabled", /^cephfs_provisioner_/, "volumes on CephFS"],
  ["rbd_provisioner_enabled", /^rbd_provisioner_/, "volumes on Ceph, until you write storage.ceph"],
  ["node_feature_discovery_enabled", /^node_feature_discovery_/, "labels from Node Feature Discovery"],
  ["nvidia_accelerator_enabled", /^nvidia_/, "NVIDIA's drivers and device plugin"],
  ["kube_network_plugin_multus", /^multus_/, "Multus, for pods with several networks"],
  ["kata_containers_enabled", /^kata_containers_/, "the runtime Kata Containers"],
  ["gvisor_enabled", /^gvisor_/, "the runtime gVisor"],
  ["calico_wireguard_enabled", /^calico_wireguard_/, "the encryption of pod traffic by WireGuard"],
  ["enable_dual_stack_networks", /_ipv6$/, "IPv6 for pods and Services"],
  ["ipv6_stack", /_ipv6$/, "IPv6 for pods and Services"],
  ["enable_coredns_k8s_external", /^coredns_k8s_external_/, "DNS names for external addresses of Services"],
  [
    "auto_renew_certificates",
    /^auto_renew_certificates_/,
    "the timer for certificates; pulumi up renews them",
  ],
  ["ntp_enabled", /^ntp_/, "the setup of NTP; the hosts must keep their clocks right themselves"],
  ["helm_enabled", /^helm_/, "the command helm on the control plane nodes"],
  ["enable_nodelocaldns", /nodelocaldns_/, "the DNS cache on each node; pods ask CoreDNS directly"],
];

/** The only one of them that is on unless the inventory turns it off. */
const ON_BY_DEFAULT = "enable_nodelocaldns";

/** Switches for what every cluster of this package has. */
const ALWAYS_ON = [
  "kube_encrypt_secret_data",
  "kubernetes_audit",
  "kubelet_rotate_certificates",
  "kubelet_rotate_server_certificates",
  "metrics_server_enabled",
  "local_path_provisioner_enabled",
];

/** Variables of Ansible's own run, of Kubespray's internals, and of pod networks and runtimes whose loss is told as a whole. */
const WITHOUT_EFFECT = [
  /^ansible_(become(_method|_user)?|connection|python_interpreter)$/,
  /^(bin|credentials|local_release|default_kubelet_config|kubeadm_patches|kube_(config|script|manifest|cert|token))_dir$/,
  /^(retry_stagger|kube_owner|kube_cert_group|kubeadm_certificate_key|kube_apiserver_ip|etcd_member_name|etcd_deployment_type)$/,
  /^(skydns_server|download_|loadbalancer_apiserver_(port|healthcheck_port|type|localhost)$)/,
  /^(docker|crio|cilium|flannel|weave|kube_ovn|macvlan)_(?!.*(registr|image_repo))|^enable_nat_default_gateway$/,
];

/** Values in Kubespray's sample inventory, which most sites copy whole. Unchanged, they say nothing about the site. */
const SAMPLE: Partial<Record<string, string>> = {
  calico_cni_name: "k8s-pod-network",
  calico_pool_blocksize: "26",
  dns_mode: "coredns",
  etcd_data_dir: "/var/lib/etcd",
  k8s_image_pull_policy: "IfNotPresent",
  kube_api_anonymous_auth: "true",
  kube_log_level: "2",
  ndots: "2",
  resolvconf_mode: "host_resolvconf",
};

/** Tells in words what the site loses. */
export function readFeatures(keys: Keys, carried: Carried): void {
  const hasAddresses = keys.isOn("metallb_enabled") && readMetallb(keys, carried);
  for (const [on, , lost] of FEATURES) {
    if (on === "metallb_enabled" && hasAddresses) continue;
    if (keys.isOn(on)) carried.lose(lost, on);
    else if (on === ON_BY_DEFAULT && keys.peek(on) === undefined) carried.lose(lost, "Kubespray's default");
  }
  readShutdown(keys, carried);
  for (const name of ALWAYS_ON) keys.get(name);
  const runtime = keys.text("container_manager") ?? "containerd";
  if (runtime !== "containerd") carried.leave("container_manager", `${runtime} becomes containerd`);
  if (keys.get("cloud_provider") !== undefined)
    carried.lose("the cloud provider's load balancers and volumes", "cloud_provider");
  if (keys.get("containerd_registry_auth") !== undefined)
    carried.lose("logins to registries, until you write them below registries", "containerd_registry_auth");
  if (keys.get("files_repo") !== undefined)
    carried.lose("downloads from your own server, until you write artifacts.baseUrl", "files_repo");
}

/** Kubespray turns the kubelet's graceful node shutdown on, and the config has no key for it. */
function readShutdown(keys: Keys, carried: Carried): void {
  const name = "kubelet_shutdown_grace_period";
  const period = keys.text(name);
  keys.get(`${name}_critical_pods`);
  if (/^0[0hms]*$/.test(period ?? "")) return;
  carried.lose(
    `${period ?? "60s"} for pods to end at a host's shutdown; drain the node first, as ha reboot does`,
    period === undefined ? `Kubespray's default ${name}` : name,
  );
}

/** Whether a variable that nothing has read is worth a look by the operator. @param value as the inventory has it */
export function isWorthListing(name: string, value: unknown): boolean {
  // A switch is unread where it is a template, or differs between hosts.
  if (FEATURES.some(([on]) => on === name)) return true;
  if ([...DNS_VARIABLES, ...CILIUM_VARIABLES].includes(name)) return true;
  if (typeof value === "string" && SAMPLE[name]?.toLowerCase() === value.toLowerCase()) return false;
  // The sample's template, which is empty unless another variable is set.
  if (name === "kube_proxy_nodeport_addresses" && typeof value === "string")
    return !value.includes(`${name}_cidr`);
  return ![...WITHOUT_EFFECT, ...FEATURES.map(([, tuning]) => tuning)].some((pattern) => pattern.test(name));
}
