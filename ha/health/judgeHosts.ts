import { sshCommand, VERIFY_HOST_KEY } from "../../components/host/sshLogin";
import type { Access } from "../../components/access";
import type { Finding } from "../../components/resources/checks/findings";
import { judgeCertificates } from "./certificates";
import { fail, listed, ok, warn } from "./findings";
import type { HostFacts } from "./hostFacts";
import { hasRole } from "../../components/spec/hosts/roles";

/** Used space of a file system in percent at which there is a warning or a failure. The kubelet evicts pods at 85 to 90 %. */
const DISK = { warn: 80, fail: 90 };

/**
 * Seconds by which clocks may differ. With a larger difference, leases and new certificates are judged wrongly and logs can't be
 * compared.
 */
const CLOCK_SECONDS = 2;

/** Limits of the backup: intervals without a new snapshot or copy, days without a verified copy, and days without stored keys. */
const BACKUP = { missed: 3, verifiedDays: 2, keysDays: 1 };

/** Findings about the hosts, from the facts of all of them. */
export function judgeHosts(access: Access, facts: readonly HostFacts[], now = Date.now()): Finding[] {
  const unreachable = facts.filter(({ error }) => error !== undefined);
  const answering = facts.filter(({ error }) => error === undefined);
  if (answering.length === 0) return [hosts(unreachable, facts)];
  return [
    hosts(unreachable, facts),
    services(answering),
    readOnly(answering) ?? disks(answering),
    clocks(answering),
    ...judgeCertificates(answering),
    ...(facts.some(({ host }) => hasRole(host, "loadbalancer")) ? balancers(access, answering) : []),
    backup(answering, now / 1000),
  ];
}

function hosts(unreachable: readonly HostFacts[], all: readonly HostFacts[]): Finding {
  const silent = unreachable.filter(({ alive }) => alive !== true);
  const first = silent[0] ?? unreachable[0];
  if (!first) return ok("hosts", `all ${all.length} answer by ssh`);
  const names = (list: readonly HostFacts[]): string => listed(list.map(({ host }) => host.name));
  const reason = first.reason ?? first.error ?? "";
  const alive = unreachable.filter((one) => one.alive === true);
  const unread = `running, but can't be read: ${names(alive)}`;
  if (silent.length === 0) return fail("hosts", `${unread} (${reason})`, `${ssh(first)} uptime`);
  return fail(
    "hosts",
    `unreachable: ${names(silent)} (${reason})${alive.length > 0 ? `; ${unread}` : ""}`,
    first.otherKey === true
      ? VERIFY_HOST_KEY
      : `switch the host on, or look at its console; then: ${ssh(first)} uptime; if it is permanently lost: docs/operations/dead-host.md`,
  );
}

function services(facts: readonly HostFacts[]): Finding {
  const bad = facts.flatMap((one) =>
    Object.entries(one.units)
      .filter(([, state]) => state !== "active")
      .map(([unit, state]) => ({ one, unit, text: `${unit} on ${one.host.name} is ${state}` })),
  );
  const [first] = bad;
  if (!first) return ok("services", "all enabled services are active");
  const log = `journalctl -u ${first.unit} -n 30`;
  return fail(
    "services",
    listed(bad.map(({ text }) => text)),
    // An etcd that fails or restarts again and again mostly has damaged data.
    first.unit === "etcd" && first.one.units["etcd"] !== "inactive"
      ? `ha etcd rejoin ${first.one.host.name}, if its log says that its data is damaged or gone: ${ssh(first.one)} ${log}`
      : `${ssh(first.one)} 'systemctl start ${first.unit}; ${log}'`,
  );
}

function readOnly(facts: readonly HostFacts[]): Finding | undefined {
  const first = facts.find((one) => one.readOnly.length > 0);
  const paths = facts.flatMap((one) => one.readOnly.map((path) => `${path} of ${one.host.name}`));
  return (
    first &&
    fail(
      "disks",
      `read-only: ${listed(paths)}`,
      `${ssh(first)} journalctl -k -p err -n 30; repair the disk or its file system, then reboot the host`,
    )
  );
}

function disks(facts: readonly HostFacts[]): Finding {
  const all = facts
    .flatMap((one) => Object.entries(one.disks).map(([path, full]) => ({ one, path, full })))
    .sort((a, b) => b.full - a.full);
  const high = all.filter(({ full }) => full >= DISK.warn);
  const text = (list: typeof all) =>
    list.map(({ one, path, full }) => `${path} of ${one.host.name} ${full} %`);
  const [first] = all;
  if (!first) return warn("disks", "no host lists its file systems", "df -h");
  if (high.length === 0) return ok("disks", `the fullest is ${listed(text([first]))}`);
  const next = `${ssh(first.one)} 'du -xh --max-depth=3 ${first.path} | sort -h | tail'; docs/operations/recovery/full-disk.md lists what can be deleted`;
  return (first.full >= DISK.fail ? fail : warn)("disks", `filling: ${listed(text(high))}`, next);
}

function clocks(facts: readonly HostFacts[]): Finding {
  const wrong = wrongClocks(facts, CLOCK_SECONDS);
  const [first] = wrong.keys();
  if (!first) return ok("clocks", `within ${CLOCK_SECONDS} s of each other`);
  const text = [...wrong].map(([{ host }, ahead]) => `${host.name} by ${ahead.toFixed(1)} s`);
  return fail("clocks", `differ: ${listed(text)}`, `${ssh(first)} timedatectl timesync-status`);
}

