import type * as pulumi from "@pulumi/pulumi";
import { hooksOf, joinedHooks } from "../../host/hooks";
import type { PhaseGuard } from "../../host/remoteHost";
import { wantedOf } from "../../plan/fromConfig";
import { guardReset, prepareJoins } from "../../steps/converge";
import type { Lock } from "../../steps/lock";
import { guardOf, LockOfUp, type LockArgs } from "./lockOfUp";
import { withRun } from "./runOfUp";
import { storedHosts } from "./storedState";

/** The guard of phase `apply` on the hosts of etcd. Before the first one runs, the plan makes room for the members that join. */
export function guardOfMembers(args: LockArgs, resource: pulumi.Resource): PhaseGuard | undefined {
  if (!LockOfUp.of(args)) return undefined;
  const guard = guardOf(args);
  const goal = { ...wantedOf(args.cluster), stored: storedHosts };
  const prepare = (held?: Lock): Promise<void> =>
    withRun(resource, { ...args, lock: held, patience: held ? 10 : 0 }, (run) => prepareJoins(run, goal));
  let done: Promise<void> | undefined;
  const hooks = hooksOf(() => (done ??= guard ? guard.during(prepare) : prepare()));
  return { hooks: joinedHooks(guard?.hooks, hooks) ?? hooks, covers: (phase) => guard?.covers(phase) };
}

/** The guard of phase `apply` on the control plane nodes of this component. A running cluster may depend on a node that has half joined. */
export function guardOfControlPlane(args: LockArgs, resource: pulumi.Resource): PhaseGuard | undefined {
  const { cluster } = args;
  const lock = guardOf(args);
  const guard = cluster.topology === "stacked" ? guardOfMembers(args, resource) : lock;
  if (!lock || !guard) return guard;
  const check = (name: string): Promise<void> =>
    lock.during((held) =>
      withRun(resource, { ...args, lock: held, patience: 0 }, (run) =>
        guardReset(run, wantedOf(cluster), name),
      ),
    );
  return {
    hooks: guard.hooks,
    beforeApply: ({ name }) => hooksOf(() => check(name)),
    covers: (phase) => guard.covers(phase),
  };
}
