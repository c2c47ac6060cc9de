import { strict as assert } from "node:assert";
import { engineOf } from "../../../../lab/up";
import { CAS, configureOwnCas } from "../../support/ownCas";
import { EXTERNAL, withCluster } from "../../support/cluster";
import { MEMBERS } from "../../../../lab/hostCommands";
import { quotas, upWithQuota } from "../../support/etcd";
import { assertUpChangesNothing, editConfig, failingUp, lab, runOn, progress, up } from "../../support/lab";
import { ApiProbe, textOf } from "../../../../lab/probes/apiProbe";
import { refusedPreview } from "../../support/preview";

/** When a member was last started, in seconds since the machine's boot. */
async function startedAt(host: string): Promise<number> {
  return Number(await runOn(host, "systemctl show -p ActiveEnterTimestampMonotonic --value etcd")) / 1e6;
}

describe("a change of a running cluster's config", () => {
  withCluster(EXTERNAL);

  it("is refused by the preview if it replaces the CAs; the error names each of them", async () => {
    const engine = await engineOf(lab);
    await configureOwnCas(engine);
    const output = await refusedPreview();
    for (const ca of CAS) {
      assert.match(output, new RegExp(`${ca}Cert \\(with ${ca}Key\\): sha256 [0-9A-F:]{95} was none when`));
      for (const part of ["Cert", "Key"]) await engine.pulumi(["config", "rm", `${ca}${part}`]);
    }
    await engine.pulumi(["preview", "--expect-no-changes"]);
  });

  it("to etcd's quota restarts the members one after the other, and the API keeps answering", async () => {
    const probe = await ApiProbe.start(lab);
    await upWithQuota(4);
    const answers = await probe.stop();
    progress.say(`etcd restarted for a new quota: ${textOf(answers)}`);
    assert(answers.answers > 10, "the client got no answers at all");
    assert(answers.gap < 8, `gap ${answers.gap} s`);
    assert.deepEqual(await quotas(), [4, 4, 4]);
    const times = (await Promise.all(MEMBERS.map(startedAt))).sort((a, b) => a - b);
    for (const [i, time] of times.slice(1).entries())
      assert(time - times[i]! > 0.5, `two members were started within ${time - times[i]!} s`);
  });

  it("to etcd's quota can be reverted", async () => {
    await upWithQuota(undefined);
    assert.deepEqual(await quotas(), [8, 8, 8]);
  });

  it("that fails half-way on a host is undone there when the edit is taken back", async () => {
    const onBalancers = (command: string) => Promise.all(["lb1", "lb2"].map((host) => runOn(host, command)));
    const intervals = () => onBalancers("awk '/advert_int/ { print $2 }' /etc/keepalived/keepalived.conf");
    const before = await intervals();
    // The last file that the phase writes can't be replaced.
    const note = "/var/lib/ha-kubernetes/peers";
    await onBalancers(`echo other >/run/other && mount --bind /run/other ${note}`);
    let section: object | undefined;
    await editConfig((cluster) => {
      section = cluster["loadBalancer"] as object | undefined;
      cluster["loadBalancer"] = { ...section, advertSeconds: 0.5 };
    });
    await failingUp();
    assert((await intervals()).includes("0.5"));

    await onBalancers(`umount ${note}`);
    await editConfig((cluster) => (cluster["loadBalancer"] = section));
    await up();
    assert.deepEqual(await intervals(), before);
    await assertUpChangesNothing();
  });
});
