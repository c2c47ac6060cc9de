import { AsyncResource } from "node:async_hooks";
import * as pulumi from "@pulumi/pulumi";

/**
 * Runs a function before each run of a command. Not as a `ResourceHook`, which is registered at once, and fails with a stack trace on an old CLI:
 * a function is registered with its command, after `requirePrerequisites` has passed.
 */
export function hooksOf(run: pulumi.ResourceHookFunction): pulumi.ResourceHookBinding {
  // An inline program has its engine in an AsyncLocalStorage, which the SDK does not restore for hooks.
  const hook = AsyncResource.bind(run);
  return { beforeCreate: [hook], beforeUpdate: [hook] };
}

/** The hooks of several bindings, in their order, as a new object: `mergeOptions` changes the one that it is given first. */
export function joinedHooks(
  ...bindings: readonly (pulumi.ResourceHookBinding | undefined)[]
): pulumi.ResourceHookBinding | undefined {
  return bindings.reduce<pulumi.ResourceOptions>((all, hooks) => pulumi.mergeOptions(all, { hooks }), {})
    .hooks;
}
