import { itFinds, member, NOW, type FakeCluster } from "./fakeCluster";

describe("the checks of etcd", () => {
  const etcd = "10.0.0.1,10.0.0.2,10.0.0.3";
  const DEAD = "curl: (7) Failed to connect\n";
  const FULL = '{"health":"false","reason":"ALARM NOSPACE"}\netcd_server_has_leader 1\n';
  /** The answers of the second member and the third. */
  const answers =
    (second: string, third = member()) =>
    (cluster: FakeCluster) =>
      Object.assign(cluster.outputs, { "10.0.0.2:2379": second, "10.0.0.3:2379": third });
  const size = (gigabytes: number) =>
    answers(
      `${member()}etcd_server_quota_backend_bytes 8e+09\netcd_mvcc_db_total_size_in_bytes ${gigabytes}e+09\netcd_mvcc_db_total_size_in_use_in_bytes 1.6e+09\n`,
    );
  const elections = (count: number, days: number) =>
    answers(
      `${member()}etcd_server_leader_changes_seen_total ${count}\nprocess_start_time_seconds ${NOW / 1000 - days * 86400}\n` +
        "etcd_disk_wal_fsync_duration_seconds_sum 9\netcd_disk_wal_fsync_duration_seconds_count 100\n" +
        'etcd_network_peer_round_trip_time_seconds_sum{To="a"} 0.3\netcd_network_peer_round_trip_time_seconds_count{To="a"} 100\n',
    );
  const listing =
    (...learners: boolean[]) =>
    (cluster: FakeCluster) =>
      (cluster.observation = {
        members: learners.map((learner) => ({ id: "1", address: "", learner, healthy: true, leads: false })),
      });

  itFinds({ fast: "yes", etcd }, [
    [
      "name a member that does not answer",
      "fail etcd: 10.0.0.2: curl: (7) Failed to connect ->",
      answers(DEAD),
    ],
    ["name a member without a leader", "fail etcd: 10.0.0.2: knows no leader", answers('{"health":"true"}')],
    ["fail for a full database", "fail etcd-space: the database reached its quota", answers(FULL, FULL)],
    ["count its members as healthy", "ok etcd: 3 of 3", answers(FULL, FULL)],
    [
      "warn of many elections",
      /^warn etcd-leader: .*900 .*10\.0\.0\.2: disk 90\.0 ms, peers 3\.0 ms/,
      elections(900, 300),
    ],
    ["accept those of a year's reboots", "ok etcd-leader", elections(60, 365)],
    ["accept those of a fresh upgrade", "ok etcd-leader", elections(6, 0.01)],
    [
      "advise a rejoin for a member that was rolled back",
      /^fail etcd: .*rolled back.*ha etcd rejoin/,
      answers(DEAD),
    ],
    ["accept half of the quota", "ok etcd-space: the database fills 50 %", size(4)],
    [
      "warn from 80 % on",
      "warn etcd-space: the database fills 80 % of its quota on 10.0.0.2, 25 % of it in use",
      size(6.4),
    ],
    ["warn if no other member may fail", "warn etcd-quorum: 2 of 3", answers(DEAD)],
    [
      "fail without a quorum",
      /^fail etcd-quorum: 1 of 3 .* 2 are needed.*systemctl start etcd/,
      answers(DEAD, DEAD),
    ],
    [
      "advise the kubelet for stacked members",
      /^fail etcd-quorum: .*systemctl start kubelet/,
      answers(DEAD, DEAD),
      { masters: etcd },
    ],
    ["need exactly one leader", "fail etcd-leader: 2 leaders: 10.0.0.1, 10.0.0.2", answers(member(1))],
    [
      "fail for a member that is not in the config",
      "fail etcd-members: etcd lists 4 members, the config 3",
      listing(false, false, false, false),
    ],
    [
      "fail if the members can't be listed",
      /^fail etcd-members: .*timeout/,
      (cluster) => (cluster.observation = { problem: "timeout" }),
    ],
    ["fail for a learner", /^fail etcd-members: .*learner/, listing(false, false, true)],
    [
      "warn if the members are unknown",
      "warn etcd: not checked: no members were named",
      () => undefined,
      { etcd: "" },
    ],
    [
      "warn without a client certificate",
      "warn etcd: not checked: no client certificate",
      answers(""),
      { etcd: "10.0.0.2" },
    ],
  ]);
});
