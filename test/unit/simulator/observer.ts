/** What components/observe would see of the model. */
import type {
  JoinState,
  Observation,
  Observer,
  Provider,
  Service,
  Survey,
  Topic,
} from "../../../components/observe/observation";
import { REPLACEABLE_ANNOTATION } from "../../../components/spec/wellKnown";
import { differing, type Entry, type Machine, type Settings, type World } from "./world";

const OWNERS = { web: "ReplicaSet", copies: "StatefulSet", shards: "StatefulSet", bare: undefined };

const STATEFUL_SETS = ["copies", "shards"].map((name) => ({
  metadata: {
    name,
    namespace: "apps",
    annotations: name === "copies" ? { [REPLACEABLE_ANNOTATION]: "true" } : {},
  },
  spec: { replicas: 2, template: {}, volumeClaimTemplates: [{ metadata: { name: "data" } }] },
}));

export class ModelObserver implements Observer {
  /** @param hosts those that the command knows @param script the config's, which `up` copies to each host that it surveys */
  constructor(
    protected readonly world: World,
    protected readonly hosts: readonly Entry[],
    private readonly script?: Settings,
  ) {}

  observe(topics: readonly Topic[]) {
    const hasApi = this.contact() !== undefined;
    const seen: Observation = {};
    for (const topic of topics) {
      const part = topic === "members" || hasApi ? this.readers[topic]() : undefined;
      Object.assign(seen, part ? { [topic]: part } : { problem: `no answer about ${topic}` });
    }
    return Promise.resolve(seen);
  }

  async survey(names: readonly string[]) {
    await Promise.resolve();
    return names.map((name): Survey => {
      const machine = this.login(name);
      const staged = (machine.staged = this.script ?? machine.staged);
      const { etcd, "control-plane": api, node } = machine.parts;
      if (!staged || !machine.built)
        throw new Error(
          `${name} is not part of the cluster. Next: get the newest config and state; or write \`lost: true\` into its entry`,
        );
      const parts = differing(machine, staged);
      return {
        name,
        parts,
        unfinished: [...machine.unfinished],
        programs: parts.includes("control-plane") ? ["kube-apiserver"] : [],
        roomChanges: node !== undefined && node.maxPods !== staged.maxPods,
        usesOwnApi: api !== undefined,
        versions: {
          api: machine.left ? undefined : api?.kubernetes,
          kubelet: node?.kubernetes,
          etcd: etcd?.etcd,
        },
        etcdCluster: this.world.runs(this.world.memberOn(machine))
          ? `3.${this.world.etcdMinor}.0`
          : undefined,
      };
    });
  }

  unfinished(name: string) {
    const host = this.hosts.find((one) => one.name === name);
    return Promise.resolve([...((host && this.world.reach(host)?.unfinished) ?? [])]);
  }

  joinState(name: string): Promise<JoinState | undefined> {
    const machine = this.world.reach(this.hosts.find((one) => one.name === name)!);
    const hasBegun = (machine?.parts.node ?? machine?.parts.etcd) !== undefined;
    return Promise.resolve(machine && (machine.built ? "done" : hasBegun ? "begun" : "none"));
  }

  providers(service: Service, names?: readonly string[]) {
    const { world } = this;
    const provider = (name: string, works: boolean): Provider =>
      works ? { name } : { name, problem: `${name}: its ${service} does not work` };
    if (service === "etcd") {
      const voters = this.members()?.filter(({ learner }) => !learner);
      const known = this.withRole(world.etcdRole);
      return Promise.resolve(
        voters?.map(({ name, address, healthy }) =>
          provider(known.find((host) => host.address === address)?.name ?? name ?? address, healthy),
        ) ?? known.map(({ name }) => provider(name, false)),
      );
    }
    const asked = names ? this.hosts.filter(({ name }) => names.includes(name)) : this.withRole("master");
    const works = (machine: Machine | undefined) =>
      machine !== undefined &&
      (service === "api"
        ? world.servesApi(machine)
        : world.hasApi() && world.isReady(world.node(machine.name)));
    return Promise.resolve(asked.map((host) => provider(host.name, works(world.reach(host)))));
  }

  /** The first control plane node with a ready API server. */
  protected contact() {
    const { world } = this;
    const host = this.withRole("master").find((one) => world.reach(one) && world.servesApi(world.at(one)));
    return host && world.at(host);
  }

  protected login(name: string) {
    return login(
      this.world,
      this.hosts.find((host) => host.name === name)!,
    );
  }

  private withRole(role: Entry["role"]) {
    return this.hosts.filter((host) => host.role === role);
  }

  private members() {
    const { world } = this;
    const answers = (host: Entry) => world.runs(world.memberOn(world.at(host)));
    if (!this.withRole(world.etcdRole).some(answers)) return undefined;
    return world.members.map((member) => ({
      id: member.id,
      name: member.name,
      address: member.address,
      learner: member.learner,
      healthy: world.isHealthy(member),
      leads: member === world.leader && world.isHealthy(member),
    }));
  }

  private readonly readers: { [T in Topic]: () => Observation[T] } = {
    members: () => this.members(),
    nodes: () =>
      this.world.objects.nodes.map((node) => ({
        ...node,
        state: this.world.isReady(node) ? "ready" : "silent",
      })),
    notes: () => {
      const { noted, barred, published, upgrading } = this.world.objects;
      const names = barred.map(({ name }) => name);
      return { nodes: noted, barred: names, published: published.kubernetes, addOnsBehind: upgrading };
    },
    apiServers: () =>
      this.withRole("master").map((host) => {
        const machine = this.world.at(host);
        const version = this.world.servesApi(machine)
          ? machine.parts["control-plane"]?.kubernetes
          : undefined;
        return { name: host.name, version };
      }),
    deprecatedApis: () => [],
    balancers: () => [],
    workloads: () => ({
      pods: this.world.objects.pods.flatMap((pod) => {
        const { app, name, node } = pod;
        const [kind, ready] = [OWNERS[app], this.world.podIsReady(pod)];
        const owner = kind === undefined ? undefined : { kind, name: app };
        return node === undefined ? [] : [{ namespace: "apps", name, node, labels: { app }, owner, ready }];
      }),
      budgets: [
        {
          metadata: { namespace: "apps", name: "web" },
          spec: { selector: { matchLabels: { app: "web" } } },
          status: { disruptionsAllowed: this.world.disruptionsAllowed() },
        },
      ],
    }),
    storage: () => {
      const { volumes } = this.world.objects;
      const claim = (pod: string) => ({ namespace: "apps", name: `data-${pod}` });
      const term = (node: string) => ({
        matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [node] }],
      });
      return {
        volumes: volumes.map(({ id, pod, node }) => ({
          metadata: { name: id },
          spec: { claimRef: claim(pod), nodeAffinity: { required: { nodeSelectorTerms: [term(node)] } } },
          status: { phase: "Bound" },
        })),
        claims: volumes.map(({ pod }) => ({ metadata: claim(pod) })),
        statefulSets: STATEFUL_SETS,
      };
    },
  };
}

/** @throws as ssh would */
export function login(world: World, host: Entry) {
  const machine = world.reach(host);
  if (machine) return machine;
  throw new Error(
    world.at(host).on
      ? `${host.name} has another host key. Next: if it was reinstalled, write the new key into its entry`
      : `${host.name} does not answer by ssh. Next: start the host or, if it is permanently lost, write \`lost: true\` into its entry`,
  );
}
