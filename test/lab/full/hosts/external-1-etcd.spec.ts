import { strict as assert } from "node:assert";
import * as hosts from "../../../../lab/hosts/hosts";
import { assertApiServersStartedInTurn, uptime } from "../../support/apiServers";
import { withClients, withSampleCluster } from "../../support/clients";
import { EXTERNAL, MASTERS } from "../../support/cluster";
import { etcdctl } from "../../support/etcd";
import { assertNoLogins, assertWiped } from "../../support/hostAssertions";
import { backupMinutes } from "../../support/hostChanges";
import { addHost, deleteLines, setLost } from "../../support/hostLines";
import { lab, runOn, up } from "../../support/lab";
import { eventually, sleep } from "../../support/timeouts";

/** Names of etcd's voting members, as this host's member knows them. */
const members = async (host: string) =>
  (await etcdctl(host, "member list"))
    .split("\n")
    .map((line) => line.split(", "))
    .filter(([, , , , , learner]) => learner === "false")
    .map(([, , name = ""]) => name)
    .sort((a, b) => a.localeCompare(b));

/** Addresses of etcd that each API server has. */
const etcdServers = () =>
  Promise.all(
    MASTERS.map((master) =>
      runOn(master, "sed -n 's/.*--etcd-servers=//p' /etc/kubernetes/manifests/kube-apiserver.yaml"),
    ),
  );

/** Makes the member on e4 the leader. Only the present leader can do that. */
const letE4Lead = async () => {
  const id = /^(\w+), started, e4,/m.exec(await etcdctl("e4", "member list"))?.[1];
  assert(id);
  for (const member of ["e2", "e3"]) await etcdctl(member, `move-leader ${id} || true`);
};

/** How often a leader has asked one of the members besides e4 to take over. */
async function handOvers(): Promise<number> {
  const count = "journalctl -u etcd | grep -c 'received MsgTimeoutNow' || true";
  const counts = await Promise.all(["e1", "e2", "e3"].map((host) => runOn(host, count)));
  return counts.reduce((sum, one) => sum + Number(one), 0);
}

/** Hosts that an exchange of a member does not concern. */
const OTHERS = ["w1", "w2"];

describe("a host of external etcd", () => {
  withSampleCluster(EXTERNAL);

  it("leaves dead, by `lost: true`, while another one takes its place and its turn", async () => {
    await hosts.kill(lab, "e1");
    await setLost("e1");
    await addHost("e4", { ...EXTERNAL, etcd: 4 });
    await withClients(up);
    assert.deepEqual(await members("e2"), ["e2", "e3", "e4"]);
    assert.deepEqual(await backupMinutes("e4", "e2", "e3"), [0, 20, 40]);
  });

  it("that stays keeps the new members, also when it restarts twice", async () => {
    for (let i = 0; i < 2; i++) await runOn("e2", "systemctl restart etcd");
    assert.equal(
      await runOn("e2", "journalctl -u etcd | grep -c 'configuration change failed' || true"),
      "0",
    );
  });

  it("that has joined serves again after a loss of power", async () => {
    await hosts.kill(lab, "e4");
    await hosts.start(lab, "e4");
    await eventually(60, () => etcdctl("e4", "endpoint health"));
  });

  it("that was removed does not rejoin by itself when it boots", async () => {
    await hosts.start(lab, "e1");
    await sleep(20_000);
    assert.deepEqual(await members("e2"), ["e2", "e3", "e4"]);
  });

  it("that leads is exchanged for one with its old disk, without a login to workers", async () => {
    await letE4Lead();
    await setLost("e1", false);
    await deleteLines("e4");
    const [since, handOversBefore] = [await uptime(), await handOvers()];
    await assertNoLogins(OTHERS, () => withClients(up));
    await assertApiServersStartedInTurn(since);
    assert.equal(await handOvers(), handOversBefore + 1, "e4 did not hand on the lead");
    assert.deepEqual(await members("e2"), ["e1", "e2", "e3"]);
    await assertWiped("e4");
    const servers = ["201", "202", "203"].map((last) => `https://192.168.10.${last}:2379`).join(",");
    assert.deepEqual(await etcdServers(), [servers, servers, servers]);
  });

  it("is not wiped while its member votes, also without a quorum, as it may have the last data", async () => {
    const others = (action: string) =>
      Promise.all(["e2", "e3"].map((host) => runOn(host, `systemctl ${action} etcd`)));
    const wipe = () => runOn("e1", "cd && bash .ha-kubernetes-etcd.sh wipe host=e1 address=192.168.10.201");
    await assert.rejects(wipe, /was not wiped, as its member still votes in etcd/);
    await others("stop");
    await assert.rejects(wipe, /was not wiped, as its member still votes in etcd/);
    await others("start");
    await eventually(60, () => etcdctl("e1", "endpoint health --cluster"));
  });
});
