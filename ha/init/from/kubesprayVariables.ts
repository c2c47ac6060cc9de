import { isGroup } from "../../../components/spec/acceptedParts";
import { parsePort, type Endpoint } from "../site";
import { numberOf, type Carried } from "./carried";
import { commaList, Keys } from "./keys";

/** Variables whose text is the value of a config key as it is. */
const SAME = {
  kube_pods_subnet: "network.podCidr",
  kube_service_addresses: "network.serviceCidr",
  kubelet_logfiles_max_size: "kubelet.containerLogMaxSize",
} as const;

/** Keys of `controlPlane.oidc` by variable. */
const OIDC = {
  kube_oidc_url: "issuerUrl",
  kube_oidc_client_id: "clientId",
  kube_oidc_username_claim: "usernameClaim",
  kube_oidc_username_prefix: "usernamePrefix",
  kube_oidc_groups_claim: "groupsClaim",
  kube_oidc_groups_prefix: "groupsPrefix",
} as const;

/** The API's address: kube-vip's becomes the VIP, any other is an external load balancer's. */
export function readEndpoint(keys: Keys, carried: Carried): Endpoint | undefined {
  const name = keys.text("apiserver_loadbalancer_domain_name");
  if (name !== keys.peek("loadbalancer_apiserver.address"))
    carried.take("apiserver_loadbalancer_domain_name", "endpoint.dnsName", name);
  const kubeVip = keys.isOn("kube_vip_enabled") && keys.isOn("kube_vip_controlplane_enabled");
  const vip = kubeVip ? keys.text("kube_vip_address") : undefined;
  const balancer = keys.text("loadbalancer_apiserver.address");
  const port = parsePort(keys.text("loadbalancer_apiserver.port"), "loadbalancer_apiserver");
  if (vip !== undefined) return { address: vip, external: false };
  return balancer === undefined ? undefined : { address: balancer, port, external: true };
}

/** Takes the settings of the whole cluster. */
export function readSettings(keys: Keys, carried: Carried): void {
  for (const [from, to] of Object.entries(SAME)) carried.take(from, to, keys.text(from));
  carried.take("kube_version", "kubernetesVersion", keys.text("kube_version")?.replace(/^v/, ""));
  // Kubespray's cluster_name is the default of the DNS domain, not a name.
  const clusterName = keys.text("cluster_name");
  carried.take("dns_domain", "network.dnsDomain", keys.text("dns_domain") ?? clusterName);
  // calico_mtu is not taken: it is the pods' MTU, and network.mtu that of the hosts.
  carried.takeCni("kube_network_plugin", keys.text("kube_network_plugin"));
  carried.takeProxyMode("kube_proxy_mode", keys.text("kube_proxy_mode"));
  const sans = "supplementary_addresses_in_ssl_keys";
  carried.takeItems(sans, "controlPlane.extraSans", keys.list(sans));
  for (const [program, key] of [
    ["apiserver", "apiServerArgs"],
    ["controller", "controllerManagerArgs"],
    ["scheduler", "schedulerArgs"],
  ] as const) {
    const from = `kube_kubeadm_${program}_extra_args`;
    if (isGroup(keys.peek(from))) carried.takeArguments(from, key, keys.get(from));
  }
  if (keys.isOn("kube_oidc_auth")) readOidc(keys, carried);
  carried.take("kubelet_max_pods", "kubelet.maxPods", numberOf(keys.text("kubelet_max_pods")));
  for (const owner of ["system", "kube"])
    if (keys.isOn(`${owner}_reserved`)) {
      const names = { [`${owner}_cpu_reserved`]: "cpu", [`${owner}_memory_reserved`]: "memory" };
      carried.take(`${owner}_*_reserved`, `kubelet.${owner}Reserved`, groupOf(keys, names));
    }
  readProxy(keys, carried);
  readMirrors(keys, carried);
}

function readOidc(keys: Keys, carried: Carried): void {
  const oidc = groupOf(keys, OIDC);
  // The API server's flag spells "no prefix" as a dash.
  if (oidc["usernamePrefix"] === "-") oidc["usernamePrefix"] = "";
  carried.take("kube_oidc_*", "controlPlane.oidc", oidc);
  if (oidc["usernamePrefix"] === undefined || oidc["groupsPrefix"] === undefined)
    carried.leave(
      "kube_oidc_*_prefix",
      "the defaults differ; compare controlPlane.oidc with your role bindings",
    );
}

function groupOf(keys: Keys, names: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(names).flatMap(([from, to]) => {
      const value = keys.text(from);
      return value === undefined ? [] : [[to, value]];
    }),
  );
}

function readProxy(keys: Keys, carried: Carried): void {
  const [https, http] = [keys.text("https_proxy"), keys.text("http_proxy")];
  const url = https ?? http;
  if (url === undefined) return;
  const from = https === undefined ? "http_proxy" : "https_proxy";
  if (http !== undefined && http !== url) carried.leave("http_proxy", "the proxy of https_proxy serves both");
  carried.take(
    from,
    "proxy.url",
    withoutLogin(url.includes("://") ? url : `http://${url}`, from, "proxy", carried),
  );
  const direct = ["no_proxy", "additional_no_proxy"].flatMap((name) => commaList(keys.list(name).join(",")));
  // The cluster never takes a proxy to a host itself.
  carried.takeItems(
    "no_proxy",
    "proxy.noProxy",
    direct.filter((name) => !/^(localhost|127\..*|::1)$/.test(name)),
  );
}

function readMirrors(keys: Keys, carried: Carried): void {
  for (const entry of keys.list("containerd_registries_mirrors")) {
    const registry = new Keys(entry);
    const prefix = registry.text("prefix") ?? "";
    const from = `containerd_registries_mirrors of ${prefix}`;
    const [first, ...more] = registry.list("mirrors");
    const mirror = new Keys(first);
    const url = mirror.text("host");
    if (url !== undefined)
      carried.take(from, ["registries", prefix, "mirror"], withoutLogin(url, from, "registries", carried));
    mirror.get("capabilities");
    const lost = [
      ...registry.unread(),
      ...mirror.unread(),
      ...(more.length > 0 ? ["all mirrors but the first"] : []),
    ];
    if (lost.length > 0) carried.leave(from, lost.join(", "));
  }
}

/** A stack's config is committed, so a password must not reach it in clear. */
function withoutLogin(url: string, from: string, section: string, carried: Carried): string {
  const bare = url.replace(/^(\w+:\/\/)?.*@/s, "$1");
  if (bare !== url) carried.leave(`the login in ${from}`, `write user and passwordSecret below ${section}`);
  return bare;
}
