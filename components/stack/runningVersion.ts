import { hasEngine } from "../host/hasEngine";
import { Hosts, type Reach } from "../observe/hosts";
import { RunningCluster } from "../observe/runningCluster";
import { parseCluster, type ParseOptions } from "../spec/parse";
import { ConfigError } from "../spec/problems";

/**
 * The cluster's own version of Kubernetes, if the record's refuses the config's. Another copy of the state may have upgraded the cluster by
 * several minor versions since.
 */
export async function runningVersion(
  input: unknown,
  options: ParseOptions,
  access: Reach | undefined,
): Promise<string | undefined> {
  if (!access || !hasEngine() || !refusesVersion(input, options)) return undefined;
  const cluster = new RunningCluster(new Hosts({ ...access, connectSeconds: 4 }), {
    patience: 0,
    deadline: 30,
  });
  const { notes } = await cluster.observe(["notes"]);
  cluster.close();
  return notes?.published;
}

function refusesVersion(input: unknown, options: ParseOptions): boolean {
  try {
    parseCluster(input, options);
    return false;
  } catch (error) {
    return error instanceof ConfigError && error.problems.some(({ path }) => path === "kubernetesVersion");
  }
}
