import { z } from "zod";
import { addOnVersionKeys } from "./addOnVersions";
import { artifactsSchema } from "./artifactSource";
import { backupSchema } from "./backup";
import { controlPlaneSchema } from "./controlPlane";
import { endpointSchema } from "./endpoint";
import { etcdSchema } from "./etcd";
import { hostsSchema } from "./hosts/hosts";
import { kubeletSchema } from "./kubelet";
import { loadBalancerSchema } from "./loadBalancer";
import { logsSchema } from "./logs";
import { metallbSchema } from "./metallb";
import { monitoringSchema } from "./monitoring";
import { networkSchema } from "./network";
import { PROFILE_NAMES, PROFILES, TOPOLOGIES } from "./profiles";
import { versionsSchema } from "./programVersions";
import { proxySchema } from "./proxy";
import { registriesSchema } from "./registries";
import { rotationSchema } from "./rotation";
import { samplesSchema } from "./samples";
import { about, byProfile, text } from "./schemaHelpers";
import { sshSchema } from "./ssh";
import { storageSchema } from "./storage";
import { timeoutFactorSchema } from "./timeoutFactor";
import { trustedCasSchema } from "./trustedCas";
import { upgradeSchema } from "./upgrade";
import { checkLabel, checkPreflight } from "./validators/names";
import { checkVersionForm, DEFAULT_KUBERNETES_VERSION } from "./versions";

/** The config object `ha-kubernetes:cluster`, in the operator's words; the description of each key is its documentation. */
export const clusterSchema = z
  .strictObject({
    name: text(checkLabel).meta(
      about("Name of the cluster, in kubeconfigs and backups. Backups keep the first one."),
    ),
    profile: z
      .enum(PROFILE_NAMES)
      .meta(about("Size of the cluster, which sets ranges and defaults (see below).")),
    topology: z
      .enum(TOPOLOGIES)
      .optional()
      .meta(
        about(
          "Where etcd runs: on the control plane nodes (stacked), or on dedicated hosts (external).",
          byProfile((profile) => PROFILES[profile].topologies[0]),
        ),
      ),
    architecture: z.enum(["amd64", "arm64"]).default("amd64").meta(about("CPU architecture of all hosts.")),
    kubernetesVersion: text(checkVersionForm)
      .default(DEFAULT_KUBERNETES_VERSION)
      .meta(
        about(
          "Exact version; another one is an [upgrade](operations/upgrade.md). Without this key a running cluster keeps its version.",
        ),
      ),
    protect: z
      .boolean()
      .optional()
      .meta(
        about(
          "Makes [`pulumi destroy`](operations/destroy.md#protection) refuse. To end that, set it to false and run `pulumi up`.",
          "false",
        ),
      ),
    versions: versionsSchema,
    upgrade: upgradeSchema,
    rotation: rotationSchema,
    endpoint: endpointSchema,
    loadBalancer: loadBalancerSchema,
    network: networkSchema,
    metallb: metallbSchema,
    etcd: etcdSchema,
    controlPlane: controlPlaneSchema,
    kubelet: kubeletSchema,
    artifacts: artifactsSchema,
    proxy: proxySchema,
    trustedCas: trustedCasSchema,
    registries: registriesSchema,
    ssh: sshSchema,
    storage: storageSchema,
    monitoring: monitoringSchema,
    logs: logsSchema,
    samples: samplesSchema,
    backup: backupSchema,
    ignorePreflightErrors: z
      .array(text(checkPreflight))
      .default([])
      .meta(about("kubeadm preflight checks that are not fatal, by kubeadm's names.")),
    timeoutFactor: timeoutFactorSchema,
    hosts: hostsSchema,
  })
  .meta({ title: "ha-kubernetes:cluster" });

/** The config with all defaults that don't depend on the profile. */
export type ClusterConfig = z.output<typeof clusterSchema>;

/** The sections about services: all that `parseServices` reads. */
export const servicesSchema = clusterSchema
  .pick({
    name: true,
    profile: true,
    storage: true,
    monitoring: true,
    logs: true,
    samples: true,
    backup: true,
  })
  .extend({ versions: z.strictObject(addOnVersionKeys).optional().meta(about("Versions of the add-ons.")) })
  .meta({ title: "services" });

/** These sections with all defaults that don't depend on the profile. */
export type ServicesConfig = z.output<typeof servicesSchema>;
