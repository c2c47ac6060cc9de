import type * as pulumi from "@pulumi/pulumi";
import { FIELD_MANAGER } from "../spec/wellKnown";

/**
 * Name of the field manager by which the API knows who set a field. By default Pulumi uses a new name for each creation. An `up` that is
 * killed after it made an object, but before the state has it, makes the object again: under another name the API refuses that as a conflict.
 *
 * @see https://www.pulumi.com/registry/packages/kubernetes/how-to-guides/managing-resources-with-server-side-apply/
 */
const MANAGED = { [FIELD_MANAGER[0]]: FIELD_MANAGER[1] };

/** Options of all Kubernetes objects below a component. */
export function objectOptions(
  component: pulumi.Resource | undefined,
  opts?: pulumi.ComponentResourceOptions,
): pulumi.CustomResourceOptions {
  return {
    ...(component && { parent: component }),
    transformations: [setFieldManager],
    // A child inherits the provider, but not `deletedWith`. Without it `pulumi destroy` would delete the objects one by one, through an
    // API that may be gone already.
    ...(opts?.deletedWith && { deletedWith: opts.deletedWith }),
  };
}

const setFieldManager: pulumi.ResourceTransformation = ({ type, props, opts }) => {
  const { metadata, ...rest } = props as { metadata?: { annotations?: object } };
  if (!type.startsWith("kubernetes:") || metadata === undefined) return undefined;
  return {
    props: { ...rest, metadata: { ...metadata, annotations: { ...metadata.annotations, ...MANAGED } } },
    opts,
  };
};
