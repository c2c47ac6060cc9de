import { AdvisedError, seenIn } from "../host/advisedError";
import { REMOVAL_PROOF_SCRIPT, scriptOf } from "../host/oneOff";
import { inParallel } from "../host/parallel";
import { runCommand, runPhase } from "../host/phases";
import { shellQuote } from "../host/quote";
import { retry, until } from "../host/retry";
import { readNode } from "../observe/apiObjects";
import type { Hosts } from "../observe/hosts";
import { RunningCluster } from "../observe/runningCluster";
import type { Action } from "../plan/step";
import { hasRole } from "../spec/hosts/roles";
import { timeoutOf } from "../spec/timeoutFactor";
import { API_SERVER_PORT, BACKUP_PROGRAM } from "../spec/wellKnown";
import type { Cluster, Operation, Run } from "./cluster";
import { drain } from "./drain";
import * as nodes from "./nodes";
import { reboot } from "./reboot";

type Of<K extends Operation["do"]> = Extract<Operation, { do: K }>;

/** A running cluster, and what each operation does to it. */
export class Operations<H extends Hosts = Hosts> extends RunningCluster<H> implements Cluster {
  private readonly scale = (seconds: number): number => timeoutOf(this.hosts.access, seconds);

  async perform(operation: Operation, run: Run): Promise<void> {
    const { kube, etcd, scale } = this;
    const each = async (names: readonly string[], work: (name: string) => Promise<void>): Promise<void> =>
      void (await inParallel(names, work));
    switch (operation.do) {
      case "snapshot":
        return this.snapshot(run);
      case "bootstrap":
        return this.bootstrap();
      case "admit":
        return each(operation.nodes, (name) => nodes.admit(kube, name));
      case "register":
        return this.register(operation);
      case "reopen":
        return each(operation.nodes, (name) => nodes.reopen(kube, name));
      case "release":
        return each(operation.nodes, (name) => nodes.release(kube, name, scale));
      case "await":
        return each(operation.nodes, (name) => nodes.awaitNode(kube, name, scale));
      case "cordon":
        return each(operation.nodes, (name) => nodes.cordon(kube, name));
      case "drain":
        await nodes.awaitControllers(kube, scale);
        return drain(kube, {
          ...operation,
          command: run.command,
          seconds: run.drainSeconds ?? 300,
          replicaSeconds: scale(60),
          say: (line) => run.progress.say(line),
          warn: run.warn,
        });
      case "deleteClaims":
        for (const claim of operation.claims) await nodes.deleteClaim(kube, claim);
        return;
      case "bar":
        return this.bar(operation);
      case "moveLeader":
        return etcd.moveLeader(operation.from, operation.to);
      case "removeMember":
        await etcd.remove(operation.member, operation.through);
        // Takes a stacked member's API server off the Service `kubernetes`, as it answers nothing now. The others would notice after 15 s.
        return etcd.delete(`/registry/masterleases/${operation.member.address}`, operation.through);
      case "deleteNode":
        await nodes.deleteNode(kube, operation.node);
        return this.restartApprover();
      case "note":
        return nodes.note(kube, operation.nodes);
      case "reach":
        return this.reach(operation);
      case "publish":
        return this.publish();
      case "act":
        return this.act(operation.host, operation.action, run);
    }
  }

  private async act(name: string, action: Action, { progress, warn }: Run): Promise<void> {
    const remote = this.hosts.named(name);
    if (action.phase === "reboot") return reboot(remote, this, progress);
    // An open connection would keep this host's API server from ending.
    if (remote.host.role === "master") this.kube.close();
    const { phase, title, parameters, role } = action;
    const { replaced } = await progress.stage(`${name}: ${title}`, () =>
      runPhase(remote, phase, parameters, { role }),
    );
    if (replaced)
      warn?.(
        `${name}: edits by hand were replaced in ${replaced}; the edited files are in /var/lib/ha-kubernetes/replaced`,
      );
  }

