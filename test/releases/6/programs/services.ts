// Frozen from 54189b71 by test/releases/freeze.ts. If it fails, fix the package, not this file.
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
} from "../../../../components";

const config = new pulumi.Config();
// The same sections as in a stack of ha-kubernetes, without hosts; parseServices checks them and fills every default in.
const services = parseServices(config.requireObject("services"));
const { logs } = services;
const secrets = Object.fromEntries(
  [...secretNames(services).keys()].map((name) => [name, config.requireSecret(name)]),
);

// Any cluster with a default class of volumes.
const provider = new kubernetes.Provider("cluster", { kubeconfig: config.requireSecret("kubeconfig") });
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
