import { z } from "zod";
import { ROLES } from "../hosts/roles";
import type { DeepReadonly } from "../schemaHelpers";

/**
 * Format of the record and of the notes on hosts that this release writes. Raise it when an earlier release would misread them;
 * CONTRIBUTING.md says what else a new format needs.
 */
export const FORMAT = 5;

/** The format of a record with counters of `rotation`. An earlier release must refuse it, as it would give old credentials their rights back. */
export const ROTATED_FORMAT = 6;

/** Keys under which settings are stored, in stacks and on nodes. They never change; the labels for people are in `changes.ts`. */
export const SETTING_KEYS = [
  "name",
  "topology",
  "architecture",
  "kubernetesVersion",
  "endpoint.address",
  "endpoint.dnsName",
  "endpoint.port",
  "loadBalancer.mode",
  "network.cni",
  "network.podCidr",
  "network.serviceCidr",
  "network.dnsDomain",
  "network.proxyMode",
  "network.nodeCidrMaskSize",
  "controlPlane.extraSans",
  "controlPlane.maxRequestsInflight",
  "controlPlane.nodeMonitorGraceSeconds",
  "controlPlane.podEvictionSeconds",
  "controlPlane.apiServerArgs",
  "controlPlane.controllerManagerArgs",
  "controlPlane.schedulerArgs",
  "node.maxPods",
  "kubelet",
  "kubelet.systemReserved",
  "kubelet.kubeReserved",
  "etcd.quotaGiB",
  "clusterCa",
  "frontProxyCa",
  "etcdCa",
  "controlPlane.oidc",
  "controlPlane.auditRules",
  "proxy",
  "trustedCas",
] as const;

/** Key of a stored setting. */
export type SettingKey = (typeof SETTING_KEYS)[number];

const named = { name: z.string(), address: z.string() };

const hostSchema = z.object({
  ...named,
  role: z.enum(ROLES),
  otherRoles: z.array(z.enum(ROLES)).optional(),
  // Of hosts with an origin. Format 1 has none.
  hostKey: z.string().optional(),
  origin: z
    .object({
      joined: z.boolean(),
      generation: z.int().optional(),
      turn: z.int(),
      peers: z.array(z.object(named)),
    })
    .optional(),
});

/** The record as it is stored. */
export const recordSchema = z.object({
  settings: z.partialRecord(z.enum(SETTING_KEYS), z.string()),
  versions: z
    .object({
      etcd: z.string(),
      containerd: z.string(),
      runc: z.string(),
      cniPlugins: z.string(),
      calico: z.string(),
      kubeRouter: z.string(),
    })
    .optional(),
  // Versions of the add-ons that are on. Earlier releases skip the key, install their own versions, and write a record without it.
  addOns: z.record(z.string(), z.string()).optional(),
  // The counters above 0. Earlier releases skip the key, and refuse a config that has them.
  rotation: z.record(z.string(), z.int()).optional(),
  hosts: z.array(hostSchema),
  adopted: z.boolean(),
});

/**
 * A running cluster as the last complete `up` left it: its settings, the versions beside that of Kubernetes, those of its add-ons, its hosts (the preferred load
 * balancer before the other), and whether the stack has adopted its keys. `format` is that of the release that wrote it; absent if unknown.
 */
export type ClusterRecord = DeepReadonly<z.output<typeof recordSchema> & { format?: number }>;

/** A host of a running cluster, in one of its roles. */
export type RecordedHost = ClusterRecord["hosts"][number];
