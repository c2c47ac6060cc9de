import { JOINER } from "../pki/pki";
import { LOCAL_PATH_NAMESPACE, OWN_NAMESPACE, REMOVED_ANNOTATION } from "../../spec/wellKnown";

/** ConfigMaps whose content decides what runs as root on the hosts, or which nodes are drained or tainted; by namespace. */
const CONFIG_MAPS: Readonly<Record<string, readonly string[]>> = {
  [OWN_NAMESPACE]: ["hosts", "node-labels"],
  "kube-system": ["ha-kubernetes", "kubeadm-config", "kubelet-config", "kube-proxy", "kube-router"],
  [LOCAL_PATH_NAMESPACE]: ["local-path-provisioner"],
};

/** Start of the annotations by which the package notes on a node what it has to undo there. */
const NODE_ANNOTATION = "ha-kubernetes.io/";

const DELETES = 'request.operation == "DELETE"';
const BY_JOINER = `request.userInfo.username == "${JOINER}"`;

/** True for a cluster-admin. The controllers that empty a deleted namespace may only delete everything, which suffices for that. */
const BY_ADMIN = `authorizer.group("*").resource("*").check(${DELETES} ? "delete" : "*").allowed()`;

/** From the object, as the deletion of a collection has no name in its request. */
const NAME = `(${DELETES} ? oldObject : object).metadata.name`;

/** A field of the object before the request, or after it. */
function field(of: "oldObject" | "object", path: string, empty: "{}" | "[]"): string {
  return `(${of} != null && has(${of}.${path}) ? ${of}.${path} : ${empty})`;
}

function unchanged(path: string, empty: "{}" | "[]"): string {
  return `${field("object", path, empty)} == ${field("oldObject", path, empty)}`;
}

/** True if an object that is being deleted keeps these fields. Pulumi deletes in the foreground, where the garbage collector has to remove a finalizer. */
function endsDeletion(...paths: readonly string[]): string {
  return [
    'request.operation == "UPDATE"',
    "has(oldObject.metadata.deletionTimestamp)",
    "variables.before == variables.after",
    ...paths.map((path) => unchanged(path, "{}")),
  ].join(" && ");
}

/** True if each annotation of one version of the object is in the other one too, as far as its `key` meets the condition. */
function annotationsKept(from: "before" | "after", condition: string): string {
  const [one, other] = [`variables.${from}`, `variables.${from === "before" ? "after" : "before"}`];
  return `${one}.all(key, !(${condition}) || (key in ${other} && ${other}[key] == ${one}[key]))`;
}

function annotationsUnchanged(prefix: string): string {
  const own = `key.startsWith("${prefix}")`;
  return `${annotationsKept("before", own)} && ${annotationsKept("after", own)}`;
}

interface Guarded {
  readonly group?: string;
  readonly resources: readonly string[];
  /** Only objects in these namespaces, or these namespaces themselves. */
  readonly namespaces?: readonly string[];
  /** CEL: true for requests that need no cluster-admin. */
  readonly harmless: string;
  /** What is guarded, for the refusal. */
  readonly what: string;
}

/** A policy that leaves requests which are not harmless to cluster-admins, and its binding. */
function adminsOnly({ group = "", resources, namespaces, harmless, what }: Guarded): object[] {
  const apiVersion = "admissionregistration.k8s.io/v1";
  const metadata = { name: `steering-${resources[0]}.ha-kubernetes.io` };
  const spec = {
    failurePolicy: "Fail",
    matchConstraints: {
      resourceRules: [
        { apiGroups: [group], apiVersions: ["v1"], resources, operations: ["CREATE", "UPDATE", "DELETE"] },
      ],
      ...(namespaces && {
        namespaceSelector: {
          matchExpressions: [{ key: "kubernetes.io/metadata.name", operator: "In", values: namespaces }],
        },
      }),
    },
    variables: [
      { name: "before", expression: field("oldObject", "metadata.annotations", "{}") },
      { name: "after", expression: field("object", "metadata.annotations", "{}") },
    ],
    validations: [
      {
        expression: `(${harmless}) || ${BY_ADMIN}`,
        message: `only a cluster-admin may change ${what}, by which ha-kubernetes steers the hosts`,
        reason: "Forbidden",
      },
    ],
  };
  return [
    { apiVersion, kind: "ValidatingAdmissionPolicy", metadata, spec },
    {
      apiVersion,
      kind: "ValidatingAdmissionPolicyBinding",
      metadata,
      spec: { policyName: metadata.name, validationActions: ["Deny"] },
    },
  ];
}

/**
 * Admission policies for the objects that the package's programs on the hosts obey. Many operators may write Leases, ConfigMaps or Namespaces in
 * the whole cluster, and RBAC can't make exceptions. docs/design/security.md lists what each object steers.
 */
export const STEERING_POLICIES: readonly object[] = [
  ...adminsOnly({
    resources: ["configmaps"],
    namespaces: Object.keys(CONFIG_MAPS),
    harmless: `!(${NAME} in ${JSON.stringify(CONFIG_MAPS)}[request.namespace]) || (${endsDeletion("data", "binaryData")})`,
    what: "this ConfigMap",
  }),
  ...adminsOnly({
    group: "coordination.k8s.io",
    resources: ["leases"],
    namespaces: [OWN_NAMESPACE],
    harmless: `(${BY_JOINER} && ${DELETES} && ${NAME}.startsWith("removed-")) || (${endsDeletion("spec")})`,
    what: "the Leases of this namespace",
  }),
  ...adminsOnly({
    // Annotations can be changed through the subresources too.
    resources: ["namespaces", "namespaces/status", "namespaces/finalize"],
    namespaces: [OWN_NAMESPACE],
    harmless: [
      `!(${DELETES})`,
      // The garbage collector would delete the namespace with an owner.
      unchanged("metadata.ownerReferences", "[]"),
      `(${BY_JOINER} ? ${[
        annotationsKept("after", "true"),
        annotationsKept("before", `!key.startsWith("${REMOVED_ANNOTATION}")`),
        unchanged("metadata.labels", "{}"),
        unchanged("metadata.finalizers", "[]"),
      ].join(" && ")} : ${annotationsUnchanged(REMOVED_ANNOTATION)})`,
    ].join(" && "),
    what: `this namespace and its annotations ${REMOVED_ANNOTATION}*`,
  }),
  ...adminsOnly({
    resources: ["nodes", "nodes/status"],
    harmless: `${DELETES} || ${annotationsUnchanged(NODE_ANNOTATION)}`,
    what: `a node's annotations ${NODE_ANNOTATION}*`,
  }),
];
