import { seenIn } from "../host/advisedError";
import { RemoteError, type Remote } from "../host/remote";
import { API_SERVER_PORT } from "../spec/wellKnown";
import { firstThatRuns, Hosts, reconnecting } from "./hosts";
import { ApiError, type Kube } from "./kube";
import type { Observation } from "./observation";
import { apiIsReady } from "./providers";
import type { RunningCluster } from "./runningCluster";

/** A value, or why it could not be read. */
export type Read<T> = T | Error;

/** From where the checks look at a cluster. */
export interface Inspector {
  readonly kube: Kube;
  /** Path of the kubeconfig on the machine of `run`. */
  readonly kubeconfig: string;
  /** Runs a command on a control plane node. */
  run(command: string, input?: string): Promise<string>;
  /** The beginning of a command line of kubectl there, for what needs a stream to a kubelet. */
  kubectl(): Promise<string>;
  /** Command that succeeds if the API answers at HOST:PORT. */
  readyz(server: string, seconds: number): string;
  /** The rest of the planner's observation. */
  observe(): Promise<Observation>;
}

/** Looks at a cluster by ssh during `work`. Commands get a login of their own, as an sshd allows only ten sessions for one. */
export async function inspecting<T>(
  cluster: RunningCluster,
  work: (inspector: Inspector) => Promise<T>,
): Promise<T> {
  const { kube } = cluster;
  const hosts = new Hosts(cluster.hosts.access);
  const kubeconfig = "/etc/kubernetes/admin.conf";
  let contact: Promise<{ remote: Remote }> | undefined;
  // A node whose API server is ready reaches a quorum of etcd. One that is cut off would take all others for dead.
  const bestContact = (): Promise<{ remote: Remote }> =>
    firstThatRuns(hosts.masters, apiIsReady).catch(() => firstThatRuns(hosts.masters, () => "true"));
  try {
    return await work({
      kube,
      kubeconfig,
      async run(command, input = "") {
        try {
          const { remote } = await (contact ??= bestContact());
          return await reconnecting(remote, remote.run(command, { input }));
        } catch (error) {
          if (!(error instanceof RemoteError) || error.code === undefined) contact = undefined;
          throw error;
        }
      },
      kubectl: async () =>
        `kubectl --kubeconfig ${kubeconfig} --server https://${(await kube.server()).route.address}:${API_SERVER_PORT}`,
      readyz: (server, seconds) =>
        `curl -fsS -m ${seconds} --cacert /etc/kubernetes/pki/ca.crt https://${server}/readyz`,
      observe: () => cluster.observe(["members", "notes"]),
    });
  } finally {
    hosts.close();
    kube.close();
  }
}

/** The result, or an error with the last line of the failing program's words. */
export function attempt<T>(result: Promise<T>): Promise<Read<T>> {
  return result.catch((error: unknown) => {
    const words = error instanceof RemoteError && error.stderr !== "" ? error.stderr : seenIn(error);
    return new Error(words.trim().split("\n").at(-1)?.slice(0, 240));
  });
}

/** An answer that the API server gets from another program. Its failure is not the server's, so other requests keep their connection. */
export async function relayed(kube: Kube, path: string): Promise<string> {
  const answer = await (await kube.server()).send("GET", path);
  if (answer.status !== 200) throw new ApiError(answer);
  return answer.body;
}

/** The time in the cluster, in milliseconds since 1970. The clock of the operator's machine may be wrong. */
export async function timeThere(inspector: Inspector): Promise<number> {
  return Number(await inspector.run("date +%s")) * 1000;
}
