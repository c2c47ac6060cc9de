import { isDeepStrictEqual } from "node:util";
import { isGroup } from "../../../components/spec/acceptedParts";
import { MOST_HOSTS } from "../roles";
import { parsePort, type RoleName, type Site, type SiteHost, type SshTarget } from "../site";
import { Carried } from "./carried";
import { isVault } from "./files";
import type { Inventory, Variables } from "./inventory";
import { Keys, textOf } from "./keys";
import { readDns } from "./kubesprayDns";
import { isWorthListing, readFeatures } from "./kubesprayFeatures";
import { readNetwork } from "./kubesprayNetwork";
import { readEndpoint, readSettings } from "./kubesprayVariables";
import { jumpOfArguments, OWN_ROUTE } from "./sshOptions";

/** Variables that may differ between nodes, while the config has one section `kubelet`. */
const OF_KUBELET = /^kubelet_|^eviction_hard$|^(system|kube)_(\w+_)?reserved$/;

/** Kubespray's groups for each role, with the names of its earlier releases. */
const GROUPS: readonly (readonly [RoleName, readonly string[]])[] = [
  ["control-plane", ["kube_control_plane", "kube-master", "kube_master"]],
  ["worker", ["kube_node", "kube-node"]],
  ["etcd", ["etcd"]],
];

/** Ansible's variables for a connection, each with its older name. */
const CONNECTION = {
  address: ["ansible_host", "ansible_ssh_host"],
  port: ["ansible_port", "ansible_ssh_port"],
  user: ["ansible_user", "ansible_ssh_user"],
} as const;

/** Variables without which a host would silently be another one. */
const ESSENTIAL: readonly string[] = [...CONNECTION.address, ...CONNECTION.port];

/** Variables with arguments of ssh, in the order in which Ansible passes them. */
const SSH_ARGUMENTS = ["ansible_ssh_args", "ansible_ssh_common_args", "ansible_ssh_extra_args"];

/** Variables with a key or a password for the login. */
const CREDENTIAL = /^ansible_((ssh_|become_|sudo_)?pass(word)?|(ssh_)?private_key(_file)?)$/;

/** Most characters that a template is filled to. Variables that name each other several times multiply. */
const LONGEST_FILLED = 100_000;

/** The site of a Kubespray inventory. Settings of the whole cluster are those of its first control plane node. */
export function kubespraySite(inventory: Inventory, file: string): Site {
  completeGroups(inventory);
  const carried = new Carried();
  const rolesOf = (host: string): RoleName[] =>
    GROUPS.filter(([, groups]) => groups.some((group) => inventory.isIn(host, group))).map(([role]) => role);
  const all = [...inventory.hosts.keys()];
  // A common slip: a group below [etcd] instead of [etcd:children].
  const isGroupName = (name: string): boolean =>
    GROUPS.some(([role, groups]) => role !== "etcd" && groups.includes(name));
  const names = all.filter((name) => rolesOf(name).length > 0 && !isGroupName(name));
  if (names.length > MOST_HOSTS)
    throw new Error(
      `${file} has ${names.length} hosts in Kubespray's groups, and a cluster has at most ${MOST_HOSTS}. Next: list only the hosts of one cluster`,
    );
  const first = names.find((name) => rolesOf(name).includes("control-plane"));
  if (first === undefined)
    throw new Error(
      `${file} is neither a k0sctl.yaml nor an inventory with a host in the group kube_control_plane`,
    );

  const unresolved = new Set<string>();
  const variablesOf = (name: string): Variables => resolved(inventory.variablesOf(name), name, unresolved);
  const bastion = all.find((name) => name === "bastion" || inventory.isIn(name, "bastion"));
  const jump = bastion === undefined ? undefined : target(bastion, new Keys(variablesOf(bastion)));
  const common = variablesOf(first);
  const cluster = new Keys(common);
  const endpoint = readEndpoint(cluster, carried);
  readNetwork(cluster, carried, unresolved);
  readSettings(cluster, carried);
  readFeatures(cluster, carried);
  readDns(cluster, carried);

  const unreadByCluster = new Set(cluster.unread());
  const ofKubelet = Object.keys(common).filter((key) => OF_KUBELET.test(key) && !unreadByCluster.has(key));
  const unread = new Set<string>();
  const hosts = names.map((name) => {
    const variables = variablesOf(name);
    const keys = new Keys(variables);
    const host = readHost(name, keys, rolesOf(name), jumpOption(keys, carried) ?? jump);
    for (const key of keys.unread().filter((one) => isWorthListing(one, variables[one]))) {
      if (!isDeepStrictEqual(variables[key], common[key])) unread.add(key);
      else for (const path of unreadByCluster) if (path.split(".")[0] === key) unread.add(path);
    }
    for (const key of ofKubelet.filter((one) => !isDeepStrictEqual(variables[one], common[one])))
      carried.leave(`other nodes' ${key}`, `all nodes get the value of ${first}`);
    return host;
  });
  const others = all.filter((name) => !names.includes(name) && name !== bastion);
  if (others.length > 0) carried.leave("not a host of Kubespray's groups", others.join(", "));
  for (const encrypted of inventory.encrypted) carried.leave(encrypted, "is encrypted");
  for (const name of SSH_ARGUMENTS)
    if (unresolved.delete(name)) carried.noteLogin(name, `only Ansible can fill it in; ${OWN_ROUTE}`);
  for (const name of [...unresolved, ...unread].filter((one) => CREDENTIAL.test(one))) {
    carried.noteCredential(name);
    for (const listed of [unresolved, unread]) listed.delete(name);
  }
  const written = inventory.variablesOf(first);
  const templates = [...unresolved].filter((name) => isWorthListing(name, written[name])).sort();
  if (templates.length > 0) carried.leave("templates and encrypted values", templates.join(", "));
  carried.leaveAll("variables", unread);
  return { endpoint, hosts, ...carried.result() };
}

