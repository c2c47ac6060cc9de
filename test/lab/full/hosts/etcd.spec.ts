import { strict as assert } from "node:assert";
import * as hosts from "../../../../lab/hosts/hosts";
import { assertApiServersStartedInTurn, uptime } from "../../support/apiServers";
import { failingUpWithClients, withClients, withSampleCluster } from "../../support/clients";
import { EXTERNAL, MASTERS } from "../../support/cluster";
import { etcdctl } from "../../support/etcd";
import { assertNoLogins, assertWiped } from "../../support/hostAssertions";
import { addHost, deleteLines, restoreLines, setLost } from "../../support/hostLines";
import { secondsToMessage } from "../../support/eventLog";
import { failingUp, lab, runOn, up } from "../../support/lab";
import { reinstall } from "../../support/reinstall";
import { eventually } from "../../support/timeouts";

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

/** Makes the member on e1 the leader. Only the present leader can do that. */
const letE1Lead = async () => {
  const id = /^(\w+), started, e1,/m.exec(await etcdctl("e1", "member list"))?.[1];
  assert(id);
  for (const member of ["e2", "e3"]) await etcdctl(member, `move-leader ${id} || true`);
};

/** How often a leader has asked one of the members that stay to take over. */
async function handOvers(): Promise<number> {
  const count = "journalctl -u etcd | grep -c 'received MsgTimeoutNow' || true";
  return Number(await runOn("e2", count)) + Number(await runOn("e3", count));
}

/** Hosts that an exchange of a member does not concern. */
const OTHERS = ["w1", "w2"];

describe("a host of external etcd", () => {
  withSampleCluster(EXTERNAL);

  it("is exchanged without a login to workers", async () => {
    await letE1Lead();
    await addHost("e4", { ...EXTERNAL, etcd: 4 });
    await deleteLines("e1");
    const [since, handOversBefore] = [await uptime(), await handOvers()];
    await assertNoLogins(OTHERS, () => withClients(up));
    await assertApiServersStartedInTurn(since);
    assert.equal(await handOvers(), handOversBefore + 1, "e1 did not hand on the lead");
    assert.deepEqual(await members("e2"), ["e2", "e3", "e4"]);
    await assertWiped("e1");
    const servers = ["202", "203", "204"].map((last) => `https://192.168.10.${last}:2379`).join(",");
    assert.deepEqual(await etcdServers(), [servers, servers, servers]);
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

  it("leaves dead, by `lost: true`, while another one takes its place", async () => {
    await hosts.kill(lab, "e2");
    await setLost("e2");
    await restoreLines("e1");
    await withClients(up);
    assert.deepEqual(await members("e3"), ["e1", "e3", "e4"]);
    await deleteLines("e2");
    await up();
  });

  it("comes back reinstalled, with its new host key", async () => {
    await reinstall(["e3"], EXTERNAL);
    await withClients(up);
    assert.deepEqual(await members("e1"), ["e1", "e3", "e4"]);
  });

  it("whose lines are deleted although it is dead leaves too, and the error names the way out", async () => {
    await hosts.kill(lab, "e4");
    await deleteLines("e4");
    assert.match(await failingUpWithClients(), /e4 left the cluster, but can't be wiped.*lost: true/);
    assert((await secondsToMessage(/e4 .*put its entry back.*lost: true/)) < 60);
    assert.deepEqual(await members("e1"), ["e1", "e3"]);
  });

  it("that was removed and returns does not rejoin by itself, and joins anew with its old disk", async () => {
    await hosts.start(lab, "e4");
    await restoreLines("e4");
    assert.match(await failingUp(), /e4 is in the config, but its removal has begun/);
    await setLost("e4");
    await up();
    await secondsToMessage(/e4 has `lost: true` in the config, but answers by ssh/);
    assert.deepEqual(await members("e1"), ["e1", "e3"]);
    await setLost("e4", false);
    await withClients(up);
    assert.deepEqual(await members("e1"), ["e1", "e3", "e4"]);
  });

  it("is not wiped while its member votes, also without a quorum, as it may have the last data", async () => {
    const others = (action: string) =>
      Promise.all(["e3", "e4"].map((host) => runOn(host, `systemctl ${action} etcd`)));
    const wipe = () => runOn("e1", "cd && bash .ha-kubernetes-etcd.sh wipe host=e1 address=192.168.10.201");
    await assert.rejects(wipe, /was not wiped, as its member still votes in etcd/);
    await others("stop");
    await assert.rejects(wipe, /was not wiped, as its member still votes in etcd/);
    await others("start");
    await eventually(60, () => etcdctl("e1", "endpoint health --cluster"));
  });
});
