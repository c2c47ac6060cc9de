import * as kubernetes from "@pulumi/kubernetes";
import type { types } from "@pulumi/kubernetes";

/** Arguments of {@link workload}. */
export interface WorkloadArgs {
  container: { image: string; args: string[] };
  /** Port of the pods and of the Service. */
  port: number;
  health: { path: string; port: number };
  /** Who may reach the port; default: everyone. */
  from?: types.input.networking.v1.NetworkPolicyPeer[];
  /** Address of the Service outside the cluster; default: it has none. */
  address?: string;
}

/** Runs two replicas in a namespace of their own, as the policy pack asks; returns their Service. */
export function workload(
  name: string,
  args: WorkloadArgs,
  provider: kubernetes.Provider,
): kubernetes.core.v1.Service {
  const { core, apps, networking, policy } = kubernetes;
  const { port, from, address } = args;
  const restricted = { "pod-security.kubernetes.io/enforce": "restricted" };
  const namespace = new core.v1.Namespace(name, { metadata: { name, labels: restricted } }, { provider });
  const opts = { provider, dependsOn: [namespace] };
  const metadata = { name, namespace: name };
  const labels = { "app.kubernetes.io/name": name };
  const selector = { matchLabels: labels };

  new core.v1.ServiceAccount(name, { metadata }, opts);
  const ingress = [{ from, ports: [{ port }] }];
  new networking.v1.NetworkPolicy(name, { metadata, spec: { podSelector: {}, ingress } }, opts);
  new policy.v1.PodDisruptionBudget(name, { metadata, spec: { maxUnavailable: 1, selector } }, opts);
  const template = { metadata: { labels }, spec: pod(name, labels, args) };
  new apps.v1.Deployment(name, { metadata, spec: { replicas: 2, selector, template } }, opts);

  const spec = { selector: labels, ports: [{ port }] };
  if (address === undefined) return new core.v1.Service(name, { metadata, spec }, opts);
  return new core.v1.Service(
    name,
    {
      metadata: { ...metadata, annotations: { "metallb.io/loadBalancerIPs": address } },
      // Only a node with a ready pod announces the address, and that pod sees the client's own address.
      spec: { ...spec, type: "LoadBalancer", externalTrafficPolicy: "Local" },
    },
    opts,
  );
}

function pod(
  name: string,
  matchLabels: Record<string, string>,
  { container, health }: WorkloadArgs,
): types.input.core.v1.PodSpec {
  const probe = { httpGet: health, timeoutSeconds: 5 };
  return {
    serviceAccountName: name,
    topologySpreadConstraints: [
      {
        topologyKey: "kubernetes.io/hostname",
        maxSkew: 1,
        whenUnsatisfiable: "DoNotSchedule",
        nodeTaintsPolicy: "Honor",
        labelSelector: { matchLabels },
        matchLabelKeys: ["pod-template-hash"],
      },
    ],
    securityContext: {
      runAsNonRoot: true,
      runAsUser: 65534,
      seccompProfile: { type: "RuntimeDefault" },
      // Lets this user listen on port 443.
      sysctls: [{ name: "net.ipv4.ip_unprivileged_port_start", value: "0" }],
    },
    containers: [
      {
        name,
        ...container,
        resources: { requests: { cpu: "50m", memory: "64Mi" }, limits: { memory: "512Mi" } },
        readinessProbe: { ...probe, periodSeconds: 5 },
        livenessProbe: { ...probe, failureThreshold: 6 },
        // A pod that is told to stop still gets new connections for a moment.
        lifecycle: { preStop: { sleep: { seconds: 15 } } },
        securityContext: {
          allowPrivilegeEscalation: false,
          readOnlyRootFilesystem: true,
          capabilities: { drop: ["ALL"] },
        },
      },
    ],
  };
}
