/** What is seen of a running cluster. The planner gets nothing else but the config. */
import type { ApiObject, Budget, Controller, Labels, Volume } from "./objects";

/** A member of etcd. */
export interface Member {
  readonly id: string;
  /** Name of its host; absent until the member has started. */
  readonly name?: string | undefined;
  readonly address: string;
  /** A learner has no vote, and answers no reads. */
  readonly learner: boolean;
  /** Whether it answers reads that a quorum has to confirm. */
  readonly healthy: boolean;
  readonly leads: boolean;
}

/** A node, as the API has it. */
export interface Node {
  readonly name: string;
  readonly address?: string | undefined;
  /** `silent`: its kubelet has not reported for 40 to 50 s. */
  readonly state: "ready" | "not ready" | "silent";
  readonly diskFull?: boolean;
  /** Version of its kubelet. */
  readonly kubelet: string;
  /** Whether it has the label of a control plane node. */
  readonly controlPlane: boolean;
  /** Whether the package has cordoned it. An operator's cordon does not count, and is never lifted. */
  readonly cordoned?: boolean;
  /** Whether the package has tainted it as out of service. */
  readonly outOfService?: boolean;
}

/** What the package has noted in the cluster. A restore rewinds all of it. */
export interface Notes {
  /** Nodes that a `pulumi up` has added; absent before the first one has ended. */
  readonly nodes?: readonly string[] | undefined;
  /** Names under which no node may register, as their removal has begun. */
  readonly barred: readonly string[];
  /** Version of Kubernetes in kubeadm's configuration: that of the build, or of the last finished upgrade. */
  readonly published?: string | undefined;
  /** Whether kube-proxy and CoreDNS have yet to get that version. */
  readonly addOnsBehind?: boolean;
}

/** The API server of a control plane node. */
export interface ApiServer {
  readonly name: string;
  /** Absent if it is not ready. */
  readonly version?: string | undefined;
}

/** An API for which a server has had a request since it started, and that a later Kubernetes no longer serves. */
export interface DeprecatedApi {
  /** RESOURCE.VERSION.GROUP */
  readonly name: string;
  /** The first minor version without it. */
  readonly removedIn: string;
}

/** A pod that is on a node, and has not ended. */
export interface Pod {
  readonly namespace: string;
  readonly name: string;
  readonly node: string;
  readonly labels?: Labels | undefined;
  /** Its controller, which is the Node for a static pod. */
  readonly owner?: { readonly kind: string; readonly name: string } | undefined;
  readonly ready: boolean;
  /** Whether it was deleted. */
  readonly ending?: boolean;
}

/** What a drain moves, and what may stop it. */
export interface Workloads {
  readonly pods: readonly Pod[];
  readonly budgets: readonly Budget[];
}

/** Volumes and their users. */
export interface Storage {
  readonly volumes: readonly Volume[];
  readonly claims: readonly ApiObject[];
  readonly statefulSets: readonly Controller[];
}

/** A part of a host that restarts by itself. `node`: container runtime and kubelet. */
export type HostPart = "etcd" | "control-plane" | "node";

/** How a host differs from the config that it has staged. No other record of a rolling change exists. */
export interface Survey {
  readonly name: string;
  /** Parts that differ from the config. */
  readonly parts: readonly HostPart[];
  /** Those of them that an earlier run left in the middle of a change. */
  readonly unfinished: readonly HostPart[];
  /** Programs of the control plane that have to restart. */
  readonly programs: readonly string[];
  /** Programs of the part `node` that have to restart; absent: maybe both. */
  readonly nodePrograms?: readonly string[];
  /** Whether the kubelet gets settings by which fewer pods may fit. */
  readonly roomChanges: boolean;
  /** Whether the kubelet of a control plane node uses only that node's API server, as kubeadm sets it up. */
  readonly usesOwnApi: boolean;
  /** Versions that are installed. */
  readonly versions: Readonly<Partial<Record<"api" | "kubelet" | "containerd" | "etcd", string>>>;
  /** Version on which etcd's members have agreed, if this host has one that answers. No member of an earlier minor version can start. */
  readonly etcdCluster?: string | undefined;
}

/** How far kubeadm has made a host a node. `begun`: a run has ended in the middle of that, and the next one resets the host first. */
export type JoinState = "none" | "begun" | "done";

/** A running cluster. A part is absent if it was not asked for, or could not be read. */
export interface Observation {
  readonly members?: readonly Member[] | undefined;
  readonly nodes?: readonly Node[] | undefined;
  readonly notes?: Notes | undefined;
  readonly apiServers?: readonly ApiServer[] | undefined;
  readonly deprecatedApis?: readonly DeprecatedApi[] | undefined;
  readonly workloads?: Workloads | undefined;
  readonly storage?: Storage | undefined;
  /** Names of the load balancers that accept connections. */
  readonly balancers?: readonly string[] | undefined;
  /** Of the hosts that may have to restart. */
  readonly surveys?: readonly Survey[] | undefined;
  /** Why parts are missing. */
  readonly problem?: string | undefined;
}

/** A part of the observation that can be asked for. */
export type Topic = Exclude<keyof Observation, "surveys" | "problem">;

/** What a host does for the cluster, and others have to do while it restarts. `node`: it is Ready, with its pod network. */
export type Service = "etcd" | "api" | "node" | "vip";

/** A host that should provide a service. */
export interface Provider {
  readonly name: string;
  /** Why it does not; absent if it does. */
  readonly problem?: string | undefined;
  /** Of an API server: a load balancer that uses no other one. It takes two checks to use one again that has just restarted. */
  readonly soleBackendOf?: string | undefined;
}

/** Looks at a running cluster, and changes nothing that is in use. */
export interface Observer {
  /** Does not throw: `problem` tells why parts are missing. */
  observe(topics: readonly Topic[]): Promise<Observation>;
  /** Asks hosts how they differ from the config. @throws if one does not answer */
  survey(names: readonly string[]): Promise<Survey[]>;
  /** The parts that a run has left in the middle of a change. It needs no staged config; none if the host does not answer. */
  unfinished(name: string): Promise<HostPart[]>;
  /** Undefined if the host does not answer. */
  joinState(name: string): Promise<JoinState | undefined>;
  /** Asks the hosts of a service whether they provide it. @param names default: all; for `node` the control plane nodes */
  providers(service: Service, names?: readonly string[]): Promise<Provider[]>;
}
