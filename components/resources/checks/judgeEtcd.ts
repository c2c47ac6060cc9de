import type { Inspection } from "../../observe/inspection";
import { QUOTA_WARNING_PERCENT } from "../../spec/etcd";
import { quorum } from "../../spec/quorum";
import type { Expected } from "./expected";
import type { Finding } from "./findings";
import { fail, listed, ok, warn } from "./verdicts";

type Answer = ReturnType<typeof answerOf>;

/** Changes of the leader that are too many, in all and for each day. Reboots and upgrades cause a few each. */
const ELECTIONS = { total: 20, daily: 1 };

/** Whether all members are healthy, have a leader and enough space, and are those of the config. */
export function judgeEtcd({ etcd, masters, etcdFiles }: Expected, seen: Inspection): Finding[] {
  if (seen.etcd.length === 0) {
    const why = etcd.length === 0 ? "no members were named" : `no client certificate at ${etcdFiles.cert}`;
    return [warn("etcd", `not checked: ${why}`, "run it on a control plane node, with etcd=ADDRESS,...")];
  }
  const answers = etcd.map((address, i) => answerOf(address, seen.etcd[i] ?? ""));
  const bad = answers.flatMap(({ address, problem }) =>
    problem !== undefined ? `${address}: ${problem}` : [],
  );
  const [healthy, needed] = [etcd.length - bad.length, quorum(etcd.length)];
  const count = `${healthy} of ${etcd.length} members are healthy`;
  const logs =
    "on that host: journalctl -u etcd -n 50, or on a control plane node the files of etcd below /var/log/pods";
  const rejoin =
    healthy < needed
      ? ""
      : "; if its data is damaged, or its machine was rolled back to a snapshot: ha etcd rejoin HOST";
  const findings = [bad.length > 0 ? fail("etcd", listed(bad), logs + rejoin) : ok("etcd", count)];
  if (healthy < needed) {
    const stacked = etcd.join() === masters.join();
    const start = stacked ? "kubelet, which runs etcd as a static pod; journalctl -u kubelet -n 50" : "etcd";
    const next = `start the members that are down; on each: systemctl start ${start}`;
    return [
      ...findings,
      fail("etcd-quorum", `${count} and ${needed} are needed: nothing can be read or written`, next),
    ];
  }
  if (healthy === needed && bad.length > 0) {
    const next = "ha etcd status names it; then docs/operations/recovery/etcd-member.md";
    findings.push(warn("etcd-quorum", `${count}: one more lost, and the API stops`, next));
  }
  findings.push(...space(answers));
  const leaders = answers.filter(({ leads }) => leads).map(({ address }) => address);
  const named = `${leaders.length} leaders${leaders.length > 0 ? `: ${listed(leaders)}` : ""}`;
  if (leaders.length !== 1)
    return [...findings, fail("etcd-leader", named, "etcdctl endpoint status --cluster -w table")];
  findings.push(manyElections(answers, seen.now) ?? ok("etcd-leader", listed(leaders)));
  // A member that has left the config may still be in the list, and count for the quorum.
  const { members, nodes, problem } = seen.observation;
  // Without the nodes, the problem may be the API's, which has its own finding.
  if (!members && nodes && problem !== undefined)
    findings.push(fail("etcd-members", `the members can't be listed: ${problem}`, "ha etcd status"));
  const learns = members?.some(({ learner }) => learner) === true;
  if (members && (members.length !== etcd.length || learns)) {
    const text = `etcd lists ${members.length} members, the config ${etcd.length}${learns ? "; one is a learner" : ""}`;
    findings.push(fail("etcd-members", text, "etcdctl member list -w table"));
  }
  return findings;
}

function answerOf(address: string, text: string) {
  const metric = (name: string): number => Number(new RegExp(`^etcd_${name} (.*)`, "m").exec(text)?.[1]);
  const total = (name: string): number =>
    [...text.matchAll(new RegExp(`^etcd_${name}\\S* (.*)`, "gm"))].reduce(
      (sum, [, value]) => sum + Number(value),
      0,
    );
  const mean = (name: string): string => {
    const count = total(`${name}_seconds_count`);
    return count > 0 ? `${((1000 * total(`${name}_seconds_sum`)) / count).toFixed(1)} ms` : "unknown";
  };
  const size = metric("mvcc_db_total_size_in_bytes");
  const full = text.includes("ALARM NOSPACE");
  const leaderless = metric("server_has_leader") === 1 ? undefined : "knows no leader";
  return {
    address,
    full,
    // With a full database every member calls itself unhealthy, but it still answers and votes.
    problem: full
      ? undefined
      : text.includes('"health":"true"')
        ? leaderless
        : text.split("\n")[0]?.slice(0, 120),
    leads: metric("server_is_leader") === 1,
    elections: metric("server_leader_changes_seen_total"),
    started: Number(/^process_start_time_seconds (.*)/m.exec(text)?.[1]) * 1000,
    latency: `disk ${mean("disk_wal_fsync_duration")}, peers ${mean("network_peer_round_trip_time")}`,
    fill: Math.floor((size * 100) / metric("server_quota_backend_bytes")),
    inUse: Math.floor((metric("mvcc_db_total_size_in_use_in_bytes") * 100) / size),
  };
}

function manyElections(answers: readonly Answer[], now: number): Finding | undefined {
  const days = ({ started }: Answer): number => (now - started) / 86_400_000;
  const found = answers.find((one) => one.elections > Math.max(ELECTIONS.total, ELECTIONS.daily * days(one)));
  const latencies = answers.map(({ address, latency }) => `${address}: ${latency}`).join("; ");
  return (
    found &&
    warn(
      "etcd-leader",
      `it has changed ${found.elections} times in ${days(found).toFixed(1)} days; mean latency on ${latencies}`,
      "ha etcd status; give a member with more than 10 ms a faster disk or network, and look for overloaded CPUs",
    )
  );
}

function space(answers: readonly Answer[]): Finding[] {
  if (answers.some(({ full }) => full))
    return [
      fail(
        "etcd-space",
        "the database reached its quota: nothing can be written (alarm NOSPACE)",
        "ha etcd alarms --fix",
      ),
    ];
  const [worst] = answers.filter(({ fill }) => fill >= 0).sort((a, b) => b.fill - a.fill);
  if (!worst) return [];
  const seen = `the database fills ${worst.fill} % of its quota`;
  if (worst.fill < QUOTA_WARNING_PERCENT) return [ok("etcd-space", seen)];
  const next = "ha etcd defrag; if much is in use, raise etcd.quotaGiB";
  return [warn("etcd-space", `${seen} on ${worst.address}, ${worst.inUse} % of it in use`, next)];
}
