import type { Engine } from "../../../lab/engine";
import { engineWithPackage } from "./changedPackage";
import type { Agent } from "./sshAgent";

/** Gives each host a resource `vm-NAME`, which stands for its virtual machine, and takes its addresses and host key from that resource. */
const WITH_MACHINES = `clusterFromConfig({ cluster: (() => {
  const cluster = new (require("@pulumi/pulumi").Config)().requireObject("cluster");
  const hosts = cluster.hosts.map((host: any) => {
    const { result } = new (require("@pulumi/random").RandomString)("vm-" + host.name, { length: 8, special: false });
    const of = (value: string) => value && result.apply(() => value);
    return { ...host, address: of(host.address), ssh: { ...host.ssh, address: of(host.ssh.address), hostKey: of(host.ssh.hostKey) } };
  });
  return { ...cluster, hosts };
})() })`;

/** Pulumi's engine with a program that creates the hosts' machines itself. */
export function engineWithMachines(agent?: Agent): Promise<Engine> {
  return engineWithPackage([{ file: "index.ts", from: "clusterFromConfig()", to: WITH_MACHINES }], agent);
}
