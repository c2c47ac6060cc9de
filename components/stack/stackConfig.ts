import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { chartFor, CHARTS_DIRECTORY, type ChartName } from "../charts/charts";
import type { HaClusterArgs } from "../clusterArgs";
import type { ExistingCa } from "../resources/pki/certificates";
import type { ClusterKeys } from "../resources/pki/clusterKeys";
import { ConfigError } from "../spec/problems";
import { secretNames } from "../spec/secretNames";
import type { ClusterSpec, ServicesSpec } from "../spec/types";
import { withRespeltNumbers } from "./respeltNumbers";
import { CLUSTER_KEY, fromPulumi, SHARED_KEY, withShared } from "./sharedSettings";

/** Namespace of the package's keys in a stack's config, whatever the project is called. `ha` reads them there too. */
const NAMESPACE = "ha-kubernetes";

/** Secret config key in which `ha adopt` puts the keys of a running cluster whose Pulumi state was lost. */
const ADOPTED_KEYS = "adoptedKeys";

/** The package's keys in the config of the running stack. */
export class StackConfig {
  private readonly config = new pulumi.Config(NAMESPACE);

  /** The cluster as the operator has written it, over the settings that the stacks share. */
  cluster(): unknown {
    const file = `Pulumi.${pulumi.getStack()}.yaml`;
    if (this.config.get("cluster") === undefined)
      throw new pulumi.RunError(
        `the config of the stack ${pulumi.getStack()} has no key ${NAMESPACE}:cluster. Likely cause: a new stack, or ${file} is not here. ` +
          "Next: for a new cluster: ha init --vip ADDRESS HOST HOST HOST (docs/init.md); for a running one, put its file back",
      );
    if (isSecret(CLUSTER_KEY))
      void pulumi.log.warn(
        `parts of ${CLUSTER_KEY} are encrypted, but its values are stored in clear, in the state and on the hosts. Next: keep secrets in keys of their own: docs/secrets.md`,
      );
    const cluster = asWritten(this.config.requireObject("cluster"), file, CLUSTER_KEY);
    const shared = isSecret(SHARED_KEY) ? undefined : fromPulumi(this.config.get("shared"));
    return withoutStackTrace(() =>
      withShared(cluster, asWritten(shared, "Pulumi.yaml", SHARED_KEY, "value")),
    );
  }

  /** Directory of the charts. */
  chartsDirectory(): string {
    return this.config.get("chartsDirectory") ?? CHARTS_DIRECTORY;
  }

  /** The charts' files, if the config names another directory than charts/ for them. */
  charts(versions?: ClusterSpec["versions"]): Pick<HaClusterArgs, "calicoChart" | "cephChart" | "nfsChart"> {
    const directory = this.config.get("chartsDirectory");
    if (directory === undefined) return {};
    const file = (name: ChartName): { path: string } => ({
      path: join(directory, chartFor(name, versions).file),
    });
    return {
      calicoChart: file("tigera-operator"),
      cephChart: file("ceph-csi-rbd"),
      nfsChart: file("csi-driver-nfs"),
    };
  }

  /** The operator's own CA, if the config has one. @param isNew whether the cluster gets this CA now, by its first build or a rotation */
  ownCa(name: string, isNew: boolean): (ExistingCa & { certPem: string }) | undefined {
    const keyPem = this.config.getSecret(`${name}Key`);
    if (isNew && keyPem === undefined && this.config.get(`${name}Cert`) !== undefined)
      missing(
        `the config has ${name}Cert, but not its key, so the cluster would get a generated CA. Next: ${setSecret(`${name}Key`)} < KEYFILE`,
      );
    return keyPem && { certPem: this.config.require(`${name}Cert`), keyPem };
  }

  /** Keys of the running cluster that this stack has adopted, if any. @param adopted whether an earlier run had them */
  adoptedKeys(adopted: boolean): pulumi.Output<ClusterKeys> | undefined {
    const keys = this.config.getSecretObject<ClusterKeys>(ADOPTED_KEYS);
    if (keys === undefined && adopted)
      throw new pulumi.RunError(
        `the secret ${ADOPTED_KEYS} is gone from the stack's config: without the cluster's keys, up would build a new cluster. ` +
          "Next: ha adopt",
      );
    return keys;
  }

  /** Private ssh key from the secret that the cluster names. */
  privateKey({ sshPrivateKeySecret: name }: ClusterSpec): pulumi.Output<string> | undefined {
    if (name === undefined) return undefined;
    const key = this.config.getSecret(name);
    if (key === undefined)
      missing(
        `ssh.privateKey names the secret ${name}, which the stack does not have. Next: ${setSecret(name)} < KEYFILE`,
      );
    return key;
  }

  /** Values of the secrets that the cluster names, by key. One error lists all missing ones. */
  secrets(cluster: ServicesSpec): Record<string, pulumi.Output<string>> {
    const named = [...secretNames(cluster)];
    const absent = named.filter(([name]) => this.config.getSecret(name) === undefined);
    if (absent.length > 0)
      missing(
        `secrets that the config names are not in the stack: ${absent.map(([name, place]) => `${name} (${place})`).join(", ")}. ` +
          `Next: ${absent.map(([name]) => setSecret(name)).join("; ")}`,
      );
    return Object.fromEntries(
      named.map(([name]) => [name, this.config.getSecret(name) ?? pulumi.secret("")]),
    );
  }
}

/** Runs `read`. Pulumi prints the errors that it finds in the config without a stack trace. */
export function withoutStackTrace<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw error instanceof ConfigError ? new pulumi.RunError(error.message) : error;
  }
}

/** `Config` hands out secrets like other values. The SDK's runtime knows which they are, but its types leave that function out. */
function isSecret(key: string): boolean {
  return (pulumi.runtime as unknown as { isConfigSecret(key: string): boolean }).isConfigSecret(key);
}

function asWritten(value: unknown, file: string, ...path: string[]): unknown {
  return existsSync(file) ? withRespeltNumbers(value, readFileSync(file, "utf8"), ...path) : value;
}

/** A missing secret ends an `up`. A preview, such as that of a pull request, runs without secrets. */
function missing(problem: string): void {
  if (!pulumi.runtime.isDryRun()) throw new pulumi.RunError(problem);
  void pulumi.log.warn(problem);
}

/** The command that sets a secret. Pulumi puts a key without a namespace into that of the project. */
function setSecret(name: string): string {
  return `pulumi config set --secret ${pulumi.getProject() === NAMESPACE ? "" : `${NAMESPACE}:`}${name}`;
}
