import { Hosts as ClusterHosts } from "../../components/observe/hosts";
import type { Wanted } from "../../components/plan/wanted";
import type { Run } from "../../components/steps/cluster";
import { Lock, type Places } from "../../components/steps/lock";
import { Operations } from "../../components/steps/operations";
import { presentAccess, type PresentAccess } from "./presentAccess";
import { withProgress, type Progress } from "./progress";
import { readOutputs, type Outputs, type StackSelection } from "./stack";

/** The hosts of a stack's cluster, by role. */
export type Hosts = ClusterHosts<PresentAccess>;

/** A command of `ha` that carries out a plan. */
export type HaRun = Run<Operations<Hosts>>;

/** Reads a stack's outputs and runs `work` with the cluster's hosts and the outputs. Closes all ssh connections afterwards. */
export function withHosts<T>(
  stack: StackSelection,
  work: (hosts: Hosts, progress: Progress, outputs: Outputs) => Promise<T>,
): Promise<T> {
  return withProgress(async (progress) => {
    const outputs = await progress.stage("read the stack's outputs", () => readOutputs(stack));
    const hosts = new ClusterHosts(await presentAccess(outputs.access, outputs.configured, progress));
    return work(hosts, progress, outputs).finally(() => hosts.close());
  });
}

/** A run that only looks, and so needs no lock. @param command what the operator has typed */
export function runOf(hosts: Hosts, command: string, progress: Progress, patience?: number): HaRun {
  return {
    cluster: new Operations(hosts, { patience }),
    progress,
    command,
    timeoutFactor: hosts.access.timeoutFactor,
  };
}

/** Waits for the lock, and holds it during `work`. @param places the hosts to lock; by default all control plane nodes and etcd hosts */
export function withLock<T>(
  hosts: Hosts,
  command: string,
  progress: Progress,
  work: (run: HaRun) => Promise<T>,
  places: Places = hosts,
): Promise<T> {
  const run = runOf(hosts, command, progress);
  return Lock.during(places, command, progress, (lock) =>
    work({ ...run, lock }).finally(() => run.cluster.kube.close()),
  );
}

/** What the cluster should be, as far as `ha` knows it: its present hosts, with the version of the last complete `up`. It takes none of them out. */
export function wantedOf({ access: { topology, hosts, checks } }: Hosts): Wanted {
  return {
    topology,
    hosts,
    lost: [],
    unbuilt: [],
    known: [],
    versions: { kubernetes: checks["version"] ?? "" },
  };
}
