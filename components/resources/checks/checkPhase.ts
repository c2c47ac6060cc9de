import { join } from "node:path";
import type * as pulumi from "@pulumi/pulumi";
import { LIBRARY, RemoteHost, RoleScript, shellFile } from "../../host";
import { DIRECT_SCRIPT } from "../../host/directScript";
import { hasEngine } from "../../host/hasEngine";
import { hooksOf } from "../../host/hooks";
import { Hosts } from "../../observe/hosts";
import { RunningCluster } from "../../observe/runningCluster";
import { oldestMaster } from "../../spec/hosts/origins";
import type { HostSpec } from "../../spec/types";
import { EngineReporter, engineRuns } from "../change/engineReporter";
import { hostsOf, type LockArgs } from "../change/lockOfUp";
import type { Waiting } from "./runChecks";

/** A check that `up` runs. */
interface Check extends LockArgs {
  readonly phase: "check" | "network";
  readonly parameters: Record<string, string>;
  readonly after: pulumi.Resource[];
  /** @param host the one that runs the phase afterwards */
  readonly run: (cluster: RunningCluster, waiting: Waiting, host: HostSpec) => Promise<void>;
}

/**
 * Runs a check in this program, as the hook before a phase on the oldest control plane node. Pulumi stores the phase only when both have passed,
 * so every `up` runs the check until then, and afterwards only one that changes its parameters.
 */
export function checkPhase(
  name: string,
  check: Check,
  parent: pulumi.Resource,
): ReturnType<RemoteHost["phase"]> {
  const { phase, parameters, privateKey } = check;
  const host = oldestMaster(check.cluster);
  if (!host) throw new Error("a cluster without control plane nodes can't be checked");
  const shell = [LIBRARY, DIRECT_SCRIPT, join(__dirname, "scripts/phases.sh")].map(shellFile);
  const role = phase === "check" ? "checks" : phase;
  const script = new RoleScript(
    `${name}-script`,
    { role, variables: {}, shell, shellAsChecksums: true },
    { parent },
  );
  let said = "";
  const waiting = async (line: string): Promise<void> => {
    if (!(await engineRuns())) throw new Error("pulumi up was interrupted. Next: pulumi up");
    if (line !== said) new EngineReporter(parent).say(line);
    said = line;
  };
  const hooks = hooksOf(async () => {
    // The oldest node is asked first, as the others may still be joining.
    const { access } = await hostsOf(check);
    const hosts = [host, ...access.hosts.filter((other) => other.name !== host.name)];
    const cluster = new RunningCluster(new Hosts({ ...access, hosts }), { patience: 0 });
    await check.run(cluster, waiting, host).finally(() => cluster.close());
  });
  const guard = hasEngine() ? { hooks, covers: () => undefined } : undefined;
  const master = new RemoteHost(`${name}-master`, { host, privateKey, script, guard }, { parent });
  return master.phase(phase, { parameters }, check.after);
}
