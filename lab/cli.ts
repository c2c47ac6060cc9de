import { rm } from "node:fs/promises";
import { join, resolve } from "node:path";
import { Command, InvalidArgumentError, Option } from "commander";
import { ADVISED_CALICO, DEFAULT_VERSIONS } from "../components/spec/programVersions";
import { messageOf } from "../ha/shared/errors";
import { down as removeHosts } from "./hosts/hosts";
import { haCommand } from "./hostCommands";
import { inLabNetwork, thisLab } from "./lab";
import { passThrough } from "./run";
import { DEFAULT_SHAPE, hostsOf, PARTS, type Part, type Shape } from "./labHosts";
import { engineOf, readState, up } from "./up";
import { status } from "./status";

const lab = thisLab();
const program = new Command("lab")
  .description("A real highly available Kubernetes cluster on this machine")
  .enablePositionalOptions();

program
  .command("up", { isDefault: true })
  .description("build the cluster, or change it to the given hosts and parts")
  .addOption(
    new Option("--profile <profile>", "compact: three hosts that each have all roles").choices(["compact"]),
  )
  .addOption(new Option("--topology <topology>", "where etcd runs").choices(["stacked", "external"]))
  .option("--kubernetes <version>", "1.35.8, 1.36.4 or 1.37.2; another one upgrades the present cluster")
  .option("--control-planes, --masters <n>", "control plane nodes; --masters is the older name", count)
  .option("--workers <n>", "dedicated workers", count)
  .addOption(
    new Option("--cni <cni>", "pod network; calico needs --charts, and without internet --images").choices([
      "kube-router",
      "calico",
    ]),
  )
  .addOption(
    new Option(
      "--source <source>",
      "upstream: hosts download and pull from a stand-in for the internet",
    ).choices(["bundle", "upstream"]),
  )
  .addOption(
    new Option(
      "--programs <how>",
      "the lab's binaries and images; default: download if upstream answers",
    ).choices(["download", "compile"]),
  )
  .addOption(
    new Option("--calico <version>", "a later one upgrades the present cluster").choices([
      DEFAULT_VERSIONS.calico,
      ADVISED_CALICO,
    ]),
  )
  .option("--ssh-network", "reach the hosts by ssh over a second network only")
  .option("--vm <host...>", "boot these hosts as virtual machines: w1 has Debian 12, w1:13 Debian 13")
  .option("--images <dir>", "directory of image archives (*.tar, as docker save writes them)", typedPath)
  .option("--charts <dir>", "directory of chart files under upstream's names", typedPath)
  .addOption(
    new Option(
      "--without <part...>",
      "parts to leave out, whose binaries are not built either; none: leave nothing out",
    ).choices([...PARTS, "none"]),
  )
  .action(({ without, ...shape }: Partial<Omit<Shape, "without">> & { without?: (Part | "none")[] }) =>
    up(lab, { ...shape, ...(without && { without: without.filter((part) => part !== "none") }) }),
  );

program
  .command("down")
  .description("remove hosts, network, state and everything else of this lab")
  .action(async () => {
    await removeHosts(lab);
    await rm(lab.dir, { recursive: true, force: true });
  });

program
  .command("status")
  .description("hosts, nodes and memory at a glance")
  .action(() => status(lab));

pass("kubectl", "kubectl on the lab's cluster", async (args) => {
  const state = await readState(lab);
  if (!state) throw new Error("there is no lab in this checkout yet. Next: npm run lab");
  return inNetwork(state.tools.kubectl, "--kubeconfig", join(lab.dir, "kubeconfig"), ...args);
});

pass("pulumi", "pulumi on the lab's stack", async (args) => {
  const engine = await engineOf(lab);
  const [command, words] = engine.command(args);
  return passThrough(command, words, { env: engine.env });
});

pass("ha", "the command ha on the lab's cluster", async (args) => {
  const { command, args: words, options } = await haCommand(lab, ...args);
  return passThrough(command, words, options);
});

pass("ssh", "ssh HOST [COMMAND]: as root on a host of the lab", async ([name, ...command]) => {
  const state = await readState(lab);
  const host = hostsOf(state?.shape ?? { ...DEFAULT_SHAPE, masters: 0, workers: 0 }).find(
    (candidate) => candidate.name === name,
  );
  if (!host) throw new Error(`the lab has no host ${name ?? ""}. Next: npm run lab -- status`);
  const known = join(lab.dir, "ssh", "known_hosts");
  const options = [
    `UserKnownHostsFile=${known}`,
    "StrictHostKeyChecking=yes",
    "LogLevel=ERROR",
    `HostKeyAlias=${host.name}`,
  ];
  return inNetwork(
    ...["ssh", "-i", join(lab.dir, "ssh", "id_ed25519")],
    ...options.flatMap((option) => ["-o", option]),
    `root@${host.sshAddress ?? host.address}`,
    ...command,
  );
});

/** Adds a command that passes all its arguments to a program, and ends with the program's exit code. */
function pass(name: string, description: string, run: (args: string[]) => Promise<number>): void {
  program
    .command(name)
    .description(description)
    .argument("[args...]")
    .allowUnknownOption()
    .helpOption(false)
    .passThroughOptions()
    .action(async (args: string[]) => {
      process.exitCode = await run(args);
    });
}

function inNetwork(...command: readonly string[]): Promise<number> {
  return passThrough("nsenter", inLabNetwork(lab, ...command));
}

/** npm runs the lab in the checkout's root, and names the directory in which the user typed the command. */
function typedPath(text: string): string {
  return resolve(process.env.INIT_CWD ?? "", text);
}

function count(text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 0) throw new InvalidArgumentError("a whole number, please");
  return value;
}

program.parseAsync().catch((error: unknown) => {
  process.stderr.write(`lab: ${messageOf(error)}\n`);
  process.exitCode = 1;
});
