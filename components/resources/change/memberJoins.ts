import type * as pulumi from "@pulumi/pulumi";
import { hooksOf, joinedHooks } from "../../host/hooks";
import type { PhaseGuard } from "../../host/remoteHost";
import { wantedOf } from "../../plan/fromConfig";
import { prepareJoins } from "../../steps/converge";
import type { Lock } from "../../steps/lock";
import { guardOf, LockOfUp, type LockArgs } from "./lockOfUp";
import { withRun } from "./runOfUp";
import { storedHosts } from "./storedHosts";

/** The guard of phase `apply` on the hosts of etcd. Before the first one runs, the plan makes room for the members that join. */
export function guardOfMembers(args: LockArgs, resource: pulumi.Resource): PhaseGuard | undefined {
  const [lock, guard] = [LockOfUp.of(args), guardOf(args)];
  if (!lock) return undefined;
  const goal = { ...wantedOf(args.cluster), stored: storedHosts };
  const prepare = (held?: Lock): Promise<void> =>
    withRun(resource, { ...args, lock: held, patience: held ? 10 : 0 }, (run) => prepareJoins(run, goal));
  let done: Promise<void> | undefined;
  const hooks = hooksOf(() => (done ??= guard ? lock.during(prepare) : prepare()));
  return { hooks: joinedHooks(guard?.hooks, hooks) ?? hooks, covers: (phase) => guard?.covers(phase) };
}
