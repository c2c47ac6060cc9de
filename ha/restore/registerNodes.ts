import type { Hosts } from "../shared/hosts";
import type { Progress } from "../shared/progress";
import type { Remote } from "../../components/host/remote";

const KUBECTL = "kubectl --kubeconfig /etc/kubernetes/admin.conf";

/**
 * Restarts the kubelet of each host whose Node object is missing in the restored data: a kubelet creates it only when it starts. Before, it deletes
 * restored Leases by which `pulumi up` had once removed hosts that have joined again: the API refuses their nodes.
 */
export async function registerNodes(
  hosts: Hosts,
  [master]: readonly Remote[],
  progress: Progress,
): Promise<void> {
  if (!master) return;
  const removals = hosts.nodes.map(({ host }) => `removed-${host.name}`).join(" ");
  await master.run(`${KUBECTL} -n ha-kubernetes delete leases --ignore-not-found ${removals}`);
  const registered = (await master.run(`${KUBECTL} get nodes -o name`)).split("\n");
  const missing = hosts.nodes.filter(({ host }) => !registered.includes(`node/${host.name}`));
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
      } catch (error) {
        progress.say(
          `${node.host.name} is not registered as a node yet: ${String(error)}. Next, on that host: systemctl restart kubelet`,
        );
        process.exitCode = 1;
      }
    }, missing),
  );
}