/** The hosts whose clocks are wrong by more than `seconds`, with the seconds by which each is ahead. */
export function wrongClocks(facts: readonly HostFacts[], seconds: number): Map<HostFacts, number> {
  const sorted = [...facts].sort((a, b) => (a.clock ?? 0) - (b.clock ?? 0));
  // The median counts as the right time, because this machine's own clock may be wrong.
  const { clock: right = 0, clockTolerance: ofMedian = 0 } = sorted[Math.floor(sorted.length / 2)] ?? {};
  const wrong = sorted.filter(
    ({ clock = 0, clockTolerance = 0 }) => Math.abs(clock - right) > seconds + clockTolerance + ofMedian,
  );
  return new Map(wrong.map((one) => [one, (one.clock ?? 0) - right]));
}

function balancers({ endpoint, hosts: known }: Access, facts: readonly HostFacts[]): Finding[] {
  const pair = facts.filter(({ host }) => hasRole(host, "loadbalancer"));
  const [first] = pair;
  const masters = known.filter(({ role }) => role === "master").map(({ name }) => name);
  return first ? [owner(endpoint.address, pair, first), servers(pair, first, masters)] : [];
}

function owner(vip: string, pair: readonly HostFacts[], first: HostFacts): Finding {
  const owners = pair.filter((one) => one.vip).map(({ host }) => host.name);
  const next = `${ssh(first)} journalctl -u keepalived -n 30`;
  if (owners.length === 0) return fail("vip", `no load balancer has ${vip}`, next);
  if (owners.length === 1) return ok("vip", `${owners[0]} has ${vip}`);
  return fail(
    "vip",
    `${owners.join(" and ")} ${owners.length === 2 ? "both" : "all"} have ${vip}: they don't receive each other's VRRP packets`,
    next,
  );
}

function servers(pair: readonly HostFacts[], first: HostFacts, masters: readonly string[]): Finding {
  const unable = pair.find(({ backends }) => Object.keys(backends).length === 0);
  const next = `${ssh(unable ?? first)} journalctl -u haproxy -n 30`;
  const down = pair.flatMap(({ host, backends }) =>
    Object.entries(backends)
      // HAProxy knows a master for another minute after it has left the cluster.
      .filter(([name, state]) => masters.includes(name) && !state.startsWith("UP"))
      .map(([master]) => `${host.name} sees ${master} down`),
  );
  if (down.length > 0) return warn("load-balancers", listed(down), next);
  const ready = pair.filter(({ backends }) => Object.keys(backends).length > 0);
  if (ready.length > 1) return ok("load-balancers", `${ready.length} reach every API server`);
  const [alone = "none"] = ready.map(({ host }) => host.name);
  return warn("load-balancers", `only ${alone} can serve: no other load balancer can take over`, next);
}

function backup(facts: readonly HostFacts[], now: number): Finding {
  const withSnapshots = facts.filter(({ backup: own }) => "taken" in own);
  const [first] = withSnapshots;
  if (!first) {
    return warn(
      "backup",
      "etcd has no backup: if its disks are lost, the cluster is lost",
      "enable etcd.backup, then: pulumi up",
    );
  }
  const latest = (step: string) => Math.max(0, ...withSnapshots.map(({ backup: own }) => own[step] ?? 0));
  const [taken, stored, verified] = ["taken", "stored", "verified"].map(latest) as [number, number, number];
  const showLog = `${ssh(first)} 'systemctl list-timers; journalctl -u ha-kubernetes-etcd-backup -n 30'`;
  const interval = first.backup["interval"] ?? 3600;
  if (taken === 0) {
    return warn(
      "backup",
      "no snapshot of etcd yet; the first is taken ten minutes after a build",
      "ha backup now",
    );
  }
  if (now - taken > interval * BACKUP.missed) {
    return fail("backup", `the last snapshot of etcd is ${age(now - taken)} old`, showLog);
  }
  if (!withSnapshots.some(({ backup: own }) => "stored" in own)) {
    return warn(
      "backup",
      `${age(now - taken)} old, on the etcd hosts only: if their disks are lost, the cluster is lost`,
      "configure a remote store, etcd.backup.s3 or etcd.backup.ssh, then: pulumi up",
    );
  }
  if (stored === 0)
    return fail("backup", "the remote store has no copy yet", "ha backup now, which prints the reason");
  if (now - stored > interval * BACKUP.missed) {
    return fail(
      "backup",
      `the remote store's last copy is ${age(now - stored)} old`,
      "ha backup now, which prints the reason",
    );
  }
  const master = facts.find(({ backup: own }) => "keys" in own);
  const keys = Math.max(0, ...facts.map(({ backup: own }) => own["keys"] ?? 0));
  if (master && now - keys > BACKUP.keysDays * 86_400) {
    return warn(
      "backup",
      `the cluster's CAs and keys ${keys === 0 ? "are not in the remote store yet" : `were last stored ${age(now - keys)} ago`}`,
      `${ssh(master)} ha-kubernetes-etcd-backup take`,
    );
  }
  if (verified === 0) return warn("backup", "no copy was ever verified", "ha backup verify");
  if (now - verified > BACKUP.verifiedDays * 86_400) {
    return warn("backup", `the last copy was verified ${age(now - verified)} ago`, "ha backup verify");
  }
  return ok(
    "backup",
    `${age(now - stored)} old in the remote store; a copy was verified ${age(now - verified)} ago`,
  );
}

/** A duration in words, such as "12 minutes". */
function age(seconds: number): string {
  if (seconds > 2 * 86_400) return `${Math.floor(seconds / 86_400)} days`;
  return seconds > 7200 ? `${Math.floor(seconds / 3600)} hours` : `${Math.floor(seconds / 60)} minutes`;
}

function ssh({ host }: HostFacts): string {
  return sshCommand(host.ssh);
}
