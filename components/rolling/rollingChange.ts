import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import { connectionTo, plainKey } from "../host/connection";
import { hooksOf } from "../host/hooks";
import { fingerprint } from "../objects/fingerprint";
import { oldestMaster } from "../spec/hosts/origins";
import type { ClusterSpec, HostSpec } from "../spec/types";
import { EngineReporter } from "./engineReporter";
import { readFacts } from "./facts";
import { GATE_SECONDS } from "./gate";
import type { Lock } from "./lock";
import { hostsOf, LockOfUp } from "./lockOfUp";
import { rollOut } from "./steps";
import { survey } from "./survey";

/** Hosts of one role, which have staged the config. */
export interface StagedGroup {
  readonly role: "etcd" | "master" | "worker";
  /** Everything for which one of the hosts may have to restart. */
  readonly inputs: readonly pulumi.Input<string | object>[];
  /** Phase `apply` of each host. */
  readonly applied: readonly remote.Command[];
}

/** Arguments of {@link RollingChange}. */
export interface RollingChangeArgs {
  /** The checked cluster. */
  cluster: ClusterSpec;
  /** Private ssh key; absent: the agent of SSH_AUTH_SOCK. */
  privateKey?: pulumi.Input<string> | undefined;
  /** The hosts, by role. */
  groups: readonly StagedGroup[];
  /** Further resources to wait for, such as load balancers that change; none by default. */
  after?: readonly pulumi.Resource[];
}

/**
 * Restarts on the running hosts what the config has changed, in the order of steps.ts.
 *
 * The steps run in this program, as the hook before a command that does nothing else. Pulumi stores the command only when they have passed, so
 * every `up` runs them until then, and none afterwards.
 */
export class RollingChange extends pulumi.ComponentResource {
  /** Resources to depend on for hosts that run with the config. */
  readonly ready: pulumi.Resource[];

  constructor(name: string, args: RollingChangeArgs, opts?: pulumi.ComponentResourceOptions) {
    super("ha-kubernetes:index:RollingChange", name, {}, opts);
    const groups = args.groups.filter(({ applied }) => applied.length > 0);
    const host = groups.some(({ role }) => role !== "etcd")
      ? oldestMaster(args.cluster)
      : args.cluster.hosts.etcd[0];
    this.ready = host && groups.length > 0 ? [this.command(name, host, { ...args, groups })] : [];
    this.registerOutputs();
  }

  private command(name: string, host: HostSpec, args: RollingChangeArgs): remote.Command {
    const { groups, privateKey, after = [] } = args;
    const edits = pulumi.all(groups.map((group) => this.editOf(name, group)));
    const lock = LockOfUp.of({ ...args, onlyEtcd: onlyEtcd(groups) });
    const steps = async (call: pulumi.ResourceHookArgs): Promise<void> => {
      const roles = await changedRoles(groups, call);
      if (roles.length > 0) await lock?.during((held) => this.run(args, roles, held));
    };
    const command = new remote.Command(
      `${name}-steps`,
      {
        connection: connectionTo(host, privateKey),
        create: pulumi.unsecret(edits.apply((words) => `true ${words.join(" ")}`)),
        logging: remote.Logging.None,
        addPreviousOutputInEnv: false,
      },
      {
        parent: this,
        dependsOn: [...groups.flatMap(({ applied }) => applied), ...after],
        ...(lock && { hooks: hooksOf(steps) }),
      },
    );
    lock?.covers(command);
    return command;
  }

  /** "ROLE=ID". The id is new for each edit, and saved before the steps run: they must also run when the operator takes a failed edit back. */
  private editOf(name: string, { role, inputs }: StagedGroup): pulumi.Output<string> {
    const keepers = { inputs: pulumi.output([...inputs]).apply(fingerprint) };
    const id = new random.RandomString(
      `${name}-${role}`,
      { length: 8, special: false, keepers },
      { parent: this },
    );
    return pulumi.interpolate`${role}=${id.result}`;
  }

  private async run(
    { cluster, privateKey, groups }: RollingChangeArgs,
    roles: readonly StagedGroup["role"][],
    lock: Lock,
  ): Promise<void> {
    const hosts = await hostsOf({ cluster, privateKey, onlyEtcd: onlyEtcd(groups) });
    const progress = new EngineReporter(this);
    const warn = (line: string): void => void pulumi.log.warn(line, this);
    const asked = hosts.all.filter(({ host }) => roles.some((role) => role === host.role));
    const run = { cluster, hosts, progress, warn, command: "pulumi up", gateSeconds: GATE_SECONDS };
    try {
      const surveys = await progress.stage("where the hosts stand", () => survey(asked, hosts));
      await rollOut({
        ...run,
        lock,
        surveys,
        drainSeconds: cluster.upgrade?.drainSeconds,
        readFacts: (what) => readFacts(cluster, plainKey(privateKey), what),
      });
    } finally {
      hosts.close();
    }
  }
}

/** Resources to depend on for a component's hosts: their phases `apply`, and their own rolling change unless the caller makes one. */
export function readyAfter(
  name: string,
  {
    cluster,
    privateKey,
    rolledByCaller,
  }: Pick<RollingChangeArgs, "cluster" | "privateKey"> & { rolledByCaller?: boolean },
  group: StagedGroup,
  parent: pulumi.Resource,
): pulumi.Resource[] {
  if (rolledByCaller === true) return [...group.applied];
  return [
    ...group.applied,
    ...new RollingChange(`${name}-rolling`, { cluster, privateKey, groups: [group] }, { parent }).ready,
  ];
}

function onlyEtcd(groups: readonly StagedGroup[]): boolean {
  return groups.every(({ role }) => role === "etcd");
}

/** The roles whose id has changed. The first time it is all of them, unless the hosts are all new. */
async function changedRoles(
  groups: readonly StagedGroup[],
  { oldInputs, newInputs }: pulumi.ResourceHookArgs,
): Promise<StagedGroup["role"][]> {
  const plain = <T>(value: pulumi.Input<T>): Promise<T> =>
    new Promise((resolve) => pulumi.output(value).apply((known) => resolve(known as T)));
  const roles = groups.map(({ role }) => role);
  if (oldInputs?.["create"] === undefined) {
    const said = await plain<string[]>(
      pulumi.all(groups.flatMap(({ applied }) => applied.map(({ stdout }) => stdout))),
    );
    return said.some((text) => /^running=yes$/m.test(text)) ? roles : [];
  }
  const [before, now] = await Promise.all([
    plain<string>(oldInputs["create"] as string),
    plain<string>(newInputs?.["create"] as string),
  ]);
  return roles.filter((role) =>
    now.split(" ").some((word) => word.startsWith(`${role}=`) && !before.split(" ").includes(word)),
  );
}
