import { runPhase } from "../../components/host/phases";
import { RemoteError, type Remote } from "../../components/host/remote";
import { retry } from "../../components/host/retry";
import { checkWorks, dutiesOf } from "../../components/rolling/gate";
import { takeTurn, type Run } from "../../components/rolling/turn";
import { hasRole } from "../../components/spec/hosts/roles";
import { timeoutOf } from "../../components/spec/timeoutFactor";

/** Seconds to wait for the first answer by ssh, as an interrupted run may have rebooted the host a moment ago. */
const ANSWER_SECONDS = 120;

/** Seconds within which a host must answer by ssh again: large servers test their hardware for minutes when they start. */
const BOOT_SECONDS = 900;

/** Seconds within which a host that answers must do its work again: a node starts its pod network first. */
const READY_SECONDS = 300;

/**
 * Reboots a host in its turn, and waits until it does its work again. After an interruption it can be run again.
 *
 * @throws if too few other hosts could do its work meanwhile
 */
export async function rebootHost(remote: Remote, run: Run): Promise<void> {
  const { hosts, progress } = run;
  await progress.stage(`${remote.host.name} answers by ssh`, () =>
    retry(timeoutOf(hosts.access, ANSWER_SECONDS), () => startOf(remote)),
  );
  await takeTurn(run, {
    remotes: [remote],
    duties: dutiesOf(remote, hosts),
    drain: { nodes: hosts.nodes.filter((node) => node === remote), purpose: "rebooted" },
    act: () => restart(remote, run),
  });
}

/**
 * Reboots a host after its pods have moved, and waits until it does its work again. A master first ends its API server, and a load
 * balancer hands on the VIP.
 */
async function restart(remote: Remote, { hosts, progress }: Run): Promise<void> {
  const { name, role } = remote.host;
  await progress.stage(`${name} rebooted`, async () => {
    const before = await retry(timeoutOf(hosts.access, ANSWER_SECONDS), () => startOf(remote));
    if (role !== "loadbalancer" && hasRole(remote.host, "loadbalancer"))
      await runPhase(remote, "hand_over", {}, { role: "loadbalancer" });
    try {
      const hasPhase = role === "master" || role === "loadbalancer";
      await (hasPhase ? runPhase(remote, "reboot") : remote.run("systemctl reboot"));
    } catch (error) {
      // The reboot may cut the connection before the command has ended.
      if (!(error instanceof RemoteError) || error.code !== undefined) throw error;
    }
    await retry(timeoutOf(hosts.access, BOOT_SECONDS), async () => {
      if ((await startOf(remote)) === before)
        throw new Error(`${name} was told to reboot, but still runs. Next: look at its console`);
    });
  });
  await progress.stage(`${name} works again`, () =>
    retry(timeoutOf(hosts.access, READY_SECONDS), () => checkWorks(remote, hosts)),
  );
}

/**
 * A text that differs after each boot: the kernel's id of the boot and, as containers share their kernel, the start of process 1. Opens a new
 * connection, as the old one may have ended with the host.
 */
function startOf(remote: Remote): Promise<string> {
  remote.close();
  return remote.run("cat /proc/sys/kernel/random/boot_id; cut -d ' ' -f 22 /proc/1/stat");
}
