import type { Planned } from "../../../policies/rule";
import { type Cases } from "./plans";

const hosts = (count: number, rack?: string) =>
  Array.from({ length: count }, (_, i) => ({ name: `m${i}`, rack: rack ?? `rack-${i}` }));

const cluster = (more: object = {}): Planned => ({
  type: "ha-kubernetes:index:HaCluster",
  name: "lab",
  props: {
    masters: hosts(3),
    etcd: hosts(3),
    workers: 3,
    loadBalancers: 2,
    loadBalancerMode: "haproxy",
    defaultClass: "local-path",
    monitoring: true,
    receivers: 1,
    backup: true,
    ...more,
  },
});

const inZones = (...zones: string[]) => zones.map((zone, i) => ({ name: `m${i}`, zone }));

const command = (connection: object): Planned => ({
  type: "command:remote:Command",
  name: "step",
  props: { connection: { host: "192.168.10.101", ...connection } },
});

const KEY = "ssh-ed25519 AAAA";

/** Cases of the rules in policies/cluster.ts. */
export const CLUSTER_CASES: Cases = {
  "odd-quorum": {
    breaks: [cluster({ masters: hosts(4) })],
    says: /^has 4 control plane nodes: make it 3$/,
    keeps: [cluster(), cluster({ etcd: [] })],
    also: [
      [cluster({ etcd: hosts(2) }), /^has 2 etcd members: make it 3$/],
      [cluster({ profile: "medium", etcd: hosts(4) }), /^has 4 etcd members: make it 3 to 5, and odd$/],
      [cluster({ replacingHosts: true, masters: hosts(5) }), /^has 5 control plane nodes/],
      [cluster({ masters: hosts(1) }), /^has 1 control plane nodes: make it 3$/],
    ],
  },
  "quorum-over-racks": {
    breaks: [cluster({ etcd: hosts(3, "rack-1") })],
    says: /^has 3 of 3 etcd members in rack rack-1: put them into three racks$/,
    keeps: [cluster(), cluster({ masters: [{ name: "a" }, { name: "b" }, { name: "c" }] })],
    also: [[cluster({ masters: hosts(3, "rack-1") }), /^has 3 of 3 control plane nodes in rack rack-1/]],
  },
  "quorum-over-zones": {
    breaks: [cluster({ masters: inZones("a", "b", "a"), zones: ["a", "b"] })],
    says: /^has 2 of 3 control plane nodes in zone a: put them into three zones$/,
    keeps: [
      cluster({ masters: inZones("a", "b", "c"), zones: ["a", "b", "c"] }),
      // The whole site is a single zone.
      cluster({ masters: inZones("a", "a", "a"), zones: ["a"] }),
      cluster({ masters: [{ name: "a" }, { name: "b" }, { name: "c" }], zones: ["a", "b"] }),
    ],
    also: [
      [
        cluster({ etcd: inZones("a", "a", "a"), zones: ["a", "b"] }),
        /^has 3 of 3 etcd members in zone a: put them into three zones$/,
      ],
    ],
  },
  "enough-hosts": {
    breaks: [cluster({ loadBalancers: 1 })],
    says: /^has 1 load balancers: make it 2 to 3$/,
    keeps: [cluster(), cluster({ loadBalancers: 0, loadBalancerMode: "external" })],
    also: [[cluster({ workers: 2 }), /^has 2 workers: make it 3 to 10$/]],
  },
  "monitoring-on": {
    breaks: [cluster({ monitoring: false })],
    says: /^has no monitoring: set monitoring\.enabled: true$/,
    keeps: [cluster()],
    also: [[cluster({ receivers: 0 }), /^sends its alerts to no receiver: set monitoring\.receivers$/]],
  },
  "workload-backup": {
    breaks: [cluster({ backup: false })],
    says: /^has no backup of its workloads: set backup\.s3/,
    keeps: [cluster()],
  },
  "default-class": {
    breaks: [cluster({ defaultClass: undefined })],
    says: /^has no default storage class: set storage\.localPath\.enabled: true/,
    keeps: [cluster()],
  },
  "pinned-host-key": {
    breaks: [command({ hostKey: KEY, proxy: { host: "jump" } })],
    says: /^connects to jump without its key: set hostKey/,
    keeps: [command({ hostKey: KEY }), command({ hostKey: KEY, proxy: { host: "jump", hostKey: KEY } })],
    also: [[command({}), /^connects to 192\.168\.10\.101 without its key: set hostKey/]],
  },
};
