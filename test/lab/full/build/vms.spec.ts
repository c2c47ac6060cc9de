import { strict as assert } from "node:assert";
import { COMPACT_SHAPE, PARTS } from "../../../../lab/labHosts";
import { pend } from "../../../unit/support/programs";
import { assertChecksPassed } from "../../support/checks";
import { MASTERS, withNewHosts } from "../../support/cluster";
import { destroyAndCheck } from "../../support/destroy";
import { ha } from "../../support/ha";
import { assertHosts } from "../../support/hostAssertions";
import { editConfig, runOn, saveKubeconfig, up } from "../../support/lab";
import { measuredSlowness, scaled } from "../../support/timeouts";

/** On a slower machine, an emulated API server exits at each start: its start-up hooks have deadlines that no setting lengthens. */
const MAX_SLOWNESS = 1.25;
const allRoles = Boolean(process.env["LAB_KVM"]) || measuredSlowness() <= MAX_SLOWNESS;
const [VM, ROLES] = allRoles ? ["m3", "all three roles"] : ["w1", "the role worker"];
const NODES = new Set([...MASTERS, VM]);

const onVm = (command: string) => runOn(VM, command);

if (!allRoles)
  it("a virtual machine as control plane node and load balancer", function () {
    pend(this, `needs LAB_KVM=1, or a machine at most ${MAX_SLOWNESS} times slower than the reference`);
  });

for (const [debian, proxyMode] of [
  ["12", "iptables"],
  ["13", "nftables"],
] as const) {
  describe(`a virtual machine with Debian ${debian}, ${ROLES} and kube-proxy in mode ${proxyMode}`, function () {
    this.timeout(scaled(1800) * 1000);
    withNewHosts({ ...COMPACT_SHAPE, workers: allRoles ? 0 : 1, without: PARTS, vm: [`${VM}:${debian}`] });

    it("has cgroup v2, swap and a firewall", async () => {
      assert.equal(await onVm(". /etc/os-release; echo $VERSION_ID"), debian);
      assert.equal(await onVm("stat -fc %T /sys/fs/cgroup"), "cgroup2fs");
      assert.match(await onVm("swapon"), /vdb/);
      assert.match(await onVm("ufw status verbose"), /deny \(incoming\)/);
    });

    it("joins a cluster that passes its checks", async () => {
      await editConfig((cluster) => Object.assign(cluster["network"] as object, { proxyMode }));
      assertChecksPassed(await up());
      await saveKubeconfig();
      await assertHosts(NODES);
      assert.equal(await onVm("curl -sS http://127.0.0.1:10249/proxyMode"), proxyMode);
    });

    it("comes back from `ha reboot`, without swap", async () => {
      const boot = () => onVm("cat /proc/sys/kernel/random/boot_id");
      const before = await boot();
      const { code, output } = await ha("reboot", VM);
      assert.equal(code, 0, output);
      assert.notEqual(await boot(), before);
      assert.equal(await onVm("swapon"), "");
      await assertHosts(NODES);
    });

    it("is like new after `destroy`, with its firewall", async () => {
      await destroyAndCheck();
      assert.match(await onVm("ufw status verbose"), /deny \(incoming\)/);
    });
  });
}
