import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import type { HostSpec } from "../spec/types";
import { connectionTo } from "./connection";
import { joinedHooks } from "./hooks";
import { noteCommandLine } from "./outputs";
import { afterPrerequisites } from "./prerequisites";
import { shellQuote } from "./quote";
import type { RoleScript } from "./roleScript";
import { fromKeptCopy, hasChecksum, scriptFile } from "./scriptFile";
import { scriptRepair } from "./scriptRepair";

/** Arguments of {@link RemoteHost}. */
export interface RemoteHostArgs {
  /** The host and how it is reached. */
  host: HostSpec;
  /** Private ssh key; absent: the agent of SSH_AUTH_SOCK. */
  privateKey?: pulumi.Input<string>;
  /** The script of the host's role. */
  script: RoleScript;
  /** What the phases that change a cluster wait for; nothing by default. */
  guard?: PhaseGuard | undefined;
}

/** Keeps others from changing hosts while a phase runs. */
export interface PhaseGuard {
  /** Hooks of the phase's resource, which end when it may run. */
  readonly hooks: pulumi.ResourceHookBinding;
  /** Further hooks of phase `apply` on this host; none by default. */
  beforeApply?(host: HostSpec): pulumi.ResourceHookBinding;
  /** Called with the phase's resource. */
  covers(resource: pulumi.Resource): void;
}

/** Input of one phase on one host. */
export interface PhaseArgs {
  /** Parameters of this host, `name=value`; not secret, as they are in the command line. */
  parameters?: Record<string, pulumi.Input<string>>;
  /** Secret files by their path on the host, sent by stdin only; written with mode 0600. */
  secrets?: Record<string, pulumi.Input<string>>;
  /** Name of this phase in an earlier release. Its resource is taken over, as deleting it may wipe the host. */
  formerName?: string;
}

/** A phase of any name, for {@link RemoteHost.step}. */
export interface StepArgs extends Omit<PhaseArgs, "formerName"> {
  /** Function `phase_PHASE` of the role's script. */
  phase: string;
  /** Phase that the deletion of the resource runs; it must succeed on a host that is already clean. */
  onDelete?: string;
}

/** Resources to wait for; a promise, if they are registered later. */
export type Resources = readonly pulumi.Resource[] | Promise<readonly pulumi.Resource[]>;

/** Phases that `pulumi up` runs when their inputs have changed, each function `phase_PHASE` of a role's script. */
export type Phase = "stage" | "apply" | "network" | "check" | "remove_lost" | "remove";

/** Phases that run when the resource of another phase is deleted: `wipe` when the host has left the config, `release` with `pulumi destroy`. */
const ON_DELETE: Partial<Record<Phase, "wipe" | "release">> = { stage: "wipe", remove: "release" };

/** Phases in which a host joins, changes or leaves, and those whose work is done by their hooks. */
const GUARDED: readonly Phase[] = ["apply", "remove_lost", "remove", "network", "check"];

/** Options that keep a dead host's resources as they are. When its lines leave the config, Pulumi forgets them without a call to the host. */
const UNTOUCHED: pulumi.CustomResourceOptions = { ignoreChanges: ["*"], retainOnDelete: true };

/**
 * One host, reached over ssh: copies the role's script to it, then runs phases of the script.
 *
 * A phase is a `remote.Command` without triggers (a replacement would run the new `create` and then
 * the old `delete` on the same host) and with no `update` (a changed command runs `create` again, and
 * every phase is idempotent).
 */
export class RemoteHost extends pulumi.ComponentResource {
  /** The host's spec. */
  readonly host: HostSpec;
  private readonly hostName: string;
  private readonly script: RoleScript;
  private readonly guard: PhaseGuard | undefined;
  private readonly connection: ReturnType<typeof connectionTo>;
  private readonly copy: remote.CopyToRemote;
  private readonly repair: pulumi.ResourceHookBinding | undefined;

  constructor(name: string, args: RemoteHostArgs, opts?: pulumi.ComponentResourceOptions) {
    super("ha-kubernetes:index:RemoteHost", name, {}, opts);
    this.hostName = name;
    this.host = args.host;
    this.script = args.script;
    this.guard = args.guard;
    this.connection = connectionTo(args.host, args.privateKey);
    // Every phase waits for the copy.
    const dependsOn = afterPrerequisites();
    this.repair = scriptRepair(args.host, args.script, args.privateKey);
    const { user, hostKey } = args.host.ssh;
    this.copy = new remote.CopyToRemote(
      `${name}-script`,
      {
        connection: this.connection,
        source: args.script.asset(),
        remotePath: this.file,
        // Another user has another home directory, and another host key is another machine. What these miss is left to scriptRepair.
        triggers: [user, hostKey],
      },
      { parent: this, dependsOn, ...this.options },
    );
    this.registerOutputs();
  }

