import * as pulumi from "@pulumi/pulumi";
import { plainKey } from "../../host/connection";
import { hasEngine } from "../../host/hasEngine";
import { hooksOf } from "../../host/hooks";
import { isKnown } from "../../host/outputs";
import type { PhaseGuard } from "../../host/remoteHost";
import { etcdHosts } from "../../spec/hosts/etcdHosts";
import { allHosts } from "../../spec/hosts/roles";
import type { ClusterSpec } from "../../spec/types";
import { engineRuns } from "./engineReporter";
import { Hosts } from "../../observe/hosts";
import { Lock } from "../../steps/lock";

/** Milliseconds between two looks at the engine. After a failure or an interruption it tells the program nothing. */
const WATCH_MS = 2000;

/** The cluster whose hosts `up` changes. */
export interface LockArgs {
  readonly cluster: ClusterSpec;
  /** Private ssh key; absent: the agent of SSH_AUTH_SOCK. */
  readonly privateKey?: pulumi.Input<string> | undefined;
  /** Whether the program may have no other hosts than those of external etcd. */
  readonly onlyEtcd?: boolean;
}

/** By the engine's monitor, as one process may run many inline programs; then by the cluster. */
const locks = new WeakMap<object, Map<string, LockOfUp>>();

/** The {@link Lock} as all components of one `up` share it: from the first resource that changes a host, until the last one is done. */
export class LockOfUp implements PhaseGuard {
  readonly hooks: pulumi.ResourceHookBinding;
  private held: Promise<Lock> | undefined;
  private wanted = new AbortController();
  private watch: NodeJS.Timeout | undefined;
  private unfinished = 0;
  private work: Promise<unknown> = Promise.resolve();

  private constructor(private args: LockArgs) {
    this.hooks = hooksOf(async () => (await this.take()).require());
  }

  /** The lock of this cluster; undefined in a program's tests with mocks. */
  static of(args: LockArgs): LockOfUp | undefined {
    const monitor = pulumi.runtime.getMonitor();
    if (!monitor || !hasEngine()) return undefined;
    const { name, endpoint } = args.cluster;
    const key = [name, endpoint.address, ...etcdHosts(args.cluster).map(({ ssh }) => ssh.hostKey)].join();
    const ofProgram = locks.get(monitor) ?? new Map<string, LockOfUp>();
    const lock = ofProgram.get(key) ?? new LockOfUp(args);
    if (args.onlyEtcd !== true) lock.args = args;
    locks.set(monitor, ofProgram.set(key, lock));
    return lock;
  }

  /** Keeps the lock, if it is taken, until Pulumi is done with this resource. */
  covers(resource: pulumi.Resource): void {
    const done = (): void => {
      this.unfinished -= 1;
      if (this.unfinished === 0) void this.release();
    };
    this.unfinished += 1;
    // `apply` would miss a resource that has failed or was skipped, after which `up --continue-on-error` waits for the program's end.
    isKnown(resource.urn).then(done, done);
  }

  /** Runs `work` with the lock, and after all earlier work of this program. */
  during(work: (lock: Lock) => Promise<void>): Promise<void> {
    const held = this.take();
    const done = Promise.all([held, this.work]).then(([lock]) => work(lock));
    this.work = Promise.allSettled([done, this.work]);
    return done;
  }

  private take(): Promise<Lock> {
    const { signal } = this.wanted;
    this.watch ??= setInterval(() => void this.releaseWithoutEngine(), WATCH_MS).unref();
    this.held ??= hostsOf(this.args).then((hosts) =>
      Lock.take(hosts, "pulumi up", { say: (line) => void pulumi.log.warn(line) }, signal),
    );
    return this.held;
  }

  private async releaseWithoutEngine(): Promise<void> {
    if (!(await engineRuns())) await this.release();
  }

  private async release(): Promise<void> {
    const { held } = this;
    clearInterval(this.watch);
    this.held = this.watch = undefined;
    this.wanted.abort();
    this.wanted = new AbortController();
    // A host's restart goes on after the engine's end.
    await this.work;
    await held?.then(
      (lock) => lock.release(),
      () => undefined,
    );
  }
}

/** The hosts that the program has. */
export async function hostsOf({ cluster, privateKey, onlyEtcd = false }: LockArgs): Promise<Hosts> {
  const hosts = onlyEtcd ? cluster.hosts.etcd : allHosts(cluster);
  return new Hosts({
    topology: cluster.topology,
    timeoutFactor: cluster.timeoutFactor,
    hosts,
    sshPrivateKey: await plainKey(privateKey),
  });
}

/** Makes phases wait for the lock. A new cluster needs none, as `ha` can't know it yet. */
export function guardOf(args: LockArgs): LockOfUp | undefined {
  return args.cluster.living ? LockOfUp.of(args) : undefined;
}
