export * from "./types";
export type { NodePort, PodPort, ScrapeTarget } from "./scrapeTarget";
export { builtWith, readRecord, type BuiltWith } from "./record/builtWith";
export type { ClusterRecord } from "./record/record";
export type { OwnCas } from "./ownCas";
export { parseCluster, parseServices, type ParseOptions } from "./parse";
export { secretNames } from "./secretNames";
export { ConfigError, formatProblems } from "./problems";
export { PROFILE_NAMES, type Range } from "./profiles";
export {
  DEFAULT_KUBERNETES_VERSION,
  KUBERNETES_VERSIONS,
  tigeraOperatorVersion,
  versionsFor,
} from "./versions";
export {
  artifactBase,
  artifactManifest,
  ETCD_IMAGE_REPOSITORY,
  etcdImage,
  type ArtifactManifest,
  type BinaryArtifact,
} from "./artifacts";
export { quorum, tolerated } from "./quorum";
export { changesTable, configDocument, configTable, profileTable, versionTable } from "./docs";
export { databaseClass } from "./storageClasses";
export {
  BACKUP_NAMESPACE,
  CEPH_NAMESPACE,
  LOCAL_PATH_NAMESPACE,
  MONITORING_NAMESPACE,
  NFS_NAMESPACE,
} from "./wellKnown";
