import { inParallel } from "../host/parallel";
import { shellQuote } from "../host/quote";
import { RemoteError, type Remote } from "../host/remote";
import { timeoutOf } from "../spec/timeoutFactor";
import { firstThatRuns, reconnecting, type Hosts } from "./hosts";
import type { Member } from "./observation";

/** Sets the paths of a client certificate of etcd, as a host of external etcd or a control plane node has it. */
const CERTIFICATE =
  "ca=/etc/etcd/pki/ca.crt client=/etc/etcd/pki/admin; " +
  "[ -e $client.key ] || ca=/etc/kubernetes/pki/etcd/ca.crt client=/etc/kubernetes/pki/apiserver-etcd-client";

/** Members that are asked at once. Each call is a session of ssh, of which an sshd allows ten. */
const AT_ONCE = 4;

/** A read that a quorum has to confirm. */
const HEALTH = { key: btoa("health") };

/** The gateway gives numbers of 64 bits as texts. */
interface Listed {
  readonly ID: string;
  readonly name?: string;
  readonly peerURLs: readonly string[];
  readonly isLearner?: boolean;
}

/** The one client for the members of etcd. It calls their HTTP gateway from a host, as control plane nodes with external etcd have no etcdctl. */
export class Etcd {
  private contact: Promise<Remote> | undefined;

  constructor(private readonly hosts: Hosts) {}

  /** All members, those of these hosts first. @throws if none answers */
  async members(): Promise<Member[]> {
    const contact = await this.from();
    const [first] = await Promise.allSettled([this.readMembers()]);
    if (first.status === "fulfilled" && first.value.some(({ healthy }) => healthy)) return first.value;
    // The fault may be that host's, such as a cut network or an expired certificate.
    this.contact = undefined;
    try {
      await this.from([contact]);
      return await this.readMembers();
    } catch {
      if (first.status === "rejected") throw first.reason;
      return first.value;
    }
  }

  /** Asks a member on its own host, so that no other host's fault makes it look down. @throws unless it is healthy */
  async checkOn(remote: Remote): Promise<void> {
    await this.call(remote.host.address, "kv/range", HEALTH, remote);
  }

  private async readMembers(): Promise<Member[]> {
    const known = this.hosts.members.map(({ host }) => host.address);
    const healthy = await this.healthyOf(known);
    // A member without a quorum answers too, but its list may be old.
    const { members, address: source } = await this.listAt([...new Set([...healthy, ...known])]);
    const addressOf = ({ peerURLs: [url = ""] }: Listed): string => new URL(url).hostname;
    const others = members.filter((one) => one.isLearner !== true && !known.includes(addressOf(one)));
    const [{ leader }, alsoHealthy] = await Promise.all([
      this.call<{ leader?: string }>(source, "maintenance/status"),
      this.healthyOf(others.map(addressOf)),
    ]);
    const order = [...known, ...members.map(addressOf)];
    return members
      .map((one) => ({
        id: one.ID,
        name: one.name,
        address: addressOf(one),
        learner: one.isLearner === true,
        healthy: [...healthy, ...alsoHealthy].includes(addressOf(one)),
        leads: one.ID === leader,
      }))
      .toSorted((a, b) => order.indexOf(a.address) - order.indexOf(b.address));
  }

  /** Bytes of the largest database among the members that answer. */
  async largestDatabase(): Promise<number> {
    const size = ({ host }: Remote): Promise<number> =>
      this.call<{ dbSize: string }>(host.address, "maintenance/status").then(
        ({ dbSize }) => Number(dbSize),
        () => 0,
      );
    return Math.max(0, ...(await inParallel(this.hosts.members, size, AT_ONCE)));
  }

  /** Hands the leadership from one member to another. The end of a leader would stop writes until an election, for a second. */
  async moveLeader(from: Member, to: Member): Promise<void> {
    await this.call(from.address, "maintenance/transfer-leadership", { targetID: to.id });
  }

  /** Removes a member. @param through a healthy one that stays */
  async remove({ id }: Member, through: Member): Promise<void> {
    await this.call(through.address, "cluster/member/remove", { ID: id });
  }

  /** Deletes a key and its value. */
  async delete(key: string, through: Member): Promise<void> {
    await this.call(through.address, "kv/deleterange", { key: btoa(key) });
  }

  private async healthyOf(addresses: readonly string[]): Promise<string[]> {
    const ask = (address: string): Promise<string[]> =>
      this.call(address, "kv/range", HEALTH).then(
        () => [address],
        (error: unknown) => {
          // That says nothing about the member.
          if (error instanceof RemoteError && error.code === undefined) throw error;
          return [];
        },
      );
    return (await inParallel(addresses, ask, AT_ONCE)).flat();
  }

  private async listAt(addresses: readonly string[]): Promise<{ members: Listed[]; address: string }> {
    let failure: unknown = new Error("the cluster has no etcd host");
    for (const address of addresses) {
      try {
        return { ...(await this.call<{ members: Listed[] }>(address, "cluster/member/list")), address };
      } catch (error) {
        failure = error;
      }
    }
    throw failure;
  }

  private async call<T>(address: string, method: string, request: object = {}, on?: Remote): Promise<T> {
    const contact = on ?? (await this.from());
    const seconds = timeoutOf(this.hosts.access, 10);
    const command =
      `${CERTIFICATE}; curl -sS --connect-timeout 2 --max-time ${seconds} --cacert $ca --cert $client.crt --key $client.key ` +
      `--data ${shellQuote(JSON.stringify(request))} ${shellQuote(`https://${address}:2379/v3/${method}`)}`;
    const output = await reconnecting(contact, contact.run(command)).catch((error: unknown) => {
      if (!on && (!(error instanceof RemoteError) || error.code === undefined)) this.contact = undefined;
      throw error;
    });
    const answer = JSON.parse(output) as T & { code?: number; message?: string };
    if (answer.code !== undefined) throw new Error(`etcd at ${address}: ${answer.message}`);
    return answer;
  }

  /** The host from which members are called. @param except hosts that have failed at it */
  private from(except: readonly Remote[] = []): Promise<Remote> {
    const { masters, members } = this.hosts;
    const hasKey = (): string => `${CERTIFICATE}; test -e $client.key`;
    this.contact ??= firstThatRuns(
      [...new Set([...masters, ...members])].filter((remote) => !except.includes(remote)),
      hasKey,
    ).then(
      ({ remote }) => remote,
      (error: unknown) => {
        this.contact = undefined;
        throw error;
      },
    );
    return this.contact;
  }
}
