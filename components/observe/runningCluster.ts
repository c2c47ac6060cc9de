import { seenIn } from "../host/advisedError";
import { inParallel } from "../host/parallel";
import { shellQuote } from "../host/quote";
import type { Remote } from "../host/remote";
import { retry, within } from "../host/retry";
import { hasRole, sharesApiPort } from "../spec/hosts/roles";
import { timeoutOf } from "../spec/timeoutFactor";
import { API_SERVER_PORT, STATS_PORT } from "../spec/wellKnown";
import { ApiConnection, routeThrough } from "./apiConnection";
import { readNodes, readNotes, readStorage, readWorkloads } from "./apiObjects";
import { Etcd } from "./etcd";
import { firstThatRuns, type Hosts } from "./hosts";
import { Kube } from "./kube";
import type {
  ApiServer,
  DeprecatedApi,
  HostPart,
  JoinState,
  Observation,
  Observer,
  Provider,
  Service,
  Survey,
  Topic,
} from "./observation";
import { apiIsReady, providersOf } from "./providers";
import { joinStateOf, survey, unfinishedParts } from "./survey";

/** Seconds after which a request to the API without an answer fails. */
const REQUEST_SECONDS = 30;

/** Options of {@link RunningCluster}. */
export interface RunningClusterOptions {
  /** Seconds for which a request is repeated while the API or etcd does not answer; 30 by default. */
  readonly patience?: number | undefined;
  /** Seconds after which a part of an observation counts as missing; no limit by default. */
  readonly deadline?: number;
  /** Whether etcd's hosts have the backup's program, which then takes the snapshots. */
  readonly hasBackup?: boolean;
  /** The scripts of the config, by role. */
  readonly scripts?: Readonly<Partial<Record<string, string>>>;
}

/** A control plane node whose API server is ready. */
interface Contact {
  readonly remote: Remote;
  readonly kubeconfig: string;
}

/** A running cluster as it is reached by ssh: its hosts, etcd and the API, with one client for each. */
export class RunningCluster<H extends Hosts = Hosts> implements Observer {
  readonly kube: Kube;
  readonly etcd: Etcd;
  private readonly patience: number;

  constructor(
    readonly hosts: H,
    protected readonly options: RunningClusterOptions = {},
  ) {
    this.patience = timeoutOf(hosts.access, options.patience ?? 30);
    this.etcd = new Etcd(hosts);
    this.kube = new Kube(async () => this.connection(await this.contact()), this.patience);
  }

  async observe(topics: readonly Topic[]): Promise<Observation> {
    const readers: { [T in Topic]: () => Promise<Observation[T]> } = {
      members: () => retry(this.patience, () => this.etcd.members()),
      nodes: () => readNodes(this.kube),
      notes: () => readNotes(this.kube),
      workloads: () => readWorkloads(this.kube),
      storage: () => readStorage(this.kube),
      apiServers: () => this.apiServers(),
      deprecatedApis: () => this.deprecatedApis(),
      balancers: () => this.balancers(),
    };
    // External etcd may be all that a program builds.
    const asked = topics.filter((topic) => topic === "members" || this.hosts.masters.length > 0);
    const read = (topic: Topic): Promise<Observation> =>
      this.inTime<unknown>(readers[topic]()).then(
        (part) => ({ [topic]: part }),
        (error: unknown) => ({ problem: seenIn(error).replaceAll("\n", "; ") }),
      );
    return (await Promise.all(asked.map(read))).reduce((all, part) => ({ ...part, ...all }), {});
  }

  survey(names: readonly string[]): Promise<Survey[]> {
    const remotes = names.map((name) => this.hosts.named(name));
    return this.hosts.each((remote) => survey(remote, this.options.scripts?.[remote.host.role]), remotes);
  }

  unfinished(name: string): Promise<HostPart[]> {
    const remote = this.hosts.all.find(({ host }) => host.name === name);
    return remote ? unfinishedParts(remote) : Promise.resolve([]);
  }

  joinState(name: string): Promise<JoinState | undefined> {
    return joinStateOf(this.hosts.named(name));
  }

