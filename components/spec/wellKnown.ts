/**
 * Ports, namespaces and names that more than one part of the package uses. A part that needs one of another part takes it from here, so
 * that parts import each other only where one is built on the other.
 */

/** Port of the API server on the masters; kubeadm's own default. */
export const API_SERVER_PORT = 6443;

/** Port of HAProxy's stats page (/stats) and Prometheus exporter (/metrics), on the host's own address only. */
export const STATS_PORT = 8404;

/** Port of etcd's metrics and health over plain HTTP, apart from the data: a scraper needs no client certificate. */
export const ETCD_METRICS_PORT = 2381;

/** Folder on the hosts that node-exporter's textfile collector reads. */
export const TEXTFILE_FOLDER = "/var/lib/ha-kubernetes/textfile";

/** Name of node-exporter's pods and of its scrape job; hosts that are no nodes have the same job. */
export const NODE_EXPORTER = "node-exporter";

/** Port of node-exporter; its own default. */
export const NODE_EXPORTER_PORT = 9100;

/** Name of Velero's server, its pods and its scrape job. */
export const VELERO = "velero";

/** Namespace of the package's own notes, such as those of removed nodes. */
export const OWN_NAMESPACE = "ha-kubernetes";

/** Name of the log collector, its pods and its scrape job. */
export const LOG_COLLECTOR = "log-collector";

/** Namespace of Prometheus, Alertmanager, Grafana and the logs. */
export const MONITORING_NAMESPACE = "monitoring";

/** Label of namespaces whose pods may reach Prometheus, Alertmanager, the log store and Velero's metrics. */
export const MONITORING_CLIENTS = { "ha-kubernetes/monitoring-client": "true" };

/** Namespace of Velero; upstream's own name. */
export const BACKUP_NAMESPACE = "velero";

/** Namespace of the provisioner of local volumes; upstream's own name. */
export const LOCAL_PATH_NAMESPACE = "local-path-storage";

/** Namespace of the CSI driver for Ceph block devices; the chart's own name. */
export const CEPH_NAMESPACE = "ceph-csi-rbd";

/** Namespace of the CSI driver for NFS; the chart's own name. */
export const NFS_NAMESPACE = "csi-driver-nfs";

/** Namespace of MetalLB; upstream's own name. It is not among the trusted ones, as a change of those restarts the API servers of every cluster. */
export const METALLB_NAMESPACE = "metallb-system";

/** Annotation and value by which Pulumi is told the field manager of the package's objects. Each of them keeps it. */
export const FIELD_MANAGER = ["pulumi.com/patchFieldManager", "ha-kubernetes"] as const;

/** Names of MetalLB's programs, their pods and their scrape jobs. */
export const METALLB_CONTROLLER = "metallb-controller";
export const METALLB_SPEAKER = "metallb-speaker";

/** MetalLB's default ports, which its speakers have on the workers. By `gossip` they learn which of them are alive. */
export const METALLB_PORTS = { gossip: 7946, metrics: 9120, health: 17472 };

/** Namespaces whose pods may use the host: the cluster's network, storage, monitoring and backup. */
export const TRUSTED_NAMESPACES = [
  "kube-system",
  "tigera-operator",
  "calico-system",
  "calico-apiserver",
  LOCAL_PATH_NAMESPACE,
  CEPH_NAMESPACE,
  NFS_NAMESPACE,
  MONITORING_NAMESPACE,
  BACKUP_NAMESPACE,
];

/** Namespaces of the cluster's own parts and of its add-ons. */
export const MANAGED_NAMESPACES = [...TRUSTED_NAMESPACES, METALLB_NAMESPACE];

/** HAProxy's admin socket on a load balancer, open to root only; live.sh has the same path. */
export const HAPROXY_SOCKET = "/run/ha-kubernetes/haproxy.sock";

/** The backup's program on the hosts of etcd's members; install-backup.sh has the same path. */
export const BACKUP_PROGRAM = "/usr/local/sbin/ha-kubernetes-etcd-backup";

/** Start of the annotation by which the package's namespace names a removed node; the node's name follows. */
export const REMOVED_ANNOTATION = "removed.ha-kubernetes.io/";

/** The annotation by which a StatefulSet's owner says that each of its pods has all data, so that one's local volume may be deleted. */
export const REPLACEABLE_ANNOTATION = "ha-kubernetes.io/replaceable-volumes";

/** The annotation of a node that the package has cordoned. */
export const CORDONED_ANNOTATION = "ha-kubernetes.io/cordoned";

/** Namespaces in which the priority system-cluster-critical marks a part of the cluster itself, such as Calico's Typha. */
export const CRITICAL_NAMESPACES: readonly string[] = ["kube-system", "calico-system"];
