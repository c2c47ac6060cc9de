import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Role } from "../components/spec/types";
import type { LabHost } from "./hosts/hosts";
import { BUNDLE_SERVER, type Lab } from "./lab";
import { hostsOf, type Shape, type ShapeHost } from "./labHosts";
import { serveFiles } from "./netnsServer";

/** Debian's suites by their numbers. */
export const SUITES = { "12": "bookworm", "13": "trixie" } as const;

/** Port of the virtual machines' apt mirror, as in vm.sh. */
const MIRROR_PORT = 8002;

/** The network of the lab's hosts, and of the machine that runs Pulumi. */
const HOSTS = "192.168.10.0/24";

/** @throws if the shape's virtual machines can't be made */
export function checkVms(shape: Shape): void {
  const names = hostsOf(shape).map(({ name }) => name);
  const unknown = shape.vm?.find((name) => !names.includes(name));
  if (unknown !== undefined) throw new Error(`--vm ${unknown}: the lab's hosts are ${names.join(", ")}`);
  if (shape.vm !== undefined && shape.sshNetwork === true)
    throw new Error("--vm and --ssh-network don't go together: virtual machines have one interface");
}

/** Gives the settings of a host that is a virtual machine; none for a container. */
export async function vmOf(lab: Lab, shape: Shape, host: ShapeHost): Promise<Pick<LabHost, "vm">> {
  if (shape.vm?.includes(host.name) !== true) return {};
  const page = await readFile(join(lab.root, "docs/hosts.md"), "utf8");
  // One CPU is emulated faster than two, which kubeadm wants of a control plane node.
  const cpus = [host.role].flat().includes("master") ? 2 : 1;
  return { vm: { suite: SUITES[shape.vmDebian ?? "12"], cpus, ufw: ufwRules(page, shape, host) } };
}

/** Serves the packages that `pulumi up` installs on virtual machines. */
export async function serveVmPackages(lab: Lab): Promise<void> {
  const directory = join(lab.dir, "mirror");
  await mkdir(directory, { recursive: true });
  await serveFiles(lab, directory, { address: BUNDLE_SERVER.address, port: MIRROR_PORT });
}

/** Rules of ufw for a host: SSH, and what the table of ports in the manual lists. So the lab fails if that table lacks something. */
export function ufwRules(page: string, shape: Shape, host: ShapeHost): string[] {
  const roles = [host.role].flat();
  const on: Record<string, readonly Role[]> = {
    all: roles,
    nodes: ["master", "worker"],
    "control plane nodes": ["master"],
    "load balancers": ["loadbalancer"],
    "hosts that run etcd": [shape.topology === "stacked" ? "master" : "etcd"],
  };
  const otherNetwork = shape.cni === "calico" ? "kube-router" : "Calico";
  const rows = page
    .slice(page.indexOf("## Ports"), page.indexOf("## SSH access"))
    .split("\n")
    .map((line) => line.split("|").map((cell) => cell.trim()))
    .filter(([, , hosts = ""]) => hosts.split(", ").some((kind) => on[kind]?.some((role) => roles.includes(role))))
    .filter((cells) => cells.at(-2)?.startsWith(otherNetwork) !== true);
  const rules = rows.flatMap(([, ports = ""]) => {
    const numbered = [...ports.matchAll(/(TCP|UDP) (\d+(?:, \d+)*)/g)].map(
      ([, protocol = "", list = ""]) => `to any port ${list.replaceAll(" ", "")} proto ${protocol.toLowerCase()}`,
    );
    const targets = [...numbered, ...(ports.includes("VRRP") ? ["proto vrrp"] : [])];
    return targets.map((target) => `allow from ${HOSTS} ${target}`);
  });
  return [`allow from ${HOSTS} to any port 22 proto tcp`, ...rules];
}
