import { inParallel } from "../host/parallel";
import { Remote } from "../host/remote";
import { etcdRole } from "../spec/hosts/etcdHosts";
import type { WithTimeoutFactor } from "../spec/timeoutFactor";
import type { HostSpec, Topology } from "../spec/types";

/** How the hosts of a cluster are reached. */
export interface Reach extends WithTimeoutFactor {
  readonly topology: Topology;
  /** All hosts, each in its main role. */
  readonly hosts: readonly HostSpec[];
  /** Private ssh key; default: the keys of the ssh agent at SSH_AUTH_SOCK. */
  readonly sshPrivateKey?: string | undefined;
}

/** The hosts of a cluster, by role. */
export class Hosts<A extends Reach = Reach> {
  /** All hosts, in the order of the config. */
  readonly all: readonly Remote[];

  constructor(readonly access: A) {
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

/** The names of hosts, for a message. */
export function namesOf(remotes: readonly Remote[]): string {
  return remotes.map(({ host }) => host.name).join(", ");
}