  providers(service: Service, names?: readonly string[]): Promise<Provider[]> {
    return providersOf(service, this.hosts, this.etcd, names);
  }

  /** A control plane node whose API server is ready. @throws if there is none */
  async controlPlaneNode(): Promise<Remote> {
    return (await retry(this.patience, () => this.contact())).remote;
  }

  /** What a connection from a control plane node to a port meets. A host that refuses it is running. */
  async knock(address: string, port: number): Promise<"open" | "refused" | "silent"> {
    const connect = shellQuote(`exec 8<>/dev/tcp/${address}/${port}`);
    const { output } = await firstThatRuns(
      this.hosts.masters,
      () => `LC_ALL=C timeout 3 bash -c ${connect} 2>&1 && echo open || true`,
    );
    return output === "open" ? "open" : output.includes("Connection refused") ? "refused" : "silent";
  }

  /** The result, if it comes before the deadline. */
  async inTime<T>(result: Promise<T>): Promise<T> {
    if (this.options.deadline === undefined) return result;
    const seconds = timeoutOf(this.hosts.access, this.options.deadline);
    return within(seconds, result, `it took more than ${seconds} s`);
  }

  /** Ends all connections. */
  close(): void {
    this.kube.close();
    this.hosts.close();
  }

  private async contact(): Promise<Contact> {
    const command = (host: Remote["host"]): string => `${apiIsReady(host)} && cat /etc/kubernetes/admin.conf`;
    const { remote, output } = await firstThatRuns(this.hosts.masters, command);
    return { remote, kubeconfig: output };
  }

  private connection({ remote, kubeconfig }: Contact, address = remote.host.address): ApiConnection {
    const seconds = timeoutOf(this.hosts.access, REQUEST_SECONDS);
    return new ApiConnection(routeThrough(remote, kubeconfig, address), seconds);
  }

  /** The answer of each API server at a path, in the order of the hosts; undefined for one that is not ready. */
  private async askEachServer(path: string): Promise<(string | undefined)[]> {
    const contact = await retry(this.patience, () => this.contact());
    const ask = async ({ host }: Remote): Promise<string | undefined> => {
      const server = this.connection(contact, host.address);
      try {
        if ((await server.send("GET", "/readyz")).status !== 200) return undefined;
        const { status, body } = await server.send("GET", path);
        return status === 200 ? body : undefined;
      } catch {
        return undefined;
      } finally {
        server.close();
      }
    };
    // One at a time, as other parts are read over the same login meanwhile.
    return inParallel(this.hosts.masters, ask, 1);
  }

  private async apiServers(): Promise<ApiServer[]> {
    const answers = await this.askEachServer("/version");
    return this.hosts.masters.map(({ host }, i) => ({
      name: host.name,
      version: /"gitVersion": *"v([^"]*)"/.exec(answers[i] ?? "")?.[1],
    }));
  }

  private async deprecatedApis(): Promise<DeprecatedApi[]> {
    const metrics = (await this.askEachServer("/metrics")).join("\n");
    return [...metrics.matchAll(/^apiserver_requested_deprecated_apis\{(.*)\}/gm)].flatMap(
      ([, labels = ""]) => {
        const label = (key: string): string => new RegExp(`(?:^|,)${key}="([^"]*)"`).exec(labels)?.[1] ?? "";
        const name = ["resource", "version", "group"].map(label).filter(Boolean).join(".");
        return label("removed_release") === "" ? [] : [{ name, removedIn: label("removed_release") }];
      },
    );
  }

  private async balancers(): Promise<string[]> {
    const { endpoint = { port: API_SERVER_PORT }, hosts } = this.hosts.access;
    const balancers = hosts.filter((host) => hasRole(host, "loadbalancer"));
    const answers = await inParallel(
      balancers,
      (host) => this.knock(host.address, sharesApiPort({ endpoint }, host) ? STATS_PORT : endpoint.port),
      2,
    );
    return balancers.filter((_, i) => answers[i] === "open").map(({ name }) => name);
  }
}
