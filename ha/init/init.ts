import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { Option, type Command } from "commander";
import { shellQuote } from "../../components/host/quote";
import { formatProblems } from "../../components/spec/problems";
import { Project } from "../plan/project";
import { WORKING_TREE } from "../plan/sources";
import { confirm } from "../shared/confirm";
import { withProgress } from "../shared/progress";
import { selectedStack } from "../shared/stack";
import { table } from "../shared/table";
import { clusterConfig, type Written } from "./clusterConfig";
import { clusterName, knownHostsFiles, privateKeyOf, siteOf, type InitOptions } from "./options";
import { addWorkflow, isInstalled, programNote } from "./projectFiles";
import { ENTER_PASSPHRASE, planSetUp } from "./setUp";
import { sharedKeys, type SharedKeys } from "./sharedKeys";
import type { Site } from "./site";
import { addCluster, checkStackFile, stackText } from "./stackFile";
import { survey } from "./survey";

/** Name of the secret for the key of `--identity`. */
const KEY_SECRET = "sshPrivateKey";

/** Adds `ha init`. */
export function addInit(program: Command): void {
  program
    .command("init")
    .description(
      "write the project and config of a new cluster: reads the hosts' keys, names and sizes, and proposes roles",
    )
    .argument("[hosts...]", "three or more hosts, each as [USER@]ADDRESS[:PORT]")
    .option("--vip <address>", "a free address in the hosts' subnet, for the API")
    .addOption(
      new Option(
        "--load-balancer <address>",
        "ADDRESS[:PORT] of your own load balancer for the API",
      ).conflicts("vip"),
    )
    .option("--from <file>", "take hosts and settings from a Kubespray inventory or a k0sctl.yaml")
    .option("--name <name>", "name of the cluster; default: that in the k0sctl.yaml, or the stack's")
    .option("--dns-name <name>", "name of the API, which need not resolve; default: api.NAME.internal")
    .option("--user <user>", "root, or a user with sudo and no password; default: root")
    .option("--port <port>", "ssh port; default: 22")
    .option("--jump <host>", "jump host, as [USER@]ADDRESS[:PORT]")
    .option("--identity <file>", "private ssh key; default: the ssh agent")
    .option(
      "--known-hosts <file>",
      "host keys to trust; default: ~/.ssh/known_hosts, /etc/ssh/ssh_known_hosts",
    )
    .option("--state <place>", "directory or URL for a new project's state; default: ask, or Pulumi's login")
    .option("--workflow", "add the GitHub workflow that previews pull requests; without hosts, do only that")
    .option("--protect", "write protect: true, so that pulumi destroy refuses")
    .option("--yes", "ask nothing, and trust host keys that are not in known_hosts")
    .option("--dry-run", "print the config, and write no file")
    .addHelpText(
      "after",
      `
It changes no host. It adds the cluster to Pulumi.STACK.yaml, and refuses a file that has one.
Where there is no Pulumi.yaml, it also writes the project and creates the stack. It overwrites no file.

Examples:
  $ ha init --vip 192.168.10.100 192.168.10.101 192.168.10.102 192.168.10.103
  $ ha --stack prod init --from inventory/prod/hosts.yaml`,
    )
    .action(async (addresses: string[], _, command: Command) => {
      // With a handler, the signal also can't end the process in the middle of a file.
      process.once("SIGINT", interrupted);
      try {
        await init(addresses, command.optsWithGlobals<InitOptions>());
      } finally {
        process.off("SIGINT", interrupted);
      }
    });
}

function interrupted(): void {
  process.stderr.write(
    "\nha: interrupted; no host was changed. Next: run the same ha init again, which finishes the rest\n",
  );
  process.exit(130);
}

