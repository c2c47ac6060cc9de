import { allowedRange, isAllowedCount, type Counted } from "../components/spec/hosts/allowedCounts";
import { formatRange, PROFILE_NAMES, PROFILES } from "../components/spec/profiles";
import { quorum } from "../components/spec/quorum";
import { at, listAt, textAt, type Planned, type Rule } from "./rule";

const CLUSTER = "ha-kubernetes:index:HaCluster";
const COMMANDS = /^command:remote:(Command|CopyToRemote)$/;

/** Applies a rule to clusters only. */
function ofCluster(judge: (props: Planned["props"]) => string[]): Rule["judge"] {
  return ({ type, props }) => (type === CLUSTER ? judge(props) : []);
}

/** Whether the cluster is running and in the middle of a replacement of hosts, which no policy may hold up. */
function isReplacingHosts(props: Planned["props"]): boolean {
  return at(props, "replacingHosts") === true;
}

/** The violation of a number of hosts that the config's rules would refuse. */
function wrongCount(props: Planned["props"], counted: Counted, count: number, noun: string): string[] {
  const profile = PROFILES[PROFILE_NAMES.find((name) => name === at(props, "profile")) ?? "small"];
  if (isAllowedCount(counted, count, profile, isReplacingHosts(props))) return [];
  const range = allowedRange(counted, profile);
  const odd = counted === "etcdMembers" && range.min < range.max ? ", and odd" : "";
  return [`has ${count} ${noun}: make it ${formatRange(range)}${odd}`];
}

/** Violations of a rack or zone with more than half of the masters or etcd members. */
function crowded(props: Planned["props"], domain: "rack" | "zone"): string[] {
  return Object.entries({ masters: "control plane nodes", etcd: "etcd members" }).flatMap(([group, noun]) => {
    const domains = listAt(props, group).map((host) => textAt(host, domain));
    return [...new Set(domains)].flatMap((name) => {
      const count = domains.filter((other) => other === name).length;
      return name !== undefined && count >= quorum(domains.length)
        ? [`has ${count} of ${domains.length} ${noun} in ${domain} ${name}: put them into three ${domain}s`]
        : [];
    });
  });
}

/** Rules on clusters of this package, and on ssh connections. */
export const CLUSTER_RULES: readonly Rule[] = [
  {
    name: "odd-quorum",
    level: "mandatory",
    description:
      "The numbers of control plane nodes and etcd members fit the profile, and that of etcd members is odd; except while hosts are replaced.",
    judge: ofCluster((props) => {
      const [masters, members] = [listAt(props, "masters").length, listAt(props, "etcd").length];
      return [
        ...(masters > 0 ? wrongCount(props, "masters", masters, "control plane nodes") : []),
        ...(members > 0 ? wrongCount(props, "etcdMembers", members, "etcd members") : []),
      ];
    }),
  },
  {
    name: "quorum-over-racks",
    level: "mandatory",
    description:
      "No rack has more than half of the control plane nodes or etcd members, if the hosts have racks; except while one of them is replaced.",
    judge: ofCluster((props) => (at(props, "incompleteQuorum") === true ? [] : crowded(props, "rack"))),
  },
  {
    name: "quorum-over-zones",
    // Advisory, as the same check of the config: many sites have only two zones.
    level: "advisory",
    description:
      "No zone has more than half of the control plane nodes or etcd members, if the hosts are in several zones.",
    judge: ofCluster((props) => (listAt(props, "zones").length > 1 ? crowded(props, "zone") : [])),
  },
  {
    name: "enough-hosts",
    level: "mandatory",
    description:
      "A cluster has the workers of its profile and, with load balancers of its own, two or three of them; except while hosts are replaced.",
    judge: ofCluster((props) => [
      ...wrongCount(props, "workers", Number(at(props, "workers") ?? 0), "workers"),
      ...(at(props, "loadBalancerMode") === "haproxy"
        ? wrongCount(props, "loadBalancers", Number(at(props, "loadBalancers") ?? 0), "load balancers")
        : []),
    ]),
  },
  {
    name: "monitoring-on",
    level: "advisory",
    description: "The cluster has monitoring, and alerts have a receiver.",
    judge: ofCluster((props) => {
      if (at(props, "monitoring") !== true) return ["has no monitoring: set monitoring.enabled: true"];
      return Number(at(props, "receivers") ?? 0) === 0
        ? ["sends its alerts to no receiver: set monitoring.receivers"]
        : [];
    }),
  },
  {
    name: "workload-backup",
    level: "advisory",
    description: "Workloads and their volumes are backed up outside the cluster.",
    judge: ofCluster((props) =>
      at(props, "backup") === true
        ? []
        : ["has no backup of its workloads: set backup.s3, or a deleted namespace is lost with its volumes"],
    ),
  },
  {
    name: "default-class",
    level: "advisory",
    description: "The cluster has a default storage class.",
    judge: ofCluster((props) =>
      at(props, "defaultClass") === undefined
        ? [
            "has no default storage class: set storage.localPath.enabled: true, or volume claims without a class wait for ever",
          ]
        : [],
    ),
  },
  {
    name: "pinned-host-key",
    level: "mandatory",
    description: "Every ssh connection has the pinned key of its host.",
    judge: ({ type, props }) => {
      if (!COMMANDS.test(type)) return [];
      const connection = at(props, "connection");
      const proxy = at(connection, "proxy");
      return [connection, ...(proxy === undefined ? [] : [proxy])].flatMap((hop) =>
        (textAt(hop, "hostKey") ?? "") === ""
          ? [
              `connects to ${textAt(hop, "host") ?? "a host"} without its key: set hostKey (ssh-keyscan -t ed25519 HOST)`,
            ]
          : [],
      );
    },
  },
];
