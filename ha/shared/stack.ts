import type { Access } from "../../components/access";
import { parseCluster } from "../../components/spec/parse";
import { readRecord, type BuiltWith } from "../../components/spec/record/builtWith";
import type { ClusterSpec, HostSpec } from "../../components/spec/types";
import { CLUSTER_KEY, fromPulumi, SHARED_KEY, withShared } from "../../components/stack/sharedSettings";
import { configuredHosts, withConfiguredSsh } from "./configuredSsh";
import { lastRelease } from "./lastRelease";
import { pulumi } from "./pulumi";

/** The outputs of a stack that the commands use. */
export interface Outputs {
  /** Hosts of the cluster with their ssh settings. */
  readonly access: Access;
  /** Kubeconfig of the cluster's administrator; empty until the API has answered for the first time. */
  readonly kubeconfig: string;
  /** The record of the cluster; undefined if the program does not export it. */
  readonly builtWith?: BuiltWith;
  /** The hosts of the stack's config without the lost ones; undefined if the program computes them. */
  readonly configured?: readonly HostSpec[] | undefined;
}

/**
 * Reads a stack's outputs, with decrypted secrets: they must not be printed. The ssh key and settings of the config come first: the outputs
 * have the old ones until an `up` succeeds, which may need a repair by `ha` first.
 */
export async function readOutputs(stack: StackSelection): Promise<Outputs> {
  const [outputs, config] = await Promise.all([
    stackOutputs(stack),
    readConfig(stack).catch((): StackConfig => ({})),
  ]);
  const cluster = config["ha-kubernetes:cluster"]?.value;
  const secret = (name: string): string | undefined => config[`ha-kubernetes:${name}`]?.value;
  return {
    ...outputs,
    access: withConfiguredSsh(outputs.access, cluster, secret),
    configured: configuredHosts(cluster),
  };
}

async function stackOutputs(stack: StackSelection): Promise<Outputs> {
  const { access, builtWith, kubeconfig = "" } = await outputsSoFar(stack);
  if (access === undefined)
    throw new Error(
      "the stack has no output with its hosts: there was no successful pulumi up with this release yet, " +
        "or the program does not export the outputs of clusterFromConfig. Next: pulumi up",
    );
  return { access: { ...access, release: lastRelease({ access, builtWith }) }, kubeconfig, builtWith };
}

/** A stack's outputs, with decrypted secrets; none before its first `up`. */
export async function outputsSoFar({ stack }: StackSelection): Promise<Partial<Outputs>> {
  // All outputs by one command, as Pulumi takes seconds to start.
  const args = ["stack", "output", "--json", "--show-secrets", ...selectionArgs(stack ? { stack } : {})];
  const output = await outputOf(args, {
    seen: "the stack's outputs can't be read",
    next: "run ha in the directory of Pulumi.yaml, or select the stack by --stack NAME; pulumi stack ls lists all",
  });
  const outputs = JSON.parse(output) as Partial<Outputs>;
  // Refuses the stack of a later release, whose scripts on the hosts may expect other calls.
  readRecord(outputs.builtWith ?? {});
  return outputs;
}

/** Stack and config file; by default the selected stack and its file Pulumi.STACK.yaml. */
export interface StackSelection {
  readonly stack?: string;
  readonly configFile?: string;
}

/** A stack's config: values by key. */
type StackConfig = Readonly<Record<string, { value?: string; secret?: boolean }>>;

/** The cluster that a stack's config describes. @throws if the config is invalid */
export function clusterOf(config: StackConfig): ClusterSpec {
  return parseCluster(JSON.parse(config["ha-kubernetes:cluster"]?.value ?? "{}"), { builtWith: {} });
}

/** The private ssh key that a cluster names in a stack's config; undefined: the ssh agent. @throws if the secret is missing */
export function sshKeyOf(
  config: StackConfig,
  { sshPrivateKeySecret: name }: ClusterSpec,
): string | undefined {
  if (name === undefined) return undefined;
  const key = config[`ha-kubernetes:${name}`]?.value;
  if (key === undefined)
    throw new Error(
      `ssh.privateKey refers to the secret ${name}, which the stack does not have. Next: pulumi config set --secret ${name} < KEYFILE`,
    );
  return key;
}

/** Reads a stack's config, with decrypted secrets: it must not be printed. Its cluster has the settings that the stacks share. */
export async function readConfig(stack: StackSelection): Promise<StackConfig> {
  const output = await outputOf(["config", "--json", "--show-secrets", ...selectionArgs(stack)], {
    seen: "the stack's config can't be read",
    next: "select the stack by --stack NAME (pulumi stack ls lists all); if its state is lost: pulumi stack init NAME",
  });
  return withSharedSettings(JSON.parse(output) as StackConfig);
}

function withSharedSettings(config: StackConfig): StackConfig {
  const [cluster, shared] = [CLUSTER_KEY, SHARED_KEY].map((key) => fromPulumi(config[key]?.value));
  if (cluster === undefined || config[SHARED_KEY]?.secret) return config;
  return { ...config, [CLUSTER_KEY]: { value: JSON.stringify(withShared(cluster, shared)) } };
}

/** Name of the selected stack. */
export async function selectedStack(): Promise<string> {
  const output = await outputOf(["stack", "--show-name"], {
    seen: "no stack is selected",
    next: "pulumi stack init NAME, or name the stack by --stack NAME",
  });
  return output.trim();
}

/** Writes a secret into a stack's config. */
export async function writeSecret(name: string, value: string, stack: StackSelection): Promise<void> {
  const failure = {
    seen: `the secret ${name} can't be written`,
    next: "select the stack by --stack NAME; pulumi stack ls lists all",
  };
  await outputOf(["config", "set", "--secret", name, ...selectionArgs(stack)], failure, value);
}

function selectionArgs({ stack, configFile }: StackSelection): string[] {
  return [
    ...(stack === undefined ? [] : ["--stack", stack]),
    ...(configFile === undefined ? [] : ["--config-file", configFile]),
  ];
}

/** Runs a pulumi command, or fails with the next step. Pulumi can't ask for a passphrase, because `ha` runs it without a terminal. */
async function outputOf(
  args: readonly string[],
  { seen, next }: { readonly seen: string; readonly next: string },
  input?: string,
): Promise<string> {
  const { code, output, errors } = await pulumi(args, input);
  if (code === 0) return output;
  const cause = errors.trim().split("\n").at(-1) ?? "";
  const cure = cause.includes("passphrase")
    ? "read -rs PULUMI_CONFIG_PASSPHRASE; export PULUMI_CONFIG_PASSPHRASE (the first command waits until you type the passphrase)"
    : next;
  throw new Error(`${seen}: ${cause}. Next: ${cure}`);
}