  private async snapshot({ warn }: Run): Promise<void> {
    const healthy = (await this.providers("etcd")).filter(({ problem }) => problem === undefined);
    const { members } = this.hosts;
    const member = members.find(({ host }) => healthy.some(({ name }) => name === host.name)) ?? members[0];
    if (!member) return;
    const file = `/var/lib/ha-kubernetes/before-upgrade-${new Date().toISOString().replaceAll(/[-:]|\.\d+/g, "")}.db`;
    const command = this.options.hasBackup
      ? `${BACKUP_PROGRAM} take`
      : `set -a; . /etc/etcd/etcdctl.env; etcdctl --command-timeout=600s snapshot save ${file} >&2 && echo ${file}`;
    const name = await runCommand(member, command, { hostProxy: this.options.hasBackup });
    warn?.(`the snapshot from before this upgrade is ${name}, on ${member.host.name}`);
  }

  private async bootstrap(): Promise<void> {
    const node = await this.controlPlaneNode();
    // A node that an earlier release has built lacks the phase until the next `pulumi up`, which then does the same.
    const found = await node.run("grep -c '^phase_bootstrap()' .ha-kubernetes-master.sh || true");
    if (Number(found) > 0) await runPhase(node, "bootstrap");
  }

  /** A kubelet creates its Node object only when it starts. */
  private async register({ nodes: names }: Of<"register">): Promise<void> {
    const one = async (name: string): Promise<void> => {
      const remote = this.hosts.named(name);
      const exists = async (): Promise<boolean> => (await readNode(this.kube, name)) !== undefined;
      // That of a host which has just joined may be on its way.
      if (!(await until(3, exists))) await remote.run("systemctl restart kubelet");
      if (!(await until(this.scale(60), exists)))
        throw new Error(`${name}: its kubelet does not register it`);
      if (remote.host.role !== "master") return;
      // kubeadm sets the label and the taint of a control plane node; a worker's labels are set by its kubelet.
      await remote.run("kubeadm init phase mark-control-plane --config /etc/kubernetes/ha/init.yaml");
      if (hasRole(remote.host, "worker")) await runPhase(remote, "worker_role");
    };
    const failed = (name: string): Promise<string[]> =>
      one(name).then(
        () => [],
        (error: unknown) => [seenIn(error)],
      );
    const problems = (await inParallel(names, failed)).flat();
    if (problems.length > 0)
      throw new AdvisedError({
        seen: `hosts of the config are not registered as nodes: ${problems.join("; ")}`,
        next: "start them, and read on each: journalctl -u kubelet -n 50; for one that is permanently lost, write `lost: true` into its entry; then pulumi up",
      });
  }

  private async bar({ node, servesApi, member }: Of<"bar">): Promise<void> {
    const call = `now=$EPOCHSECONDS; proof=$(removal_proof ${shellQuote(node)} "$now"); echo "$now $proof"`;
    const proof = await (
      await this.controlPlaneNode()
    ).run("bash", { input: scriptOf([REMOVAL_PROOF_SCRIPT], call) });
    await nodes.bar(this.kube, node, proof);
    // Its service ha-kubernetes-leave ends the API server now.
    if (servesApi && member)
      await until(this.scale(30), async () => (await this.knock(member.address, API_SERVER_PORT)) !== "open");
  }

  /** The approver refuses the certificate of a new kubelet that has the address of a node, and does not look at the request again. */
  private async restartApprover(): Promise<void> {
    await (
      await this.controlPlaneNode()
    ).run("for verb in reset-failed try-restart; do systemctl $verb kubelet-serving-approver || true; done");
  }

  private async reach({ hosts }: Of<"reach">): Promise<void> {
    const answers = await inParallel(hosts, ({ address, port }) => this.knock(address, port), 4);
    const dead = hosts.filter((_, i) => answers[i] === "silent").map(({ name }) => name);
    if (dead.length > 0)
      throw new AdvisedError({
        seen: `${dead.join(" ")} left the cluster, but can't be wiped. Likely cause: the host is dead`,
        next: "if it is permanently lost, put its entry back into the config with 'lost: true'; otherwise start it; then pulumi up again",
      });
  }

  /** kubeadm upgrades no add-on while the API shows an older control plane, as it does after a restore until each kubelet has reported. */
  private async publish(): Promise<void> {
    const failure = await retry(this.scale(120), async () => {
      try {
        await runPhase(await this.controlPlaneNode(), "publish");
        return undefined;
      } catch (error) {
        if (seenIn(error).includes("have not been upgraded")) throw error;
        return error as Error;
      }
    });
    if (failure) throw failure;
  }
}
