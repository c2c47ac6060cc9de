import { remote } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import { connectionTo } from "../../host/connection";
import { hooksOf } from "../../host/hooks";
import { noteCommandLine } from "../../host/outputs";
import type { HostSpec } from "../../spec/types";
import type { LockOfUp } from "./lockOfUp";

/** Arguments of {@link hookCommand}. */
interface HookCommandArgs {
  readonly host: HostSpec;
  readonly privateKey: pulumi.Input<string> | undefined;
  /** A command line that does nothing. The steps run whenever it changes. */
  readonly create: pulumi.Output<string>;
  /** Without a lock the command has no hook. */
  readonly lock: LockOfUp | undefined;
  readonly steps: (lock: LockOfUp, call: pulumi.ResourceHookArgs) => Promise<void>;
}

/** A command that only carries a hook. Pulumi stores it when the steps have passed, and the lock is kept until then. */
export function hookCommand(
  name: string,
  { host, privateKey, create, lock, steps }: HookCommandArgs,
  opts: Pick<pulumi.ResourceOptions, "parent" | "dependsOn">,
): remote.Command {
  const command = new remote.Command(
    name,
    {
      connection: connectionTo(host, privateKey),
      create,
      logging: remote.Logging.None,
      addPreviousOutputInEnv: false,
    },
    { ...opts, ...(lock && { hooks: hooksOf((call) => steps(lock, call)) }) },
  );
  noteCommandLine(command, create);
  lock?.covers(command);
  return command;
}
