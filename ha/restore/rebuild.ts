import type { Command } from "commander";
import { Hosts } from "../../components/observe/hosts";
import { etcdHosts } from "../../components/spec/hosts/etcdHosts";
import { confirm } from "../shared/confirm";
import { withProgress, type Progress } from "../shared/progress";
import { clusterOf, outputsSoFar, readConfig, sshKeyOf, type StackSelection } from "../shared/stack";
import { noteChoice, refuseHostsInUse, snapshotChoice, type Choice } from "./rebuildHosts";

interface Options extends StackSelection {
  readonly empty?: true;
  readonly yes?: true;
}

/** Adds `ha rebuild`, which tells reinstalled hosts of etcd with which data the next `pulumi up` shall start. */
export function addRebuild(program: Command): void {
  program
    .command("rebuild")
    .description("after all hosts of etcd were reinstalled, choose the data with which pulumi up rebuilds it")
    .argument("[snapshot]", "name of a snapshot in the remote store, or a file on this machine")
    .option("--empty", "start an empty cluster; the workers then stop all their pods")
    .option("-y, --yes", "don't ask before --empty")
    .addHelpText(
      "after",
      `
Run it before pulumi up, when the config has the new host keys. It starts and deletes nothing, and refuses if a host still has etcd's data.
With stacked etcd, the next pulumi up builds the cluster from the snapshot.
With external etcd, the next pulumi up installs etcd and stops before it starts empty; ha restore then restores the snapshot.
To change your choice, run the command again. The whole procedure is in docs/operations/disaster-recovery.md.

Examples:
  $ ha rebuild 20261218T040000Z-m2
  $ ha rebuild ./snapshot.db
  $ ha rebuild --empty`,
    )
    .action(async (snapshot: string | undefined, _, command: Command) => {
      await withProgress((progress) => rebuild(snapshot, command.optsWithGlobals<Options>(), progress));
    });
}

async function rebuild(snapshot: string | undefined, options: Options, progress: Progress): Promise<void> {
  if ((snapshot === undefined) !== (options.empty === true))
    throw new Error("name either a snapshot or --empty. Next: ha rebuild --help");
  const [config, { access }] = await progress.stage("read the stack", () =>
    Promise.all([readConfig(options), outputsSoFar(options)]),
  );
  // The hosts come from the config, as the outputs may be lost with the state.
  const cluster = clusterOf(config);
  const { topology } = cluster;
  const choice: Choice =
    snapshot === undefined
      ? "empty"
      : await progress.stage(`check ${snapshot}`, () =>
          snapshotChoice(snapshot, cluster.etcd.backup?.store !== undefined),
        );
  const restores = topology === "external" && snapshot !== undefined;
  if (restores && !access)
    throw new Error(
      "ha restore could not restore the snapshot afterwards, because no pulumi up of this stack has succeeded yet; nothing was changed. " +
        "Next: ha rebuild --empty, as docs/operations/disaster-recovery.md describes for a lost state",
    );
  const hosts = new Hosts({ topology, hosts: etcdHosts(cluster), sshPrivateKey: sshKeyOf(config, cluster) });
  try {
    await progress.stage("check that no host has etcd's data", () => refuseHostsInUse(hosts.all));
    if (choice === "empty" && !options.yes)
      await confirm(`The next pulumi up starts ${cluster.name} empty, and its workers stop all their pods.`);
    await progress.stage("prepare the hosts", () => noteChoice(hosts.all, topology, choice));
  } finally {
    hosts.close();
  }
  progress.say(
    restores
      ? `etcd will not start empty. Next: pulumi up, which is expected to fail; then ha restore ${snapshot}; then pulumi up again`
      : `the cluster will start ${snapshot === undefined ? "empty" : `from ${snapshot}`}. Next: pulumi up`,
  );
}
