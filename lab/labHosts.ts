import type { Cni, ProfileName, Role, Topology } from "../components/spec/types";
import { PROFILES } from "../components/spec/profiles";
import { DEFAULT_KUBERNETES_VERSION, versionsOfPatch, type Versions } from "../components/spec/versions";

/** Parts that are built after the core: a cluster with volumes, DNS and metrics is usable without them. */
export const SERVICES = ["monitoring", "logs", "backup", "samples"] as const;

/** Parts of the cluster that the lab can leave out; the programs of a part that is left out are not built. */
export const PARTS = ["storage", "metrics", ...SERVICES] as const;
export type Part = (typeof PARTS)[number];

/** The hosts and parts of the lab's cluster. */
export interface Shape {
  /** `compact`: the control plane nodes are workers and load balancers too, and `workers` counts further ones. By default each host has one role. */
  readonly profile?: "compact" | undefined;
  readonly topology: Topology;
  readonly masters: number;
  /** Hosts of external etcd; 3 by default. */
  readonly etcd?: number;
  readonly workers: number;
  /** Dedicated load balancers; 2 by default, none in profile compact. */
  readonly loadBalancers?: number;
  /** Parts that are left out; none by default. */
  readonly without?: readonly Part[];
  /** Whether web-app is the only sample; by default all samples run. */
  readonly onlyWebApp?: boolean;
  /** Whether ssh has a network of its own, 192.168.11.0/24; the machine then reaches no sshd at a node's address. */
  readonly sshNetwork?: boolean;
  /** Hosts that are virtual machines, each as NAME for Debian 12, or as NAME:13. */
  readonly vm?: readonly string[];
  /** Version of Kubernetes, one of those that lab/tools pins; the package's default by default. */
  readonly kubernetes?: string | undefined;
  /** Pod network; kube-router by default, whose image the lab can build. */
  readonly cni?: Cni;
  /** Version of Calico; the package's default by default. */
  readonly calico?: string;
  /** Where hosts get binaries and images: the lab's bundle by default, or a server that stands in for upstream. */
  readonly source?: "bundle" | "upstream";
  /** Whether the lab takes upstream's releases, or compiles its programs, as it does by default. */
  readonly programs?: "download" | "compile";
  /** Absolute path of a directory with image archives that the lab adds to its own. */
  readonly images?: string;
  /** Absolute path of a directory with chart files under upstream's names. */
  readonly charts?: string;
}

/** 3 etcd members, 3 masters, 3 workers and 2 load balancers, with all parts. */
export const DEFAULT_SHAPE: Shape = { topology: "external", masters: 3, workers: 3 };

/** Three hosts that each have all roles, with all parts. */
export const COMPACT_SHAPE: Shape = { profile: "compact", topology: "stacked", masters: 3, workers: 0 };

/** The default hosts with the core only: pod network, DNS, local-path volumes and metrics-server. */
export const CORE_SHAPE = coreOf(DEFAULT_SHAPE);

/** The same shape without {@link SERVICES}. */
export function coreOf(shape: Shape): Shape {
  return { ...shape, without: [...new Set([...(shape.without ?? []), ...SERVICES])] };
}

/** The same shape with one sample, web-app, for clients to call. */
export function withWebApp(shape: Shape): Shape {
  return { ...shape, without: (shape.without ?? []).filter((part) => part !== "samples"), onlyWebApp: true };
}

/** The default hosts and one more of each role, to replace others. */
export const WITH_SPARES: Shape = { ...DEFAULT_SHAPE, etcd: 4, masters: 4, workers: 4, loadBalancers: 3 };

/** The shape's profile, or else the smallest with dedicated hosts that allows its number of workers. */
export function profileOf({ profile, workers }: Pick<Shape, "profile" | "workers">): ProfileName {
  return profile ?? (workers <= PROFILES.small.workers.max ? "small" : "medium");
}

/** The versions that a new cluster of this shape gets. */
export function versionsOf({ kubernetes = DEFAULT_KUBERNETES_VERSION, calico }: Shape): Versions {
  const versions = versionsOfPatch(kubernetes);
  if (!versions) throw new Error(`Kubernetes ${kubernetes} is not supported. Next: npm run lab -- up --help`);
  return { ...versions, ...(calico !== undefined && { calico }) };
}

/** A host of the lab's cluster; its address is as in the documentation's examples. */
export interface ShapeHost {
  readonly name: string;
  readonly address: string;
  readonly sshAddress?: string;
  readonly role: Role | Role[];
  readonly zone?: string;
  readonly rack?: string;
}

/** The hosts of a shape, spread over three zones. */
export function hostsOf(shape: Shape): ShapeHost[] {
  const compact = shape.profile === "compact";
  const group = (role: ShapeHost["role"], prefix: string, first: number, count: number): ShapeHost[] =>
    Array.from({ length: count }, (_, i) => ({
      name: `${prefix}${i + 1}`,
      address: `192.168.10.${first + i}`,
      ...(shape.sshNetwork === true && { sshAddress: `192.168.11.${first + i}` }),
      role,
      ...(role !== "loadbalancer" && { zone: `zone-${"abc"[i % 3] ?? "a"}`, rack: `rack-${(i % 3) + 1}` }),
    }));
  return [
    ...(shape.topology === "external" ? group("etcd", "e", 201, shape.etcd ?? 3) : []),
    ...group(compact ? ["master", "worker", "loadbalancer"] : "master", "m", 101, shape.masters),
    ...group("worker", "w", 111, shape.workers),
    ...group("loadbalancer", "lb", 11, shape.loadBalancers ?? (compact ? 0 : 2)),
  ];
}

/**
 * A host's share of the machine's processors when all hosts are busy, as a multiple of the kernel's default. With equal
 * shares of two processors, API servers need longer for a TLS handshake than the load balancers' checks wait, which breaks
 * the connections of a running `up`. With a much larger share for masters, the workers get too little. Load balancers use
 * little, but each connection waits for them. All wait for an emulated host, but twice its share would starve their API servers.
 */
export function weightOf({ role }: ShapeHost, emulated = false): number {
  if (emulated) return 4;
  if (role === "loadbalancer") return 8;
  return role === "worker" ? 1 : 2;
}
