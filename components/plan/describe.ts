/** A plan for people. */
import type { Observation } from "../observe/observation";
import { firstOf } from "../spec/lists";
import { quorum } from "../spec/quorum";
import { plural } from "../spec/rules";
import { SINGLE_REPLICAS, singleReplicas } from "./evictions";
import { remainingBalancers, votesOf } from "./hostRefusals";
import { downIn, type MemberPlan, type Voter } from "./members";
import { nameOf } from "./membership";
import { stepsOf, type Plan } from "./plan";
import { closedBudgets, countPodsToMove } from "./pods";
import { upgradeBegins } from "./restarts";
import type { Step } from "./step";
import type { VolumeFate } from "./volumes";
import { namesIn, type Wanted } from "./wanted";

/** Names in one line. */
const MOST = 10;

/** What a plan costs, and its steps; no line for an empty plan. The steps and the claims are never cut. */
export function describePlan(made: Plan): string[] {
  const { wanted, seen, membership, fates } = made.basis;
  const listed = new Set(namesIn(wanted.hosts));
  const departed = wanted.known.flatMap(({ name }) => (name === undefined || listed.has(name) ? [] : [name]));
  const lost = new Set([
    ...membership.departures.lost,
    ...namesIn(wanted.lost).filter((name) => departed.includes(name)),
  ]);
  const leaving = [...new Set(departed)].filter((name) => !lost.has(name));
  const votes = votesOf(made.basis);
  const counts = seen.workloads && countPodsToMove(seen.workloads);
  const steps = stepsOf(made).flatMap((step) => describeStep(step, counts) ?? []);
  return [
    ...line("Hosts", [
      ...verb(namesIn(membership.joining), "joins", "join"),
      ...verb(leaving, "leaves", "leave"),
      ...verb([...lost], "is lost", "are lost"),
    ]),
    ...sameMachines(made),
    ...line("Votes in etcd", votes ? describeVotes(votes) : []),
    ...line(
      "Disruption budgets that allow no eviction now",
      seen.workloads ? closedBudgets(seen.workloads, drainedBy(made)) : [],
    ),
    ...line(SINGLE_REPLICAS, singleReplicas(seen.workloads?.pods ?? [], drainedBy(made))),
    ...claims("Claims that are deleted with their volumes; their pods start empty", fates, "deleted"),
    ...claims(
      "Claims that stay bound to a lost host, until you delete them (docs/operations/storage.md#when-a-node-leaves)",
      fates,
      "kept",
    ),
    ...(steps.length > 0 ? ["Steps:", ...steps.map((text, i) => `  ${i + 1}. ${text}`)] : []),
  ];
}

/** What only the running cluster can tell about this plan, and did not. @param read the observation without assumptions */
export function notChecked(made: Plan, read: Observation): string[] {
  const { wanted, seen, membership } = made.basis;
  const { lost, leaving } = membership.departures;
  const [drained, balancers] = [drainedBy(made), namesIn(remainingBalancers(wanted))];
  return [
    ...(votesOf(made.basis) && !read.members ? ["votes in etcd"] : []),
    ...(balancers.length > 0 && !read.balancers ? [`load balancer ${few(balancers, " or ")}`] : []),
    ...(upgradeBegins(wanted, seen) && !read.deprecatedApis ? ["health", "removed APIs"] : []),
    ...(drained.length > 0 && !read.workloads ? [`pods and budgets on ${few(drained)}`] : []),
    ...(lost.length + leaving.length > 0 && !read.storage
      ? [`volumes on ${few([...leaving, ...lost])}`]
      : []),
  ];
}

