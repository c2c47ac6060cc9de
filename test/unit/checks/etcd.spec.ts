import { strict as assert } from "node:assert";
import { withFakeCluster, healthy, type FakeCluster } from "./fakeCluster";

describe("the checks of etcd", () => {
  const { run, seen } = withFakeCluster();
  const fast = (check: string, change: Partial<FakeCluster>, ...args: string[]) =>
    seen(check, change, "--fast", ...args);
  const members = "etcd=10.0.0.1,10.0.0.2,10.0.0.3";

  it("names a member that does not answer, with its error", () => {
    const etcd = { ...healthy().etcd, "10.0.0.2": "curl: (7) Failed to connect\n" };
    assert.equal(fast("etcd", { etcd }, members), "fail 10.0.0.2: curl: (7) Failed to connect");
  });
  it("fails if the database has reached its quota", () => {
    const full = '{"health":"false","reason":"ALARM NOSPACE"}# HELP\netcd_server_has_leader 1\n';
    const etcd = { ...healthy().etcd, "10.0.0.2": full, "10.0.0.3": full };
    assert.match(fast("etcd-space", { etcd }, members) ?? "", /^fail the database reached its quota/);
    assert.equal(fast("etcd", { etcd }, members), "ok 3 of 3 members are healthy");
  });
  it("warns from 80 % of the quota on", () => {
    const metrics = (size: number) =>
      `etcd_server_quota_backend_bytes 8e+09\netcd_mvcc_db_total_size_in_bytes ${size}e+09\netcd_mvcc_db_total_size_in_use_in_bytes 1.6e+09\n`;
    const space = (size: number) => {
      const etcd = { ...healthy().etcd, "10.0.0.3": (healthy().etcd["10.0.0.3"] ?? "") + metrics(size) };
      return fast("etcd-space", { etcd }, members);
    };
    assert.equal(space(4), "ok the database fills 50 % of its quota");
    assert.equal(space(6.4), "warn the database fills 80 % of its quota on 10.0.0.3, 25 % of it in use");
  });
  it("warns if the loss of one more member would cost the quorum", () => {
    const dead = "curl: (7) Failed to connect\n";
    const one = { ...healthy().etcd, "10.0.0.2": dead };
    const quorum = (etcd: FakeCluster["etcd"]) => fast("etcd-quorum", { etcd }, members) ?? "";
    assert.equal(quorum(healthy().etcd), "");
    assert.equal(quorum(one), "warn 2 of 3 members are healthy: one more lost, and the API stops");
    assert.match(quorum({ ...one, "10.0.0.3": dead }), /^fail 1 of 3 members are healthy and 2 are needed/);
  });
  it("advises to start the kubelet for stacked members, which have no service of their own", () => {
    const dead = "curl: (7) Failed to connect\n";
    const etcd = { ...healthy().etcd, "10.0.0.2": dead, "10.0.0.3": dead };
    const next = (masters: string) =>
      run({ etcd }, "--fast", members, masters).findings.find(({ check }) => check === "etcd-quorum")?.next;
    assert.match(next("masters=10.0.0.1,10.0.0.2,10.0.0.3") ?? "", /systemctl start kubelet/);
    assert.match(next("masters=10.0.0.4") ?? "", /systemctl start etcd/);
  });
  it("needs exactly one leader", () => {
    const etcd = { ...healthy().etcd, "10.0.0.2": healthy().etcd["10.0.0.1"] ?? "" };
    assert.equal(fast("etcd-leader", { etcd }, members), "fail 2 leaders: 10.0.0.1, 10.0.0.2");
  });
  it("fails for a member that is not in the config", () => {
    assert.equal(
      fast("etcd-members", {}, "etcd=10.0.0.1,10.0.0.2"),
      "fail etcd lists 3 members, the config 2",
    );
  });
  it("warns if its members are unknown", () => {
    assert.equal(fast("etcd", {}), "warn not checked: no members were named");
  });
});
