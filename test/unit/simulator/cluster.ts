/** What components/steps/operations.ts would do to the model. Like the real programs, it refuses little: the invariants judge the runner. */
import { NotReleasedError, type Cluster, type Operation } from "../../../components/steps/cluster";
import { evict } from "./controllers";
import { changeParts, removeMember } from "./hostScripts";
import { ModelObserver } from "./observer";
import type { Process } from "./process";
import { claimOf, type Entry, type NodeRow, type Settings } from "./world";

type Of<K extends Operation["do"]> = Extract<Operation, { do: K }>;

export class ModelCluster extends ModelObserver implements Cluster {
  /** @param lost names of the hosts whose disks the operator has given up */
  constructor(
    private readonly process: Process,
    hosts: readonly Entry[],
    script?: Settings,
    private readonly lost: readonly string[] = [],
  ) {
    super(process.world, hosts, script);
  }

  async perform(operation: Operation): Promise<void> {
    const { world, process } = this;
    const { objects } = world;
    world.count(`operation: ${operation.do === "act" ? operation.action.phase : operation.do}`);
    switch (operation.do) {
      case "snapshot":
        if (!world.hasQuorum()) throw new Error("etcdctl snapshot save failed. Next: ha health");
        return process.change("snapshot", () => world.saveSnapshot());
      case "bootstrap":
        return this.write("bootstrap", () => undefined);
      case "admit":
        return this.write(`admit ${operation.nodes.join()}`, () => {
          objects.barred = objects.barred.filter(({ name }) => !operation.nodes.includes(name));
        });
      case "register":
        return this.register(operation);
      case "reopen":
        return this.patch(operation, { cordoned: false, outOfService: false });
      case "release":
        return this.release(operation);
      case "await":
        for (const name of operation.nodes)
          if (!this.contact() || !world.isReady(world.node(name)))
            throw new Error(
              `the new node ${name} is not Ready, so no other node was removed. Next: ha health`,
            );
        return;
      case "cordon":
        for (const name of operation.nodes)
          if (!world.node(name)) throw new Error(`the cluster has no node ${name}. Next: pulumi up`);
        return this.patch(operation, { cordoned: true });
      case "drain":
        return this.drain(operation);
      case "deleteClaims":
        return this.deleteClaims(operation);
      case "bar":
        process.requireListed(operation.node, "barred");
        return this.write(`bar ${operation.node}`, () => {
          objects.barred = [...objects.barred, { name: operation.node, at: world.next() }];
        });
      case "moveLeader": {
        const to = world.members.find(({ id }) => id === operation.to.id);
        if (!world.isHealthy(to)) throw new Error("etcd: bad leader transferee. Next: ha health");
        return process.change(`lead to ${to?.name}`, () => (world.leader = to), false);
      }
      case "removeMember":
        return removeMember(
          process,
          world.members.find(({ id }) => id === operation.member.id)!,
        );
      case "deleteNode":
        process.requireListed(operation.node, "deleted the node");
        process.forbid(
          world.isReady(world.node(operation.node)) &&
            (process.preview === undefined || objects.pods.some(({ node }) => node === operation.node)),
          `deleted the running node ${operation.node} without a drain`,
        );
        return this.write(`delete node ${operation.node}`, () => {
          objects.nodes = objects.nodes.filter(({ name }) => name !== operation.node);
        });
      case "note":
        return this.write(`note ${operation.nodes.join()}`, () => (objects.noted = operation.nodes));
      case "reach": {
        const dead = operation.hosts.filter((host) => !world.at(host).on).map(({ name }) => name);
        if (dead.length === 0) return;
        throw new Error(`${dead.join(" ")} left the cluster, but can't be wiped. Next: ${PUT_BACK}`);
      }
      case "publish":
        return this.publish();
      case "act":
        return this.act(operation);
    }
  }

  private write(what: string, mutate: () => void) {
    if (!this.contact()) throw new Error("no API server is ready. Next: ha health");
    return this.process.change(what, mutate);
  }

  private async patch(operation: Of<"reopen" | "cordon" | "release">, fields: Partial<NodeRow>) {
    for (const name of operation.nodes)
      await this.write(`${operation.do} ${name}`, () => Object.assign(this.world.node(name) ?? {}, fields));
  }

