import * as pulumi from "@pulumi/pulumi";
import { fingerprint } from "../../objects/fingerprint";
import { inspecting } from "../../observe/inspector";
import type { RunningCluster } from "../../observe/runningCluster";
import { artifactManifest } from "../../spec/artifacts";
import { pageSamples } from "../../spec/services";
import { databaseClass } from "../../spec/storageClasses";
import type { ClusterSpec, HostSpec, StorageSpec } from "../../spec/types";
import { checkPhase } from "./checkPhase";
import { expectedOf } from "./expected";
import { checkParameters } from "./parameters";
import { findingLines, runChecks, verdictLine, type Waiting } from "./runChecks";

/** Arguments of {@link ClusterChecks}. */
export interface ClusterChecksArgs {
  /** The checked cluster. */
  cluster: ClusterSpec;
  /** Private ssh key; absent: the agent of SSH_AUTH_SOCK. */
  privateKey?: pulumi.Input<string>;
  /** Resources that are checked: nodes, network and add-ons. */
  after: pulumi.Resource[];
  /** @deprecated Give `privateKey`: the ssh key is all that the checks take from the `ControlPlane`. */
  controlPlane?: { readonly privateKey: pulumi.Input<string> | undefined };
}

/** Parameters of the check that makes a volume. It uses the default class, except for NFS, where each check would leave an archived folder. */
function volumeParameters(storage: StorageSpec): { class: string; retains?: string } {
  const { defaultClass = "" } = storage;
  const name = defaultClass === "nfs-client" ? (databaseClass(storage) ?? "") : defaultClass;
  const retains = storage.ceph !== undefined && (name === "ceph-rbd-ssd" || name === "fast-ssd");
  return { class: name, ...(retains && { retains: "yes" }) };
}

/**
 * Checks the cluster after the build, and after changes of the topology, the network, a version or a service. A check that fails makes `up` fail,
 * and the next `up` runs the checks again.
 */
export class ClusterChecks extends pulumi.ComponentResource {
  /** The findings, one per line; `parseFindings` reads them. */
  readonly findings: pulumi.Output<string>;
  /** Resources to depend on for a cluster that has passed the checks. */
  readonly ready: pulumi.Resource[];

  constructor(name: string, args: ClusterChecksArgs, opts?: pulumi.ComponentResourceOptions) {
    super("ha-kubernetes:index:ClusterChecks", name, {}, opts);
    const { cluster } = args;
    const { storage, monitoring, logs, backup, samples } = cluster;
    const { images } = artifactManifest(cluster);
    // oxlint-disable-next-line typescript/no-deprecated -- for the programs that still give it
    const privateKey = args.privateKey ?? args.controlPlane?.privateKey;
    const parameters = {
      ...checkParameters(cluster),
      ...volumeParameters(cluster.storage),
      // Changes when a node is reinstalled.
      host_keys: fingerprint(
        [...cluster.hosts.masters, ...cluster.hosts.workers].map(({ ssh }) => ssh.hostKey),
      ),
      services: fingerprint([
        storage,
        monitoring,
        logs,
        backup,
        images,
        cluster.versions,
        cluster.network,
        pageSamples(samples),
        samples.nginxImage,
      ]),
      // Ten minutes: a StatefulSet replaces its pods one after the other, on a busy host in a minute each, and every node pulls images
      // first. For images that can't be pulled the checks wait less (parameter `pull`).
      deadline: "600",
    };
    const check = checkPhase(
      name,
      {
        cluster,
        privateKey,
        after: args.after,
        phase: "check",
        parameters,
        run: (running, waiting, host) => leaveFindings(running, parameters, waiting, host),
      },
      this,
    );
    this.findings = check.stdout;
    this.ready = [check];
    this.registerOutputs();
  }
}

/** Runs the checks, and leaves their findings for the phase on that host. */
async function leaveFindings(
  cluster: RunningCluster,
  parameters: Record<string, string>,
  waiting: Waiting,
  { name }: HostSpec,
): Promise<void> {
  const findings = await inspecting(cluster, (from) => runChecks(from, expectedOf(parameters), waiting));
  const remote = cluster.hosts.named(name);
  // Its connection may have ended while the checks waited.
  remote.close();
  await remote.run("cat >/run/ha-kubernetes-findings", {
    input: findingLines(findings) + verdictLine(findings),
  });
}
