import { appendFile } from "node:fs/promises";
import { join } from "node:path";
import type { Role } from "../../../components/spec/types";
import { running } from "../../../lab/hosts/hosts";
import { hostsOf, type ShapeHost } from "../../../lab/labHosts";
import { run } from "../../../lab/run";
import { readState } from "../../../lab/up";
import { lab, runOn, progress } from "../support/lab";

/**
 * Prints the state of the machine and the cluster after a failure, because the next spec removes the hosts.
 *
 * @param log file of the spec's output, to which the report is appended
 */
export async function printFailureReport(log: string): Promise<void> {
  const print = async (title: string, text: Promise<string>): Promise<void> => {
    const section = `${title}:\n${await text.catch((error: unknown) => String(error))}`;
    progress.say(section);
    await appendFile(log, `${section}\n`);
  };
  await print("load and memory", run("bash", ["-c", "uptime; free -m"]));
  await print("last lines of up", run("tail", ["-n", "30", join(lab.dir, "up.log")]));
  const balancer =
    "journalctl -u haproxy -u keepalived --no-pager -o short-precise | grep -v ' api apiservers/'";
  for (const { name } of await runningAs("loadbalancer"))
    await print(`load balancer ${name}`, runOn(name, `${balancer} | tail -n 20 | cut -c1-200`));
  // From one master's API server, as the VIP may be the cause of the failure.
  const [master] = await runningAs("master");
  if (!master) return;
  const onMaster = (title: string, command: string) =>
    print(`${title}, from ${master.name}`, runOn(master.name, `${command} 2>&1 | tail -n 40`));
  const kubectl = `timeout 60 kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://${master.address}:6443 get`;
  await onMaster("nodes", `${kubectl} nodes -o wide`);
  await onMaster("pods", `${kubectl} pods -A -o wide`);
  await onMaster("warnings", `${kubectl} events -A --field-selector=type=Warning --sort-by=.lastTimestamp`);
  await onMaster(
    "last errors of the kubelet",
    "journalctl -u kubelet --no-pager -o cat | grep ^E | tail -n 10 | cut -c1-300",
  );
}

/** The lab's hosts that have this role and run. */
async function runningAs(wanted: Role): Promise<ShapeHost[]> {
  const state = await readState(lab);
  if (!state) return [];
  const names = new Set((await running(lab)).map(({ name }) => name));
  return hostsOf(state.shape).filter(({ name, role }) => names.has(name) && [role].flat().includes(wanted));
}
