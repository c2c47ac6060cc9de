import { isGroup } from "../../../components/spec/acceptedParts";
import { parsePort, type Endpoint, type RoleName, type Site, type SiteHost, type SshTarget } from "../site";
import { Carried } from "./carried";
import { isWithoutEffect, readK0sFeatures } from "./k0sFeatures";
import { commaList, Keys, textOf } from "./keys";
import { jumpOfOptions, OWN_ROUTE } from "./sshOptions";

type Document = Record<string, unknown>;

/** Whether a YAML document is k0sctl's. */
export function isK0sctl(document: Document): boolean {
  return textOf(document["apiVersion"])?.startsWith("k0sctl.") === true;
}

/** The site of a k0sctl.yaml. k0s's own config is below `spec.k0s.config`, or a further document. */
export function k0sctlSite(documents: readonly Document[], file: string): Site {
  const carried = new Carried();
  const keys = new Keys(documents.find(isK0sctl));
  const others = documents.filter((document) => !isK0sctl(document));
  const apart = others.find((document) => textOf(document["apiVersion"])?.startsWith("k0s."));
  const config = new Keys(keys.get("spec.k0s.config") ?? apart);
  for (const key of ["apiVersion", "kind"]) keys.get(key);
  for (const key of ["apiVersion", "kind", "metadata"]) config.get(key);

  const unread: string[] = [];
  const hosts = keys.list("spec.hosts").flatMap((entry, i) => {
    const host = new Keys(entry);
    const read = readHost(host, `${file}: spec.hosts[${i}]`, carried, unread);
    if (read) unread.push(...host.unread());
    return read ? [read] : [];
  });
  if (hosts.length === 0) throw new Error(`${file} has no host with an ssh address in spec.hosts`);

  const name = keys.text("metadata.name");
  carried.takeVersion("spec.k0s.version", keys.text("spec.k0s.version"));
  const endpoint = readEndpoint(config, carried);
  readNetwork(config, carried);
  readConfig(config, carried);
  readK0sFeatures(config, carried);
  carried.leaveAll("keys of hosts", unread);
  carried.leaveAll("keys of k0sctl", keys.unread());
  carried.leaveAll(
    "keys of k0s",
    config.unread().filter((path) => !isWithoutEffect(path)),
  );
  const manifests = others.filter((document) => document !== apart);
  carried.leaveAll(
    "documents",
    manifests.map((document) => textOf(document["kind"]) ?? "without a kind"),
  );
  return { name, endpoint, hosts, ...carried.result() };
}

function readHost(host: Keys, where: string, site: Carried, unread: string[]): SiteHost | undefined {
  const ssh = target(host, "ssh", where) ?? target(host, "openSSH", where);
  if (ssh === undefined || host.isOn("reset")) {
    site.leave(where, ssh ? "is marked for a reset" : "has no ssh address; name it as an argument");
    return undefined;
  }
  const flags = readFlags(host.list("installFlags"));
  const flag = (name: string): string | undefined => {
    const value = flags.get(name);
    flags.delete(name);
    return value;
  };
  const role = host.text("role");
  const untainted = [host.isOn("noTaints"), flag("--no-taints") === "true"].includes(true);
  const roles: Partial<Record<string, RoleName[]>> = {
    controller:
      flag("--enable-worker") === "true" && untainted ? ["control-plane", "worker"] : ["control-plane"],
    "controller+worker": untainted ? ["control-plane", "worker"] : ["control-plane"],
    single: ["control-plane", "worker"],
    worker: ["worker"],
  };
  const own = roles[role?.toLowerCase() ?? ""];
  if (own === undefined)
    throw new Error(
      `${where}: the role is ${role ?? "missing"}, where k0sctl has ${Object.keys(roles).join(", ")}`,
    );

  const carried = new Carried();
  for (const label of commaList(flag("--labels"))) {
    const [key = "", value = ""] = label.split("=");
    carried.take(`--labels of ${ssh.address}`, ["labels", key], value);
  }
  carried.takeItems(`--taints of ${ssh.address}`, "taints", commaList(flag("--taints")));
  unread.push(...[...flags.keys()].map((name) => `installFlags ${name}`));
  return {
    ssh,
    jump: readRoute(host, where, site),
    name: host.text("hostname"),
    address: host.text("privateAddress"),
    device: host.text("privateInterface"),
    roles: own,
    settings: carried.settings,
  };
}

