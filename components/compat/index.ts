/** Exports of earlier releases that the package no longer needs. Programs may still use them: test/releases holds them to that. */
import type * as pulumi from "@pulumi/pulumi";
import * as checks from "./checks";
import type { RoleScript } from "../host/roleScript";
import { scriptOfRole, type RoleArgs } from "../host/scriptOfRole";
import * as grafana from "../addons/monitoring/dashboards";
import * as calico from "../addons/network/calicoValues";
import * as kubeRouter from "../addons/network/kubeRouter";
import { artifactBase, type BinaryArtifact } from "../spec/artifacts";
import { quorum } from "../spec/quorum";
import type { ArtifactSource, ClusterSpec, NetworkSpec, StorageSpec } from "../spec/types";
import * as ceph from "../addons/storage/ceph";
import type { cephCsiValues } from "../addons/storage/cephValues";
import type * as classes from "../addons/storage/classes";
import * as local from "../addons/storage/localPath";
import type { NFS_CSI_VALUES } from "../addons/storage/nfsValues";

/** @deprecated Use `scriptOfRole`; with `CHECK_SCRIPTS` give it `CHECK_VARIABLES`. */
export function roleScript(
  name: string,
  cluster: ClusterSpec,
  args: RoleArgs,
  parent: pulumi.Resource,
): RoleScript {
  // Callers of this function know the checks as shell files that need no variables.
  const hasChecks = args.shell.some((file) => checks.SCRIPTS.includes(file));
  const variables = { ...(hasChecks && checks.VARIABLES), ...args.variables };
  return scriptOfRole(name, cluster, { ...args, variables }, parent);
}

/** @deprecated Use `ClusterChecks`. On a host, the phase `check` of these files checks only the API and the nodes, and warns of that. */
export const CHECK_SCRIPTS = checks.SCRIPTS;

/** @deprecated `CHECK_SCRIPTS` need no variables. */
export const CHECK_VARIABLES = checks.VARIABLES;

/** @deprecated Use `ClusterChecks` or `ha health`. On a machine without Node.js and this package, the script checks only the API and the nodes. */
export const standaloneChecks = checks.standalone;

/** @deprecated Join `artifactBase(source)` and the artifact's path with a slash. */
export function artifactUrl(source: ArtifactSource, artifact: Pick<BinaryArtifact, "path">): string {
  return `${artifactBase(source)}/${artifact.path}`;
}

/** @deprecated Use `lost <= tolerated(members)`. */
export function survives(members: number, lost: number): boolean {
  return members - lost >= quorum(members);
}

/** @deprecated Use `NetworkSpec["proxyMode"]`. */
export type ProxyMode = NetworkSpec["proxyMode"];

/** @deprecated Use `StorageSpec["defaultClass"]`. */
export type StorageClassName = NonNullable<StorageSpec["defaultClass"]>;

/** @deprecated `Monitoring` installs the dashboards. */
export const dashboards = grafana.dashboardsFor;

/** @deprecated `Monitoring` installs the dashboards. */
export const dashboardJson = grafana.dashboardJson;

/** @deprecated `Monitoring` installs the dashboards. */
export type Dashboard = grafana.Dashboard;

/** @deprecated `Monitoring` installs the dashboards. */
export type Panel = grafana.Panel;

/** @deprecated `Network` installs Calico. */
export const calicoValues = calico.calicoValues;

/** @deprecated `Network` installs Calico. */
export type CalicoValues = ReturnType<typeof calico.calicoValues>;

/** @deprecated `Network.scrapeTargets` has the ports. */
export const CALICO_METRICS_PORTS = calico.CALICO_METRICS_PORTS;

/** @deprecated `Network.scrapeTargets` has the port. */
export const KUBE_ROUTER_METRICS_PORT = kubeRouter.KUBE_ROUTER_METRICS_PORT;

/** @deprecated `Storage` installs the provisioner. */
export const localPath = local.localPath;

/** @deprecated `Storage` installs the provisioner. */
export const localPathFiles = local.localPathFiles;

/** @deprecated `storageClasses` returns each class with its provisioner. */
export const LOCAL_PATH_PROVISIONER = local.LOCAL_PATH_PROVISIONER;

/** @deprecated `cephSecret` returns the Secret with its name. */
export const CEPH_SECRET = ceph.CEPH_SECRET;

/** @deprecated Use `ReturnType<typeof cephCsiValues>`. */
export type CephCsiValues = ReturnType<typeof cephCsiValues>;

/** @deprecated Use `typeof NFS_CSI_VALUES`. */
export type NfsCsiValues = typeof NFS_CSI_VALUES;

/** @deprecated Use `ReturnType<typeof storageClasses>[number]`. */
export type StorageClassManifest = classes.StorageClassManifest;
