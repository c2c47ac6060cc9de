/** Exports for other Pulumi programs. */
export * from "./cluster";
export * from "./clusterArgs";
export * from "./access";
export * from "./addOns";
export * from "./addons/backup";
export * from "./charts";
export * from "./resources/checks";
export * from "./resources/controlplane/controlPlane";
export * from "./resources/change/hostRemoval";
export type { Announcement } from "./plan/announcement";
export { warnOfUnreachableHosts } from "./stack/unreachableHosts";
export * from "./compat";
export { PROFILES, type Profile } from "./compat/profiles";
export * from "./resources/etcd/etcdCluster";
export * from "./host";
export * from "./resources/loadbalancer/loadBalancerPair";
export * from "./addons/logs";
export * from "./addons/monitoring";
export * from "./addons/network";
export * from "./resources/pki/certificates";
export * from "./resources/pki/clusterKeys";
export * from "./resources/pki/pki";
export { RELEASE } from "./release";
export { previewHosts, previewRollingChange } from "./stack/preview";
export { RollingChange, type RollingChangeArgs, type StagedGroup } from "./resources/change/rollingChange";
export * from "./addons/samples";
export * from "./spec";
export {
  clusterFromConfig,
  type ClusterFromConfigArgs,
  type ClusterOutputs,
  type StackCluster,
} from "./stack/clusterFromConfig";
export * from "./addons/storage";
export * from "./resources/workers/workers";
