import * as kubernetes from "@pulumi/kubernetes";
import type { types } from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { MONITORING_CLIENTS, MONITORING_NAMESPACE } from "../spec/wellKnown";

/** Makes a NetworkPolicy by which the pods of a namespace take only this ingress; their egress stays open. */
export function allowOnlyIngress(
  resource: string,
  metadata: { readonly name: string; readonly namespace: string },
  ingress: types.input.networking.v1.NetworkPolicyIngressRule[],
  opts: pulumi.CustomResourceOptions,
): void {
  new kubernetes.networking.v1.NetworkPolicy(
    resource,
    { metadata, spec: { podSelector: {}, policyTypes: ["Ingress"], ingress } },
    opts,
  );
}

/** Makes a NetworkPolicy by which only Prometheus, and the other namespaces that may reach it, reach a namespace, at the port of its metrics. */
export function allowOnlyMetrics(
  name: string,
  namespace: string,
  port: number,
  opts: pulumi.CustomResourceOptions,
): void {
  const from = [
    { namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": MONITORING_NAMESPACE } } },
    { namespaceSelector: { matchLabels: MONITORING_CLIENTS } },
  ];
  const ingress = [{ from, ports: [{ protocol: "TCP", port }] }];
  allowOnlyIngress(`${name}-metrics`, { name: "metrics", namespace }, ingress, opts);
}
