import { strict as assert } from "node:assert";
import { beforeWithoutTimeout, removeAll } from "../../support/cluster";
import { bootMachine, inner, INNER, onMachine, START_NODE } from "../../support/nestedLab";
import { eventually } from "../../support/timeouts";

const host = (...args: string[]) => inner("host.sh", ...args);
const onN1 = (command: string) => host("exec", "n1", "bash", "-c", command);

/** The limits that the static pod has read from its own cgroup, at its newest start. */
const LIMITS = "cut -d ' ' -f 4- $(ls -t /var/log/pods/*/limits/*.log | head -n 1)";

describe("the lab on a machine with cgroup v2", () => {
  beforeWithoutTimeout(async () => {
    await removeAll();
    await bootMachine();
  });
  after(removeAll);

  it("boots hosts, each in a cgroup of its own with all controllers", async () => {
    assert.equal(await onMachine("stat -fc %T /sys/fs/cgroup"), "cgroup2fs");
    await inner("machine.sh", "up");
    await inner("net.sh", "up");
    for (const [name, address] of Object.entries(INNER)) await host("start", name, address, "2");
    for (const name of Object.keys(INNER)) await host("wait", name);

    assert.equal(await host("running"), `n1 ${INNER.n1}\nn2 ${INNER.n2}`);
    assert.match(await host("memory"), /^n1 \d{7,}\nn2 \d{7,}$/);
    assert.equal(await onN1("systemctl is-system-running --wait || systemctl --failed"), "running");
    assert.match(await onN1("cat /sys/fs/cgroup/cgroup.controllers"), /cpuset cpu .*memory .*pids/);
  });

  it("lets a kubelet start a pod with its limits", async () => {
    await onN1(START_NODE);
    await eventually(150, async () => assert.equal(await onN1(LIMITS), `${64 * 2 ** 20}\n50000 100000`));
  });

  it("cuts a host's power with its pod, and boots it again", async () => {
    await host("kill", "n1");
    assert.equal(await host("running"), `n2 ${INNER.n2}`);
    assert.equal(await onMachine("pgrep -x 'kubelet|containerd.*|pause' || true"), "");

    await host("start", "n1");
    await host("wait", "n1");
    await eventually(150, () => onN1("pgrep -fx 'sleep 3600'"));
  });

  it("reboots a host, and shuts it down", async () => {
    const onN2 = (command: string) => host("exec", "n2", "bash", "-c", command);
    await onN2("touch /run/before-reboot; systemctl reboot --no-block");
    await eventually(90, () => onN2("test ! -e /run/before-reboot && systemctl is-active ssh"));

    await host("stop", "n2");
    assert.equal(await host("running"), `n1 ${INNER.n1}`);
  });

  it("removes all hosts, and leaves no process, mount or cgroup", async () => {
    await host("down");
    await inner("machine.sh", "down");
    assert.equal(await onMachine("pgrep -x 'systemd-nspawn|kubelet' || true"), "");
    assert.equal(await onMachine("ls -d /sys/fs/cgroup/lab /var/lab/hosts 2>/dev/null || true"), "");
  });
});
