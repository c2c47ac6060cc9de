import { strict as assert } from "node:assert";
import { assertChecksPassed } from "../../support/checks";
import { COMPACT, MASTERS, removeAll, withNewHosts } from "../../support/cluster";
import { destroyAndCheck } from "../../support/destroy";
import { ha } from "../../support/ha";
import { assertHosts } from "../../support/hostAssertions";
import { runOn, saveKubeconfig, up } from "../../support/lab";

const swap = () => runOn("m3", "swapon --noheadings --show=NAME");
const firewall = () => runOn("m3", "iptables -S | grep -v '^-N' | sort");

for (const vmDebian of ["12", "13"] as const)
  describe(`a virtual machine with Debian ${vmDebian}, ufw and all three roles`, function () {
    this.timeout(0);
    withNewHosts({ ...COMPACT, vm: ["m3"], vmDebian });
    after(removeAll);
    let rules: string;

    it("has cgroup v2, swap, and none of the packages", async () => {
      const facts = ". /etc/os-release; echo $VERSION_ID $(stat -fc %T /sys/fs/cgroup) $(command -v haproxy jq)";
      assert.equal(await runOn("m3", facts), `${vmDebian} cgroup2fs`);
      assert.equal(await swap(), "/dev/vdb");
      rules = await firewall();
      assert.match(rules, /^-P INPUT DROP$/m);
    });

    it("is built into a cluster that passes its checks", async () => {
      assertChecksPassed(await up());
      await saveKubeconfig();
      assert.equal(await swap(), "");
    });

    it("works again after `ha reboot`, without swap", async () => {
      const { code, output } = await ha("reboot", "m3");
      assert.equal(code, 0, output);
      assert.equal(await swap(), "");
      await assertHosts(new Set(MASTERS));
    });

    it("is wiped by `destroy`, and keeps its firewall", async () => {
      await destroyAndCheck();
      assert.equal(await firewall(), rules);
    });
  });
