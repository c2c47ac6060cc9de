import type { Inspection } from "../../observe/inspection";
import { QUOTA_WARNING_PERCENT } from "../../spec/etcd";
import { quorum } from "../../spec/quorum";
import type { Expected } from "./expected";
import type { Finding } from "./findings";
import { fail, listed, ok, warn } from "./verdicts";

type Answer = ReturnType<typeof answerOf>;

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
  const findings = [bad.length > 0 ? fail("etcd", listed(bad), logs) : ok("etcd", count)];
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
  findings.push(ok("etcd-leader", listed(leaders)));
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
    fill: Math.floor((size * 100) / metric("server_quota_backend_bytes")),
    inUse: Math.floor((metric("mvcc_db_total_size_in_use_in_bytes") * 100) / size),
  };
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
