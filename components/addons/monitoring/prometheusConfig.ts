import { toYaml } from "../../spec/yaml";
import { ALERTMANAGER, KUBE_STATE_METRICS, PROMETHEUS } from "./names";
import type { NodePort, ScrapeTarget } from "../../spec/scrapeTarget";
import { API_SERVER_PORT, NODE_EXPORTER, NODE_EXPORTER_PORT } from "../../spec/wellKnown";

/** Arguments of {@link prometheusConfig}. */
export interface PrometheusConfigArgs {
  /** Seconds between two scrapes of a target, and between two evaluations of the alert rules. */
  readonly scrapeIntervalSeconds: number;
  /** Namespace of Prometheus, Alertmanager and the exporters. */
  readonly namespace: string;
  /** Targets beside the cluster's own parts. */
  readonly scrapeTargets: readonly ScrapeTarget[];
  /** Whether the cluster runs kube-proxy; true by default. */
  readonly kubeProxy?: boolean;
}

/** Folder of the service account's token and CA in a pod. */
const ACCOUNT_FOLDER = "/var/run/secrets/kubernetes.io/serviceaccount";

/** Settings of jobs over TLS: the cluster's CA signs the targets' certificates, and Prometheus authenticates with its service account. */
const WITH_ACCOUNT = {
  scheme: "https",
  authorization: { credentials_file: `${ACCOUNT_FOLDER}/token` },
  tls_config: { ca_file: `${ACCOUNT_FOLDER}/ca.crt` },
};

const UNVERIFIED = { ...WITH_ACCOUNT, tls_config: { insecure_skip_verify: true } };

const ADDRESS = "__address__";
const NODE_ADDRESS = "__meta_kubernetes_node_address_InternalIP";
const NODE_NAME = "__meta_kubernetes_node_name";
const CONTROL_PLANE = "__meta_kubernetes_node_labelpresent_node_role_kubernetes_io_control_plane";

/**
 * Prometheus' configuration file, prometheus.yml, with jobs for every part of the cluster and for `scrapeTargets`.
 *
 * @see https://prometheus.io/docs/prometheus/latest/configuration/configuration/
 */
export function prometheusConfig(args: PrometheusConfigArgs): string {
  const { namespace, scrapeIntervalSeconds: seconds } = args;
  return toYaml({
    global: {
      scrape_interval: `${seconds}s`,
      // kube-state-metrics of a large cluster takes longer than the default of 10 s. Prometheus refuses a timeout above the interval.
      scrape_timeout: `${Math.min(30, seconds)}s`,
      evaluation_interval: `${seconds}s`,
      // Prometheus replaces $POD_NAME by the environment variable.
      external_labels: { replica: "$POD_NAME" },
    },
    rule_files: ["/etc/prometheus/rules/*.yaml"],
    alerting: {
      // Both replicas send each alert. Without the label `replica` Alertmanager sees that they are the same.
      alert_relabel_configs: [{ action: "labeldrop", regex: "replica" }],
      alertmanagers: [{ ...pods(namespace), relabel_configs: keepPods(ALERTMANAGER, "web") }],
    },
    scrape_configs: [
      podJob(PROMETHEUS, namespace, "web"),
      podJob(ALERTMANAGER, namespace, "web"),
      {
        ...podJob(KUBE_STATE_METRICS, namespace, "http"),
        // Keeps the labels `namespace` and `pod` of the pods that a series describes; by default those of the exporter replace them.
        honor_labels: true,
      },
      podJob("coredns", "kube-system", "metrics", { "k8s-app": "kube-dns" }),
      // Found as nodes, not as endpoints of the Service `kubernetes`: an API server that is down disappears from those.
      nodeJob("apiserver", { port: API_SERVER_PORT, nodes: "control-plane", tls: true }),
      kubelet("kubelet", "/metrics"),
      kubelet("cadvisor", "/metrics/cadvisor"),
      nodeJob(NODE_EXPORTER, { port: NODE_EXPORTER_PORT, nodes: "all" }),
      ...(args.kubeProxy === false ? [] : [nodeJob("kube-proxy", { port: 10249, nodes: "all" })]),
      nodeJob("kube-scheduler", { port: 10259, nodes: "control-plane", tls: true }),
      nodeJob("kube-controller-manager", { port: 10257, nodes: "control-plane", tls: true }),
      ...hostJobs(args.scrapeTargets),
      ...args.scrapeTargets.flatMap(({ job, at }) => {
        if ("hosts" in at) return [];
        if (!("pods" in at)) return nodeJob(job, at);
        return { ...podJob(job, at.namespace, at.portName), ...(at.selfSigned === true && UNVERIFIED) };
      }),
    ],
  });
}

/** Jobs for hosts outside the cluster, one per `job` label, named JOB-hosts: a job of the same name may scrape the nodes. */
function hostJobs(targets: readonly ScrapeTarget[]) {
  const jobs = new Map<string, object[]>();
  for (const { job, at } of targets) {
    if (!("hosts" in at)) continue;
    const configs = Object.entries(at.hosts).map(([node, address]) => ({
      targets: [address],
      labels: { job, node },
    }));
    jobs.set(job, [...(jobs.get(job) ?? []), ...configs]);
  }
  return [...jobs].map(([job, static_configs]) => ({ job_name: `${job}-hosts`, static_configs }));
}

/** Job for a port on the address of every node; label `node` has the node's name. */
function nodeJob(job: string, { port, nodes, tls }: NodePort) {
  return {
    job_name: job,
    ...(tls === true && WITH_ACCOUNT),
    kubernetes_sd_configs: [{ role: "node" }],
    relabel_configs: [
      ...(nodes === "control-plane" ? [keep(CONTROL_PLANE, "true")] : []),
      { source_labels: [NODE_ADDRESS], target_label: ADDRESS, replacement: `$1:${port}` },
      copy(NODE_NAME, "node"),
    ],
  };
}

/** Job for a path of every kubelet. The port comes from the API's list of nodes. */
function kubelet(job: string, path: string) {
  return {
    job_name: job,
    metrics_path: path,
    ...WITH_ACCOUNT,
    kubernetes_sd_configs: [{ role: "node" }],
    relabel_configs: [copy(NODE_NAME, "node")],
  };
}

/** Job for a named port of all pods with a name, or with `labels`. */
function podJob(job: string, namespace: string, port: string, labels?: Record<string, string>) {
  return { job_name: job, ...pods(namespace), relabel_configs: keepPods(job, port, labels) };
}

function pods(namespace: string) {
  return { kubernetes_sd_configs: [{ role: "pod", namespaces: { names: [namespace] } }] };
}

function keepPods(
  name: string,
  port: string,
  labels: Record<string, string> = { "app.kubernetes.io/name": name },
) {
  return [
    ...Object.entries(labels).map(([label, value]) =>
      keep(`__meta_kubernetes_pod_label_${label.replace(/[^\w]/g, "_")}`, value),
    ),
    keep("__meta_kubernetes_pod_container_port_name", port),
    copy("__meta_kubernetes_pod_name", "pod"),
    copy("__meta_kubernetes_pod_node_name", "node"),
  ];
}

function keep(label: string, value: string) {
  return { action: "keep", source_labels: [label], regex: value };
}

function copy(from: string, to: string) {
  return { source_labels: [from], target_label: to };
}
