import { PRE_STOP_SECONDS, spreadOverNodes } from "../../objects/pods";
import { JOINER } from "../pki/pki";
import { joinerGroup } from "../../spec/rotation";
import { toYaml } from "../../spec/yaml";
import { OWN_NAMESPACE, REMOVED_ANNOTATION } from "../../spec/wellKnown";
import { STEERING_POLICIES } from "./steeringPolicies";

const REMOVED_POLICY = "removed-hosts.ha-kubernetes.io";

/**
 * Objects by which removed hosts stay out of the cluster.
 *
 * - A removed host still has its kubelet's certificate. If it boots again before it was wiped, the API refuses its Node object, as the
 *   package's namespace has the annotation {@link REMOVED_ANNOTATION} with its name. A Lease `removed-NAME` records the removal and its time. A
 *   host that joins under an old name deletes both first.
 * - The policy's parameter is a Namespace. Aggregated API servers, such as Calico's, watch the parameters of every policy, and are not ready until
 *   they can. Namespaces they watch anyway.
 * - Each node may read the list of nodes: a wipe refuses a host that is on it.
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/validating-admission-policy/#parameter-resources
 */
const REMOVAL_OBJECTS = [
  {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingAdmissionPolicy",
    metadata: { name: REMOVED_POLICY },
    spec: {
      failurePolicy: "Fail",
      paramKind: { apiVersion: "v1", kind: "Namespace" },
      matchConstraints: {
        resourceRules: [
          { apiGroups: [""], apiVersions: ["v1"], resources: ["nodes"], operations: ["CREATE"] },
        ],
      },
      validations: [
        {
          expression: `!has(params.metadata.annotations) || !(("${REMOVED_ANNOTATION}" + object.metadata.name) in params.metadata.annotations)`,
          message: "this host was removed from the cluster; add it to the stack's config again, or wipe it",
        },
      ],
    },
  },
  {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingAdmissionPolicyBinding",
    metadata: { name: REMOVED_POLICY },
    spec: {
      policyName: REMOVED_POLICY,
      paramRef: { name: OWN_NAMESPACE, parameterNotFoundAction: "Allow" },
      validationActions: ["Deny"],
    },
  },
  {
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "Role",
    metadata: { name: "ha-kubernetes:hosts", namespace: OWN_NAMESPACE },
    rules: [{ apiGroups: [""], resources: ["configmaps"], resourceNames: ["hosts"], verbs: ["get"] }],
  },
  {
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "RoleBinding",
    metadata: { name: "ha-kubernetes:hosts", namespace: OWN_NAMESPACE },
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: "ha-kubernetes:hosts" },
    subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "Group", name: "system:nodes" }],
  },
];

interface Rule {
  apiGroups: string[];
  resources: string[];
  resourceNames?: string[];
  verbs: string[];
}

/** Rights of the joiner: a role of the name {@link JOINER}, in a namespace or in the whole cluster, and its binding. */
function joinerMay(rules: readonly Rule[], namespace?: string): object[] {
  const metadata = { name: JOINER, ...(namespace !== undefined && { namespace }) };
  const [role, binding] =
    namespace === undefined ? ["ClusterRole", "ClusterRoleBinding"] : ["Role", "RoleBinding"];
  return [
    { apiVersion: "rbac.authorization.k8s.io/v1", kind: role, metadata, rules },
    {
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: binding,
      metadata,
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: role, name: JOINER },
      subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name: JOINER }],
    },
  ];
}

/**
 * Objects that the first master creates after `kubeadm init`: the joiner's rights to create join tokens and to admit a removed
 * worker, a policy that limits the joiner to Secrets of type bootstrap.kubernetes.io/token, and a ConfigMap that marks the
 * initialisation as complete.
 */