/** A step in a line; undefined for one that only looks. @param counts by node, its pods that move */
export function describeStep(step: Step, counts?: ReadonlyMap<string, number>): string | undefined {
  const pods = (nodes: readonly string[]): string => {
    const count = nodes.reduce((sum, node) => sum + (counts?.get(node) ?? 0), 0);
    return counts ? `, ${plural(count, "pod")} to move` : "";
  };
  switch (step.do) {
    case "restart": {
      const { hosts, action, drain = [], programs = [] } = step;
      const what =
        action.phase === "reboot"
          ? `reboot ${hosts.join(", ")}`
          : `restart on ${hosts.join(", ")}: ${programs.join(", ")}`;
      return drain.length > 0 ? `${what}; drained${pods(drain)}` : what;
    }
    case "snapshot":
      return "take a snapshot of etcd";
    case "bootstrap":
      return "write the package's rights and policies";
    case "admit":
      return `admit ${step.nodes.join(", ")} again`;
    case "register":
      return `register the missing nodes ${step.nodes.join(", ")}`;
    case "reopen":
      return `uncordon ${step.nodes.join(", ")}`;
    case "release":
      return `let the pods of the dead ${step.nodes.join(", ")} start elsewhere`;
    case "join":
      return `join ${step.hosts.join(", ")}`;
    case "await":
      return `wait until ${step.nodes.join(", ")} can take pods`;
    case "cordon":
      return `cordon ${step.nodes.join(", ")}`;
    case "drain":
      return `drain ${step.nodes.join(", ")}${pods(step.nodes)}`;
    case "deleteClaims":
      return step.claims.length > 0
        ? `delete the claims ${step.claims.map(({ claim }) => claim).join(", ")}`
        : undefined;
    case "bar":
      return `bar ${step.node} from the cluster${step.servesApi ? ", which ends its control plane" : ""}`;
    case "removeMember":
      return `remove the etcd member ${nameOf(step.member)}`;
    case "deleteNode":
      return `delete the node ${step.node}`;
    case "note":
      return "note the config's nodes in the cluster";
    case "publish":
      return "update kubeadm's configuration, kube-proxy and CoreDNS";
    case "reach":
      return undefined;
  }
}

function drainedBy(made: Plan): string[] {
  return stepsOf(made).flatMap((step) =>
    step.do === "drain" ? step.nodes : step.do === "restart" ? (step.drain ?? []) : [],
  );
}

/** A machine that gets another address needs another name too, and is reset when it joins under that. */
function sameMachines({ basis: { wanted, membership, fates } }: Plan): string[] {
  const { lost, leaving } = membership.departures;
  const departing = ({ name = "" }: Wanted["known"][number]): boolean =>
    lost.includes(name) || leaving.includes(name);
  const earlier = [...wanted.known, ...wanted.lost].filter(departing);
  return membership.joining.flatMap(({ name, ssh }) => {
    const old = ssh && earlier.find((host) => host.ssh?.hostKey === ssh.hostKey)?.name;
    if (old === undefined) return [];
    const data = fates.filter(({ nodes }) => nodes.includes(old)).map(({ claim }) => claim);
    return [
      `${name} has the host key of ${old}, so it is the same machine, or a clone of it. The same machine is reset when it joins, and the pods of ${old} end without a drain. ` +
        `Local volumes stay bound to the name ${old}, so no pod can use their data any more${data.length > 0 ? `: ${data.join(", ")}` : ""}`,
    ];
  });
}

function claims(title: string, fates: readonly VolumeFate[], fate: VolumeFate["fate"]): string[] {
  const list = fates
    .filter((volume) => volume.fate === fate)
    .map(({ claim, nodes }) => `${claim} (on ${nodes.join(", ")})`);
  return list.length === 0 ? [] : [`${title}: ${list.join("; ")}`];
}

/** Healthy members, all members and the votes that a write needs: now, and after each step. */
function describeVotes({ voters, steps }: MemberPlan): string[] {
  const down = downIn(voters);
  const count = (now: readonly Voter[]): string =>
    `${now.length - downIn(now).length} of ${now.length}, ${quorum(now.length)} needed`;
  return [
    `${count(voters)}${down.length > 0 ? ` (down: ${few(down)})` : ""}`,
    ...steps.map((step) => `${step.joins ? "with" : "without"} ${step.name}: ${count(step.voters)}`),
  ];
}

function verb(names: readonly string[], one: string, more: string): string[] {
  return names.length === 0 ? [] : [`${few(names)} ${names.length === 1 ? one : more}`];
}

function line(title: string, parts: readonly string[]): string[] {
  return parts.length === 0 ? [] : [`${title}: ${few(parts, "; ")}`];
}

function few(list: readonly string[], separator?: string): string {
  return firstOf(list, MOST, separator);
}
