import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { certificateFor } from "./certificate";
import { traefik } from "./traefik";
import { workload } from "./workload";

const config = new pulumi.Config();
const hostname = config.require("hostname");
// The second key lets `pulumi up` take over the objects of a run that was killed.
const settings = { kubeconfig: config.requireSecret("kubeconfig"), upsertExistingObjects: true };
const provider = new kubernetes.Provider("cluster", settings);
const apiVersion = "gateway.networking.k8s.io/v1";

// The controller, which clients reach at this address.
const controller = traefik(config.require("address"), provider);

// Clients have to be given the CA of this certificate. cert-manager would write this Secret instead.
const { ca, cert, key } = certificateFor(hostname);
const secret = new kubernetes.core.v1.Secret(
  "web",
  {
    metadata: { namespace: controller.namespace },
    type: "kubernetes.io/tls",
    stringData: { "tls.crt": cert, "tls.key": key },
  },
  { provider },
);

const gateway = new kubernetes.apiextensions.CustomResource(
  "web",
  {
    apiVersion,
    kind: "Gateway",
    metadata: { name: "web", namespace: controller.namespace },
    spec: {
      gatewayClassName: controller.className,
      listeners: [
        {
          name: "https",
          protocol: "HTTPS",
          port: 443,
          hostname,
          tls: { certificateRefs: [{ name: secret.metadata.name }] },
          allowedRoutes: {
            namespaces: {
              from: "Selector",
              selector: { matchLabels: { "kubernetes.io/metadata.name": "shop" } },
            },
          },
        },
      ],
    },
  },
  { provider },
);

// The application, which only the controller may reach. This one answers with its pod's name.
const shop = workload(
  "shop",
  {
    container: {
      image: "registry.k8s.io/e2e-test-images/agnhost:2.63.0",
      args: ["serve-hostname", "--port=8080"],
    },
    port: 8080,
    health: { path: "/", port: 8080 },
    from: [{ namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": controller.namespace } } }],
  },
  provider,
);
new kubernetes.apiextensions.CustomResource(
  "shop",
  {
    apiVersion,
    kind: "HTTPRoute",
    metadata: { name: "shop", namespace: shop.metadata.namespace },
    spec: {
      parentRefs: [{ name: gateway.metadata.name, namespace: controller.namespace }],
      hostnames: [hostname],
      rules: [{ backendRefs: [{ name: shop.metadata.name, port: 8080 }] }],
    },
  },
  { provider },
);

export const url = `https://${hostname}/`;
export const caCertificate = ca;
