/** The steps of a plan. Each can be repeated, and the next plan leaves out those that are done. */
import type { Member, Service } from "../observe/observation";
import type { Role } from "../spec/types";
import type { Departures, VolumeFate } from "./volumes";

/** What a host does in a {@link Restart}: a phase of its script, or a reboot. */
export type Action =
  | {
      readonly phase:
        | "change_etcd"
        | "change_control_plane"
        | "change_node"
        | "change_whole_node"
        | "api_restart"
        | "rotate"
        | "undo_drift";
      /** Role whose script has the phase; the host's main role by default. */
      readonly role?: Role;
      readonly parameters?: Readonly<Record<string, string>>;
      /** For the progress, after the host's name. */
      readonly title: string;
    }
  | { readonly phase: "reboot" };

/** Takes one host, or a batch of workers, out of service and back: gate, drain, etcd's leadership, the action, uncordon. */
export interface Restart {
  readonly do: "restart";
  readonly hosts: readonly string[];
  readonly action: Action;
  /** What they stop providing meanwhile. */
  readonly interrupts: readonly Service[];
  /** Those of them whose pods move first. */
  readonly drain?: readonly string[];
  /** Nodes of the step before, which must still be Ready with their pod network. */
  readonly follows?: readonly string[];
  /** Programs that restart, for people. */
  readonly programs?: readonly string[];
}

/** A step of a plan. */
export type Step =
  | Restart
  /** Saves etcd before an upgrade. */
  | { readonly do: "snapshot" }
  /** Writes the package's rights and policies, of which a snapshot has those of its release. */
  | { readonly do: "bootstrap" }
  /** Lets nodes register again whose names are barred. */
  | { readonly do: "admit"; readonly nodes: readonly string[] }
  /** Makes the kubelets of built hosts create their missing Node objects. */
  | { readonly do: "register"; readonly nodes: readonly string[] }
  /** Takes back the package's cordon and its taint of a dead host. */
  | { readonly do: "reopen"; readonly nodes: readonly string[] }
  /** Waits until Kubernetes takes these hosts for dead, and lets their pods start elsewhere at once, with their volumes. */
  | { readonly do: "release"; readonly nodes: readonly string[] }
  /** Hosts join, each by its phase `apply`, whose resource has the secrets. */
  | { readonly do: "join"; readonly hosts: readonly string[] }
  /** Waits until new nodes are Ready, as the pods of those that leave may need them. */
  | { readonly do: "await"; readonly nodes: readonly string[] }
  | { readonly do: "cordon"; readonly nodes: readonly string[] }
  /** Moves the pods of cordoned nodes. `purpose` is for errors, such as "removed". */
  | { readonly do: "drain"; readonly nodes: readonly string[]; readonly purpose: string }
  /** Looks at the volumes of the departing nodes again, fails if data would be lost, and deletes these claims. */
  | { readonly do: "deleteClaims"; readonly claims: readonly VolumeFate[]; readonly departures: Departures }
  /** Makes the API refuse a node if its host boots again. A control plane node ends its API server then, which must not outlive its member. */
  | {
      readonly do: "bar";
      readonly node: string;
      readonly servesApi: boolean;
      readonly member?: Member | undefined;
    }
  | { readonly do: "removeMember"; readonly member: Member }
  | { readonly do: "deleteNode"; readonly node: string }
  /** Notes the config's nodes in the cluster. */
  | { readonly do: "note"; readonly nodes: readonly string[] }
  /** Fails if a host that has left does not answer: Pulumi can't wipe it, and its own error would not name the way out. */
  | {
      readonly do: "reach";
      readonly hosts: readonly { readonly name: string; readonly address: string; readonly port: number }[];
    }
  /** kubeadm's configuration in the cluster, kube-proxy and CoreDNS. From here on an upgrade can't be taken back. */
  | { readonly do: "publish" };

/** Why a plan can't be carried out. */
export interface Refusal {
  /** What is seen, and the safe path. */
  readonly text: string;
  /** Whether it is about health, which may return within seconds. */
  readonly mayPass?: boolean;
}

/** The step, unless its list is empty. */
export function ifAny<T>(list: readonly T[], step: (list: readonly T[]) => Step): Step[] {
  return list.length > 0 ? [step(list)] : [];
}
