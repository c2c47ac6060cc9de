import * as pulumi from "@pulumi/pulumi";
import { RemoteHost } from "../host/remoteHost";
import { isGroup } from "../spec/acceptedParts";
import { firstOf } from "../spec/lists";
import type { Path } from "../spec/schemaPaths";
import type { ClusterSpec, HostSpec } from "../spec/types";
import { isKnown } from "../host/outputs";
import { Placeholders, type EarlierHosts } from "./placeholders";

/** The Outputs and promises in a config that a program computes, such as the addresses of its virtual machines. */
export class PendingValues {
  /** Keys whose values this preview does not know, such as "hosts[0].address". */
  private readonly unknown: string[] = [];
  private readonly outputs: { path: Path; output: pulumi.Output<unknown> }[] = [];
  private hosts: readonly unknown[] = [];

  /**
   * Waits for all values. In a preview an unknown address or host key is the one of the last `up`, or else a placeholder.
   *
   * @throws a RunError for any other value that is unknown or secret
   */
  async resolve(written: unknown, earlier: EarlierHosts | undefined): Promise<unknown> {
    const open: Path[] = [];
    const config = await this.awaited(written, [], open);
    if (isGroup(config) && Array.isArray(config["hosts"])) this.hosts = config["hosts"];
    const placeholders = new Placeholders(config, earlier);
    for (const path of open.sort((a, b) => keyOf(a).localeCompare(keyOf(b), "en", { numeric: true }))) {
      placeholders.fill(path);
      this.unknown.push(keyOf(path));
    }
    return config;
  }

  /** Tells which values of a preview are stand-ins; returns the cluster without the warnings that stand-ins cause. */
  announced(spec: ClusterSpec): ClusterSpec {
    const { unknown } = this;
    if (unknown.length === 0) return spec;
    const keys = firstOf(unknown, 4);
    const running = spec.living
      ? " Hosts of the cluster are shown with their present values; up refuses another address for them."
      : "";
    void pulumi.log.warn(
      `not known before pulumi up: ${keys}. The preview shows placeholders for new hosts, such as 192.0.2.1, and contacts none of them.${running}`,
    );
    // The rule that the VIP is in the load balancers' network.
    const byAddress = unknown.some((key) => /^(endpoint|hosts\[\d+\])\.address$/.test(key));
    return {
      ...spec,
      warnings: spec.warnings.filter(({ path }) => !byAddress || path !== "endpoint.address"),
    };
  }

  /**
   * Options by which each host depends on the resources that gave its values, so that Pulumi wipes a host before it deletes the machine. Every
   * phase depends on its script's copy.
   */
  ordering(opts: pulumi.ComponentResourceOptions | undefined): pulumi.ComponentResourceOptions | undefined {
    if (this.outputs.length === 0) return opts;
    const order: pulumi.ResourceTransformation = ({ type, props, opts: own }) => {
      const { parent } = own;
      if (type !== "command:remote:CopyToRemote" || !(parent instanceof RemoteHost)) return undefined;
      const sources = this.outputs.filter(({ path }) => this.concerns(path, parent.host));
      // An Output in `dependsOn` stands for the resources that it comes from.
      const dependsOn = pulumi.all(sources.map(({ output }) => output)).apply((): pulumi.Resource[] => []);
      return { props, opts: pulumi.mergeOptions(own, { dependsOn }) };
    };
    return { ...opts, transformations: [...(opts?.transformations ?? []), order] };
  }

  /** Whether a value is one of this host, or of the whole cluster. */
  private concerns([section, index]: Path, { name }: HostSpec): boolean {
    return (
      section !== "hosts" || typeof index !== "number" || Placeholders.nameOf(this.hosts[index]) === name
    );
  }

  /** A copy of a value with all parts that are known. @param open gets the paths of the others */
  private async awaited(value: unknown, path: Path, open: Path[]): Promise<unknown> {
    if (pulumi.Output.isInstance<unknown>(value)) return this.valueOf(value, path, open);
    if (value instanceof Promise) return this.awaited(await value, path, open);
    if (Array.isArray(value))
      return Promise.all(value.map((item, i) => this.awaited(item, [...path, i], open)));
    if (!isGroup(value)) return value;
    const entries = Object.entries(value).map(async ([key, part]) => [
      key,
      await this.awaited(part, [...path, key], open),
    ]);
    return Object.fromEntries(await Promise.all(entries));
  }

  private async valueOf(output: pulumi.Output<unknown>, path: Path, open: Path[]): Promise<unknown> {
    this.outputs.push({ path, output });
    const [known, secret] = await Promise.all([isKnown(output), pulumi.isSecret(output)]);
    const key = keyOf(path);
    // Addresses and public keys are no secrets, though providers often mark them so.
    if (secret && !Placeholders.cover(path))
      throw new pulumi.RunError(
        `${key} is a secret Output, and the cluster's config is stored in clear. Next: if it is no secret, pass it through pulumi.unsecret`,
      );
    if (known) return this.awaited(await new Promise((resolve) => output.apply(resolve)), path, open);
    if (!pulumi.runtime.isDryRun())
      throw new pulumi.RunError(
        `${key} is not known in this update. Likely cause: its resource was left out by --target or --exclude. Next: pulumi up without them`,
      );
    if (!Placeholders.cover(path))
      throw new pulumi.RunError(
        `${key} is not known in the preview, and decides which resources there are. ` +
          "Next: write it as a plain value, with Outputs only for single addresses and host keys",
      );
    open.push(path);
    return undefined;
  }
}

function keyOf(path: Path): string {
  const key = path.map((part) => (typeof part === "number" ? `[${part}]` : `.${String(part)}`)).join("");
  return key === "" ? "cluster" : key.slice(1);
}
