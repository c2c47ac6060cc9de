import * as kubernetes from "@pulumi/kubernetes";
import { clusterFromConfig, type ClusterOutputs } from "../../../../components";

/** A network like any other to the package: another name and configuration than its own, and NetworkPolicies only where it replaces kube-proxy. */
const CONFLIST = JSON.stringify({
  cniVersion: "1.0.0",
  name: "own",
  plugins: [{ type: "bridge", bridge: "kube-bridge", isDefaultGateway: true, ipam: { type: "host-local" } }],
});

const START = `cat >/run/own.conflist <<'END'
${CONFLIST}
END
(until grep -q subnet /run/own.conflist; do sleep 1; done; cp /run/own.conflist /etc/cni/net.d/.own; mv /etc/cni/net.d/.own /etc/cni/net.d/20-own.conflist) &
exec kube-router --run-router --run-service-proxy=false --enable-overlay=false --enable-pod-egress=false`;

export = async (): Promise<ClusterOutputs> => {
  const { cluster, spec, outputs } = await clusterFromConfig();
  const replacesProxy = spec.network.proxyMode === "none";
  const opts = { provider: cluster.provider, deletedWith: cluster.provider };
  const [name, namespace, labels] = ["own-network", "kube-system", { app: "own-network" }];
  const { core, rbac, apps } = kubernetes;
  const verbs = ["get", "list", "watch"];
  const resources = [
    "namespaces",
    "pods",
    "services",
    "nodes",
    "endpoints",
    "networkpolicies",
    "endpointslices",
    "servicecidrs",
  ];
  const rights = [
    new core.v1.ServiceAccount(name, { metadata: { name, namespace } }, opts),
    new rbac.v1.ClusterRole(
      name,
      { metadata: { name }, rules: [{ apiGroups: ["*"], resources, verbs }] },
      opts,
    ),
    new rbac.v1.ClusterRoleBinding(
      name,
      {
        roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name },
        subjects: [{ kind: "ServiceAccount", name, namespace }],
      },
      opts,
    ),
  ];
  const container = {
    name: "kube-router",
    image: `docker.io/cloudnativelabs/kube-router:v${spec.versions.kubeRouter}`,
    command: ["sh", "-c", `${START} --run-firewall=${String(replacesProxy)}`],
    env: [
      { name: "NODE_NAME", valueFrom: { fieldRef: { fieldPath: "spec.nodeName" } } },
      { name: "KUBE_ROUTER_CNI_CONF_FILE", value: "/run/own.conflist" },
    ],
    securityContext: { privileged: true },
    volumeMounts: [
      { name: "cni", mountPath: "/etc/cni/net.d" },
      { name: "run", mountPath: "/run" },
    ],
  };
  // The machine's kernel may lack what kube-router and Cilium need for Services, so this network brings kube-proxy's program as its own.
  const services = {
    name: "services",
    image: `registry.k8s.io/kube-proxy:v${spec.versions.kubernetes}`,
    args: [
      `--cluster-cidr=${spec.network.podCidr}`,
      "--hostname-override=$(NODE_NAME)",
      "--conntrack-max-per-core=0",
      "--conntrack-tcp-timeout-established=0",
      "--conntrack-tcp-timeout-close-wait=0",
    ],
    env: [
      ...container.env,
      { name: "KUBERNETES_SERVICE_HOST", value: spec.endpoint.address },
      { name: "KUBERNETES_SERVICE_PORT", value: String(spec.endpoint.port) },
    ],
    securityContext: container.securityContext,
    volumeMounts: [{ name: "run", mountPath: "/run" }],
  };
  const pod = {
    serviceAccountName: name,
    priorityClassName: "system-node-critical",
    hostNetwork: true,
    tolerations: [{ operator: "Exists" }],
    containers: replacesProxy ? [container, services] : [container],
    volumes: [
      { name: "cni", hostPath: { path: "/etc/cni/net.d", type: "DirectoryOrCreate" } },
      { name: "run", emptyDir: {} },
    ],
  };
  new apps.v1.DaemonSet(
    name,
    {
      metadata: { name, namespace },
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } },
    },
    { ...opts, dependsOn: rights },
  );
  return outputs;
};
