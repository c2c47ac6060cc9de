import * as pulumi from "@pulumi/pulumi";
import { monitoringNamespace } from "../../objects/namespace";
import { objectOptions } from "../../objects/objectOptions";
import type { NamedSecrets } from "../../objects/secrets";
import { imageOf, type AddOn } from "../../spec/addOnVersions";
import type { ScrapeTarget } from "../../spec/scrapeTarget";
import type { MonitoringSpec } from "../../spec/types";
import { MONITORING_NAMESPACE } from "../../spec/wellKnown";
import { alertmanager } from "./alertmanager";
import { grafana } from "./grafana";
import { kubeStateMetrics } from "./kubeStateMetrics";
import { nodeExporter } from "./nodeExporter";
import { prometheus } from "./prometheus";

/** Arguments of {@link Monitoring}. */
export interface MonitoringArgs {
  /** Section `monitoring` of the config: how often metrics are scraped, how long they are kept, and where alerts are sent. */
  monitoring: MonitoringSpec;
  /** Targets to scrape beside the cluster's own parts. Alerts for logs and backups, and the dashboard for backups, are installed only with their targets. */
  scrapeTargets: ScrapeTarget[];
  /** Whether the cluster runs kube-proxy, which is then scraped; true by default. */
  kubeProxy?: boolean;
  /** Values of the secret config keys that `monitoring.receivers` names. */
  secrets?: NamedSecrets;
  /** Address of Loki, for Grafana; undefined without Loki. */
  loki?: string;
  /** Namespace `monitoring`, if it exists already; by default this component makes it. */
  namespace?: pulumi.Resource;
  /** Storage class of the volumes; default: the cluster's default class. */
  volumeClass?: string;
  /** @deprecated Without effect: the alerts find out by the labels of the nodes. */
  controlPlaneWorks?: boolean;
  /** Resources to wait for: nodes, and the storage class. */
  after?: pulumi.Resource[];
}

/** Prometheus, Alertmanager, Grafana and their exporters in namespace `monitoring` (give the provider in the options). */
export class Monitoring extends pulumi.ComponentResource {
  /** Resources to depend on for metrics that are stored and alerts that are sent. */
  readonly ready: pulumi.Resource[];
  /** Namespace `monitoring`, which `Logs` can share. */
  readonly namespace: pulumi.Resource;
  /** Password of Grafana's user "admin"; secret, undefined without Grafana. */
  readonly grafanaPassword: pulumi.Output<string> | undefined;

  constructor(name: string, args: MonitoringArgs, opts?: pulumi.ComponentResourceOptions) {
    super("ha-kubernetes:index:Monitoring", name, {}, opts);
    const { monitoring, scrapeTargets, kubeProxy, secrets, volumeClass, after = [] } = args;
    const { receivers, maxNodes } = monitoring;
    const child = objectOptions(this, opts);
    this.namespace = args.namespace ?? monitoringNamespace(name, child);
    const inNamespace = { ...child, dependsOn: [this.namespace] };
    const namespace = MONITORING_NAMESPACE;
    const volumeArgs = { namespace, volumeClass, after: [this.namespace, ...after] };
    const image = (addOn: AddOn): string => imageOf(addOn, monitoring);
    nodeExporter(name, namespace, image("nodeExporter"), inNamespace);
    const grafanaParts = monitoring.grafana
      ? grafana(
          name,
          { namespace, image: image("grafana"), scrapeTargets, loki: args.loki, after },
          inNamespace,
        )
      : undefined;
    this.grafanaPassword = grafanaParts?.password;
    this.ready = [
      kubeStateMetrics(name, { namespace, image: image("kubeStateMetrics"), maxNodes, after }, inNamespace),
      alertmanager(name, { ...volumeArgs, image: image("alertmanager"), receivers, secrets }, inNamespace),
      prometheus(name, { ...volumeArgs, monitoring, scrapeTargets, kubeProxy }, inNamespace),
      ...(grafanaParts ? [grafanaParts.deployment] : []),
    ];
    this.registerOutputs();
  }
}
