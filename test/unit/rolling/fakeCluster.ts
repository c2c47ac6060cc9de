import { RemoteError, type Remote } from "../../../components/host/remote";
import { Hosts, type Reach } from "../../../components/rolling/hosts";
import type { Lock } from "../../../components/rolling/lock";
import type { Run } from "../../../components/rolling/turn";

/** A cluster whose hosts only note the commands that change them. The first member of etcd leads at first. */
export class FakeCluster {
  readonly changes: string[] = [];
  readonly hosts: Hosts;
  /** Addresses of etcd's members whose hosts are not in the config. */
  strangers: string[] = [];
  /** Called with each change; it may throw, as the host would. */
  onChange: (change: string) => void = () => undefined;
  private leader = 1;
  private readonly boots = new Map<string, number>();

  /** @param down hosts whose services don't work */
  constructor(
    reach: Reach,
    readonly down: string[] = [],
  ) {
    this.hosts = new Hosts(reach);
    for (const remote of this.hosts.all)
      remote.run = (command, options) =>
        this.answer(
          remote,
          command === "bash" ? (options!.input as string).trim().split("\n").at(-1)! : command,
        );
  }

  get run(): Run {
    const lock = { renew: () => Promise.resolve() } as Lock;
    return {
      hosts: this.hosts,
      lock,
      command: "the command",
      progress: { say: () => undefined, stage: (_, work) => work() },
    };
  }

  remote(name: string): Remote {
    return this.hosts.all.find(({ host }) => host.name === name)!;
  }

  private async answer(remote: Remote, command: string): Promise<string> {
    const { name } = remote.host;
    if (
      /endpoint health$|sh ready |readyz$/.test(command) &&
      this.down.includes(/ENDPOINTS=.*?([\d.]+):2379/.exec(command)?.[1] ?? name)
    )
      throw new RemoteError(name, 70, `${name}: it does not work. Next: look`);
    if (command.includes("boot_id")) return `boot ${this.boots.get(name) ?? 0}`;
    if (command.includes("member list")) {
      const addresses = [...this.hosts.members.map(({ host }) => host.address), ...this.strangers];
      return JSON.stringify({
        members: addresses.map((address) => ({ peerURLs: [`https://${address}:2380`] })),
      });
    }
    if (command.includes("endpoint status")) {
      const header = { member_id: this.hosts.members.indexOf(remote) + 1 };
      return JSON.stringify([{ Status: { header, leader: this.leader, version: "3.6.14", dbSize: 1 } }]);
    }
    const found =
      /(?:sh (drain|uncordon) .*node='?([\w,]+)|(hand_over_lead) \S+ ([\d.]+)|sh (hand_over|reboot|change_\w+|publish)|systemctl (reboot)|backup (take))/.exec(
        command,
      );
    if (!found) return "";
    const words = found.slice(1).filter(Boolean);
    if (words[0] === "hand_over_lead") {
      this.leader = 1 + this.hosts.members.findIndex(({ host }) => host.address === words[1]);
      words.splice(0, 2, "move-leader", String(this.leader));
    }
    const change = `${name}: ${words.join(" ")}`;
    this.changes.push(change);
    this.onChange(change);
    if (words[0] !== "reboot") return "";
    this.boots.set(name, (this.boots.get(name) ?? 0) + 1);
    throw new RemoteError(name, undefined, "");
  }
}
