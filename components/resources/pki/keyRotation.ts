import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { valueOf } from "../../host/outputs";
import { afterPrerequisites } from "../../host/prerequisites";
import type { KeyGoal } from "../../plan/rotation";
import { keyGoalOf } from "../../plan/rotationRefusals";
import { oldestMaster } from "../../spec/hosts/origins";
import type { ClusterSpec } from "../../spec/types";
import { rotate } from "../../steps/rotation";
import { KeyOperations } from "../../steps/rotationOperations";
import { hookCommand } from "../change/hookCommand";
import { hostsOf, LockOfUp } from "../change/lockOfUp";
import type { StagedGroup } from "../change/rollingChange";
import { withRun } from "../change/runOfUp";
import { workId } from "../change/workId";
import { newKeysOf } from "./newKeys";
import type { Pki } from "./pki";

/** What `clusterFromConfig` has seen of a rotation. */
export interface RotationSeen {
  /** Whether stages are left. */
  readonly workLeft: boolean;
  /** Hosts that join or leave in this run. */
  readonly changing: KeyGoal["changing"];
}

/** Arguments of {@link KeyRotation}. */
interface KeyRotationArgs {
  readonly cluster: ClusterSpec;
  readonly pki: Pki;
  readonly privateKey?: pulumi.Input<string> | undefined;
  readonly seen?: RotationSeen | undefined;
  /** The hosts by role, and what must be done before the old keys go. They wait for this component, so they are made after it. */
  readonly later: Promise<{ readonly groups: readonly StagedGroup[]; readonly after: pulumi.Resource[] }>;
}

/** What both hooks need. */
interface Rotation extends KeyRotationArgs {
  readonly name: string;
  readonly keys: ReturnType<typeof newKeysOf>;
  /** A command line that does nothing, and changes with the keys. */
  readonly create: pulumi.Output<string>;
}

type Part = "change" | "finish";

/**
 * Brings a running cluster to the keys of the config, in two hooks. The first one puts them into use before any host gets the config, so the
 * hosts' own resources, the load balancers and the provider need to know only the new keys. The second one drops the old keys.
 */
export class KeyRotation extends pulumi.ComponentResource {
  /** Resource to depend on for hosts that use the config's keys. */
  readonly changed: pulumi.Resource;
  /** Resource to depend on for hosts that have dropped all old keys which nothing needs. */
  readonly finished: pulumi.Resource;

  constructor(name: string, args: KeyRotationArgs, opts?: pulumi.ComponentResourceOptions) {
    super("ha-kubernetes:index:KeyRotation", name, {}, opts);
    const keys = newKeysOf(args.cluster, args.pki);
    const work = workId(name, args.seen?.workLeft === true, this);
    const create = pulumi.unsecret(
      pulumi
        .all([keys, work])
        .apply(([made, id]) => `true ${Object.values(made().ids).join(" ")} work=${id}`),
    );
    const rotation = { ...args, name, keys, create };
    this.changed = this.command(rotation, "change", afterPrerequisites());
    this.finished = this.command(rotation, "finish", this.beforeFinish(args.later));
    this.registerOutputs();
  }

  private command(
    rotation: Rotation,
    part: Part,
    dependsOn: pulumi.ResourceOptions["dependsOn"],
  ): remote.Command {
    const { name, cluster, privateKey, create } = rotation;
    const host = oldestMaster(cluster);
    if (!host) throw new Error("a cluster without control plane nodes can't rotate keys");
    const lock = cluster.living ? LockOfUp.of(rotation) : undefined;
    const steps = (guard: LockOfUp): Promise<void> => this.steps(rotation, guard, part);
    return hookCommand(
      `${name}-${part}`,
      { host, privateKey, create, lock, steps },
      { parent: this, dependsOn },
    );
  }

  private async beforeFinish(later: KeyRotationArgs["later"]): Promise<pulumi.Input<pulumi.Resource>[]> {
    return [this.changed, ...(await later).after];
  }

  private async steps(args: Rotation, lock: LockOfUp, part: Part): Promise<void> {
    const made = (await valueOf(args.keys))?.();
    if (!made) throw new Error("the new keys were left out of this run. Next: pulumi up without --target");
    const { groups } = await args.later;
    const scripts = Object.fromEntries(groups.map(({ role, script }) => [role, script?.text]));
    const goal = { ...keyGoalOf(args.cluster, args.seen?.changing ?? []), ids: made.ids };
    const cluster = new KeyOperations(await hostsOf(args), { scripts }, made);
    await lock
      .during((held) =>
        withRun(this, { ...args, lock: held }, (run) => rotate({ ...run, cluster }, goal, part)),
      )
      .finally(() => cluster.close());
  }
}
