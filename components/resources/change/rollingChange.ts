import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { changingId } from "../../host/changingId";
import { hasRun, valueOf } from "../../host/outputs";
import type { RoleScript } from "../../host/roleScript";
import { fingerprint } from "../../objects/fingerprint";
import { rolesToSurvey, type Announcement } from "../../plan/announcement";
import { wantedOf } from "../../plan/fromConfig";
import { namesIn } from "../../plan/wanted";
import { oldestMaster } from "../../spec/hosts/origins";
import { builtWith } from "../../spec/record/builtWith";
import type { ClusterSpec, HostSpec } from "../../spec/types";
import { restartHosts } from "../../steps/converge";
import type { Lock } from "../../steps/lock";
import { hookCommand } from "./hookCommand";
import { workId } from "./workId";
import { LockOfUp } from "./lockOfUp";
import { withRun } from "./runOfUp";
import { storedHosts } from "./storedState";

const PARTIAL =
  "hosts were left out of this run, so nothing was restarted. Likely cause: --target or --exclude. Next: pulumi up without them, or add --exclude-dependents";

/** Hosts of one role, which have staged the config. */
export interface StagedGroup {
  readonly role: "etcd" | "master" | "worker";
  /** Everything for which one of the hosts may have to restart. */
  readonly inputs: readonly pulumi.Input<string | object>[];
  /** Phase `apply` of each host. */
  readonly applied: readonly remote.Command[];
  /** Their script, which each host is verified to have before it restarts anything. */
  readonly script?: RoleScript;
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
  /** What `clusterFromConfig` has seen and listed; by default the steps run only after an edit. */
  announced?: Announcement | undefined;
}

/**
 * Restarts on the running hosts what the config has changed, in the order of plan/restarts.ts.
 *
 * The steps run in this program, as the hook before a command that does nothing else. Pulumi stores the command only when they have passed, so
 * every `up` runs them until then, and afterwards only one that finds work left.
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
    const { cluster, groups, privateKey, after = [], announced } = args;
    const edits = groups.map((group) => this.editOf(name, group));
    const work = workId(name, (announced?.restarts.length ?? 0) > 0, this);
    // By the record's checksum the stored command tells whether it has run for this config.
    const words = pulumi.all([
      ...edits,
      pulumi.interpolate`work=${work}`,
      `record=${fingerprint(builtWith(cluster))}`,
      `workers=${fingerprint(cluster.hosts.workers.map(({ name, ssh }) => [name, ssh.hostKey]))}`,
    ]);
    const create = pulumi.unsecret(words.apply((all) => `true ${all.join(" ")}`));
    const dependsOn = [...groups.flatMap(({ applied }) => applied), ...after];
    const lock = LockOfUp.of({ ...args, onlyEtcd: onlyEtcd(groups) });
    const steps = async (guard: LockOfUp, call: pulumi.ResourceHookArgs): Promise<void> => {
      if (!(await hasRun(dependsOn))) throw new Error(PARTIAL);
      const changed = await changedIds(groups, call);
      const roles = rolesToSurvey(
        groups.map(({ role }) => role),
        {
          edited: changed.filter((id) => id !== "work"),
          announced: announced?.restarts ?? [],
          workFound: changed.includes("work"),
        },
      );
      if (roles.length + (announced?.newWorkers?.length ?? 0) > 0)
        await guard.during((held) => this.run(args, roles, held));
    };
    return hookCommand(
      `${name}-steps`,
      { host, privateKey, create, lock, steps },
      { parent: this, dependsOn },
    );
  }

  /** "ROLE=ID", with an id that is new for each edit: the steps must also run when the operator takes a failed edit back. */
  private editOf(name: string, { role, inputs }: StagedGroup): pulumi.Output<string> {
    const keepers = { inputs: pulumi.output([...inputs]).apply(fingerprint) };
    return pulumi.interpolate`${role}=${changingId(`${name}-${role}`, keepers, { parent: this })}`;
  }

  private run(args: RollingChangeArgs, roles: readonly string[], lock: Lock): Promise<void> {
    const { cluster, groups } = args;
    const all = { ...wantedOf(cluster, args.announced?.known), stored: storedHosts };
    const hosts = onlyEtcd(groups) ? cluster.hosts.etcd : all.hosts;
    // A program may build its roles by themselves, so the hosts of others may have yet to join.
    const unbuilt = namesIn(hosts.filter((host) => !groups.some(({ role }) => role === host.role)));
    const wanted = { ...all, hosts, unbuilt, republish: roles.includes("master") };
    const scripts = Object.fromEntries(groups.map(({ role, script }) => [role, script?.text]));
    const names = namesIn(
      hosts.filter(({ name, role }) => roles.includes(role) || args.announced?.newWorkers?.includes(name)),
    );
    return withRun(this, { ...args, onlyEtcd: onlyEtcd(groups), scripts, lock }, (run) =>
      restartHosts(run, wanted, names),
    );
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

/** The names of the ids that have changed: roles, and `work`. The first time it is all roles, unless the hosts are all new. */
async function changedIds(
  groups: readonly StagedGroup[],
  { oldInputs, newInputs }: pulumi.ResourceHookArgs,
): Promise<string[]> {
  const roles = groups.map(({ role }) => role);
  if (oldInputs?.["create"] === undefined) {
    const said = await valueOf(
      pulumi.all(groups.flatMap(({ applied }) => applied.map(({ stdout }) => stdout))),
    );
    return said?.some((text) => /^running=yes$/m.test(text)) ? roles : [];
  }
  const [before = "", now = ""] = await Promise.all(
    [oldInputs, newInputs].map((inputs) => valueOf(pulumi.output(inputs?.["create"] as string))),
  );
  return [...roles, "work"].filter((id) =>
    now.split(" ").some((word) => word.startsWith(`${id}=`) && !before.split(" ").includes(word)),
  );
}
