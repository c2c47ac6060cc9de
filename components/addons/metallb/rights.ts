import * as kubernetes from "@pulumi/kubernetes";
import type { types } from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { clusterAccount } from "../../objects/account";
import type { ObjectMetadata } from "../../objects/metadata";
import { GROUP, KINDS } from "./kinds";

type Rule = types.input.rbac.v1.PolicyRule;

const READ = ["get", "list", "watch"];
const WRITE = [...READ, "create", "update", "patch", "delete"];

function rule(group: string, resources: string[], verbs: string[]): Rule {
  return { apiGroups: [group], resources, verbs };
}

/** Rights on kinds of MetalLB that report a state. */
function reports(...plurals: string[]): Rule {
  const withStatus = plurals.flatMap((plural) => [plural, `${plural}/status`]);
  return rule(GROUP, withStatus, WRITE);
}

/** Rights of a program, in the whole cluster and in MetalLB's namespace. */
interface Rights {
  readonly cluster: Rule[];
  readonly own: Rule[];
}

const PLURALS = KINDS.map(([, plural]) => plural);

const COMMON: Rights = {
  cluster: [
    rule("", ["services", "namespaces"], READ),
    rule("", ["events"], ["create", "patch"]),
    // MetalLB watches this kind in all namespaces.
    rule(GROUP, ["configurationstates"], READ),
    // It asks the API whether a client may read its metrics.
    rule("authentication.k8s.io", ["tokenreviews"], ["create"]),
    rule("authorization.k8s.io", ["subjectaccessreviews"], ["create"]),
  ],
  own: [rule(GROUP, PLURALS, READ), reports("configurationstates"), rule("", ["pods", "secrets"], READ)],
};

/** Further rights of the controller. It makes the speakers' key, as a Secret that belongs to its Deployment. */
export const CONTROLLER_RIGHTS: Rights = {
  cluster: [rule("", ["services/status"], ["update"])],
  own: [
    rule(GROUP, ["ipaddresspools/status"], ["update"]),
    rule("", ["secrets"], ["create"]),
    rule("apps", ["deployments"], ["get"]),
  ],
};

/** Further rights of the speakers. */
export const SPEAKER_RIGHTS: Rights = {
  cluster: [
    rule("", ["nodes"], READ),
    rule("discovery.k8s.io", ["endpointslices"], READ),
    rule(GROUP, ["servicel2statuses"], READ),
  ],
  own: [reports("servicel2statuses", "servicebgpstatuses"), rule("", ["configmaps"], READ)],
};

/** Makes the service account of a program; returns what its pods depend on. */
export function account(
  resource: string,
  metadata: ObjectMetadata,
  { cluster, own }: Rights,
  opts: pulumi.CustomResourceOptions,
): pulumi.Resource[] {
  const { name, namespace } = metadata;
  const role = new kubernetes.rbac.v1.Role(resource, { metadata, rules: [...COMMON.own, ...own] }, opts);
  const binding = new kubernetes.rbac.v1.RoleBinding(
    resource,
    {
      metadata,
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name },
      subjects: [{ kind: "ServiceAccount", name, namespace }],
    },
    { ...opts, dependsOn: [role] },
  );
  return [binding, ...clusterAccount(resource, metadata, [...COMMON.cluster, ...cluster], opts)];
}
