import type { Observation, Provider, Service, Survey, Topic } from "../../../components/observe/observation";
import { servicesOf } from "../../../components/plan/gate";
import { namesIn, type Wanted } from "../../../components/plan/wanted";
import type { Cluster, Operation, Run } from "../../../components/steps/cluster";
import { short } from "../plan/clusters";

/** A cluster that notes its operations, and follows only those on etcd's members. Its time passes only in pauses. */
export class FakeCluster implements Cluster {
  /** Milliseconds since its start. */
  now = 0;
  surveys: Survey[] = [];
  /** Hosts whose services don't work. */
  down: string[] = [];
  /** Called with each operation; it may throw, as the cluster would. */
  onChange: (change: string) => unknown = () => undefined;
  onPause: () => unknown = () => undefined;
  private readonly log: string[] = [];

  constructor(
    private readonly wanted: Wanted,
    public seen: Observation,
  ) {}

  get changes(): string {
    return this.log.join("; ");
  }

  run(more: Partial<Run> = {}): Run {
    const sleep = async (ms: number): Promise<void> => {
      this.now += ms;
      this.onPause();
    };
    const progress: Run["progress"] = { say: () => undefined, stage: (_, work) => work() };
    return {
      cluster: this,
      command: "the command",
      progress,
      clock: { now: () => this.now, sleep },
      ...more,
    };
  }

  async observe(topics: readonly Topic[]): Promise<Observation> {
    const members = this.seen.members?.map((one) => ({
      ...one,
      healthy: one.healthy && !this.down.includes(one.id),
    }));
    const all = { ...this.seen, members };
    return {
      ...Object.fromEntries(topics.map((topic) => [topic, all[topic]])),
      ...(all.problem !== undefined && { problem: all.problem }),
    };
  }

  async survey(names: readonly string[]): Promise<Survey[]> {
    return this.surveys.filter(({ name }) => names.includes(name));
  }

  async unfinished(name: string) {
    return (await this.survey([name])).flatMap(({ unfinished }) => unfinished);
  }

  async joinState() {
    return "done" as const;
  }

  async providers(service: Service, names?: readonly string[]): Promise<Provider[]> {
    const all =
      service === "etcd"
        ? (this.seen.members ?? []).map(({ id }) => id)
        : namesIn(this.wanted.hosts.filter((host) => servicesOf(host, this.wanted).includes(service)));
    return (names ?? all).map((name) => ({
      name,
      problem: this.down.includes(name) ? `${name}: it does not work` : undefined,
    }));
  }

  async perform(operation: Operation): Promise<void> {
    this.log.push(short(operation));
    this.onChange(short(operation));
    let { members } = this.seen;
    if (operation.do === "moveLeader")
      members = members?.map((one) => ({ ...one, leads: one.id === operation.to.id }));
    if (operation.do === "removeMember") members = members?.filter(({ id }) => id !== operation.member.id);
    this.seen = { ...this.seen, members };
  }

  /** Lets an operation fail, after `before`. */
  failAt(change: string, before: () => unknown = () => undefined, error = new Error("it has failed")): void {
    this.onChange = (now) => {
      if (now !== change) return;
      before();
      throw error;
    };
  }
}
