/** The package schema, from which Pulumi generates the SDKs: https://www.pulumi.com/docs/iac/guides/building-extending/packages/schema/ */
import { RELEASE } from "../components/release";
import { clusterSchema, servicesSchema } from "../components/spec/schema";
import type { ClusterOutputs } from "../components/stack/clusterFromConfig";
import { ArgumentTypes, type NamedType, type Property } from "./argumentTypes";

export const CLUSTER = "ha-kubernetes:index:HaCluster";
export const ADD_ONS = "ha-kubernetes:index:AddOns";

interface Component {
  readonly isComponent: true;
  readonly description: string;
  readonly inputProperties: Readonly<Record<string, Property>>;
  readonly requiredInputs?: readonly string[];
  /** The outputs. */
  readonly properties: Readonly<Record<string, Property>>;
  readonly required?: readonly string[];
}

export interface PackageSchema {
  readonly name: string;
  readonly version: string;
  readonly description: string;
  readonly license: string;
  readonly resources: Readonly<Record<string, Component>>;
  readonly types: Readonly<Record<string, NamedType>>;
  readonly meta: object;
  readonly language: object;
}

const text = (description: string): Property => ({ type: "string", description });

/** Untyped, so that no SDK renames or drops a key on the way to the stack's outputs. */
const opaque = (description: string): Property => ({ $ref: "pulumi.json#/Any", description });

const grafanaPassword = text("Password of Grafana's user `admin`; secret, absent without Grafana.");

const CLUSTER_OUTPUTS: Record<keyof ClusterOutputs | "clusterId", Property> = {
  access: opaque("Hosts and ssh key, for the next run and `ha`; secret. Export it as `access`."),
  builtWith: opaque("The record with which the next run compares the config. Export it as `builtWith`."),
  kubeconfig: text("kubeconfig of the administrator; secret. Export it as `kubeconfig`, for `ha`."),
  clusterId: text("Id of the cluster, for `clusterIdentifier` of a Kubernetes provider."),
  endpoint: text("Address of the API."),
  release: text("Version of this package that ran the last complete `pulumi up`."),
  statsPassword: text(
    "Password of the user `admin` of the load balancers' statistics page; secret, absent with an external load balancer.",
  ),
  grafanaPassword,
  backupRepositoryPassword: text(
    "Password that encrypts the backups of volumes; secret, absent unless the backup is on or has been.",
  ),
};

/** The two components, with the config's schema as the type of their arguments. */
export function packageSchema(): PackageSchema {
  const types = new ArgumentTypes();
  const cluster: Component = {
    isComponent: true,
    description:
      "A highly available Kubernetes cluster on hosts that are reached over ssh. It is named by the key `name` of its config. " +
      "A stack has one, and must export `access`, `builtWith` and `kubeconfig` under these names: without them, every run takes the cluster for a new one.",
    inputProperties: {
      cluster: {
        ...types.add("Cluster", clusterSchema),
        description:
          "The cluster, if the program computes it. Default: the key `ha-kubernetes:cluster` of the stack's config.",
      },
    },
    properties: CLUSTER_OUTPUTS,
    required: ["access", "builtWith", "kubeconfig", "clusterId", "endpoint"],
  };
  const addOns: Component = {
    isComponent: true,
    description:
      "Storage, monitoring, logs, backup and samples on a cluster that another tool has built. Give its Kubernetes provider in the option `providers`.",
    inputProperties: {
      services: {
        ...types.add("Services", servicesSchema),
        description:
          "The add-ons. The secrets that they name are the keys `ha-kubernetes:NAME` of the stack's config.",
      },
    },
    requiredInputs: ["services"],
    properties: {
      grafanaPassword,
      backupRepositoryPassword: text(
        "Password that encrypts the backups of volumes; secret, absent without the backup.",
      ),
    },
  };
  const versioned = { respectSchemaVersion: true };
  return {
    name: "ha-kubernetes",
    version: RELEASE,
    description: "Highly available Kubernetes on your own hosts",
    license: "Apache-2.0",
    resources: { [CLUSTER]: cluster, [ADD_ONS]: addOns },
    types: types.all,
    // As `package add` sets it. Without it, `package gen-sdk` writes Go imports that keep the hyphen of the name, and lead nowhere.
    meta: { supportPack: true },
    language: {
      go: versioned,
      nodejs: versioned,
      // From a git URL, Pulumi would put the repository's owner into the name that programs import.
      python: { ...versioned, packageName: "pulumi_ha_kubernetes" },
    },
  };
}
