import type { Access } from "../../components/access";
import { inParallel } from "./parallel";
import { Progress } from "./progress";
import { readOutputs, type StackSelection } from "./stack";
import { Remote } from "../../components/host/remote";
import { etcdRole } from "../../components/spec/hosts/etcdHosts";

/** The hosts of a stack's cluster, by role. */
export class Hosts {
  /** All hosts, in the order of the config. */
  readonly all: readonly Remote[];

  constructor(readonly access: Access) {
    this.all = access.hosts.map((host) => new Remote(host, access.sshPrivateKey));
  }

  /** Hosts that run the control plane. */
  get masters(): Remote[] {
    return this.all.filter(({ host }) => host.role === "master");
  }

  /** Hosts that run a member of etcd: the masters if etcd is stacked, else the hosts with the role etcd. */
  get members(): Remote[] {
    return this.all.filter(({ host }) => host.role === etcdRole(this.access.topology));
  }

  /** Hosts that are nodes of Kubernetes: masters and workers. */
  get nodes(): Remote[] {
    return this.all.filter(({ host }) => host.role === "master" || host.role === "worker");
  }

  /** Runs `work` for many hosts in parallel; returns the results in the order of the hosts. */
  each<T>(work: (remote: Remote) => Promise<T>, hosts: readonly Remote[] = this.all): Promise<T[]> {
    return inParallel(hosts, work);
  }

  /** Closes all connections. */
  close(): void {
    for (const remote of this.all) remote.close();
  }
}

/** Reads a stack's outputs and runs `work` with the cluster's hosts and kubeconfig. Closes all ssh connections afterwards. */
export async function withHosts<T>(
  stack: StackSelection,
  work: (hosts: Hosts, progress: Progress, kubeconfig: string) => Promise<T>,
): Promise<T> {
  const progress = new Progress();
  try {
    const { access, kubeconfig } = await progress.stage("read the stack's outputs", () => readOutputs(stack));
    const hosts = new Hosts(access);
    return await work(hosts, progress, kubeconfig).finally(() => hosts.close());
  } finally {
    progress.stop();
  }
}
