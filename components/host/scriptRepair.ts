import * as pulumi from "@pulumi/pulumi";
import type { HostSpec } from "../spec/types";
import { seenIn } from "./advisedError";
import { plainKey } from "./connection";
import { hasEngine } from "./hasEngine";
import { hooksOf } from "./hooks";
import { Remote } from "./remote";
import type { RoleScript } from "./roleScript";
import { ensureScript, scriptFile } from "./scriptFile";

/**
 * Hooks that copy a script again before a host's first phase in this run, if the host lacks it. The state can't tell: a home directory gets
 * cleaned, and a machine's clone has its host key.
 */
export function scriptRepair(
  host: HostSpec,
  script: RoleScript,
  privateKey: pulumi.Input<string> | undefined,
): pulumi.ResourceHookBinding | undefined {
  if (host.lost === true || !hasEngine()) return undefined;
  const repair = async (): Promise<void> => {
    const remote = new Remote(host, await plainKey(privateKey));
    const file = `${host.name}: ${scriptFile(script.role)}`;
    try {
      if (await ensureScript(remote, script.role, script.text))
        await pulumi.log.info(`${file} was missing or damaged, and is copied again`);
    } catch (error) {
      // The phase verifies the script too, and reports a host that is down or denies the login.
      await pulumi.log.debug(`${file} was not checked: ${seenIn(error)}`);
    } finally {
      remote.close();
    }
  };
  let done: Promise<void> | undefined;
  return hooksOf(() => (done ??= repair()));
}
