import type { Command } from "commander";
import { messageOf } from "../shared/errors";
import { runOf, withHosts, withLock, type Hosts } from "../shared/hosts";
import { namesOf } from "../../components/observe/hosts";
import { RunningCluster } from "../../components/observe/runningCluster";
import { SINGLE_REPLICAS, singleReplicas } from "../../components/plan/evictions";
import { rebootStep } from "../../components/plan/upkeep";
import { awaitAnswer } from "../../components/steps/reboot";
import { passGate, runSteps } from "../../components/steps/run";
import type { Progress } from "../shared/progress";
import type { Remote } from "../../components/host/remote";
import type { StackSelection } from "../shared/stack";

/** Adds `ha reboot`, which reboots hosts one after the other, without an outage. */
export function addReboot(program: Command): void {
  program
    .command("reboot")
    .description("rolling reboot: one host at a time, without an outage, for example after a kernel update")
    .argument("<host...>", "names of the hosts, in the order in which they reboot")
    .option("--dry-run", "only print what would be done, and which hosts can't reboot now")
    .addHelpText(
      "after",
      `
Each node is drained first. The next host follows when the previous one is healthy again. A host is not rebooted
if the others can't take over its work. It waits for a "pulumi up" or "ha" that restarts hosts.
If the command is interrupted, run it again.

Examples:
  $ ha reboot w1 w2 w3
  $ ha reboot --dry-run m1`,
    )
    .action(async (names: string[], _, command: Command) => {
      const { dryRun, ...stack } = command.optsWithGlobals<StackSelection & { dryRun?: true }>();
      await withHosts(stack, async (hosts, progress) => {
        const chosen = named(names, hosts);
        process.exitCode = 2;
        await nameSingleReplicas(chosen, hosts, progress);
        if (await (dryRun ? dryRunOf : rebootAll)(chosen, hosts, progress)) process.exitCode = 0;
      });
    });
}

/** The hosts with these names, each once. @throws if the cluster has no host of a name */
export function named(names: readonly string[], { all }: Hosts): Remote[] {
  return [...new Set(names)].map((name) => {
    const found = all.find(({ host }) => host.name === name);
    if (found) return found;
    const known = all.map(({ host }) => host.name).join(", ");
    throw new Error(`the cluster has no host ${name}; nothing was rebooted. Its hosts: ${known}`);
  });
}

/** Says which workloads the drains will interrupt. It does not wait for the API, as a reboot may be what repairs that. */
async function nameSingleReplicas(
  chosen: readonly Remote[],
  hosts: Hosts,
  progress: Progress,
): Promise<void> {
  const drained = chosen.flatMap(({ host }) => rebootStep(host, hosts.access).drain ?? []);
  if (drained.length === 0) return;
  const cluster = new RunningCluster(hosts, { patience: 0, deadline: 60 });
  const { workloads, problem } = await progress.stage("look at the pods", () =>
    cluster.observe(["workloads"]),
  );
  cluster.kube.close();
  const single = singleReplicas(workloads?.pods ?? [], drained);
  if (problem !== undefined) progress.say(`the pods can't be read: ${problem}`);
  if (single.length > 0) progress.say(`${SINGLE_REPLICAS}: ${single.join(", ")}`);
}

/** Prints what would be done; returns whether all hosts could reboot now. */
async function dryRunOf(chosen: readonly Remote[], hosts: Hosts, progress: Progress): Promise<boolean> {
  const run = runOf(hosts, "ha reboot", progress);
  let possible = true;
  for (const { host } of chosen) {
    const { name } = host;
    const { interrupts, drain = [] } = rebootStep(host, hosts.access);
    const steps = drain.length > 0 ? `drain ${name}, reboot it, uncordon it` : `reboot ${name}`;
    const refusal = await passGate(run, name, interrupts).then(() => undefined, messageOf);
    process.stdout.write(`${refusal ?? steps}\n`);
    possible &&= refusal === undefined;
  }
  return possible;
}

function rebootAll(chosen: readonly Remote[], hosts: Hosts, progress: Progress): Promise<boolean> {
  return withLock(hosts, "ha reboot", progress, async (run) => {
    for (const [index, remote] of chosen.entries()) {
      const { name } = remote.host;
      const command = `ha reboot ${namesOf(chosen.slice(index)).replaceAll(",", "")}`;
      try {
        await progress.stage(`${name} answers by ssh`, () => awaitAnswer(remote, run.cluster));
        await runSteps({ ...run, command }, [rebootStep(remote.host, hosts.access)]);
      } catch (error) {
        progress.say(`stopped at ${name}. When the cause is repaired: ${command}`);
        throw error;
      }
    }
    return true;
  });
}
