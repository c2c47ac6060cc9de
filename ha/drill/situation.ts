/** Looks at a cluster before a drill, and refuses one that has no redundancy to spare. */
import { AdvisedError } from "../../components/host/advisedError";
import { readWorkloads } from "../../components/observe/apiObjects";
import { readBackends, readReplicas } from "../../components/observe/backends";
import { unreadyNodes, type ApiObject, type Lease, type NodeObject } from "../../components/observe/objects";
import type { Service } from "../../components/observe/observation";
import { servicesOf } from "../../components/plan/gate";
import { lastServerOn, MAY_STOP } from "../../components/plan/lastReplica";
import { hasRole } from "../../components/spec/hosts/roles";
import { passGate } from "../../components/steps/run";
import type { HaRun } from "../shared/hosts";
import { exhaustedBudget, type Fault, type Situation } from "./faults";

/** Path of the leases of the control plane's programs. */
export const LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";

/** @throws if a part of the cluster is down */
export async function lookAt(run: HaRun): Promise<Situation> {
  const { kube, etcd, hosts } = run.cluster;
  const problem = await problemOf(run, ["etcd", "api", "vip"]);
  if (problem !== undefined) throw refusal(problem);
  const balancers = hosts.all.filter(({ host }) => hasRole(host, "loadbalancer"));
  const [members, addresses, leases, nodes, workloads, classes] = await Promise.all([
    etcd.members(),
    hosts.each((remote) => remote.run(`ip -o address show to ${hosts.access.endpoint.address}`), balancers),
    kube.list<Lease>(LEASES),
    kube.list<NodeObject>("/api/v1/nodes"),
    readWorkloads(kube),
    kube.list<ApiObject>("/apis/storage.k8s.io/v1/storageclasses"),
  ]);
  const vip = balancers.flatMap(({ host }, i) => (addresses[i] ? host.name : []));
  const down = unreadyNodes(nodes);
  if (down.length > 0) throw refusal(`${down.join(", ")}: not Ready`);
  if (balancers.length > 0 && vip.length !== 1) throw refusal(`${vip.length} load balancers have the VIP`);
  if (!members.some(({ leads }) => leads)) throw refusal("etcd has no leader");
  const holders = holdersOf(leases, await hostnames(run));
  if (holders["controller-manager"] === undefined) throw refusal("no controller-manager is active");
  return {
    hosts: hosts.access.hosts,
    members,
    vip,
    leases: holders,
    schedulable: nodes.flatMap(({ metadata, spec }) => (spec?.taints?.length ? [] : metadata.name)),
    workloads,
    defaultClass: classes.find(
      ({ metadata }) => metadata.annotations?.["storageclass.kubernetes.io/is-default-class"] === "true",
    )?.metadata.name,
  };
}

/** The control plane nodes by their hostnames, by which their programs hold leases. A node's name may be another one. */
export async function hostnames({ cluster: { hosts } }: HaRun): Promise<Map<string, string>> {
  return new Map(
    await hosts.each(
      async (remote) => [await remote.run("uname -n"), remote.host.name] as const,
      hosts.masters,
    ),
  );
}

/** The nodes that hold the leases of the controller-manager and the scheduler. */
export function holdersOf(leases: readonly Lease[], nodes: ReadonlyMap<string, string>): Situation["leases"] {
  return Object.fromEntries(
    ["controller-manager", "scheduler"].map((program) => {
      const lease = leases.find(({ metadata }) => metadata.name === `kube-${program}`);
      return [program, nodes.get(lease?.spec.holderIdentity?.replace(/_[^_]*$/, "") ?? "")];
    }),
  );
}

/** Why a host does not provide one of these services; undefined if all do. @param names only these hosts */
export async function problemOf(
  { cluster }: HaRun,
  services: readonly Service[],
  names?: readonly string[],
): Promise<string | undefined> {
  for (const service of services) {
    const providers = await cluster.providers(service, names);
    const problem = providers.find((provider) => provider.problem !== undefined)?.problem;
    if (problem !== undefined) return problem;
  }
  return undefined;
}

/** @throws unless the cluster and its workloads can do without the hosts of a fault, and these can carry it out */
export async function requireSpare(run: HaRun, fault: Fault, seen: Situation): Promise<void> {
  const { hosts, kube } = run.cluster;
  for (const name of fault.hosts) {
    const remote = hosts.named(name);
    await passGate(run, name, servicesOf(remote.host, hosts.access));
    if ((await remote.run("command -v nft || true")) === "")
      throw new AdvisedError({
        seen: `refused: ${name} lacks the program nft, by which a drill drops its packets`,
        next: `on ${name}: apt-get install nftables`,
      });
  }
  if (fault.packets !== "all") return;
  const last = lastServerOn(await readReplicas(kube, await readBackends(kube, false)), fault.hosts);
  if (last)
    throw new AdvisedError({
      seen: `refused: ${last.neededBy} has its last ready pod on ${fault.hosts.join(", ")}: ${last.namespace}/${last.pod}`,
      next: `give it a replica on another node; or, if it may stop: kubectl -n ${last.namespace} annotate pod ${last.pod} ${MAY_STOP}=true`,
    });
  const budget = exhaustedBudget(fault.hosts, seen.workloads);
  if (budget !== undefined)
    throw new AdvisedError({
      seen: `refused: the disruption budget ${budget} does not allow the loss of its pods on ${fault.hosts.join(", ")}`,
      next: "kubectl get poddisruptionbudgets -A",
    });
}

function refusal(reason: string): AdvisedError {
  return new AdvisedError({
    seen: `refused: a drill needs a cluster in which nothing is down, but: ${reason}`,
    next: "ha health",
  });
}