  /**
   * Runs one phase on the host; `up` runs it again only when its parameters, secrets or script changed.
   * The deletion of the resource runs another phase: see ON_DELETE.
   *
   * @param after resources that must be ready before
   * @throws if the role's script lacks the phase
   */
  phase(phase: Phase, args: PhaseArgs = {}, after: Resources = []) {
    const onDelete = ON_DELETE[phase];
    const dependencies = (others: readonly pulumi.Resource[]) => [this.copy, ...others];
    const guard = GUARDED.includes(phase) ? this.guard : undefined;
    const inputs = this.commandArgs({ ...args, phase, onDelete });
    const command = new remote.Command(`${this.hostName}-${phase}`, inputs, {
      parent: this,
      dependsOn:
        after instanceof Promise
          ? after.then<pulumi.Input<pulumi.Resource>[]>(dependencies)
          : dependencies(after),
      ...(args.formerName !== undefined && { aliases: [{ name: `${this.hostName}-${args.formerName}` }] }),
      hooks: joinedHooks(
        guard?.hooks,
        phase === "apply" ? guard?.beforeApply?.(this.host) : undefined,
        this.repair,
      ),
      ...this.options,
    });
    noteCommandLine(command, inputs.create);
    guard?.covers(command);
    return command;
  }

  /**
   * Runs a phase of a program's own script, as {@link phase} runs those of the package.
   *
   * @throws if the script lacks the phase
   */
  step(args: StepArgs, opts?: pulumi.CustomResourceOptions): remote.Command {
    return new remote.Command(
      `${this.hostName}-${args.phase}`,
      this.commandArgs(args),
      pulumi.mergeOptions(
        { parent: this, dependsOn: [this.copy], hooks: joinedHooks(this.repair), ...this.options },
        opts,
      ),
    );
  }

  private commandArgs({ phase, parameters = {}, secrets, onDelete }: StepArgs): remote.CommandArgs {
    return {
      connection: this.connection,
      create: this.commandLine(phase, parameters),
      ...(onDelete && { delete: this.deleteLine(onDelete) }),
      ...(secrets && { stdin: secretFiles(secrets) }),
      logging: remote.Logging.None,
      addPreviousOutputInEnv: false,
    };
  }

  private get options(): pulumi.CustomResourceOptions {
    return this.host.lost === true ? UNTOUCHED : {};
  }

  /** Path of the script on the host, below the ssh user's home. */
  private get file(): string {
    return scriptFile(this.script.role);
  }

  /** Compares the script's checksum first: a script that was cut off would define functions, call none and succeed. */
  private commandLine(
    phase: string,
    parameters: Record<string, pulumi.Input<string>>,
  ): pulumi.Output<string> {
    this.script.require(phase);
    const all = { host: this.host.name, address: this.host.address, ...parameters };
    const check = hasChecksum(this.script.role, this.script.sha256);
    return pulumi
      .output(all)
      .apply((values) =>
        [
          `${check} &&`,
          "bash",
          this.file,
          phase,
          ...Object.entries(values).map(([k, v]) => `${k}=${shellQuote(v)}`),
        ].join(" "),
      );
  }

  /** Does nothing on a host without the script and its kept copy, as that was wiped before. */
  private deleteLine(phase: string): string {
    this.script.require(phase);
    return `${fromKeptCopy(this.host, this.script.role)}; [ ! -e ${this.file} ] || bash ${this.file} ${phase} host=${shellQuote(this.host.name)} address=${this.host.address}`;
  }
}

/** Joins the files, each after a line with its path. They are not encoded: the state holds them twice, encrypted and in base64 already. */
function secretFiles(files: Record<string, pulumi.Input<string>>): pulumi.Output<string> {
  return pulumi.secret(
    pulumi.output(files).apply((contents) =>
      Object.entries(contents)
        .map(([path, content]) => `=== ${path}\n${content.replace(/\n*$/, "\n")}`)
        .join(""),
    ),
  );
}
