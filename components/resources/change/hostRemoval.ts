import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { LIBRARY, RemoteHost, RoleScript, shellFile, type PhaseGuard, type Resources } from "../../host";
import { changingId } from "../../host/changingId";
import { DIRECT_SCRIPT } from "../../host/directScript";
import { hooksOf } from "../../host/hooks";
import { fingerprint } from "../../objects/fingerprint";
import type { Announcement } from "../../plan/announcement";
import { wantedOf } from "../../plan/fromConfig";
import { isNode, namesIn } from "../../plan/wanted";
import { etcdHosts } from "../../spec/hosts/etcdHosts";
import { oldestMaster } from "../../spec/hosts/origins";
import { onceEach } from "../../spec/hosts/roles";
import { timeoutVariables } from "../../spec/timeoutFactor";
import type { ClusterSpec } from "../../spec/types";
import type { Run } from "../../steps/cluster";
import { removeHosts, removeLostHosts } from "../../steps/converge";
import { workId } from "./workId";
import { LockOfUp } from "./lockOfUp";
import { withRun } from "./runOfUp";
import { hostsOfRemoval, storedHosts } from "./storedState";

/** Arguments of {@link HostRemoval}. */
export interface HostRemovalArgs {
  /** The checked cluster. */
  cluster: ClusterSpec;
  /** Private ssh key; absent: the agent of SSH_AUTH_SOCK. */
  privateKey?: pulumi.Input<string>;
  /** All hosts, which must be ready before running ones may leave. */
  after: Resources;
  /** What `clusterFromConfig` has seen and listed; by default the step runs only after an edit of the hosts. */
  announced?: Announcement | undefined;
}

/**
 * Takes hosts out of the cluster that have left the config: their pods move to other nodes, and their members and Node objects are deleted.
 * Pulumi wipes the hosts afterwards, and leaves them as they are if this fails.
 */
export class HostRemoval extends pulumi.ComponentResource {
  /** Resources to depend on for a cluster without the nodes that have `lost: true`; they don't wait for `after`. */
  readonly lostRemoved: pulumi.Resource[];
  /** Resources to depend on for a cluster that has only the nodes of the config. */
  readonly ready: pulumi.Resource[];

  constructor(name: string, args: HostRemovalArgs, opts?: pulumi.ComponentResourceOptions) {
    super("ha-kubernetes:index:HostRemoval", name, {}, opts);
    const { hosts, lostHosts } = args.cluster;
    const host = oldestMaster(args.cluster);
    if (!host) throw new Error("a cluster without control plane nodes can't remove hosts");
    const own = ["../etcd/scripts/members.sh", "scripts/removal.sh"].map((file) => join(__dirname, file));
    const script = new RoleScript(
      `${name}-script`,
      {
        role: "removal",
        variables: timeoutVariables(args.cluster),
        shell: [LIBRARY, DIRECT_SCRIPT, ...own].map(shellFile),
        shellAsChecksums: true,
      },
      { parent: this },
    );
    const master = new RemoteHost(
      `${name}-master`,
      { host, privateKey: args.privateKey, script, guard: this.steps(name, args) },
      { parent: this },
    );
    const nodes = namesIn([...hosts.masters, ...hosts.workers]).join(",");
    const declared = {
      members: etcdHosts(args.cluster)
        .map(({ address }) => address)
        .join(","),
      lost: namesIn(onceEach(lostHosts)).join(","),
    };
    const parameters = {
      ...declared,
      edit: changingId(`${name}-edit`, { hosts: fingerprint([nodes, declared]) }, { parent: this }),
      work: workId(name, args.announced?.hosts === true, this),
    };
    this.lostRemoved = lostHosts.some(isNode) ? [master.phase("remove_lost", { parameters })] : [];
    this.ready = [master.phase("remove", { parameters: { nodes, ...parameters } }, args.after)];
    this.registerOutputs();
  }

  /** The hooks of both phases, which do the work. */
  private steps(name: string, args: HostRemovalArgs): PhaseGuard | undefined {
    const { cluster, announced } = args;
    const lock = LockOfUp.of(args);
    if (!lock) return undefined;
    const hooks = hooksOf(({ name: phase, oldInputs }) => {
      const known = [...(announced?.known ?? []), ...hostsOfRemoval(oldInputs?.["create"])];
      const goal = { ...wantedOf(cluster, known), announced: announced?.claims, stored: storedHosts };
      const early = phase === `${name}-master-remove_lost`;
      const work = (run: Run): Promise<void> => (early ? removeLostHosts(run, goal) : removeHosts(run, goal));
      const options = { ...args, ...(early && { patience: 5 }) };
      // Nobody else can know a cluster before its first removal has noted the nodes.
      if (!cluster.living && oldInputs?.["create"] === undefined)
        return withRun(this, { ...options, lock: undefined }, work);
      return lock.during((held) => withRun(this, { ...options, lock: held }, work));
    });
    return { hooks, covers: (resource) => lock.covers(resource) };
  }
}