/** Kubespray's playbooks put all nodes into k8s_cluster, whose group_vars hold most settings; an inventory need not have that group. */
function completeGroups(inventory: Inventory): void {
  const cluster = inventory.group("k8s_cluster");
  // Below the group of a role, a new child would get that role, or close a cycle.
  const givesRole = GROUPS.some(([, names]) => names.some((name) => inventory.contains(name, "k8s_cluster")));
  for (const [role, [current = "", ...earlier]] of GROUPS) {
    const { guests, children } = inventory.group(current);
    for (const name of earlier) (inventory.contains(name, current) ? guests : children).add(name);
    if (role === "etcd") continue;
    for (const name of [current, ...earlier]) cluster.guests.add(name);
    if (!givesRole) cluster.children.add(current);
  }
}

function readHost(name: string, keys: Keys, roles: RoleName[], jump: SshTarget | undefined): SiteHost {
  const carried = new Carried();
  const labels = keys.get("node_labels");
  if (isGroup(labels))
    for (const [key, value] of Object.entries(labels))
      carried.take(`node_labels of ${name}`, ["labels", key], value ?? "");
  else carried.take(`node_labels of ${name}`, "labels", labels);
  carried.takeItems(`node_taints of ${name}`, "taints", keys.list("node_taints"));
  const address = keys.text("ip");
  // Only where it differs does it say something that is lost.
  if (keys.peek("access_ip") === address) keys.get("access_ip");
  return {
    name,
    address,
    roles,
    ssh: target(name, keys),
    jump,
    settings: carried.settings,
  };
}

function target(name: string, keys: Keys): SshTarget {
  const read = (names: readonly string[]): string | undefined =>
    names.map((key) => keys.text(key)).findLast((value) => value !== undefined);
  return {
    address: read(CONNECTION.address) ?? name,
    port: parsePort(read(CONNECTION.port), name),
    user: read(CONNECTION.user),
  };
}

function jumpOption(keys: Keys, carried: Carried): SshTarget | undefined {
  const given = SSH_ARGUMENTS.filter((name) => keys.text(name) !== undefined);
  return jumpOfArguments(given.join(", "), given.map((name) => keys.text(name)).join(" "), carried);
}

/** Variables with every `{{ NAME }}` filled in. Those with any other template, or encrypted, are left out and added to `unresolved`. */
function resolved(variables: Variables, host: string, unresolved: Set<string>): Variables {
  const known = new Keys({ inventory_hostname: host, ...variables });
  const texts = new Map<string, string | undefined>();
  const textNamed = (name: string): string | undefined => {
    if (!texts.has(name)) {
      // Set first, which ends variables that name each other.
      texts.set(name, undefined);
      const text = textOf(fill(textOf(known.get(name))));
      if (text !== undefined && text.length <= LONGEST_FILLED) texts.set(name, text);
    }
    return texts.get(name);
  };
  const fill = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(fill);
    if (isGroup(value))
      return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, fill(part)]));
    if (typeof value !== "string") return value;
    return value.replace(/\{\{\s*([\w.]+)\s*\}\}/g, (whole, name: string) => textNamed(name) ?? whole);
  };
  const isOpen = (value: unknown): boolean =>
    typeof value === "string"
      ? /\{[{%]/.test(value) || isVault(value)
      : Object.values(value ?? {}).some(isOpen);
  const result: Variables = {};
  for (const [name, value] of Object.entries(variables)) {
    const filled = fill(value);
    if (!isOpen(filled)) result[name] = filled;
    else if (ESSENTIAL.includes(name))
      throw new Error(
        `${name} of ${host} is encrypted, or a template that only Ansible can fill in. Next: write its value into a copy of the inventory`,
      );
    else unresolved.add(name);
  }
  return result;
}
