import { strict as assert } from "node:assert";
import { kill } from "../../../../lab/hosts/hosts";
import { COMPACT, EXTERNAL, removeAll, withNewHosts } from "../../support/cluster";
import { assertWiped } from "../../support/hostAssertions";
import { addHost, deleteLines, restoreLines, setLost } from "../../support/hostLines";
import { lab, runOn, up } from "../../support/lab";

/** Hour and minute at which each host's running timer next starts this job; NaN if systemd ignores its calendar. */
const nextStarts = (job: string, hosts: string[]) =>
  Promise.all(
    hosts.map(async (host) => {
      const timer = await runOn(host, `systemctl show -p TimersCalendar ha-kubernetes-etcd-${job}.timer`);
      const [, hour, minute] = /next_elapse=.* (\d\d):(\d\d):/.exec(timer) ?? [];
      return { hour: Number(hour), minute: Number(minute) };
    }),
  );
const backupMinutes = async (hosts: string[]) =>
  (await nextStarts("backup", hosts)).map(({ minute }) => minute);
const verifyHours = async (hosts: string[]) => (await nextStarts("verify", hosts)).map(({ hour }) => hour);

for (const [prefix, shape, extra] of [
  ["m", COMPACT, { masters: 4 }],
  ["e", EXTERNAL, { etcd: 4 }],
] as const)
  describe(`a replacement in two runs, with ${shape.topology} etcd`, () => {
    const hosts = (...numbers: number[]) => numbers.map((n) => `${prefix}${n}`);
    withNewHosts(shape);
    after(removeAll);

    it("first adds a fourth member, whose snapshots lie between those of the others", async () => {
      await up();
      await addHost(`${prefix}4`, { ...shape, ...extra });
      await up();
      assert.deepEqual(await backupMinutes(hosts(1, 4, 2, 3)), [0, 10, 20, 40]);
      assert.deepEqual(await verifyHours(hosts(1, 4, 2, 3)), [0, 4, 8, 16]);
    });

    it("then removes the old one, whose turn the new one takes", async () => {
      await deleteLines(`${prefix}1`);
      await up();
      await assertWiped(`${prefix}1`);
      assert.deepEqual(await backupMinutes(hosts(4, 2, 3)), [0, 20, 40]);
    });

    it("leaves a cluster in which a dead host is replaced, while the turns move", async () => {
      await kill(lab, `${prefix}2`);
      await setLost(`${prefix}2`);
      await restoreLines(`${prefix}1`);
      await up();
      assert.deepEqual(await backupMinutes(hosts(1, 4, 3)), [0, 20, 40]);
    });
  });
