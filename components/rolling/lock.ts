import { hostname } from "node:os";
import { PassThrough } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { AdvisedError, seenIn } from "../host/advisedError";
import { shellQuote } from "../host/quote";
import { Remote, RemoteError } from "../host/remote";
import type { HostSpec } from "../spec/types";
import type { Reach } from "./hosts";
import type { Reporter } from "./reporter";

/** The locked file on each host, with a line about its holder. A boot deletes it. */
export const LOCK_FILE = "/run/ha-kubernetes-rolling.lock";

/** Exit code of the command that takes a share, if another run has it. */
const HELD = 75;

/** Seconds between two signs of life, and without one after which a host frees its share: the holder's machine or network has died. */
const LIFE = { every: 10, within: 60 };

/** Seconds for which a run waits for another one. */
const PATIENCE = 3600;

/** The hosts that have shares of the lock. */
interface Places {
  readonly masters: readonly Remote[];
  readonly members: readonly Remote[];
  readonly access: Reach;
}

/** The lock on one host, which lasts as long as its ssh connection. */
class Share {
  held = false;
  private end = (): Promise<unknown> => Promise.resolve();

  constructor(
    private readonly host: HostSpec,
    private readonly key: string | undefined,
  ) {}

  /** Resolves when the share is taken. @throws if another run has it, or the host does not answer */
  take(holder: string): Promise<void> {
    // A connection of its own, as others are closed when a host reboots.
    const remote = new Remote(this.host, this.key);
    const input = new PassThrough();
    const signs = setInterval(() => input.write("\n"), LIFE.every * 1000).unref();
    const command =
      `umask 077; exec 9>>${LOCK_FILE}; flock -n 9 || { cat ${LOCK_FILE} >&2; exit ${HELD}; }; echo ${shellQuote(holder)} >${LOCK_FILE}; echo taken >&2; ` +
      `while read -r -t ${LIFE.within} _; do :; done`;
    return new Promise((resolve, reject) => {
      const onLine = (line: string): void => {
        if (line !== "taken") return;
        this.held = true;
        resolve();
      };
      const ended = remote
        .run(command, { input, onLine })
        .catch(reject)
        .finally(() => {
          this.held = false;
          clearInterval(signs);
          remote.close();
        });
      this.end = async () => {
        clearInterval(signs);
        input.end();
        // A dead host never confirms the end.
        await Promise.race([ended, sleep(2000, undefined, { ref: false })]);
        remote.close();
      };
    });
  }

  release(): Promise<unknown> {
    this.held = false;
    return this.end();
  }
}

/**
 * The one lock of all that takes hosts out of service, in `pulumi up` and in `ha`. Its holder has a share on every control plane node and
 * etcd host that answers. It needs no API, and ends with its holder's process.
 */
export class Lock {
  private readonly shares: readonly Share[];
  private readonly holder: string;

  private constructor(hosts: Places, command: string) {
    const places = new Set([...hosts.masters, ...hosts.members]);
    this.shares = [...places].map(({ host }) => new Share(host, hosts.access.sshPrivateKey));
    this.holder = `${command} on ${hostname()}, since ${new Date().toISOString()}`;
  }

  /**
   * Waits for the lock.
   *
   * @param command what the operator has typed, for others who wait
   * @param signal ends the wait
   */
  static async take(
    hosts: Places,
    command: string,
    progress: Pick<Reporter, "say">,
    signal?: AbortSignal,
  ): Promise<Lock> {
    const lock = new Lock(hosts, command);
    await lock.takeShares(progress, signal);
    return lock;
  }

  /** Waits for the lock, and holds it during `work`. */
  static async during<T>(
    hosts: Places,
    command: string,
    progress: Reporter,
    work: (lock: Lock) => Promise<T>,
  ): Promise<T> {
    const lock = await Lock.take(hosts, command, progress);
    try {
      return await work(lock);
    } finally {
      await lock.release();
    }
  }

  /** @throws if all shares were lost, as another run may have changed hosts since */
  require(): void {
    if (!this.shares.some(({ held }) => held))
      throw new AdvisedError({
        seen: "the connections that hold the lock have ended. Likely cause: this machine was offline",
        next: "the same command again",
      });
  }

  /** Takes the shares again that hosts have lost by a reboot. @throws as {@link require} does */
  async renew(): Promise<void> {
    this.require();
    const [holder, again] = [this.holder, this.shares.filter(({ held }) => !held)];
    // Not for longer, as a dead host would hold up every turn.
    await Promise.race([
      Promise.allSettled(again.map((share) => share.release().then(() => share.take(holder)))),
      sleep(3000, undefined, { ref: false }),
    ]);
  }

  private async takeShares(progress: Pick<Reporter, "say">, signal?: AbortSignal): Promise<void> {
    const end = Date.now() + PATIENCE * 1000;
    for (let shown = ""; ;) {
      const results = await Promise.allSettled(this.shares.map((share) => share.take(this.holder)));
      const errors = results.flatMap((result) =>
        result.status === "rejected" ? [result.reason as unknown] : [],
      );
      const other = errors.find((error) => error instanceof RemoteError && error.code === HELD);
      if (!(other instanceof RemoteError)) {
        if (errors.length < this.shares.length) return;
        const seen = `no control plane node or etcd host answers by ssh: ${seenIn(errors[0])}`;
        throw new AdvisedError({ seen, next: "ha health" });
      }
      // Two runs that began at the same time may have a share each.
      await this.release();
      if (Date.now() > end)
        throw new AdvisedError({
          seen: `another run still changes hosts: ${other.stderr}`,
          next: "the same command after its end",
        });
      if (other.stderr !== shown) progress.say(`waiting for another run: ${(shown = other.stderr)}`);
      await sleep(500 + Math.random() * 2000, undefined, { signal });
    }
  }

  release(): Promise<unknown> {
    return Promise.all(this.shares.map((share) => share.release()));
  }
}
