import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Role } from "../components/spec/types";
import type { LabHost } from "./hosts/hosts";
import { BUNDLE_SERVER, type Lab } from "./lab";
import { hostsOf, type Shape, type ShapeHost } from "./labHosts";
import { serveFiles } from "./netnsServer";

/** Debian's suites by their numbers. */
const SUITES = new Map([
  ["12", "bookworm"],
  ["13", "trixie"],
]);

/** Port of the virtual machines' apt mirror, as in vm.sh. */
const MIRROR_PORT = 8002;

/** The network of the lab's hosts and of the machine that runs Pulumi, and that of the pods. */
const [HOSTS, PODS] = ["192.168.10.0/24", "10.244.0.0/16"];

/** @throws if the shape's virtual machines can't be made */
export function checkVms(shape: Shape): void {
  const names = hostsOf(shape).map(({ name }) => name);
  const unknown = [...suitesOf(shape).keys()].find((name) => !names.includes(name));
  if (unknown !== undefined) throw new Error(`--vm ${unknown}: the lab's hosts are ${names.join(", ")}`);
  if (shape.vm !== undefined && shape.sshNetwork === true)
    throw new Error("--vm and --ssh-network don't go together: virtual machines have one interface");
}

/** Debian's suite of each virtual machine, by its name. */
function suitesOf({ vm = [] }: Shape): Map<string, string> {
  const entry = (word: string): [string, string] => {
    const [name = "", release = "12"] = word.split(":");
    const suite = SUITES.get(release);
    if (suite === undefined) throw new Error(`--vm ${word}: write ${name} for Debian 12, or ${name}:13`);
    return [name, suite];
  };
  return new Map(vm.map(entry));
}

/** Gives the settings of a host that is a virtual machine; none for a container. */
export async function vmOf(lab: Lab, shape: Shape, host: ShapeHost): Promise<Pick<LabHost, "vm">> {
  const suite = suitesOf(shape).get(host.name);
  if (suite === undefined) return {};
  const page = await readFile(join(lab.root, "docs/hosts.md"), "utf8");
  // One CPU is emulated faster than two, which kubeadm wants of a control plane node.
  const cpus = [host.role].flat().includes("master") ? 2 : 1;
  return { vm: { suite, cpus, ufw: ufwRules(page, shape, host) } };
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
    .filter(([, , hosts = ""]) =>
      hosts.split(", ").some((kind) => on[kind]?.some((role) => roles.includes(role))),
    )
    .filter((cells) => cells.at(-2)?.startsWith(otherNetwork) !== true);
  const rules = rows.flatMap(([, ports = ""]) => {
    const numbered = [...ports.matchAll(/(TCP|UDP) (\d+(?:, \d+)*)/g)].map(
      ([, protocol = "", list = ""]) =>
        `to any port ${list.replaceAll(" ", "")} proto ${protocol.toLowerCase()}`,
    );
    const vrrp = ports.includes("VRRP") ? [`allow from ${HOSTS} proto vrrp`] : [];
    return [
      ...vrrp,
      ...numbered.flatMap((target) => [HOSTS, PODS].map((from) => `allow from ${from} ${target}`)),
    ];
  });
  return [`allow from ${HOSTS} to any port 22 proto tcp`, ...rules];
}
