import { REMOVED_ANNOTATION } from "../../components/spec/wellKnown";
import { runPhase } from "../../components/host/phases";
import type { Hosts } from "../shared/hosts";
import type { Progress } from "../shared/progress";
import type { Remote } from "../../components/host/remote";
import { hasRole } from "../../components/spec/hosts/roles";

const KUBECTL = "kubectl --kubeconfig /etc/kubernetes/admin.conf";

/**
 * Restarts the kubelet of each host whose Node object is missing in the restored data: a kubelet creates it only when it starts.
 */
export async function registerNodes(
  hosts: Hosts,
  [master]: readonly Remote[],
  progress: Progress,
): Promise<void> {
  if (!master) return;
  await admitNodes(
    master,
    hosts.nodes.map(({ host }) => host.name),
  );
  const nodes = async (selector: string): Promise<string[]> =>
    (await master.run(`${KUBECTL} get nodes ${selector} -o name`)).split("\n");
  // With stacked etcd the kubelets of the control plane have just started, and may have registered their nodes without the role.
  const [all, controlPlane] = [await nodes(""), await nodes("-l node-role.kubernetes.io/control-plane")];
  const missing = hosts.nodes.filter(
    ({ host }) => !(host.role === "master" ? controlPlane : all).includes(`node/${host.name}`),
  );
  if (missing.length === 0) return;
  const names = missing.map(({ host }) => host.name).join(", ");
  await progress.stage(`nodes missing in the snapshot registered again: ${names}`, () =>
    hosts.each(async (node) => {
      try {
        await node.run("systemctl restart kubelet");
        await master.run(`${KUBECTL} wait --for=create node/${node.host.name} --timeout=60s`);
        // kubeadm sets the label and the taint of a master, a worker's labels are set by its kubelet.
        if (node.host.role === "master")
          await node.run("kubeadm init phase mark-control-plane --config /etc/kubernetes/ha/init.yaml");
        if (node.host.role === "master" && hasRole(node.host, "worker")) await runPhase(node, "worker_role");
      } catch (error) {
        progress.say(
          `${node.host.name} is not registered as a node yet: ${String(error)}. Next, on that host: systemctl restart kubelet`,
        );
        process.exitCode = 1;
      }
    }, missing),
  );
}

/**
 * Replaces the policies of the release that took the snapshot. Then deletes the restored marks by which `pulumi up` removed hosts that
 * have joined again: the API refuses their nodes.
 */
async function admitNodes(master: Remote, names: readonly string[]): Promise<void> {
  // A master that an earlier release has built lacks the phase until the next `pulumi up`, which then does the same.
  const phase = await master.run("grep -c '^phase_bootstrap()' .ha-kubernetes-master.sh || true");
  if (Number(phase) > 0) await runPhase(master, "bootstrap");
  const annotations = names.map((name) => `${REMOVED_ANNOTATION}${name}-`).join(" ");
  const leases = names.map((name) => `removed-${name}`).join(" ");
  await master.run(`${KUBECTL} annotate namespace ha-kubernetes ${annotations}`);
  await master.run(`${KUBECTL} -n ha-kubernetes delete leases --ignore-not-found ${leases}`);
}
