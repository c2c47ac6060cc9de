import * as kubernetes from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { workload } from "./workload";

const NAME = "traefik";
const GATEWAY_API = "gateway.networking.k8s.io";
const READ = ["get", "list", "watch"];
const KINDS = ["gatewayclasses", "gateways", "httproutes", "grpcroutes", "tlsroutes", "backendtlspolicies"];

const RULES = [
  { apiGroups: [""], resources: ["namespaces", "services", "secrets", "configmaps"], verbs: READ },
  { apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs: READ },
  { apiGroups: [GATEWAY_API], resources: [...KINDS, "referencegrants"], verbs: READ },
  { apiGroups: [GATEWAY_API], resources: KINDS.map((kind) => `${kind}/status`), verbs: ["update"] },
];

/** Installs Traefik as a controller of the Gateway API, with port 443 at this address. */
export function traefik(
  address: string,
  provider: kubernetes.Provider,
): Record<"namespace" | "className", pulumi.Output<string>> {
  const { rbac, apiextensions } = kubernetes;
  const gatewayClass = new apiextensions.CustomResource(
    NAME,
    {
      apiVersion: `${GATEWAY_API}/v1`,
      kind: "GatewayClass",
      metadata: { name: NAME },
      spec: { controllerName: "traefik.io/gateway-controller" },
    },
    { provider },
  );
  const role = new rbac.v1.ClusterRole(NAME, { rules: RULES }, { provider });
  new rbac.v1.ClusterRoleBinding(
    NAME,
    {
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: role.metadata.name },
      subjects: [{ kind: "ServiceAccount", name: NAME, namespace: NAME }],
    },
    { provider },
  );
  const args = [
    "--entrypoints.https.address=:443",
    "--providers.kubernetesgateway",
    `--providers.kubernetesgateway.statusaddress.ip=${address}`,
    "--ping",
    "--global.checknewversion=false",
  ];
  const service = workload(
    NAME,
    {
      container: { image: "docker.io/library/traefik:v3.7.1", args },
      port: 443,
      health: { path: "/ping", port: 8080 },
      address,
    },
    provider,
  );
  return { namespace: service.metadata.namespace, className: gatewayClass.metadata.name };
}
