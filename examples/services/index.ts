import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  Logs,
  logTargets,
  lokiAddress,
  Monitoring,
  MONITORING_NAMESPACE,
  parseServices,
  secretNames,
} from "ha-kubernetes";

const config = new pulumi.Config();
// The same sections as in a stack of ha-kubernetes, without hosts; parseServices checks them and fills every default in.
const services = parseServices(config.requireObject("services"));
const { logs } = services;
const secrets = Object.fromEntries(
  [...secretNames(services).keys()].map((name) => [name, config.requireSecret(name)]),
);

// Any cluster with a default class of volumes. The second key lets `pulumi up` take over the objects of a run that was killed.
const settings = { kubeconfig: config.requireSecret("kubeconfig"), upsertExistingObjects: true };
const provider = new kubernetes.Provider("cluster", settings);
const monitoring = new Monitoring(
  "monitoring",
  {
    monitoring: services.monitoring,
    secrets,
    scrapeTargets: logTargets(logs, MONITORING_NAMESPACE),
    loki: lokiAddress(logs, MONITORING_NAMESPACE),
  },
  { provider },
);
new Logs("logs", { logs, secrets, namespace: monitoring.namespace }, { provider });

export const grafanaPassword = monitoring.grafanaPassword;