  private async register({ nodes }: Of<"register">) {
    const failed: string[] = [];
    for (const name of nodes) {
      const host = this.hosts.find((one) => one.name === name)!;
      const machine = this.world.reach(host);
      if (machine)
        await this.write(`restart the kubelet of ${name}`, () => {
          if (!this.world.node(name)) Object.assign(machine, { registers: true, halted: [] });
        });
      const node = this.world.node(name);
      if (!node || (host.role === "master" && !this.world.reach(host))) failed.push(name);
      else if (host.role === "master") await this.write(`mark ${name}`, () => (node.controlPlane = true));
    }
    if (failed.length > 0)
      throw new Error(
        `hosts of the config are not registered as nodes: ${failed.join("; ")}. Next: start them; for one that is permanently lost, write \`lost: true\` into its entry`,
      );
  }

  private async release(operation: Of<"release">) {
    for (const name of operation.nodes) {
      this.process.requireListed(name, "ended the pods of");
      if (this.world.isReady(this.world.node(name)))
        throw new Error(
          `${name} has \`lost: true\` in the config, or is missing there, but its kubelet reports. Next: switch it off`,
        );
    }
    await this.patch(operation, { outOfService: true });
    if (!this.contact()) throw new NotReleasedError("a dead host still has pods. Next: ha health");
  }

  private async drain({ nodes, purpose }: Of<"drain">) {
    const { world } = this;
    for (const node of nodes) {
      if (purpose === "removed") this.process.requireListed(node, "drained");
      const pods = world.objects.pods.filter((pod) => pod.node === node);
      const refusal = (why: string) => new Error(`${node} was not ${purpose}: ${why}`);
      if (world.isReady(world.node(node)) && pods.some(({ app }) => app === "bare"))
        throw refusal("nothing would start the pods apps/bare on another node. Next: delete them");
      for (const pod of pods) {
        if (!world.isReady(world.node(node))) break;
        if (pod.app === "web" && world.disruptionsAllowed() === 0)
          throw refusal("these disruption budgets allow no eviction: apps/web. Next: when these pods may go");
        await this.write(`evict ${pod.name}`, () => evict(world, pod));
      }
    }
  }

  private async deleteClaims({ claims }: Of<"deleteClaims">) {
    const { world, process } = this;
    const { objects } = world;
    for (const { claim } of claims) {
      const volume = objects.volumes.find((one) => claimOf(one) === claim);
      if (!volume) continue;
      process.requireListed(claim, "deleted the claim");
      process.forbid(volume.app !== "copies", `deleted ${claim}, whose data has no copy`);
      const hasCopy = objects.volumes.some((one) => one.app === volume.app && one.node !== volume.node);
      process.forbid(!hasCopy && !this.lost.includes(volume.node), `deleted ${claim}, the last copy`);
      await this.write(`delete ${claim}`, () => {
        objects.volumes = objects.volumes.filter((one) => one !== volume);
        for (const pod of objects.pods) if (pod.name === volume.pod) evict(world, pod);
      });
    }
  }

  /** controlplane/scripts/publish.sh */
  private async publish() {
    const { objects } = this.world;
    const staged = this.contact()?.staged;
    if (!staged) throw new Error("no API server is ready. Next: ha health");
    await this.write(`publish ${staged.kubernetes}`, () => {
      objects.upgrading ||= objects.published.kubernetes !== staged.kubernetes;
      objects.published = staged;
    });
    if (!objects.upgrading) return;
    const other = objects.nodes.find(({ api = staged.kubernetes }) => api !== staged.kubernetes);
    if (other)
      throw new Error(
        `kubeadm does not upgrade the add-ons: ${other.name} have not been upgraded. Next: kubectl delete node NAME, then pulumi up again`,
      );
    await this.write("add-ons", () =>
      Object.assign(objects, { addOns: staged.kubernetes, upgrading: false }),
    );
  }

  private async act({ host, action: { phase } }: Of<"act">) {
    const { world, process } = this;
    const machine = this.login(host);
    if (phase !== "reboot") return changeParts(process, machine, phase);
    await process.change(`reboot ${host}`, () => world.stop(machine), false);
    await process.change(`${host} is back`, () => world.boot(machine));
    const works = machine.parts.node
      ? world.isReady(world.node(host))
      : world.isHealthy(world.memberOn(machine));
    if (!works) throw new Error(`${host} does not work after its reboot. Next: ha health`);
  }
}

export const PUT_BACK =
  "if it is permanently lost, put its entry back into the config with 'lost: true'; otherwise start it";
