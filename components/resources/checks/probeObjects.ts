import { CHECK_IMAGE } from "../../spec/artifacts";

/** Begins the name of the check pods' namespace, and is the value of its label. */
export const OWNER = "ha-kubernetes-checks";

export const MANAGED_BY = "app.kubernetes.io/managed-by";

/** The objects of the network's check, each after the path of its collection. The policy denies the pod on the first node. */
export function probeObjects(
  namespace: string,
  nodes: readonly string[],
  storageClass: string,
): [string, object][] {
  const object = (group: string, kind: string, name: string, spec: object, labels = {}): [string, object] => [
    `${group}/namespaces/${namespace}/${kind}`,
    { metadata: { name, labels }, spec },
  ];
  // It tolerates all taints, as the check is for the network, not for the scheduler.
  const pod = (name: string, nodeName: string | undefined, labels: object): [string, object] =>
    object(
      "/api/v1",
      "pods",
      name,
      { ...podSpec(), nodeName, tolerations: [{ operator: "Exists" }] },
      labels,
    );
  const service = { role: "service" };
  const labels = { [MANAGED_BY]: OWNER, "pod-security.kubernetes.io/enforce": "restricted" };
  const volume = [
    object("/api/v1", "persistentvolumeclaims", "volume", {
      storageClassName: storageClass,
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: "1Mi" } },
    }),
    object("/api/v1", "pods", "volume", {
      ...podSpec({ volumeMounts: [{ name: "volume", mountPath: "/volume" }] }),
      volumes: [{ name: "volume", persistentVolumeClaim: { claimName: "volume" } }],
    }),
  ];
  return [
    ["/api/v1/namespaces", { metadata: { name: namespace, labels } }],
    object("/apis/networking.k8s.io/v1", "networkpolicies", "guarded", {
      podSelector: { matchLabels: { role: "guarded" } },
      ingress: [{ from: [{ podSelector: { matchLabels: { access: "yes" } } }] }],
    }),
    object("/api/v1", "services", "service", { selector: service, ports: [{ port: 80, targetPort: 8080 }] }),
    object("/apis/apps/v1", "deployments", "service", {
      selector: { matchLabels: service },
      template: { metadata: { labels: service }, spec: podSpec() },
    }),
    ...(storageClass ? volume : []),
    ...nodes.map((node, i) => pod(`peer-${node}`, node, { role: "peer", access: i > 0 ? "yes" : "no" })),
    // On the last node, so that connections to it cross nodes.
    pod("guarded", nodes.at(-1), { role: "guarded" }),
  ];
}

/** A server that connects to others on request. It meets the Pod Security level "restricted". */
function podSpec(container: object = {}): object {
  return {
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    terminationGracePeriodSeconds: 1,
    securityContext: {
      runAsNonRoot: true,
      runAsUser: 65532,
      runAsGroup: 65532,
      seccompProfile: { type: "RuntimeDefault" },
    },
    containers: [
      {
        name: "agnhost",
        image: CHECK_IMAGE,
        imagePullPolicy: "IfNotPresent",
        args: ["netexec", "--http-port=8080", "--udp-port=-1"],
        ports: [{ containerPort: 8080 }],
        resources: { requests: { cpu: "5m", memory: "16Mi" }, limits: { memory: "256Mi" } },
        securityContext: {
          allowPrivilegeEscalation: false,
          readOnlyRootFilesystem: true,
          capabilities: { drop: ["ALL"] },
        },
        ...container,
      },
    ],
  };
}
