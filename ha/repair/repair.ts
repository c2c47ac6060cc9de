import type { Command } from "commander";
import { messageOf } from "../shared/errors";
import { withHosts, withLock, type Hosts } from "../shared/hosts";
import { runPhase } from "../../components/host/phases";
import type { Progress } from "../shared/progress";
import { apiIsReady } from "../../components/observe/providers";
import { judgeKubeconfig } from "../health/certificates";
import { COMMAND, describeRepair, repairCertificates, surveyCertificates, type Survey } from "./certificates";
import type { StackSelection } from "../shared/stack";

const DRY_RUN = ["--dry-run", "only print what would be done"] as const;

type Work = (hosts: Hosts, progress: Progress, dryRun: boolean, kubeconfig: string) => Promise<void>;

/** Adds `ha repair`, which restores parts of a running cluster that kubeadm made and Pulumi does not manage. */
export function addRepair(program: Command): void {
  const repair = program
    .command("repair")
    .description("restore parts of the cluster that Pulumi does not manage");
  repair
    .command("dns")
    .description("reinstall CoreDNS with its original Corefile")
    .option(...DRY_RUN)
    .addHelpText(
      "after",
      "\nThe previous ConfigMap is kept in /var/lib/ha-kubernetes/coredns-TIME.yaml, on the control plane node that the command names." +
        "\n\nExample:\n  $ ha repair dns",
    )
    .action((_, command: Command) => run(command, dns));
  repair
    .command("certificates")
    .description("renew the certificates of the control plane, etcd and the kubelets, also expired ones")
    .option(...DRY_RUN)
    .addHelpText(
      "after",
      "\nRenews kubeadm's certificates, and all others on the hosts that expire within 30 days. It needs no running API." +
        "\nRestarts the kubelets that need it, then the API server, controller-manager and scheduler of one node at a time. Pods keep running." +
        "\n\nExample:\n  $ ha repair certificates",
    )
    .action((_, command: Command) => run(command, certificates));
}

async function run(command: Command, work: Work): Promise<void> {
  const { dryRun = false, ...stack } = command.optsWithGlobals<StackSelection & { dryRun?: true }>();
  await withHosts(stack, async (hosts, progress, { kubeconfig }) => {
    process.exitCode = 2;
    await work(hosts, progress, dryRun, kubeconfig);
    process.exitCode = 0;
  });
}

/** Reinstalls CoreDNS from the first master whose API server is ready. */
async function dns({ masters }: Hosts, progress: Progress, dryRun: boolean): Promise<void> {
  const reasons: string[] = [];
  for (const master of masters) {
    const { name } = master.host;
    try {
      await master.run(apiIsReady(master.host));
    } catch (error) {
      reasons.push(messageOf(error));
      continue;
    }
    if (dryRun) process.stdout.write(`reinstall CoreDNS from ${name}\n`);
    else await progress.stage(`CoreDNS reinstalled from ${name}`, () => runPhase(master, "dns"));
    return;
  }
  throw new Error(`no API server is ready: ${reasons.join("; ")}. Next: ha health`);
}

/** Renews the certificates on the hosts, and names what is left to `pulumi up`. */
async function certificates(
  hosts: Hosts,
  progress: Progress,
  dryRun: boolean,
  kubeconfig: string,
): Promise<void> {
  const survey = (): Promise<Survey> =>
    progress.stage("read the certificates", () => surveyCertificates(hosts));
  if (dryRun) process.stdout.write(`${describeRepair(hosts, await survey()).join("\n")}\n`);
  else await withLock(hosts, COMMAND, progress, async (locked) => repairCertificates(locked, await survey()));
  for (const { seen, next } of judgeKubeconfig(kubeconfig)) process.stdout.write(`${seen}. Next: ${next}\n`);
}
