import { isDeepStrictEqual } from "node:util";
import { isGroup } from "../../../components/spec/acceptedParts";
import { parsePort, parseTarget, type RoleName, type Site, type SiteHost, type SshTarget } from "../site";
import { Carried } from "./carried";
import { isVault } from "./files";
import type { Inventory, Variables } from "./inventory";
import { Keys, textOf } from "./keys";
import { readEndpoint, readSettings } from "./kubesprayVariables";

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
  readSettings(cluster, carried);

  const unreadByCluster = new Set(cluster.unread());
  const unread = new Set<string>();
  const hosts = names.map((name) => {
    const variables = variablesOf(name);
    const keys = new Keys(variables);
    const host = readHost(name, keys, rolesOf(name), jump);
    for (const key of keys.unread()) {
      if (!isDeepStrictEqual(variables[key], common[key])) unread.add(key);
      else for (const path of unreadByCluster) if (path.split(".")[0] === key) unread.add(path);
    }
    return host;
  });
  const others = all.filter((name) => !names.includes(name) && name !== bastion);
  if (others.length > 0) carried.leave("not a host of Kubespray's groups", others.join(", "));
  for (const encrypted of inventory.encrypted) carried.leave(encrypted, "is encrypted");
  if (unresolved.size > 0) carried.leave("templates and encrypted values", [...unresolved].sort().join(", "));
  carried.leaveAll("variables", unread);
  return { endpoint, hosts, settings: carried.settings, leftOut: carried.leftOut };
}

/** Kubespray's playbooks put all nodes into k8s_cluster, whose group_vars hold most settings; an inventory need not have that group. */
function completeGroups(inventory: Inventory): void {
  for (const [role, [current = "", ...earlier]] of GROUPS) {
    for (const name of earlier) inventory.group(current).children.add(name);
    if (role !== "etcd") inventory.group("k8s_cluster").children.add(current);
  }
}

function readHost(name: string, keys: Keys, roles: RoleName[], bastion: SshTarget | undefined): SiteHost {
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
    jump: jumpOption(keys) ?? bastion,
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

/** The jump host of ssh's options `-J HOST` and `-o ProxyJump=HOST`. */
function jumpOption(keys: Keys): SshTarget | undefined {
  const options = ["ansible_ssh_common_args", "ansible_ssh_extra_args"]
    .map((key) => textOf(keys.peek(key)))
    .join(" ");
  const [, jump] = /(?:(?:^|\s)-J\s*|ProxyJump[=\s]+)["']?([^\s"']+)/i.exec(options) ?? [];
  return jump === undefined || jump === "none" ? undefined : parseTarget(jump);
}

/** Variables with every `{{ NAME }}` filled in. Those with any other template, or encrypted, are left out and added to `unresolved`. */
function resolved(variables: Variables, host: string, unresolved: Set<string>): Variables {
  const known = new Keys({ inventory_hostname: host, ...variables });
  const fill = (value: unknown, depth: number): unknown => {
    if (Array.isArray(value)) return value.map((item) => fill(item, depth));
    if (isGroup(value))
      return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, fill(part, depth)]));
    // The depth ends variables that name each other.
    if (typeof value !== "string" || depth > 10) return value;
    return value.replace(
      /\{\{\s*([\w.]+)\s*\}\}/g,
      (whole, name: string) => textOf(fill(known.get(name), depth + 1)) ?? whole,
    );
  };
  const isOpen = (value: unknown): boolean =>
    typeof value === "string"
      ? /\{[{%]/.test(value) || isVault(value)
      : Object.values(value ?? {}).some(isOpen);
  const result: Variables = {};
  for (const [name, value] of Object.entries(variables)) {
    const filled = fill(value, 0);
    if (!isOpen(filled)) result[name] = filled;
    else if (ESSENTIAL.includes(name))
      throw new Error(
        `${name} of ${host} is encrypted, or a template that only Ansible can fill in. Next: write its value into a copy of the inventory`,
      );
    else unresolved.add(name);
  }
  return result;
}