/** The jump host. Other settings of the login are noted. */
function readRoute(host: Keys, where: string, site: Carried): SshTarget | undefined {
  for (const path of ["ssh.keyPath", "ssh.bastion.keyPath", "openSSH.keyPath"])
    if (host.get(path) !== undefined) site.noteCredential(path);
  if (host.get("ssh.bastion.bastion") !== undefined)
    site.noteLogin("ssh.bastion.bastion", "there is only one jump host, which must be reachable from here");
  const written = host.get("openSSH.options");
  const options = Object.entries(isGroup(written) ? written : {}).map(([name, value]): [string, string] => [
    name.toLowerCase(),
    textOf(value) ?? "",
  ]);
  const jump = target(host, "ssh.bastion", where) ?? jumpOfOptions("openSSH.options", new Map(options), site);
  host.get("openSSH.configPath");
  if (jump === undefined && host.peek("openSSH.address") !== undefined)
    site.noteLogin("openSSH", `no ssh config file is read; ${OWN_ROUTE}`);
  return jump;
}

function target(host: Keys, path: string, where: string): SshTarget | undefined {
  const address = host.text(`${path}.address`);
  if (address === undefined) return undefined;
  const user = host.text(`${path}.user`);
  if (`${address}${user}`.includes("$"))
    throw new Error(
      `${where}: ${path} has an environment variable. Next: envsubst <FILE >COPY, and name the copy`,
    );
  return { address, user, port: parsePort(host.text(`${path}.port`), where) };
}

/** Flags by name: `--a=b`, `--a b` in one item or in two, and `--a` for true. A repeated flag's values are joined. */
function readFlags(items: readonly unknown[]): Map<string, string> {
  const flags = new Map<string, string>();
  const texts = items.map((item) => textOf(item) ?? "");
  for (const [i, text] of texts.entries()) {
    const [, name, own] = /^(-[\w-]+)(?:[=\s]+(.*))?$/s.exec(text) ?? [];
    if (name === undefined) continue;
    const next = texts[i + 1];
    const value = (own ?? (next === undefined || next.startsWith("-") ? "true" : next)).replace(
      /^["']|["']$/g,
      "",
    );
    flags.set(name, flags.has(name) ? `${flags.get(name)},${value}` : value);
  }
  return flags;
}

function readEndpoint(config: Keys, carried: Carried): Endpoint | undefined {
  const balancing = "spec.network.controlPlaneLoadBalancing";
  const instances = config.isOn(`${balancing}.enabled`)
    ? config.list(`${balancing}.keepalived.vrrpInstances`)
    : [];
  const [vip, ...more] = instances.flatMap((instance) => new Keys(instance).list("virtualIPs"));
  if (more.length > 0) carried.leave(balancing, "only the first VIP is used");
  const external = config.text("spec.api.externalAddress");
  const address = textOf(vip)?.replace(/\/\d+$/, "") ?? external;
  if (external !== undefined && /[a-z]/i.test(external))
    carried.take("spec.api.externalAddress", "endpoint.dnsName", external);
  carried.takeApiPort("spec.api.port", parsePort(config.text("spec.api.port"), "spec.api.port"));
  return address === undefined ? undefined : { address, external: vip === undefined };
}

/** Where the file is silent, k0s has kube-router and these networks. */
function readNetwork(config: Keys, carried: Carried): void {
  const network = "spec.network";
  const provider = config.text(`${network}.provider`) ?? "kuberouter";
  const [proxyMode, noProxy] = [`${network}.kubeProxy.mode`, `${network}.kubeProxy.disabled`];
  const forwarding = config.text(proxyMode);
  if (config.isOn(noProxy)) {
    carried.takeCniWithoutProxy(`${network}.provider`, provider, noProxy);
  } else {
    carried.takeCni(`${network}.provider`, provider);
    carried.takeProxyMode(proxyMode, forwarding);
  }
  if (provider === "calico") {
    const mode = config.text(`${network}.calico.mode`) ?? "vxlan";
    const overlay = config.text(`${network}.calico.overlay`) ?? "Always";
    carried.takeTunnel(`${network}.calico`, mode === "vxlan" ? "VXLAN" : "IPIP", overlay);
  }
  for (const [key, to, byDefault] of [
    ["podCIDR", "network.podCidr", "10.244.0.0/16"],
    ["serviceCIDR", "network.serviceCidr", "10.96.0.0/12"],
  ] as const) {
    const from = `${network}.${key}`;
    if (config.peek(from) === undefined) carried.takeDefault(`k0s's default ${from}`, to, byDefault);
    else carried.take(from, to, config.text(from));
  }
  carried.take(`${network}.clusterDomain`, "network.dnsDomain", config.text(`${network}.clusterDomain`));
}

function readConfig(config: Keys, carried: Carried): void {
  carried.takeItems("spec.api.sans", "controlPlane.extraSans", config.list("spec.api.sans"));
  for (const [program, key] of [
    ["api", "apiServerArgs"],
    ["controllerManager", "controllerManagerArgs"],
    ["scheduler", "schedulerArgs"],
  ] as const) {
    const args = config.get(`spec.${program}.extraArgs`);
    if (isGroup(args)) carried.takeArguments(`spec.${program}.extraArgs`, key, args);
  }
  const store = config.text("spec.storage.type");
  if (store !== undefined && store !== "etcd") carried.leave("spec.storage.type", `${store} becomes etcd`);
}