const OBJECTS: readonly object[] = [
  { apiVersion: "v1", kind: "Namespace", metadata: { name: OWN_NAMESPACE } },
  // The policies of steeringPolicies.ts narrow these rights, as RBAC can't.
  ...joinerMay(
    [
      {
        apiGroups: ["coordination.k8s.io"],
        resources: ["leases"],
        verbs: ["get", "delete"],
      },
      // A worker that joins under the name of a removed one deletes that name's annotation.
      { apiGroups: [""], resources: ["namespaces"], resourceNames: [OWN_NAMESPACE], verbs: ["get", "patch"] },
    ],
    OWN_NAMESPACE,
  ),
  // A removed worker that returns asks whether its node is gone (node_rejoin).
  ...joinerMay([{ apiGroups: [""], resources: ["nodes"], verbs: ["get"] }]),
  // Without "get" the joiner can't read any Secret, not even its own.
  ...joinerMay([{ apiGroups: [""], resources: ["secrets"], verbs: ["create", "delete"] }], "kube-system"),
  {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingAdmissionPolicy",
    metadata: { name: "joiner-tokens-only.ha-kubernetes.io" },
    spec: {
      failurePolicy: "Fail",
      matchConstraints: {
        resourceRules: [
          {
            apiGroups: [""],
            apiVersions: ["v1"],
            resources: ["secrets"],
            operations: ["CREATE", "UPDATE", "DELETE"],
          },
        ],
      },
      matchConditions: [{ name: "joiner", expression: `request.userInfo.username == "${JOINER}"` }],
      validations: [
        {
          expression:
            '(request.operation == "DELETE" ? oldObject : object).type == "bootstrap.kubernetes.io/token"',
          message: "the joiner may make and remove join tokens only",
        },
        {
          expression: 'request.operation == "DELETE" || "expiration" in object.data',
          message: "a join token must expire",
        },
      ],
    },
  },
  {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingAdmissionPolicyBinding",
    metadata: { name: "joiner-tokens-only.ha-kubernetes.io" },
    spec: { policyName: "joiner-tokens-only.ha-kubernetes.io", validationActions: ["Deny"] },
  },
  ...STEERING_POLICIES,
  ...REMOVAL_OBJECTS,
  {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "ha-kubernetes", namespace: "kube-system" },
    data: { initialised: "true" },
  },
];

/** These objects as YAML. @param generation of the joiner's certificate: from the first rotation on only its group has the joiner's rights */
export function bootstrapObjects(generation: number): string {
  const subjects = [{ apiGroup: "rbac.authorization.k8s.io", kind: "Group", name: joinerGroup(generation) }];
  const bindsJoiner = ({ roleRef }: { roleRef?: { name: string } }): boolean => roleRef?.name === JOINER;
  return OBJECTS.map((object) =>
    toYaml(generation > 0 && bindsJoiner(object) ? { ...object, subjects } : object),
  ).join("---\n");
}

/** The objects of a cluster whose joiner was never replaced. */
export const BOOTSTRAP_OBJECTS = bootstrapObjects(0);

/** systemd's unit of the approver of kubelets' serving certificates. */
export const APPROVER_UNIT = watcherUnit(
  "Approves the serving certificates of this cluster's kubelets",
  "/usr/local/sbin/kubelet-serving-approver",
  "always",
);

/** systemd's unit that ends a master's control plane when its node is removed from the cluster. */
export const LEAVE_UNIT = watcherUnit(
  "Ends the control plane when this node is removed from the cluster",
  "/usr/local/sbin/ha-kubernetes-leave",
  "on-failure",
);

/** systemd's unit that keeps the labels and taints of the config on the nodes. */
export const NODE_LABELS_UNIT = watcherUnit(
  "Keeps the labels and taints of this cluster's nodes",
  "/usr/local/sbin/ha-kubernetes-node-labels",
  "always",
);

/** systemd's unit of a program that watches the API. */
function watcherUnit(description: string, program: string, restart: "always" | "on-failure"): string {
  return `[Unit]
Description=${description}
After=network-online.target
StartLimitIntervalSec=0

[Service]
ExecStart=${program}
# The API server ends each watch after some time; the next start opens a new one.
Restart=${restart}
RestartSec=2

[Install]
WantedBy=multi-user.target
`;
}

/** Seconds for which CoreDNS itself goes on answering after it was told to end: `lameduck` in kubeadm's Corefile. */
const LAMEDUCK_SECONDS = 5;

/**
 * Changes of kubeadm's Deployment of CoreDNS.
 *
 * - Its two pods never share a node. kubeadm only prefers that, and the loss of their node would stop the cluster's DNS for two minutes.
 * - A pod that ends answers as long as those of the add-ons do: nodes that learn late of its end would lose lookups.
 */
export const COREDNS_PATCH = toYaml({
  spec: {
    template: {
      spec: {
        containers: [
          {
            name: "coredns",
            lifecycle: { preStop: { sleep: { seconds: PRE_STOP_SECONDS - LAMEDUCK_SECONDS } } },
          },
        ],
        topologySpreadConstraints: spreadOverNodes({ "k8s-app": "kube-dns" }),
      },
    },
  },
});