async function init(addresses: readonly string[], options: InitOptions): Promise<void> {
  const workflow = options.workflow && !options.dryRun;
  if (
    workflow &&
    addresses.length === 0 &&
    (options.from ?? options.vip ?? options.loadBalancer) === undefined
  ) {
    process.stderr.write(addWorkflow());
    return;
  }
  const site = siteOf(addresses, options);
  const [knownHosts, privateKey] = [knownHostsFiles(options), privateKeyOf(options)];
  const setUp = await planSetUp(options, site.name);
  const file = options.dryRun ? undefined : (setUp?.file ?? (await fileOf(options)));
  const stack = options.stack ?? /^Pulumi\.(.+)\.ya?ml$/.exec(basename(file ?? ""))?.[1];
  const name = clusterName(options, site.name, stack && basename(stack));
  if (file !== undefined) checkStackFile(file);
  const shared = new Project(WORKING_TREE).shared();

  if (site.loginNotes.length > 0)
    process.stderr.write(`Not used for the logins, from ${options.from}:\n${list(site.loginNotes)}\n`);

  const trust = async (fingerprints: string): Promise<void> => {
    const compare =
      "On a host's console, this prints its own: for f in /etc/ssh/*.pub; do ssh-keygen -lf $f; done";
    process.stderr.write(`\nThese host keys are not in known_hosts:\n\n${fingerprints}\n${compare}\n`);
    if (!options.yes) await confirm("The config will trust these keys.");
  };
  const hosts = await withProgress((progress) =>
    survey(site.hosts, { endpoint: site.endpoint.address, knownHosts, privateKey, trust, progress }),
  );
  const keySecret = privateKey === undefined ? undefined : KEY_SECRET;
  const written = clusterConfig({ ...site, name, hosts, keySecret });
  // The cluster comes last, as a run that finds it refuses.
  await setUp?.run();
  if (workflow) process.stderr.write(addWorkflow());
  if (file === undefined) process.stdout.write(stackText(written.config));
  else addCluster(file, written.config);
  process.stderr.write(report(written, site, options));
  process.stderr.write(sharedReport(sharedKeys(shared, written.config)));
  if (file !== undefined)
    process.stderr.write(
      `${programNote()}\nWrote ${file}. Review it, then:\n${nextSteps(setUp ? { identity: options.identity } : options, file)}`,
    );
}

async function fileOf({ configFile, stack }: InitOptions): Promise<string> {
  if (configFile !== undefined) {
    if (!existsSync(dirname(configFile)))
      throw new Error(`the directory of --config-file ${configFile} does not exist`);
    return configFile;
  }
  const ending = existsSync("Pulumi.yaml") ? "yaml" : "yml";
  // A stack's full name is ORGANIZATION/PROJECT/STACK.
  const file = `Pulumi.${basename(stack ?? (await selectedStack()))}.${ending}`;
  return join(new Project(WORKING_TREE).directory, file);
}

function report({ config, spec, leftOut }: Written, site: Site, { from }: InitOptions): string {
  const rows = config.hosts.map(({ name, address, cpus, memoryGiB, role }) => [
    name,
    address,
    String(cpus),
    `${memoryGiB} GiB`,
    [role].flat().join(", "),
  ]);
  const others = [...leftOut, ...site.leftOut];
  return [
    `\nProfile ${config.profile}, with the API at ${spec.endpoint.address}:\n`,
    table([["NAME", "ADDRESS", "CPUS", "MEMORY", "ROLES"], ...rows]),
    ...(site.lost.length === 0
      ? []
      : [`The site has these, and the new cluster will not:\n${list(site.lost)}`]),
    ...(others.length === 0 ? [] : [`Not carried over from ${from}:\n${list(others)}`]),
    ...(from === undefined
      ? []
      : ["The config describes a new cluster: it can't take over one that runs on these hosts.\n"]),
    ...(spec.protect === true
      ? []
      : ["For production, add `protect: true` to the cluster's config: then pulumi destroy refuses.\n"]),
    ...(spec.warnings.length === 0 ? [] : [`Warnings:\n${formatProblems(spec.warnings)}\n`]),
  ].join("\n");
}

function sharedReport({ overridden, inherited }: SharedKeys): string {
  const part = (title: string, paths: readonly string[]): string =>
    paths.length === 0 ? "" : `\n${title}:\n${list(paths)}`;
  return (
    part(
      "The config overrides these shared settings of Pulumi.yaml. To use one, delete its key from the config",
      overridden,
    ) +
    part(
      "The config inherits these shared settings, which ha init has not checked or used for its logins. To drop one, write its key without a value",
      inherited,
    )
  );
}

function list(lines: readonly string[]): string {
  return lines.map((line) => `- ${line}\n`).join("");
}

function nextSteps({ identity, stack, configFile }: InitOptions, file: string): string {
  const ha = isInstalled() ? "node_modules/.bin/ha" : "ha";
  const locked =
    /^encryptionsalt:/m.test(WORKING_TREE.read(file) ?? "") &&
    (process.env["PULUMI_CONFIG_PASSPHRASE"] ?? process.env["PULUMI_CONFIG_PASSPHRASE_FILE"]) === undefined;
  const selection = [
    ...(stack === undefined ? [] : [` --stack ${shellQuote(stack)}`]),
    ...(configFile === undefined ? [] : [` --config-file ${shellQuote(configFile)}`]),
  ].join("");
  return [
    ...(locked ? [`${ENTER_PASSPHRASE}     # type the passphrase`] : []),
    ...(stack === undefined ? [] : [`pulumi stack select --create ${shellQuote(stack)}`]),
    ...(identity === undefined
      ? []
      : [`pulumi config set${selection} --secret ha-kubernetes:${KEY_SECRET} <${shellQuote(identity)}`]),
    `${ha}${selection} check`,
    `pulumi up${selection}`,
    `eval "$(${ha}${selection} kubeconfig)"`,
  ]
    .map((line) => `  ${line}\n`)
    .join("");
}
