import type { Access } from "../../components/access";
import { Hosts as ClusterHosts } from "../../components/rolling/hosts";
import { Progress } from "./progress";
import { readOutputs, type Outputs, type StackSelection } from "./stack";

/** The hosts of a stack's cluster, by role. */
export class Hosts extends ClusterHosts<Access> {}

/** Reads a stack's outputs and runs `work` with the cluster's hosts and the outputs. Closes all ssh connections afterwards. */
export async function withHosts<T>(
  stack: StackSelection,
  work: (hosts: Hosts, progress: Progress, outputs: Outputs) => Promise<T>,
): Promise<T> {
  const progress = new Progress();
  try {
    const outputs = await progress.stage("read the stack's outputs", () => readOutputs(stack));
    const hosts = new Hosts(outputs.access);
    return await work(hosts, progress, outputs).finally(() => hosts.close());
  } finally {
    progress.stop();
  }
}
