import type { remote as command } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import type { HostSpec } from "../spec/types";
import { isKnown } from "./outputs";
import { RemoteHost, type PhaseArgs, type PhaseGuard, type Resources } from "./remoteHost";
import type { RoleScript } from "./roleScript";
import { predecessors, type Rollout } from "./rollout";

/** How the hosts of a group are built and changed. */
export interface GroupArgs {
  /** Hosts in the order in which they take changes. */
  hosts: readonly HostSpec[];
  /** Hosts of this role that are dead for good: their resources stay as they are, and nothing runs on them. None by default. */
  lost?: readonly HostSpec[];
  /** Private ssh key; absent: the agent of SSH_AUTH_SOCK. */
  privateKey?: pulumi.Input<string>;
  /** Script of the hosts' role, or a function that gives each host's. */
  script: RoleScript | ((host: HostSpec) => RoleScript);
  /** Order in which the hosts run phase `apply`. */
  rollout: Rollout;
  /** Resources that must be ready before any host's phase `apply`; none by default. */
  after?: Resources;
  /** What phase `apply` waits for besides; nothing by default. */
  guard?: PhaseGuard | undefined;
  /** Names that the two phases had in stacks of format 1; none by default. */
  formerNames?: { readonly stage: string; readonly apply: string };
  /** Parameters and secrets of a host's phase `stage`. */
  stage: (host: HostSpec) => PhaseArgs;
  /** Parameters and secrets of a host's phase `apply`. */
  apply: (host: HostSpec) => PhaseArgs;
}

/** Addresses of all hosts but one, separated by commas, as a parameter of the scripts. */
export function addressesOfOthers(hosts: readonly HostSpec[], host: HostSpec): string {
  return hosts
    .filter((other) => other !== host)
    .map(({ address }) => address)
    .join(",");
}

/** Waits until Pulumi is done with a phase. A dependency would be stored, so that each added or removed host changed others in the state. */
async function ended({ urn }: pulumi.Resource): Promise<void> {
  if (!pulumi.runtime.isDryRun()) await isKnown(urn).catch(() => undefined);
}

/**
 * Hosts of one role. Each has the same life:
 *
 * - `stage`, on all hosts at once: checks, packages, downloads. It does not disturb running services. Members of
 *   etcd and load balancers of a new cluster start in it.
 * - `apply`, in the rollout's order: builds the host's part of the cluster, or changes what needs no restart (see `RollingChange`).
 * - `wipe`, when the host leaves the config.
 */
export abstract class HostGroup extends pulumi.ComponentResource {
  /** Registers the phases of all hosts. Returns the phases `stage` and `apply` and the hosts, each in the order of `hosts`. */
  protected rollOut(
    name: string,
    args: GroupArgs,
  ): { staged: pulumi.Resource[]; applied: command.Command[]; remotes: RemoteHost[] } {
    const scriptOf = (host: HostSpec): RoleScript =>
      typeof args.script === "function" ? args.script(host) : args.script;
    const inputsOf = (phase: "stage" | "apply", host: HostSpec): PhaseArgs => {
      const { parameters, ...rest } = args[phase](host);
      const edit = scriptOf(host).editId();
      return { ...rest, parameters: { ...parameters, edit }, formerName: args.formerNames?.[phase] };
    };
    const remoteHost = (host: HostSpec) =>
      new RemoteHost(
        `${name}-${host.name}`,
        {
          host,
          privateKey: args.privateKey,
          guard: args.guard,
          script: scriptOf(host),
        },
        { parent: this },
      );
    // Only the phase whose deletion would wipe the host. Pulumi forgets the others without a call.
    for (const remote of (args.lost ?? []).map(remoteHost))
      remote.phase("stage", { formerName: args.formerNames?.stage });
    const remotes = args.hosts.map(remoteHost);
    const staged = remotes.map((remote) => remote.phase("stage", inputsOf("stage", remote.host)));
    const applied: command.Command[] = [];
    for (const [index, before] of predecessors(remotes.length, args.rollout).entries()) {
      const remote = remotes[index] as RemoteHost;
      const own = [
        ...before.staged.map((position) => staged[position] as pulumi.Resource),
        ...before.applied.map((position) => applied[position] as pulumi.Resource),
      ];
      const { after = [] } = args;
      const earlier = applied[index - (args.rollout.atOnce ?? Infinity)];
      const all = Promise.all([after, earlier && ended(earlier)]).then(([others]) => [...own, ...others]);
      applied.push(remote.phase("apply", inputsOf("apply", remote.host), all));
    }
    return { staged, applied, remotes };
  }
}
