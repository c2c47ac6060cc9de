import { running } from "../../../lab/hosts/hosts";
import { lab, runOn } from "./lab";
import { sleep } from "./timeouts";

const VIP = "192.168.10.100";

/** The running load balancers that have the VIP: exactly one, except during a failover or if the two can't reach each other. */
export async function vipOwners(): Promise<string[]> {
  const names = (await running(lab)).map(({ name }) => name).filter((name) => /^(lb|m)/.test(name));
  const addresses = await Promise.all(names.map((name) => runOn(name, "ip -o address")));
  return names.filter((_, i) => addresses[i]?.includes(`${VIP}/`)).sort();
}

/** Reads the owners of the VIP again and again, from now until `stop`. */
export class VipObserver {
  private stopped = false;
  private readonly finished = this.observe();

  /** Returns the owners in their order, such as ["lb1", "lb2"]; "lb1+lb2" stands for two at once, "" for none. */
  stop(): Promise<string[]> {
    this.stopped = true;
    return this.finished;
  }

  /**
   * Ignores owners that are read only once: the hosts are read at slightly different times, and the VIP may move in between. Without the pause the
   * commands on the hosts would take a processor for themselves, and the clients of the test would wait.
   */
  private async observe(): Promise<string[]> {
    const seen: string[] = [];
    for (let before: string | undefined; !this.stopped; await sleep(100)) {
      const now = (await vipOwners()).join("+");
      if (now === before && now !== seen.at(-1)) seen.push(now);
      before = now;
    }
    return seen;
  }
}
